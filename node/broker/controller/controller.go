package controller

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/layout"
	"kdrill/internal/sleep"
	"kdrill/node/broker/zookeeper"
	"kdrill/node/kafka/refusal"
)

// Config holds the dependencies of a controller.
type Config struct {
	BrokerID int32
	ZK       *zookeeper.Session // shared with the broker
	// Registered blocks until the broker is registered in ZooKeeper's current session. It is called before each
	// candidacy, and so also after a session has expired. Nil means that there is no need to wait.
	Registered func(context.Context) error
	// Dial connects to a broker, which may be this one.
	Dial     func(context.Context, layout.BrokerRegistration) (Peer, error)
	Settings Settings
	// UncleanLeaderElection returns the current unclean.leader.election.enable for topics without an override. If nil,
	// the value in Settings applies.
	UncleanLeaderElection func() bool
	// LoadConfigs lets this broker read the configurations of topics before their partitions start; optional. ZooKeeper answers a session
	// in order, so a later read would wait for the controller's next writes. With slow disks, the broker would then miss the ISR.
	LoadConfigs func(ctx context.Context, topics map[string]bool) error
	Log         *slog.Logger
}

// Peer is a connection to a broker. The controller sends one request at a time and sets its version.
type Peer interface {
	Request(context.Context, kmsg.Request) (kmsg.Response, error)
	Close()
}

// Controller is a candidate for the cluster's controller, and controls the cluster while elected. Its methods are safe
// for concurrent use; they wait for earlier events.
type Controller struct {
	Config
	active    atomic.Pointer[term] // nil while another broker is the controller
	elections elections
}

// New creates a controller; Run starts it.
func New(config Config) *Controller {
	if config.UncleanLeaderElection == nil {
		config.UncleanLeaderElection = func() bool { return config.Settings.UncleanLeaderElectionEnable }
	}
	if config.Log == nil {
		config.Log = slog.New(slog.DiscardHandler)
	}
	config.Log = config.Log.With("part", "controller")
	return &Controller{Config: config}
}

// failurePause prevents a permanent error, such as a refused write, from causing a busy loop.
const failurePause = time.Second

// Run stands for election, again after each term, until ctx ends.
func (c *Controller) Run(ctx context.Context) error {
	for {
		t, err := c.stand(ctx)
		if err == nil {
			err = c.lead(ctx, t)
		}
		if ctx.Err() != nil {
			return nil
		}
		if err == nil {
			continue
		}
		c.Log.Error("controller failed, trying to be elected again", "err", err)
		if sleep.For(ctx, failurePause) != nil {
			return nil
		}
	}
}

// lead runs one term. It returns nil if the term ended normally, because the session expired or another broker was
// elected.
func (c *Controller) lead(ctx context.Context, t *term) error {
	c.active.Store(t)
	err := t.run()
	c.active.Store(nil)
	t.end()
	if ctx.Err() == nil {
		c.Log.Warn("resigned as controller", "epoch", t.epoch, "reason", err)
	}
	if errors.Is(err, errExpired) || errors.Is(err, errMoved) {
		return nil
	}
	return err
}

// Active reports whether this broker is the controller.
func (c *Controller) Active() bool { return c.active.Load() != nil }

// ask lets the current term handle a request and returns the response. ok is false if there is no term, or if it ended
// or failed before the answer. The response is passed through a channel, because the term may still be working when the
// caller no longer waits.
func ask[R any](ctx context.Context, c *Controller, handle func(*term) (R, error)) (resp R, ok bool) {
	t := c.active.Load()
	if t == nil {
		return resp, false
	}
	type answer struct {
		resp R
		err  error
	}
	handled := make(chan answer, 1)
	posted := t.post(ctx, func() error {
		resp, err := handle(t)
		handled <- answer{resp, err}
		return err
	})
	if !posted {
		return resp, false
	}
	select {
	case a := <-handled:
		return a.resp, a.err == nil
	case <-t.ctx.Done():
	case <-ctx.Done():
	}
	return resp, false
}

// askOrRefuse is ask for responses with an error code, which is NOT_CONTROLLER without an answer.
func askOrRefuse[Q kmsg.Request, R kmsg.Response](ctx context.Context, c *Controller, req Q, handle func(*term, Q) (R, error)) R {
	if resp, ok := ask(ctx, c, func(t *term) (R, error) { return handle(t, req) }); ok {
		return resp
	}
	return refusal.Response[R](req, kerr.NotController.Code)
}

// AlterPartition lets a leader change the ISR of its partitions, versions 0 to 3.
func (c *Controller) AlterPartition(ctx context.Context, req *kmsg.AlterPartitionRequest) *kmsg.AlterPartitionResponse {
	return askOrRefuse(ctx, c, req, (*term).alterPartition)
}

// ControlledShutdown moves leadership away from a broker that is about to stop, versions 0 to 3. The response lists the
// partitions that no other broker can lead.
func (c *Controller) ControlledShutdown(ctx context.Context, req *kmsg.ControlledShutdownRequest) *kmsg.ControlledShutdownResponse {
	return askOrRefuse(ctx, c, req, (*term).controlledShutdown)
}

// ElectLeaders elects preferred or unclean leaders, versions 0 to 2.
func (c *Controller) ElectLeaders(ctx context.Context, req *kmsg.ElectLeadersRequest) *kmsg.ElectLeadersResponse {
	resp, ok := ask(ctx, c, func(t *term) (*kmsg.ElectLeadersResponse, error) { return t.electLeaders(req) })
	if !ok {
		resp = refuseElection(req)
	}
	return resp
}

// ConfigChanged reports that unclean.leader.election.enable may have changed, so that partitions without a leader are
// tried again. It does not wait.
func (c *Controller) ConfigChanged() {
	if t := c.active.Load(); t != nil {
		go t.post(t.ctx, t.electOffline)
	}
}

func errorText(code int16) string {
	if err := kerr.ErrorForCode(code); err != nil {
		return err.Error()
	}
	return ""
}
