package broker

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/layout"
	"kdrill/internal/memory"
	"kdrill/node/broker/zookeeper"
)

// registration is the broker's ephemeral znode. Its czxid is the broker's epoch, so a later registration has a greater
// one.
type registration struct {
	zk       *zookeeper.Session
	id       int32
	value    func(time.Time) layout.BrokerRegistration
	runs     func(context.Context, layout.BrokerRegistration) bool // reports whether another broker with this id answers at the registered address
	patience time.Duration                                         // how long to wait for the znode of an earlier session to disappear
	log      *slog.Logger

	epoch atomic.Int64 // -1 before the first registration

	writing sync.Mutex // held from computing the value until it is written

	mu      sync.Mutex
	session int64 // session of the registration, 0 for none
	settled sync.Once
	changed chan struct{}
}

// patience returns how long the session of a killed broker may last. It ends after its timeout, which is rounded up and
// restarts if the ZooKeeper nodes elect another leader meanwhile.
func patience(session time.Duration) time.Duration { return session*5/2 + time.Second }

func newRegistration(zk *zookeeper.Session, id int32, value func(time.Time) layout.BrokerRegistration, runs func(context.Context, layout.BrokerRegistration) bool, patience time.Duration, log *slog.Logger) *registration {
	r := &registration{zk: zk, id: id, value: value, runs: runs, patience: patience, log: log, changed: make(chan struct{})}
	r.epoch.Store(-1)
	return r
}

// takenError reports that another session holds the broker's id.
type takenError struct {
	id     int32
	holder layout.BrokerRegistration
	waited time.Duration // time waited for a broker that does not answer; 0 for one that does
}

func (e *takenError) Error() string {
	where := "an unknown address"
	if len(e.holder.Endpoints) > 0 {
		where = e.holder.Endpoints[0]
		if u, err := url.Parse(where); err == nil {
			where = u.Host
		}
	}
	if e.waited == 0 {
		return fmt.Sprintf("broker %d is running at %s; choose another broker.id", e.id, where)
	}
	return fmt.Sprintf("broker.id %d is taken: a broker at %s is registered with it and was still registered after %v; give this broker another broker.id or stop that one", e.id, where, e.waited.Round(time.Millisecond))
}

// register registers the broker in the current session.
func (r *registration) register(ctx context.Context) error {
	path := layout.Broker(r.id)
	var deadline time.Time
	for {
		id, err := r.zk.Await(ctx, func(id int64) bool { return id != 0 })
		if err != nil {
			return err
		}
		err = r.create(ctx, path)
		if err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return fmt.Errorf("register as broker %d: %w", r.id, err)
		}
		data, stat, err := r.zk.Get(ctx, path)
		switch {
		case errors.Is(err, zk.ErrNoNode): // deleted meanwhile
			continue
		case err != nil:
			return fmt.Errorf("register as broker %d: %w", r.id, err)
		case stat.EphemeralOwner == id:
			r.registered(id, stat.Czxid)
			return nil
		case stat.EphemeralOwner == r.zk.Current(): // the session has changed meanwhile
			continue
		}
		holder, _ := layout.Decode[layout.BrokerRegistration](path, data)
		if deadline.IsZero() {
			deadline = time.Now().Add(r.patience)
			r.log.Warn("broker.id is still registered by another session, waiting for it to end", "id", r.id, "endpoints", holder.Endpoints, "at_most", r.patience)
		}
		if err := r.awaitGone(ctx, path, holder, deadline); err != nil {
			return err
		}
	}
}

func (r *registration) create(ctx context.Context, path string) error {
	r.writing.Lock()
	defer r.writing.Unlock()
	_, err := r.zk.Multi(ctx,
		zookeeper.CreateRequest(path, nil, zk.FlagEphemeral),
		&zk.SetDataRequest{Path: path, Data: layout.Encode(r.value(time.Now())), Version: 0})
	return err
}

// Update writes changes to the registration. A broker that is not registered now will include them when it registers.
func (r *registration) Update(ctx context.Context) error {
	r.writing.Lock()
	defer r.writing.Unlock()
	path := layout.Broker(r.id)
	_, stat, err := r.zk.Get(ctx, path)
	if err == nil && stat.EphemeralOwner == r.in() {
		err = r.zk.Set(ctx, path, layout.Encode(r.value(time.Now())), -1)
	}
	if err != nil && !errors.Is(err, zk.ErrNoNode) {
		return err
	}
	return nil
}

// awaitGone waits until the znode of another session is deleted. It fails at the deadline, and at once if the broker
// that holds the id turns out to be running.
func (r *registration) awaitGone(ctx context.Context, path string, holder layout.BrokerRegistration, deadline time.Time) error {
	ctx, cancel := context.WithDeadlineCause(ctx, deadline, &takenError{r.id, holder, r.patience})
	defer cancel()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	go func() {
		if r.runs(ctx, holder) {
			stop(&takenError{r.id, holder, 0})
		}
	}()
	for {
		there, watch, err := r.zk.WatchExists(ctx, path)
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case err != nil:
			return err
		case !there:
			return nil
		}
		select {
		case <-watch:
		case <-ctx.Done():
		}
	}
}

func (r *registration) registered(session, epoch int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.epoch.Store(epoch)
	r.session = session
	close(r.changed)
	r.changed = make(chan struct{})
	r.log.Info("registered", "id", r.id, "broker_epoch", epoch)
	r.settled.Do(func() { go memory.ForgetStart() })
}

// Run registers the broker again in each new session.
func (r *registration) Run(ctx context.Context) error {
	for {
		if _, err := r.zk.Await(ctx, func(id int64) bool { return id != 0 && id != r.in() }); err != nil {
			return err
		}
		if err := r.register(ctx); err != nil {
			return err
		}
	}
}

// in returns the session of the registration.
func (r *registration) in() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.session
}

// Registered blocks until the broker is registered in the current session.
func (r *registration) Registered(ctx context.Context) error {
	for {
		r.mu.Lock()
		in, changed := r.session, r.changed
		r.mu.Unlock()
		current, err := r.zk.Await(ctx, func(id int64) bool { return id != 0 })
		if err != nil {
			return err
		}
		if current == in {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
