package controller

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/layout"
	"kdrill/internal/sleep"
)

// dialPause is the pause after a failed connection or request.
const dialPause = 100 * time.Millisecond

// outbox sends control requests to one broker, over one connection and in order, one at a time. It repeats each request
// until the broker answers, or until run's context ends because the broker has left. put never blocks.
type outbox struct {
	id      int32 // of the broker
	dial    func(context.Context, layout.BrokerRegistration) (Peer, error)
	timeout time.Duration
	log     *slog.Logger
	stop    context.CancelFunc

	mu    sync.Mutex
	to    layout.BrokerRegistration
	queue []letter
	wake  chan struct{} // capacity 1: signals queued requests
}

// letter is a request with an optional handler for its answer.
type letter struct {
	request  kmsg.Request
	answered func(kmsg.Response)
}

func (o *outbox) put(letters ...letter) {
	o.mu.Lock()
	o.queue = append(o.queue, letters...)
	o.mu.Unlock()
	select {
	case o.wake <- struct{}{}:
	default:
	}
}

// setAddress sets the broker's address for the next connection.
func (o *outbox) setAddress(to layout.BrokerRegistration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.to = to
}

func (o *outbox) take() (letter, bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.queue) == 0 {
		return letter{}, false
	}
	l := o.queue[0]
	o.queue = o.queue[1:]
	return l, true
}

func (o *outbox) run(ctx context.Context) {
	var peer Peer
	defer func() {
		if peer != nil {
			peer.Close()
		}
	}()
	for ctx.Err() == nil {
		l, ok := o.take()
		if !ok {
			select {
			case <-o.wake:
			case <-ctx.Done():
			}
			continue
		}
		var resp kmsg.Response
		if peer, resp = o.deliver(ctx, peer, l.request); resp == nil {
			return
		}
		o.logRefusals(resp)
		if l.answered != nil {
			l.answered(resp)
		}
	}
}

// deliver repeats a request until it is answered, and returns the connection for the next one. The response is nil if
// ctx ended first.
func (o *outbox) deliver(ctx context.Context, peer Peer, req kmsg.Request) (Peer, kmsg.Response) {
	for logged := false; ; {
		var resp kmsg.Response
		var err error
		if peer == nil {
			peer, err = o.dialWithin(ctx)
		}
		if err == nil {
			if resp, err = o.request(ctx, peer, req); err == nil {
				return peer, resp
			}
			peer.Close()
		}
		peer = nil
		if ctx.Err() != nil {
			return nil, nil
		}
		if !logged {
			o.log.Warn("broker does not answer, trying again until it leaves the cluster", "broker", o.id, "request", kmsg.NameForKey(req.Key()), "err", err)
			logged = true
		}
		if sleep.For(ctx, dialPause) != nil {
			return nil, nil
		}
	}
}

func (o *outbox) dialWithin(ctx context.Context) (Peer, error) {
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	o.mu.Lock()
	to := o.to
	o.mu.Unlock()
	return o.dial(ctx, to)
}

func (o *outbox) request(ctx context.Context, peer Peer, req kmsg.Request) (kmsg.Response, error) {
	ctx, cancel := context.WithTimeout(ctx, o.timeout+time.Duration(replicasIn(req))*replicaTime)
	defer cancel()
	return peer.Request(ctx, req)
}

// replicaTime is the additional time for each replica that a request changes. If a request is repeated while the broker
// is still working on it, the broker refuses it as stale, and the requests after it are delayed.
const replicaTime = 5 * time.Millisecond

// replicasIn counts the replicas that a request changes.
func replicasIn(req kmsg.Request) (n int) {
	switch r := req.(type) {
	case *kmsg.LeaderAndISRRequest:
		for i := range r.TopicStates {
			n += len(r.TopicStates[i].PartitionStates)
		}
	case *kmsg.StopReplicaRequest:
		for i := range r.Topics {
			n += len(r.Topics[i].PartitionStates)
		}
	}
	return n
}

// logRefusals logs refusals of a broker. It may refuse the whole request, because it knows a newer controller or has
// registered again, or single partitions.
func (o *outbox) logRefusals(resp kmsg.Response) {
	var code int16
	refused := map[int16]int{} // number of partitions by error code
	switch r := resp.(type) {
	case *kmsg.LeaderAndISRResponse:
		code = r.ErrorCode
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				refused[p.ErrorCode]++
			}
		}
	case *kmsg.UpdateMetadataResponse:
		code = r.ErrorCode
	case *kmsg.StopReplicaResponse:
		code = r.ErrorCode
		for _, p := range r.Partitions {
			refused[p.ErrorCode]++
		}
	}
	if code != 0 {
		o.log.Warn("broker refused a control request", "broker", o.id, "request", kmsg.NameForKey(resp.Key()), "err", errorText(code))
		return
	}
	delete(refused, 0)
	for code, n := range refused {
		o.log.Warn("broker refused partitions of a control request", "broker", o.id, "request", kmsg.NameForKey(resp.Key()), "partitions", n, "err", errorText(code))
	}
}
