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

// past is the part of the world that only findings and lag in time need.
type past struct {
	observed   time.Time // see [admin.Snapshot.Observed]; zero while no history is kept
	arrivals   map[string][]arrivals
	writes     map[string]*writes
	open       map[admin.TopicPartition]admin.OpenTransaction
	stableRead bool // last stable offsets were read
	probes     map[admin.Position]*probe
	samples    map[sampled]sample
	refused    map[string]time.Time // when a broker refused to send the records of a topic

	recorded  *admin.Snapshot // the latest moment of another observer, until it is too old
	resumed   bool            // its topics and transactions were taken over
	judgement admin.Judgement
	trusted   time.Time // until then, the recorded judgement applies, because the own readings are incomplete
}

func newPast() past {
	return past{
		arrivals: map[string][]arrivals{}, writes: map[string]*writes{}, open: map[admin.TopicPartition]admin.OpenTransaction{},
		probes: map[admin.Position]*probe{}, samples: map[sampled]sample{}, refused: map[string]time.Time{},
	}
}

// forgetPast removes the history of a deleted topic.
func (w *world) forgetPast(topic string) {
	delete(w.arrivals, topic)
	delete(w.writes, topic)
	delete(w.refused, topic)
	maps.DeleteFunc(w.open, func(at admin.TopicPartition, _ admin.OpenTransaction) bool { return at.Topic == topic })
	maps.DeleteFunc(w.probes, func(at admin.Position, _ *probe) bool { return at.Topic == topic })
}

// recordedLately is the greatest age of a recorded moment that still describes the present.
const recordedLately = 2 * time.Minute

// usable returns the recorded moment if it is one of this cluster, and otherwise nil.
func (w *world) usable() *admin.Snapshot {
	if r := w.recorded; r != nil && r.ClusterID == w.clusterID && !r.Judgement.At.IsZero() && !r.Observed.IsZero() {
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
		if now.Sub(r.At) > recordedLately && now.Sub(w.groupsAt) < quarter {
			w.recorded = nil
		}
		return
	}
	w.resumed = true
	for _, g := range w.groups {
		w.resumeGroup(g)
	}
	if now.Sub(r.At) > recordedLately {
		return
	}
	w.observed, w.judgement, w.trusted = r.Observed, r.Judgement, now.Add(2*max(backgroundEvery, r.GroupsEvery))
	for _, t := range r.Topics {
		if own, ok := w.topics[t.Name]; ok && own.ID == t.ID && t.Spread.Periods > 0 {
			w.topic(t.Name).Spread = t.Spread
			w.writes[t.Name] = &writes{since: now}
		}
	}
	for _, was := range r.Open {
		switch is, read := w.open[was.TopicPartition]; {
		case read && is.Offset == was.Offset:
			is.Since = was.Since
			w.open[was.TopicPartition] = is
		case !read && !w.stableRead && w.partition(was.TopicPartition) != nil: // the next reading confirms or removes it
			w.open[was.TopicPartition] = was
		}
	}
}

// resumeGroup takes over the recorded history of a group.
func (w *world) resumeGroup(g *knownGroup) {
	r := w.usable()
	if r == nil || g.resumed {
		return
	}
	was, ok := r.Group(g.ID)
	if !ok {
		return
	}
	g.resumed = true
	for i := range g.Partitions {
		if row := &g.Partitions[i]; row.Committed >= 0 && !row.Gone && g.lows[i].begun.IsZero() {
			g.resumed = false // its end is not known yet, so the next reading repeats this
		}
		if at, ok := slices.BinarySearchFunc(was.Partitions, g.Partitions[i], byPartition); ok {
			g.lows[i].resume(&was.Partitions[at], was.At, g.At)
		}
	}
	if g.At.Sub(was.At) <= recordedLately {
		own := g.History
		g.History = was.History
		if (len(g.Members) == 0) != (len(was.Members) == 0) {
			g.History.Ran, g.History.Since = was.At.Sub(was.History.Since), own.Since
		}
		for _, later := range own.Rebalances {
			if later.At.After(was.At) {
				g.History.Rebalances = append(slices.Clip(g.History.Rebalances), later)
			}
		}
	}
	g.trends()
	g.shownAt = time.Time{}
}

