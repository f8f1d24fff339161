package observe

import (
	"context"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
)

// Leaders reads only what decides elections: the partitions, their eligible replicas, and the configs of topics with offline partitions.
// Any one broker can answer that, so unlike [Once] it does not wait for a broker that hangs.
func Leaders(ctx context.Context, c *kclient.Client, mayReadConfigs bool) (*admin.Snapshot, error) {
	m, err := c.Metadata(ctx)
	if err != nil {
		return nil, err
	}
	look := &look{world: newWorld(c.Config())}
	look.world.applyMetadata(m, time.Now())
	read := func() *admin.Snapshot { return look.world.snapshot(time.Now()).Without(c.Config().Missing...) }

	var offline []string
	for _, t := range read().Topics {
		if t.Totals().Offline > 0 {
			offline = append(offline, t.Name)
		}
	}
	if len(offline) == 0 {
		return read(), nil
	}

	if look.world.mode == admin.ModeUnknown {
		readMode(ctx, c, look.post)
	}
	if mayReadConfigs {
		readMinISR(ctx, c, offline, look.post)
	}
	if look.world.mode == admin.ModeKRaft {
		readEligible(ctx, c, offline, look.post)
		look.readEndsOfLastLeaders(ctx, c, read())
	}
	return read(), ctx.Err()
}

// readEndsOfLastLeaders shows whether a last leader that has returned still has its log.
func (l *look) readEndsOfLastLeaders(ctx context.Context, c *kclient.Client, s *admin.Snapshot) {
	byBroker := map[int32]history.PartitionList{}
	for _, at := range l.world.offline(func(p *admin.Partition) bool { return p.Eligible != nil && s.Serves(p.Eligible.LastLeader) }) {
		last := l.world.Partition(at).Eligible.LastLeader
		byBroker[last] = byBroker[last].With(at)
	}
	l.readEnds(ctx, c, byBroker)
}
