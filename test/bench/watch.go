package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
)

const (
	watchers = 100
	told     = 200 // events for each
	// Of one round the 99th percentile is its two slowest events.
	rounds = 9
)

// events measures their delivery, and upstream's where it has been built: by turns, so that both
// have the same machine.
func events(ctx context.Context, b *bench) ([]figure, error) {
	ours, err := b.start(ctx, "--no-node")
	if err != nil {
		return nil, err
	}
	servers := []*cluster{ours}
	if b.hasUpstream() {
		u, err := b.startUpstream(ctx)
		if err != nil {
			return nil, fmt.Errorf("upstream: %w", err)
		}
		servers = append(servers, u.cluster)
	}
	profiled := b.profile(ctx, ours, "events", 5*time.Second)
	var p50, p99 [2][rounds]time.Duration
	for round := range rounds {
		for i, c := range servers {
			if p50[i][round], p99[i][round], err = delivery(ctx, c, strconv.Itoa(round)); err != nil {
				return nil, err
			}
		}
	}
	middle := func(all [rounds]time.Duration) time.Duration {
		slices.Sort(all[:])
		return all[rounds/2]
	}
	return []figure{
		lasting("event to a watcher, p50", fmt.Sprintf("%d events to %d watchers each, from the request", told, watchers), middle(p50[0]), middle(p50[1])),
		lasting("event to a watcher, p99", fmt.Sprintf("each the median of %d rounds", rounds), middle(p99[0]), middle(p99[1])),
	}, profiled()
}

// delivery is how long events take from the request that causes them until they arrive at each
// of the watchers: the median and the 99th percentile.
func delivery(ctx context.Context, c *cluster, round string) (p50, p99 time.Duration, err error) {
	config, err := c.config()
	if err != nil {
		return 0, 0, err
	}
	client, err := c.client()
	if err != nil {
		return 0, 0, err
	}
	l, err := listen(ctx, config, "/api/v1/namespaces/default/secrets?watch=true&labelSelector=bench%3D"+round)
	if err != nil {
		return 0, 0, fmt.Errorf("watch: %w", err)
	}
	defer l.close()
	sent := make([]time.Time, told)
	for i := range told {
		s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("told-%03d-%s", i, round), Labels: map[string]string{"bench": round}}}
		sent[i] = time.Now()
		if _, err := client.CoreV1().Secrets("default").Create(ctx, s, metav1.CreateOptions{}); err != nil {
			return 0, 0, err
		}
	}
	var took []time.Duration
	late := time.After(time.Minute)
	for len(took) < watchers*told {
		select {
		case a := <-l.arrivals:
			took = append(took, a.at.Sub(sent[a.event]))
		case err := <-l.failed:
			return 0, 0, fmt.Errorf("%d of %d events arrived: %w", len(took), watchers*told, err)
		case <-late:
			return 0, 0, fmt.Errorf("%d of %d events arrived within a minute", len(took), watchers*told)
		}
	}
	slices.Sort(took)
	return took[len(took)/2], took[len(took)*99/100], nil
}

// listener has watches on one connection, and notes when their events arrive. It decodes
// nothing: on a machine that both share, a client's work for each event would be most of
// what is measured.
type listener struct {
	conn     *tls.Conn
	arrivals chan arrival
	failed   chan error
}

type arrival struct {
	event int
	at    time.Time
}

func (l *listener) close() { _ = l.conn.Close() }

// listen begins the watches and returns when each has been answered.
func listen(ctx context.Context, config *rest.Config, path string) (*listener, error) {
	security, err := rest.TLSConfigFor(config)
	if err != nil {
		return nil, err
	}
	security = security.Clone()
	security.NextProtos = []string{http2.NextProtoTLS}
	host, err := url.Parse(config.Host)
	if err != nil {
		return nil, err
	}
	security.ServerName = host.Hostname()
	conn, err := config.Dial(ctx, "tcp", host.Host)
	if err != nil {
		return nil, err
	}
	l := &listener{tls.Client(conn, security), make(chan arrival, watchers*told), make(chan error, 1)}
	if err := l.begin(host.Host, path); err != nil {
		l.close()
		return nil, err
	}
	return l, nil
}

func (l *listener) begin(host, path string) error {
	if _, err := l.conn.Write([]byte(http2.ClientPreface)); err != nil {
		return err
	}
	const window = 1 << 30 // all that comes
	f := http2.NewFramer(l.conn, l.conn)
	if err := f.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: window}); err != nil {
		return err
	}
	if err := f.WriteWindowUpdate(0, window); err != nil {
		return err
	}
	for i := range watchers {
		var block bytes.Buffer
		e := hpack.NewEncoder(&block)
		for _, h := range [][2]string{{":method", "GET"}, {":scheme", "https"}, {":authority", host}, {":path", path},
			{"accept", "application/vnd.kubernetes.protobuf;stream=watch"}} {
			if err := e.WriteField(hpack.HeaderField{Name: h[0], Value: h[1]}); err != nil {
				return err
			}
		}
		if err := f.WriteHeaders(http2.HeadersFrameParam{StreamID: uint32(2*i + 1), BlockFragment: block.Bytes(), EndHeaders: true, EndStream: true}); err != nil {
			return err
		}
	}
	for answered := 0; answered < watchers; {
		frame, err := f.ReadFrame()
		if err != nil {
			return err
		}
		switch frame := frame.(type) {
		case *http2.HeadersFrame:
			answered++
		case *http2.SettingsFrame:
			if !frame.IsAck() {
				if err := f.WriteSettingsAck(); err != nil {
					return err
				}
			}
		}
	}
	go func() { l.failed <- l.read(f) }()
	return nil
}

// read notes events until the connection ends.
func (l *listener) read(f *http2.Framer) error {
	name := []byte("told-")
	rest := map[uint32][]byte{} // of what each watch has sent: a name may come in two parts
	f.SetReuseFrames()
	for {
		frame, err := f.ReadFrame()
		if err != nil {
			return err
		}
		data, ok := frame.(*http2.DataFrame)
		if !ok {
			continue
		}
		now := time.Now()
		all := append(rest[data.StreamID], data.Data()...)
		for {
			at := bytes.Index(all, name)
			if at < 0 || len(all) < at+len(name)+3 {
				break
			}
			all = all[at+len(name):]
			n, err := strconv.Atoi(string(all[:3]))
			if err != nil {
				return err
			}
			l.arrivals <- arrival{n, now}
		}
		rest[data.StreamID] = append(rest[data.StreamID][:0], all[max(0, len(all)-len(name)-2):]...)
	}
}
