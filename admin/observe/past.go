package observe

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
)

// past has the latest judgement, and the recorded moment that the histories continue.
type past struct {
	recorded  *admin.Snapshot // the latest moment of another observer, until it is too old
	resumed   bool            // its topics and transactions were taken over
	judgement admin.Judgement
	health    health.Level // at that judgement
	members   int          // at that judgement
	trusted   time.Time    // until then, the recorded judgement applies, because the own readings are incomplete

	recordedHealth  health.Health // of the moment whose judgement is trusted
	recordedMembers int

	topicPasts   []admin.TopicPast
	pastsSkipped int // see [admin.Snapshot.PastsSkipped]
}

// forgetPast removes the history of a deleted topic.
func (w *world) forgetPast(topic string) {
	w.backlog.ForgetTopic(topic)
	w.transactions.ForgetTopic(topic)
	w.topicPasts = slices.DeleteFunc(slices.Clone(w.topicPasts), func(p admin.TopicPast) bool { return p.Topic == topic })
}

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
	if r == nil || w.TopicsAt.IsZero() {
		return
	}
	if w.resumed {
		if now.Sub(r.At) > history.RecordedLately && now.Sub(w.groupHistory.ReadAt) < history.QuarterMinute {
			w.recorded = nil
		}
		return
	}
	w.resumed = true
	if wasUnobserved(r, now) {
		r = w.withProvenBeginnings(r, now)
	}
	w.resumeEnsemble(r, now)
	w.resumeDepartures(r, now)
	w.brokerHistory.Resume(r, now)
	w.partitionHistory.Resume(r, now)
	w.configHistory.Resume(r)
	w.groupHistory.Resume(r)
	w.transactions.Resume(r)
	w.judgement = r.Judgement
	w.stoppedWriters = r.StoppedWriters
	hasOwnPeriod := w.Observed.IsZero() && now.Sub(r.At) >= admin.SpreadOver
	if hasOwnPeriod {
		w.partitionHistory.ClosePeriodsSince(r)
	}
	if now.Sub(r.At) > history.RecordedLately {
		return
	}
	w.Observed = r.Observed
	w.trusted = now.Add(2 * max(backgroundEvery, r.GroupsEvery))
	w.recordedHealth = health.Check(r)
	w.recordedMembers = r.Members()
	if hasOwnPeriod {
		return
	}
	for _, t := range r.Topics {
		if own, ok := w.Topics[t.Name]; ok && own.ID == t.ID && t.Spread.Periods > 0 {
			w.Topic(t.Name).Spread = t.Spread
			w.partitionHistory.BeginPeriod(t.Name, now)
		}
	}
}

// contradictsRecording reports whether the brokers have changed since the moment whose judgement is still trusted.
func (w *world) contradictsRecording(s *admin.Snapshot, health health.Health) bool {
	return s.At.Before(w.trusted) && (health != w.recordedHealth || s.Members() != w.recordedMembers)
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
				t, ok := w.Topics[r.ResourceName]
				if !ok || r.ErrorCode != 0 || err != nil {
					continue
				}
				retention := admin.Retention{Known: true, Time: -1, Bytes: -1, Compacts: strings.Contains(values[policy], "compact")}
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
					w.Topic(t.Name).Retention = retention
				}
			}
		})
	}
}
