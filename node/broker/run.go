package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"kdrill/internal/memory"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/loggers"
	"kdrill/node/kafka/network"
	"kdrill/node/kafka/observer"
	"kdrill/node/kafka/settings"
)

// Run serves one broker with the server.properties at configPath until ctx ends. It writes its log to out. The error is
// one sentence that says how to fix the problem, or one line for each wrong property.
func Run(ctx context.Context, configPath string, out io.Writer) error {
	s, err := settings.Load(configPath)
	if err != nil {
		return err
	}
	all := loggers.New(out)
	if unused := s.Unused(); len(unused) > 0 {
		all.Named(loggers.Server).Info("these Kafka properties have no effect", "keys", strings.Join(unused, ","))
	}
	memory.Tune(50)
	return RunBeside(ctx, s, all, observer.Controller{})
}

// RunBeside serves one broker beside the controller in the same process, until ctx ends.
func RunBeside(ctx context.Context, s *settings.Settings, all *loggers.Loggers, c observer.Controller) error {
	logger := all.Named(loggers.Server)
	for _, again := range s.Repeated {
		logger.Warn(again)
	}
	b := &Broker{settings: s, loggers: all, log: logger, beside: c, listeners: network.NewListeners(int(s.Int("socket.listen.backlog.size")))}
	b.live.Store(&s.Values)
	if err := b.run(ctx); err != nil {
		if ctx.Err() != nil && errors.Is(err, context.Canceled) {
			logger.Info("broker stopped before it was ready", "id", s.BrokerID)
			return nil
		}
		if taken, ok := errors.AsType[*takenError](err); ok { // this error already names the broker
			return taken
		}
		return fmt.Errorf("broker %d: %w", s.BrokerID, err)
	}
	logger.Info("broker stopped", "id", s.BrokerID)
	return nil
}

func (b *Broker) run(ctx context.Context) (err error) {
	defer b.closeListeners()
	if b.settings.HTTP != "" {
		if b.web, err = network.Bind(settings.HTTPListener, b.settings.HTTP); err != nil {
			return err
		}
	}
	unbound := b.listeners.Bind(b.settings.Listeners) // bind early: clients that connect now wait, and a port in use is detected soon
	if unbound != nil {
		b.log.Warn("some listeners are not bound; the cluster may define others for this broker", "err", unbound)
	}
	b.member = newMembership(b)
	defer b.member.close()
	if b.clusterID, b.state, err = b.member.join(ctx); err != nil {
		return cmp.Or(unbound, err)
	}
	if err := b.beginListening(ctx); err != nil {
		return err
	}
	b.dirs, err = log.OpenDirs(b.settings.LogDirs, log.Identity{ClusterID: b.clusterID, BrokerID: b.settings.BrokerID, DirectoryID: b.directoryID}, b.loggers.Named(loggers.Log), b.beside.Dir)
	if err != nil {
		return err
	}
	b.dirs.SetSize(b.settings.DiskBytes())
	b.assemble()
	if err := b.load(ctx); err != nil {
		return errors.Join(err, b.replicas.Shutdown(ctx))
	}
	return b.serve(ctx)
}

// load opens the logs and registers the broker.
func (b *Broker) load(ctx context.Context) error {
	topics := map[string]bool{}
	for _, tp := range b.dirs.Existing() {
		topics[tp.Topic] = true
	}
	if err := errors.Join(b.configs.Begin(ctx), b.configs.Load(ctx, topics)); err != nil {
		return fmt.Errorf("read topic configurations: %w", err)
	}
	if err := b.entities.Load(ctx); err != nil {
		return fmt.Errorf("read users, clients and ips: %w", err)
	}
	if err := b.loadConfigs(ctx); err != nil { // no lock needed: nothing else runs yet
		return fmt.Errorf("read the broker's configuration: %w", err)
	}
	if err := b.relisten(ctx, b.values()); err != nil {
		b.log.Error("listeners not changed", "err", err)
	}
	if err := b.settings.Begin(b.values()); err != nil {
		return err
	}
	if b.acls != nil {
		if err := b.acls.Load(ctx); err != nil {
			return fmt.Errorf("read access control lists: %w", err)
		}
	}
	if b.tokens != nil {
		if err := b.tokens.Load(ctx); err != nil {
			return fmt.Errorf("read delegation tokens: %w", err)
		}
	}
	b.replicas.Load()
	return b.member.register(ctx)
}

func (b *Broker) closeListeners() {
	if b.web != nil {
		b.web.Close()
	}
	b.listeners.Close()
}

// serve runs all parts. When ctx ends, it first hands over leadership. If a part fails, it stops the others.
// Without a log directory it hands over nothing, because Apache's broker halts then (LogManager.handleLogDirFailure).
func (b *Broker) serve(ctx context.Context) error {
	alive, end := context.WithCancel(context.WithoutCancel(ctx))
	defer end()
	parts, alive := errgroup.WithContext(alive)
	serving, refuse := context.WithCancel(alive)
	defer refuse()
	for _, l := range b.listening.Load().Listeners {
		b.open(l)
	}
	answered := make(chan struct{})
	parts.Go(func() error {
		defer close(answered)
		return b.listeners.Run(serving)
	})
	for _, run := range []func(context.Context) error{b.replicas.Run, b.member.run, b.reportFailures, b.configs.Run, b.acls.Run, b.tokens.Run, b.groups.Run, b.transactions.Run, b.internals.Run} {
		parts.Go(func() error { return run(alive) })
	}
	if b.web != nil {
		parts.Go(func() error { return serveHTTP(alive, b.web, b.http()) })
		b.log.Info("metrics served", "address", b.web.Addr())
	}
	b.log.Info("broker ready", "id", b.settings.BrokerID, "address", b.listening.Load().Advertised[0].Address())

	var failed error
	select {
	case <-ctx.Done():
		b.log.Info("broker stopping", "id", b.settings.BrokerID)
		b.member.handOver(alive)
	case failed = <-b.failed:
		b.log.Error("broker stopping", "id", b.settings.BrokerID, "err", failed)
		b.member.halt()
	case <-alive.Done():
	}
	refuse()
	within(time.Second, func() { <-answered }) // a handler may be waiting for ZooKeeper
	closed := b.replicas.Shutdown(alive)
	end()
	b.peers.Close()
	b.markerPeers.Close()
	b.verifyPeers.Close()
	b.member.close()
	err := parts.Wait()
	if errors.Is(err, context.Canceled) {
		err = nil
	}
	if failed != nil {
		return failed
	}
	return errors.Join(err, closed)
}

// within waits until f returns, but at most d.
func within(d time.Duration, f func()) {
	done := make(chan struct{})
	go func() { defer close(done); f() }()
	select {
	case <-done:
	case <-time.After(d):
	}
}
