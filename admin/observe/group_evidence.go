package observe

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// The names of these queries in observation.busy and due.
const (
	askNewest = "newest/"
	askOwners = "owners"
)

// newestEvery is the interval for the greatest timestamps of partitions with unread records.
const newestEvery = time.Minute

// askEvidence reads what only findings need: the owners of transactions, the retention of topics, and the next records
// of groups.
func (o *observation) askEvidence(ctx context.Context, now time.Time) {
	w := o.world
	if o.recorded == nil {
		return
	}
	o.askUnlisted(ctx)
	o.askLookback(ctx, now)
	if len(w.transactions.open) > 0 && o.isDue(askOwners, ownersEvery, now) {
		if q := w.ownerQuery(o.client); q != nil {
			o.start(ctx, askOwners, q.run)
		}
	}
	if len(w.groups) == 0 || !o.isDue(askProbes, max(probesEvery, w.groupHistory.every/2)-o.every()/2, now) {
		return
	}
	o.askBacklog(ctx, now)
	if o.busy[askRetention] {
		return
	}
	all := o.isDue(askRetention, max(retentionEvery, 10*time.Duration(len(w.backlog.times))*time.Second/topicsPerSecond), now)
	if names := w.groupHistory.retentionWanted(!all); len(names) > 0 && (all || o.isDue(askRetention+"/unknown", 2*probesEvery, now)) {
		o.start(ctx, askRetention, func(ctx context.Context, post func(func(*world))) { readRetention(ctx, o.client, names, post) })
	}
}

// askBacklog reads the next records of groups, and the greatest timestamps of their partitions.
func (o *observation) askBacklog(ctx context.Context, now time.Time) {
	w := o.world
	due := w.groupHistory.probesDue(now)
	isRationed := o.quiet.pace.isQuiet
	if isRationed {
		due = o.quiet.ration.choose(due, now)
	}
	for leader, searches := range due {
		if o.client.Addr(leader) != "" {
			o.start(ctx, askProbes+strconv.Itoa(int(leader)), func(ctx context.Context, post func(func(*world))) {
				fetched := readProbes(ctx, o.client, leader, searches, post)
				if isRationed {
					post(func(*world) { o.quiet.ration.charge(fetched) })
				}
			})
		}
	}
	if now.Sub(o.started) > quarter && !o.isDue(askNewest, quarter, now) {
		return
	}
	for leader, partitions := range w.groupHistory.newestDue(now, newestEvery) {
		if o.client.Addr(leader) != "" {
			o.start(ctx, askNewest+strconv.Itoa(int(leader)), func(ctx context.Context, post func(func(*world))) {
				readNewest(ctx, o.client, leader, partitions, post)
			})
		}
	}
}

// readGroupEvidence completes a single reading with the data that only findings about groups and transactions need.
func (l *look) readGroupEvidence(ctx context.Context, c *kclient.Client, interest admin.Interest) {
	w := l.world
	if w.groupHistory.seemsToMissRecords() { // a consumer may have committed and deleted them after its offsets were read
		l.readGroupsAgain(ctx, c, interest)
	}
	names := w.groupHistory.retentionWanted(true)
	owners := w.ownerQuery(c)
	if len(names) > 0 {
		l.ask(func() { readRetention(ctx, c, names, l.post) })
	}
	if owners != nil {
		l.ask(func() { owners.run(ctx, l.post) })
	}
	l.readBacklog(ctx, c, mostFetches)
	l.waiting.Wait()
	if !interest.LogDirs {
		l.sizesForRetention(ctx, c)
	}
	for _, g := range w.groups { // the ends were read after the groups
		if g.intact == nil {
			w.groupHistory.continueGroup(g, nil)
		}
	}
}

func (h *groupHistory) seemsToMissRecords() bool {
	for _, g := range h.cluster.groups {
		for i := range g.Partitions {
			row := &g.Partitions[i]
			if p := h.cluster.partition(row.At()); p != nil && row.Committed >= 0 && p.Start > row.Committed+1 {
				return true
			}
		}
	}
	return false
}

// readGroupsAgain reads the groups, and then the ends of their partitions.
func (l *look) readGroupsAgain(ctx context.Context, c *kclient.Client, interest admin.Interest) {
	l.rounds(ctx, c, func(r *round) {
		r.groups = interest.Groups
		r.group = interest.Group
	})
	wanted := l.world.offsetsWanted(admin.Interest{Groups: interest.Groups, Group: interest.Group}, nil)
	l.rounds(ctx, c, func(r *round) { r.offsets = wanted.of(r.broker).all() })
}

