package survey

import (
	"context"
	"math"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/access"
)

// quotasEvery is the interval for quotas while a group stays behind for another reason.
// With ZooKeeper, reading them needs a thread of a broker.
const quotasEvery = 5 * time.Minute

// quotas returns the quotas for reading, and when they were read. Only a group that is behind needs them.
func (r *reader) quotas(ctx context.Context) ([]admin.ReadQuota, time.Time) {
	isBehind := func(g admin.Group) bool { return len(g.Members) > 0 && hasWaited(&g, math.MaxInt64) }
	if !slices.ContainsFunc(r.cluster.Groups, isBehind) {
		return nil, time.Time{}
	}
	isBlamed := slices.ContainsFunc(r.cluster.Judgement.Findings, func(f admin.Finding) bool { return f.Kind == admin.Limited })
	if !isBlamed && !r.cluster.Observed.IsZero() && r.now.Sub(r.before.QuotasAt) < quotasEvery {
		return r.before.Quotas, r.before.QuotasAt
	}
	all, err := access.Quotas(ctx, r.client)
	if err != nil {
		r.noteGap(admin.Limited, "quotas", err)
		return nil, time.Time{}
	}
	var limits []admin.ReadQuota
	for _, q := range all {
		if rate, isSet := q.Limits["consumer_byte_rate"]; isSet {
			limits = append(limits, admin.ReadQuota{User: q.User, ClientID: q.ClientID, PerSecond: rate})
		}
	}
	return limits, r.now
}

// hasWaited reports whether a record of a group has waited for longer than is usual, and for less than a limit.
func hasWaited(g *admin.Group, limit time.Duration) bool {
	return slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool {
		return p.Waits() && !p.GivenUp && p.Waited() >= admin.SuspectAfter && p.Waited() < limit
	})
}
