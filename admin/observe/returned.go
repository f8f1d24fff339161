package observe

import (
	"context"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// A broker that has registered again keeps the error of its absence until it is asked. Its partitions are unknown for that time, which
// would hide the end of their outage. So the brokers of a local cluster are asked before the next poll.

const (
	pingReturnedEvery = 100 * time.Millisecond
	pingReturnedFor   = 5 * time.Second
)

func hasReturnedUnheard(b *admin.Broker) bool {
	return b.Registered && b.Error != "" && time.Since(b.RegisteredAt) < pingReturnedFor
}

// awaitReturned returns when to call pingReturned, or nil.
func (o *observation) awaitReturned() <-chan time.Time {
	if !o.cfg.Local {
		return nil
	}
	for _, b := range o.world.Brokers {
		if hasReturnedUnheard(b) {
			return time.After(pingReturnedEvery)
		}
	}
	return nil
}

func (o *observation) pingReturned(ctx context.Context) {
	for id, b := range o.world.Brokers {
		if addr := o.client.Addr(id); addr != "" && hasReturnedUnheard(b) {
			o.startRound(ctx, round{broker: id, addr: addr})
		}
	}
}

// hasBrokerReturned reports whether a broker that a single reading lacks is a member by now. It sends no request unless one is missing.
func (l *look) hasBrokerReturned(ctx context.Context, c *kclient.Client) bool {
	var missing []int32
	for id, b := range l.world.Brokers {
		if !b.Registered && b.Error != admin.CutOff { // one that is cut off keeps listing itself
			missing = append(missing, id)
		}
	}
	if len(missing) == 0 {
		return false
	}

	resp, err := c.Brokers(ctx)
	return err == nil && slices.ContainsFunc(members(resp), func(id int32) bool { return slices.Contains(missing, id) })
}
