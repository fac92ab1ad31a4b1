package apps

import (
	"context"
	"maps"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// rollbackTo is the revision that the annotation of old clients asks for, 0 for the one before the
// last; false if there is nothing to do now.
func rollbackTo(d *appsv1.Deployment) (int64, bool) {
	text := d.Annotations[appsv1.DeprecatedRollbackTo]
	if text == "" || d.Spec.Paused || d.DeletionTimestamp != nil {
		return 0, false
	}
	to, err := strconv.ParseInt(text, 10, 64)
	return to, err == nil
}

// rollback gives the deployment the template and the annotations of a revision, if there is one,
// and takes the request away. The rollout that follows is like any other.
func (r *Deployment) rollback(ctx context.Context, d *appsv1.Deployment, sets []*appsv1.ReplicaSet, to int64) error {
	if to == 0 {
		_, old := splitReplicaSets(d, sets)
		to = maxRevision(old)
	}
	delete(d.Annotations, appsv1.DeprecatedRollbackTo)
	i := slices.IndexFunc(sets, func(rs *appsv1.ReplicaSet) bool {
		n, ok := revision(rs)
		return ok && n == to
	})
	switch {
	case to == 0:
		r.Recorder.Event(d, corev1.EventTypeWarning, "DeploymentRollbackRevisionNotFound", "Unable to find last revision.")
	case i < 0:
		r.Recorder.Event(d, corev1.EventTypeWarning, "DeploymentRollbackRevisionNotFound", "Unable to find the revision to rollback to.")
	case sameTemplate(&d.Spec.Template, &sets[i].Spec.Template):
		r.Recorder.Eventf(d, corev1.EventTypeWarning, "DeploymentRollbackTemplateUnchanged", "The rollback revision contains the same template as current deployment %q", d.Name)
	default:
		d.Spec.Template = *sets[i].Spec.Template.DeepCopy()
		delete(d.Spec.Template.Labels, appsv1.DefaultDeploymentUniqueLabelKey)
		maps.DeleteFunc(d.Annotations, func(key, _ string) bool { return !notCopied(key) })
		for key, value := range sets[i].Annotations {
			if !notCopied(key) {
				d.Annotations[key] = value
			}
		}
		if err := r.Client.Update(ctx, d); err != nil {
			return err
		}
		r.Recorder.Eventf(d, corev1.EventTypeNormal, "DeploymentRollback", "Rolled back deployment %q to revision %d", d.Name, to)
		return nil
	}
	return r.Client.Update(ctx, d)
}
