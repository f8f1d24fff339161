package broker

import (
	"context"
	"fmt"
	"net"

	"kdrill/node/kafka/settings"
)

// beginListening binds the listeners that the cluster defines for this broker, or else those of the file. It releases
// bound sockets that are no longer needed.
func (b *Broker) beginListening(ctx context.Context) error {
	if err := b.resealPasswords(ctx); err != nil {
		return err
	}
	own, err := b.brokerOverrides(ctx, b.ownConfig())
	if err != nil {
		return err
	}
	own, _ = b.settings.Open(own)
	v, _ := b.settings.With(own, nil) // errors are reported when the rest is read
	if err := b.settings.Restart(v); err != nil {
		b.log.Error("cannot use the listeners set "+b.settings.Stored()+"; using those of server.properties", "err", err)
	}
	if err := b.listeners.Bind(b.settings.Listeners); err != nil {
		if _, set := v.Dynamics()["listeners"]; set {
			return fmt.Errorf("%w (listeners are set %s)", err, b.settings.Stored())
		}
		return err
	}
	b.listeners.Tell(&b.settings.Listening)
	b.listening.Store(&b.settings.Listening)
	return nil
}

// relisten applies the listeners in v and announces them to the cluster. Connections of a removed listener stay open
// until [network.Listeners.EndRetired].
func (b *Broker) relisten(ctx context.Context, v settings.Values) error {
	now := b.listening.Load()
	next, err := b.settings.Relisten(now, v)
	if err != nil || next == now {
		return err
	}
	if err := b.listeners.Bind(next.Listeners); err != nil {
		b.listeners.Release()
		return err
	}
	b.listeners.Tell(next)
	b.connections.Follow(v, next.Listeners, b.settings.InterBrokerListener)
	b.listening.Store(next)
	for _, l := range next.Listeners {
		if _, stays := now.Find(l.Name); !stays {
			b.open(l)
			b.log.Info("listener added", "listener", l.Name, "address", l.Address(), "protocol", l.Protocol)
		}
	}
	for _, l := range now.Listeners {
		if _, stays := next.Find(l.Name); !stays {
			b.listeners.Retire(l.Name)
			b.log.Info("listener removed, its connections are closed", "listener", l.Name, "address", l.Address())
		}
	}
	return b.member.announce(ctx)
}

// open starts to serve a bound listener.
func (b *Broker) open(l settings.Listener) {
	b.listeners.Open(l.Name, func(ctx context.Context, socket net.Listener) error {
		return b.server(l.Name).Serve(ctx, socket)
	})
}