// applyStable processes a last stable offset, which was read after the end of its partition.
func (w *world) applyStable(in admin.TopicPartition, offset int64, at time.Time) {
	w.stableRead = true
	if p := w.partition(in); p == nil || offset >= p.End {
		delete(w.open, in)
		return
	}
	t, ok := w.open[in]
	if !ok || t.Offset != offset {
		t = admin.OpenTransaction{Position: admin.Position{TopicPartition: in, Offset: offset}, Since: at}
	}
	t.Seen = at
	w.open[in] = t
}

// withOpen adds the partitions of a leader that had an open transaction, unless the list has their topic. In a large
// cluster, their next turn may be minutes away.
func (w *world) withOpen(list asked, leader int32) asked {
	var more asked
	for at := range w.open {
		if p := w.partition(at); p != nil && p.Leader == leader && !slices.ContainsFunc(list, func(t askedTopic) bool { return t.topic == at.Topic }) {
			more = more.with(at)
		}
	}
	return append(list, more...)
}

// openTransactions lists the open transactions that were read twice. The others are part of the usual traffic.
func (w *world) openTransactions() (all []admin.OpenTransaction) {
	for _, t := range w.open {
		if t.Seen.After(t.Since) {
			all = append(all, t)
		}
	}
	slices.SortFunc(all, func(a, b admin.OpenTransaction) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return all
}

// writes counts the records of each partition of a topic in the current period.
type writes struct {
	since   time.Time
	records []int64
}

func (w *world) noteWrites(t *admin.Topic, partition int32, records int64, from time.Time) {
	c := w.writes[t.Name]
	if c == nil {
		c = &writes{since: from}
		w.writes[t.Name] = c
	}
	if missing := len(t.Partitions) - len(c.records); missing > 0 {
		c.records = append(c.records, make([]int64, missing)...)
	}
	c.records[partition] += records
}

// closePeriods sets the [admin.Spread] of the topics whose period is over.
func (w *world) closePeriods() {
	for name, c := range w.writes {
		t, times := w.topics[name], w.endsAt[name]
		if t == nil || len(times) < len(t.Partitions) {
			continue
		}
		read := slices.MinFunc(times, time.Time.Compare)
		if read.Sub(c.since) < admin.SpreadOver {
			continue
		}
		spread, written := c.spread(t.Spread, read)
		if spread != t.Spread {
			w.topic(name).Spread = spread
		}
		clear(c.records)
		if c.since = read; !written {
			delete(w.writes, name)
		}
	}
}

// spread evaluates a period that ends at a time. written is false if it had no records.
func (c *writes) spread(before admin.Spread, end time.Time) (s admin.Spread, written bool) {
	var second int64
	for i, n := range c.records {
		if s.Others += n; n > s.Records {
			s.Partition, s.Records, second = int32(i), n, s.Records
		} else {
			second = max(second, n)
		}
	}
	const least, ahead = 30, 3
	if s.Records < least || s.Records < ahead*second {
		return admin.Spread{}, s.Records > 0
	}
	s.Others -= s.Records
	s.Over, s.Periods, s.Since = end.Sub(c.since), 1, c.since
	if before.Periods > 0 && before.Partition == s.Partition {
		s.Periods, s.Since, s.Total, s.Shared = before.Periods+1, before.Since, before.Total, before.Shared
	}
	if s.Total, s.Shared = s.Total+s.Records, s.Shared+1; s.Others == 0 {
		s.Shared = 0
	}
	return s, true
}

// retentionWanted returns the topics that groups read. With unknown, it returns only those whose retention is unknown.
func (w *world) retentionWanted(unknown bool) []string {
	names := map[string]bool{}
	for _, g := range w.groups {
		for i := range g.Partitions {
			if name := g.Partitions[i].Topic; i == 0 || name != g.Partitions[i-1].Topic {
				if t, ok := w.topics[name]; ok && !(unknown && t.Retention.Known) {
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
		resp, err := c.DescribeConfigs(ctx, chunk, policy, ms, bytes)
		if err != nil {
			return
		}
		post(func(w *world) {
			for _, r := range resp.Resources {
				values := map[string]string{}
				for _, c := range r.Configs {
					values[c.Name] = orEmpty(c.Value)
				}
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