// watchSuspects continues a single reading for a few seconds if old records wait, and the history does not show whether
// their group commits. A group that moves is not stuck, and records that arrive show the clock of their producer.
func (l *look) watchSuspects(ctx context.Context, c *kclient.Client, interest admin.Interest) {
	const firstPause = 1500 * time.Millisecond
	w := l.world
	for _, pause := range []time.Duration{firstPause, admin.CommitsWithin - firstPause} {
		suspects := w.groupHistory.suspects(pause == firstPause)
		if len(suspects) == 0 && !w.groupHistory.hasUnwatchedMembers() || sleep.For(ctx, pause) != nil {
			return
		}
		l.readGroupsAgain(ctx, c, interest)
		l.readBacklog(ctx, c, leastFetches)
		l.compareClocks(ctx, c, suspects)
		for _, g := range w.groups {
			w.groupHistory.addLag(&g.Group)
			g.shownAt = time.Time{}
		}
	}
}

// hasUnwatchedMembers reports whether a group rebalances or has static members, and was not watched for some seconds. Two processes
// with one instance id replace each other without a rebalance.
func (h *groupHistory) hasUnwatchedMembers() bool {
	hasWaited := func(p admin.GroupLag) bool { return p.Waits() && p.Waited() >= admin.SuspectAfter }
	for _, g := range h.cluster.groups {
		if hasStaticMembers(&g.Group) && !g.resumed && g.At.Sub(g.History.Since) < admin.CommitsWithin {
			return true
		}
		mayBeHeld := len(g.Partitions) == 0 || slices.ContainsFunc(g.Partitions, hasWaited)
		if g.Rebalancing() && mayBeHeld && g.At.Sub(g.History.RebalancingSince) < admin.CommitsWithin {
			return true
		}
	}
	return false
}

// suspects returns the partitions with old unread records whose group was not seen to commit or to stand still.
func (h *groupHistory) suspects(withoutMembers bool) map[admin.TopicPartition]bool {
	all := map[admin.TopicPartition]bool{}
	for _, g := range h.cluster.groups {
		commits := slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool {
			return p.Rhythm.Fresh && p.Rhythm.Slack <= recordedLately
		})
		for i := range g.Partitions {
			p := &g.Partitions[i]
			if !hasOldRecords(&g.Group, p) || p.Rhythm.Commits > 0 && p.Rhythm.Slack <= recordedLately {
				continue
			}
			watched := max(p.Trend.Still, p.Trend.Held)
			if p.Committed < 0 {
				watched = g.At.Sub(g.History.Since)
			}
			written := g.At.Sub(p.Backlog.WrittenAt) < admin.SteadyWithin
			unexplained := p.Member != "" || withoutMembers && !commits && !written && len(g.Members) == 0 && !g.resumed
			if unexplained && watched < admin.CommitsWithin {
				all[p.At()] = true
			}
		}
	}
	return all
}

func hasOldRecords(g *admin.Group, p *admin.GroupLag) bool {
	if p.Committed < 0 {
		recent := g.At.Sub(p.Backlog.WrittenAt) < admin.RewindKept
		return recent && !p.Backlog.Oldest.IsZero() && g.At.Sub(p.Backlog.Oldest) >= admin.StuckAfter
	}
	return p.Waits() && !p.GivenUp && p.Waited() >= admin.StuckAfter && !mayHaveRead(g, p)
}

// compareClocks reads the timestamps of records that have just arrived in some partitions.
func (l *look) compareClocks(ctx context.Context, c *kclient.Client, partitions map[admin.TopicPartition]bool) {
	due := l.world.backlog.clockSearches(partitions)
	var asking background.Group
	for leader, searches := range due {
		asking.Go(func() {
			fetchHeads(ctx, c, leader, affordable(searches, mostProbeBytes), false, func(s search, sent *kmsg.FetchResponseTopicPartition) {
				if offset, dated, _ := firstRecord(sent, s.from); !dated.IsZero() {
					l.post(func(w *world) { w.backlog.find(s.TopicPartition).noteTimestamp(offset, dated) })
				}
			})
		})
	}
	asking.Wait()
}

// sizesForRetention reads the sizes of the topics whose retention depends on them.
func (l *look) sizesForRetention(ctx context.Context, c *kclient.Client) {
	by := wantedBy{}
	for _, t := range l.world.topics {
		if t.Retention.Known && t.Retention.Bytes >= 0 && !t.Storage.Remote {
			by.add(t, (*wanted).eachTime, false)
		}
	}
	if len(by) > 0 {
		l.rounds(ctx, c, func(r *round) { r.sizes = by.of(r.broker).always })
	}
}

func (c *clusterState) answers(broker int32) bool {
	b := c.brokers[broker]
	return b != nil && b.Answers()
}
