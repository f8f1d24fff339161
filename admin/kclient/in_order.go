package kclient

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/background"
)

// InOrder runs steps that read from one broker, in a single round trip if each sends one request. It returns the first error, and
// cancels the steps after it.
//
// A broker handles the requests of a connection in their order. So a step starts as soon as the step before it has written its first
// request, and gets its response when all earlier steps have ended. Only one step runs at a time, so steps need no locks. If an earlier
// step writes again, as after a broken connection, the later requests are repeated, which restores the order.
//
// Only [Client.Ask], [Client.AskAside] and [Client.Broker] overlap. Other requests delay the next step.
func InOrder(ctx context.Context, steps ...func(context.Context) error) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	p := &pipeline{conns: map[connKey]*heldConn{}}
	var running background.Group
	var waiting []*turn
	finishWaiting := func() {
		for _, t := range waiting {
			close(t.resume)
			if <-t.ended; t.err != nil && err == nil {
				err = t.err
				cancel()
			}
		}
		waiting = nil
	}
	for i := 0; i < len(steps) && err == nil; i++ {
		t := &turn{pipeline: p, index: i, paused: make(chan bool, 1), resume: make(chan struct{}), ended: make(chan struct{})}
		waiting = append(waiting, t)
		running.Go(func() {
			defer close(t.ended)
			defer func() { t.pause(t.err == nil) }()
			t.err = steps[t.index](context.WithValue(ctx, turnKey{}, t))
		})
		if mayOverlap := <-t.paused; !mayOverlap {
			finishWaiting()
		}
	}
	finishWaiting()
	p.release()
	running.Wait()
	return err
}

// Together runs independent reads from one broker at the same time. They share its connections, so it still gets one request at a time.
func Together[T any](ctx context.Context, items []T, read func(context.Context, T)) {
	p := &pipeline{conns: map[connKey]*heldConn{}}
	defer p.release()
	var reading background.Group
	for _, item := range items {
		reading.Go(func() { read(context.WithValue(ctx, turnKey{}, &turn{pipeline: p}), item) })
	}
	reading.Wait()
}

// pipeline has the state that the steps of one [InOrder] or [Together] share.
type pipeline struct {
	mu      sync.Mutex
	conns   map[connKey]*heldConn
	written []*turn // the steps that have written a request
}

func (p *pipeline) release() {
	for _, held := range p.conns {
		held.client.release(held.key, held.conn, held.err)
	}
}

// heldConn is a connection that a pipeline releases at its end.
type heldConn struct {
	*conn
	client *Client
	key    connKey
	err    error // of a request
}

// turn is one step of a pipeline. Its context carries it.
type turn struct {
	*pipeline
	index         int
	paused        chan bool // whether the next step may start before this one has ended
	pausing       sync.Once
	resume, ended chan struct{}
	err           error
	isOvertaking  bool // an earlier step has written after this one; guarded by mu
}

type turnKey struct{}

// isOrdered is false for nil, and for a read of [Together].
func (t *turn) isOrdered() bool { return t != nil && t.resume != nil }

func (t *turn) pause(mayOverlap bool) { t.pausing.Do(func() { t.paused <- mayOverlap }) }

type inlineSearchesKey struct{}

// WithInlineSearches returns a context whose searches by time use the connections for ordinary requests, which are open already. Use it
// only if no other work waits for these connections.
func WithInlineSearches(ctx context.Context) context.Context {
	return context.WithValue(ctx, inlineSearchesKey{}, true)
}

// askInTurn is [Client.pass] for a request that may belong to a step of [InOrder].
func (c *Client) askInTurn(ctx context.Context, key connKey, limit time.Duration, req kmsg.Request) (kmsg.Response, error) {
	t, _ := ctx.Value(turnKey{}).(*turn)
	if req.Key() == int16(kmsg.ListOffsets) && ctx.Value(inlineSearchesKey{}) != nil {
		key.kind = ordinary
	}
	send := func() (kmsg.Response, error) {
		return c.pass(ctx, &brokerRequest{connKey: key, limit: limit, req: req, turn: t})
	}
	resp, err := send()
	if !t.isOrdered() {
		return resp, err
	}
	t.pause(false)
	<-t.resume
	t.mu.Lock()
	isOvertaking := t.isOvertaking
	t.mu.Unlock()
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case isOvertaking:
		return send()
	}
	return resp, err
}

// connFor returns the connection for a request, and the function that ends its use. The steps of a pipeline share theirs.
func (c *Client) connFor(q *brokerRequest) (_ *conn, release func(error), err error) {
	t := q.turn
	if t == nil {
		w, err := c.conn(q.connKey)
		return w, func(err error) { c.release(q.connKey, w, err) }, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	held := t.conns[q.connKey]
	if held == nil {
		w, err := c.conn(q.connKey)
		if err != nil {
			return nil, nil, err
		}
		held = &heldConn{conn: w, client: c, key: q.connKey}
		t.conns[q.connKey] = held
	}
	return held.conn, func(err error) {
		t.mu.Lock()
		defer t.mu.Unlock()
		held.err = cmp.Or(held.err, err)
	}, nil
}

// orderedRequest reports when its place on the connection is fixed: franz-go chooses the version just before it writes a request.
type orderedRequest struct {
	kmsg.Request
	turn *turn
}

func (r orderedRequest) SetVersion(version int16) {
	r.Request.SetVersion(version)
	t := r.turn
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, other := range t.written {
		other.isOvertaking = other.index > t.index || other.isOvertaking && other != t
	}
	if !slices.Contains(t.written, t) {
		t.written = append(t.written, t)
	}
	t.pause(true)
}
