package controllers

import (
	"context"

	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"proa.dev/proa/controllers/control"
)

// withFirst is the setup of a controller that has nothing to do as long as the cluster has no
// object of these kinds: its queue, timers and workers begin with the first one. It then hears of
// all that there is, as after any start.
func withFirst(setup func(*control.Env) error, kinds ...client.Object) func(*control.Env) error {
	return func(env *control.Env) error {
		own := *env
		own.Manager = waiting{env.Manager, kinds}
		return setup(&own)
	}
}

type waiting struct {
	manager.Manager
	kinds []client.Object
}

// Add implements manager.Manager.
func (w waiting) Add(r manager.Runnable) error {
	return w.Manager.Add(manager.RunnableFunc(func(ctx context.Context) error {
		switch err := awaitFirst(ctx, w.GetCache(), w.kinds); {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return err
		}
		return r.Start(ctx)
	}))
}

// awaitFirst returns when there is an object of one of the kinds, or ctx has ended.
func awaitFirst(ctx context.Context, informers cache.Informers, kinds []client.Object) error {
	none, found := context.WithCancel(ctx)
	defer found()
	for _, kind := range kinds {
		informer, err := informers.GetInformer(ctx, kind, cache.BlockUntilSynced(false))
		if err != nil {
			return err
		}
		handler, err := informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{AddFunc: func(any) { found() }})
		if err != nil {
			return err
		}
		defer func() { _ = informer.RemoveEventHandler(handler) }()
	}
	<-none.Done()
	return nil
}
