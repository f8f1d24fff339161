package observe

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// past has the latest judgement, and the recorded moment that the histories continue.
type past struct {
	recorded  *admin.Snapshot // the latest moment of another observer, until it is too old
	resumed   bool            // its topics and transactions were taken over
	judgement admin.Judgement
	health    admin.Level // at that judgement
	members   int         // at that judgement
	trusted   time.Time   // until then, the recorded judgement applies, because the own readings are incomplete

	recordedHealth  admin.Health // of the moment whose judgement is trusted
	recordedMembers int

	topicPasts   []admin.TopicPast
	pastsSkipped int // see [admin.Snapshot.PastsSkipped]
}

// forgetPast removes the history of a deleted topic.
func (w *world) forgetPast(topic string) {
	w.backlog.forgetTopic(topic)
	w.transactions.forgetTopic(topic)
	w.topicPasts = slices.DeleteFunc(slices.Clone(w.topicPasts), func(p admin.TopicPast) bool { return p.Topic == topic })
}

// recordedLately is the greatest age of a recorded moment that still describes the present.
const recordedLately = 2 * time.Minute

// usable returns the recorded moment if it is one of this cluster, and otherwise nil.
func (w *world) usable() *admin.Snapshot {
	if r := w.recorded; r != nil && r.ClusterID == w.clusterID && !r.Judgement.At.IsZero() {
		return r
	}
	return nil
}

// resume takes over the history of the recorded moment, except that of groups.
func (w *world) resume(now time.Time) {
	r := w.usable()
	if r == nil || w.topicsAt.IsZero() {
		return
	}
	if w.resumed {
		if now.Sub(r.At) > recordedLately && now.Sub(w.groupHistory.readAt) < quarter {
			w.recorded = nil
		}
		return
	}
	w.resumed = true
	w.resumeEnsemble(r, now)
	w.brokerHistory.resume(r, now)
	w.partitionHistory.resume(r, now)
	w.configHistory.resume(r)
	w.groupHistory.resume(r)
	w.transactions.resume(r)
	w.judgement = r.Judgement
	hasOwnPeriod := w.observed.IsZero() && now.Sub(r.At) >= admin.SpreadOver
	if hasOwnPeriod {
		w.partitionHistory.closePeriodsSince(r)
	}
	if now.Sub(r.At) > recordedLately {
		return
	}
	w.observed = r.Observed
	w.trusted = now.Add(2 * max(backgroundEvery, r.GroupsEvery))
	w.recordedHealth = admin.Check(r)
	w.recordedMembers = r.Members()
	if hasOwnPeriod {
		return
	}
	for _, t := range r.Topics {
		if own, ok := w.topics[t.Name]; ok && own.ID == t.ID && t.Spread.Periods > 0 {
			w.topic(t.Name).Spread = t.Spread
			w.partitionHistory.beginPeriod(t.Name, now)
		}
	}
}

// contradictsRecording reports whether the brokers have changed since the moment whose judgement is still trusted.
func (w *world) contradictsRecording(s *admin.Snapshot, health admin.Health) bool {
	return s.At.Before(w.trusted) && (health != w.recordedHealth || s.Members() != w.recordedMembers)
}

// retentionWanted returns the topics that groups read. With unknown, it returns only those whose retention is unknown.
func (h *groupHistory) retentionWanted(unknown bool) []string {
	names := map[string]bool{}
	for _, g := range h.cluster.groups {
		for i := range g.Partitions {
			if name := g.Partitions[i].Topic; i == 0 || name != g.Partitions[i-1].Topic {
				if t, ok := h.cluster.topics[name]; ok && (!unknown || !t.Retention.Known) {
					names[name] = true
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// readRetention reads the retention of topics. Without permission it stays unknown, which a judgement reports.
func readRetention(ctx context.Context, c *kclient.Client, topics []string, post func(func(*world))) {
	const policy, ms, bytes = "cleanup.policy", "retention.ms", "retention.bytes"
	for chunk := range slices.Chunk(topics, configsAtOnce) {
		resp, err := c.DescribeConfigs(ctx, chunk, admin.WithStorageConfigs(policy, ms, bytes)...)
		if err != nil {
			return
		}
		post(func(w *world) {
			for _, r := range resp.Resources {
				values := w.applyNamedConfigs(&r)
				limit, err := strconv.ParseInt(values[ms], 10, 64)
				t, ok := w.topics[r.ResourceName]
				if !ok || r.ErrorCode != 0 || err != nil {
					continue
				}
				retention := admin.Retention{Known: true, Time: -1, Bytes: -1}
				if strings.Contains(cmp.Or(values[policy], "delete"), "delete") {
					const century = 100 * 365 * 24 * time.Hour
					if limit >= 0 && limit < century.Milliseconds() {
						retention.Time = time.Duration(limit) * time.Millisecond
					}
					if size, err := strconv.ParseInt(values[bytes], 10, 64); err == nil && size >= 0 {
						retention.Bytes = size
					}
				}
				if t.Retention != retention {
					w.topic(t.Name).Retention = retention
				}
			}
		})
	}
}
