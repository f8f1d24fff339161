package watch

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"kdrill/internal/layout"
	"kdrill/internal/sleep"
)

// checkSource returns an error if the znodes do not describe the cluster. It watches the registrations, so that a cluster that is
// still starting is checked again.
func (w *Watcher) checkSource(ctx context.Context) error {
	if !w.cfg.SecondSource || w.wasAccepted {
		return w.conn.CheckCluster(w.chroot)
	}
	hasBrokers := w.awaitClusterID(ctx)
	registered, stat, err := w.children(layout.BrokerIDs)
	if err != nil {
		return fmt.Errorf("read %s: %w", w.chroot+layout.BrokerIDs, err)
	}
	if stat == nil || hasBrokers && len(registered) == 0 {
		const text = "no broker is registered below %s: does --zookeeper have the chroot of the brokers' zookeeper.connect?"
		return fmt.Errorf(text, cmp.Or(w.chroot, "/"))
	}
	return w.conn.CheckCluster(w.chroot)
}

// awaitClusterID reports whether the brokers name their cluster within a moment. The first id is binding, so an id from the wrong
// znodes would lock them out.
func (w *Watcher) awaitClusterID(ctx context.Context) bool {
	const headStart, pause = 5 * time.Second, 20 * time.Millisecond
	pin := w.cfg.Access.Identity
	if pin == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, headStart)
	defer cancel()
	for pin.ID() == "" {
		if sleep.For(ctx, pause) != nil {
			return false
		}
	}
	return true
}
