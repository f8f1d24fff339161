package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"kdrill/internal/memory"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/loggers"
	"kdrill/node/kafka/network"
	"kdrill/node/kafka/observer"
	"kdrill/node/kafka/wire"
	"kdrill/node/kraft/controller"
	"kdrill/node/kraft/quorum"
)

// Run serves one controller with the server.properties at configPath until ctx ends. It writes its log to out. The error
// is one sentence that says how to fix the problem, or one line for each wrong property.
func Run(ctx context.Context, configPath string, out io.Writer) error {
	return RunWith(ctx, configPath, out, nil)
}

// Broker serves the broker of a process that is a controller, too, until ctx ends.
type Broker func(context.Context, *loggers.Loggers, observer.Controller) error

// RunWith is Run for a process that is a broker, too. The controller starts before the broker and stops after it: a broker
// needs the controllers to register, and to hand over its leaderships.
func RunWith(ctx context.Context, configPath string, out io.Writer, broker Broker) error {
	o, err := load(configPath, broker != nil)
	if err != nil {
		return err
	}
	memory.Tune(50)
	all := loggers.New(out)
	if err := o.identify(ctx, all.Named(loggers.Controller)); err != nil {
		return err
	}
	err = serve(ctx, o, all, broker)
	if failed, ok := errors.AsType[brokerError](err); ok {
		return failed.error
	}
	if err != nil && !errors.Is(err, context.Canceled) {
		return fmt.Errorf("controller %d: %w", o.settings.NodeID, err)
	}
	all.Named(loggers.Controller).Info("controller stopped", "id", o.settings.NodeID)
	return nil
}

// brokerError is an error of the broker in this process, which it names.
type brokerError struct{ error }

func serve(ctx context.Context, o *options, all *loggers.Loggers, broker Broker) error {
	logger := all.Named(loggers.Controller)
	if len(o.unused) > 0 {
		all.Named(loggers.Server).Info("these Kafka properties have no effect", "keys", strings.Join(o.unused, ","))
	}
	if o.needsItsOwnUsers() {
		logger.Warn("the controllers log in to each other with SCRAM, whose users are in the metadata log: when all of them have stopped, they cannot elect a leader again. Set sasl.mechanism.controller.protocol=PLAIN, for example")
	}
	sockets := network.NewListeners(int(o.settings.Values.Int("socket.listen.backlog.size")))
	defer sockets.Close()
	if err := sockets.Bind(o.listening.Listeners); err != nil {
		return err
	}
	c := controller.New(o.settings, logger)
	dir, err := log.OpenDir(o.dir, log.Identity{ClusterID: o.settings.ClusterID, BrokerID: o.settings.NodeID}, all.Named(loggers.Log))
	if err != nil {
		return err
	}
	active := observer.NewActive(o.settings.NodeID, o.quorum.Dialer)
	o.quorum.Dir, o.quorum.Log = dir, logger
	o.quorum.OnLeader = func(l quorum.Leader) { active.Set(l.Epoch, l.Address) }
	node, err := quorum.Open(o.quorum, c)
	if err != nil {
		return errors.Join(err, dir.Close(false))
	}
	s := &server{
		options: o, controller: c, quorum: node, active: active, images: image.NewImages(), access: newAccess(o.settings.Values),
		quotas: newQuotas(o.settings.Values), log: logger,
	}
	c.Publish = s.publish
	alive, end := context.WithCancel(context.WithoutCancel(ctx))
	defer end()
	parts, alive := errgroup.WithContext(alive)
	if broker == nil {
		defer context.AfterFunc(ctx, end)()
	} else {
		beside := s.beside(dir)
		parts.Go(func() error {
			defer end()
			return s.runBroker(ctx, alive, func(ctx context.Context) error { return broker(ctx, all, beside) })
		})
	}
	parts.Go(func() error { return node.Run(alive) })
	parts.Go(func() error { return c.Run(alive, node) })
	for _, l := range o.listening.Listeners {
		sockets.Open(l.Name, s.wire(l.Name, all.Named(loggers.Network)).Serve)
	}
	parts.Go(func() error { return sockets.Run(alive) })
	parts.Go(func() error { return s.register(alive) })
	if o.joins {
		parts.Go(func() error { return s.join(alive) })
	}
	logger.Info("controller ready", "id", o.settings.NodeID, "address", o.listening.Listeners[0].Address())
	err = parts.Wait()
	return errors.Join(err, dir.Close(err == nil))
}

type server struct {
	*options
	controller *controller.Controller
	quorum     *quorum.Node
	active     *observer.Active
	images     *image.Images // the committed states of the cluster
	access     *access
	quotas     *quotas
	caughtUp   atomic.Bool // see complete

	reportNotReady sync.Once
	log            *slog.Logger
}

func (s *server) wire(listener string, logger *slog.Logger) *wire.Server {
	return &wire.Server{
		Handler: s, Table: versions(), Listener: listener, Features: s.features, Security: s.listening.Security[listener].Security(s.identity),
		MaxRequestBytes: int(s.settings.Values.Int("socket.request.max.bytes")), Log: logger,
	}
}
