package survey

import (
	"context"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// TakeBrokers is the part of [Take] that is about brokers and replicas, and not about applications. It fetches no records.
func TakeBrokers(ctx context.Context, c *kclient.Client, s *admin.Snapshot) admin.Survey {
	r := &reader{client: c, cluster: s, now: time.Now()}
	taken := admin.Survey{At: r.now, Rerouted: c.Config().Fallback.Replaced()}
	taken.Certificates = r.certificates(ctx)
	taken.Oversized = r.oversized(ctx, r.replicaSizes(ctx))
	taken.Throttles = r.throttles(ctx)
	taken.Gaps = r.gaps
	return taken
}
