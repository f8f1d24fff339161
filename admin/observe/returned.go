package observe

import (
	"context"
	"time"

	"kdrill/admin"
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
