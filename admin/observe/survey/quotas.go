package survey

import (
	"context"
	"math"
	"slices"
	"time"

	"kdrill/admin"
)

// quotasEvery is the interval for quotas while a group stays behind for another reason.
// With ZooKeeper, reading them needs a thread of a broker.
const quotasEvery = 5 * time.Minute

// readQuotas adds the quotas for reading. Only a group that is behind needs them, and each further one may have got a new quota.
func (r *reader) readQuotas(ctx context.Context, next *admin.Survey) {
	var behind []string
	for i := range r.cluster.Groups {
		if g := &r.cluster.Groups[i]; len(g.Members) > 0 && hasWaited(g, math.MaxInt64) {
			behind = append(behind, g.ID)
		}
	}
	if len(behind) == 0 {
		return
	}
	slices.Sort(behind)
	if !r.areQuotasDue(behind) {
		next.Quotas = r.before.Quotas
		next.QuotasAt = r.before.QuotasAt
		next.QuotasFor = r.before.QuotasFor
		return
	}
	all, err := r.client.Quotas(ctx)
	if err != nil {
		r.noteGap(admin.Limited, "quotas", err)
		return
	}
	for _, q := range all {
		if rate, isSet := q.Limits["consumer_byte_rate"]; isSet {
			next.Quotas = append(next.Quotas, admin.ReadQuota{User: q.User, ClientID: q.ClientID, PerSecond: rate})
		}
	}
	next.QuotasAt = r.now
	next.QuotasFor = behind
}

func (r *reader) areQuotasDue(behind []string) bool {
	hasNewGroup := slices.ContainsFunc(behind, func(id string) bool {
		_, wasBehind := slices.BinarySearch(r.before.QuotasFor, id)
		return !wasBehind
	})
	isBlamed := slices.ContainsFunc(r.cluster.Judgement.Findings, func(f admin.Finding) bool { return f.Kind == admin.Limited })
	return hasNewGroup || isBlamed || r.cluster.Observed.IsZero() || r.now.Sub(r.before.QuotasAt) >= quotasEvery
}

// hasWaited reports whether a record of a group has waited for longer than is usual, and for less than a limit.
func hasWaited(g *admin.Group, limit time.Duration) bool {
	return slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool {
		return p.Waits() && !p.GivenUp && p.Waited() >= admin.SuspectAfter && p.Waited() < limit
	})
}
