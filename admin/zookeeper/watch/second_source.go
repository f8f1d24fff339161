package watch

import (
	"cmp"
	"context"
	"encoding/json"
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
	if id := w.readClusterID(); hasBrokers && id != "" && id != w.cfg.Brokers.ID() {
		return fmt.Errorf("the znodes belong to another cluster (id %s instead of %s): check --zookeeper and its chroot", id,
			w.cfg.Brokers.ID())
	}
	return w.conn.CheckCluster(w.chroot)
}

// readClusterID returns the id in the znodes, or "" if it cannot be read.
func (w *Watcher) readClusterID() string {
	var found layout.ClusterIdentity
	data, _, err := w.conn.Get(w.chroot + layout.ClusterID)
	if err != nil || json.Unmarshal(data, &found) != nil {
		return ""
	}
	return found.ID
}

// awaitClusterID reports whether the brokers name their cluster within a moment.
func (w *Watcher) awaitClusterID(ctx context.Context) bool {
	const headStart, pause = 5 * time.Second, 20 * time.Millisecond
	pin := w.cfg.Brokers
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
