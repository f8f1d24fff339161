package observe

import (
	"context"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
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
	o.askDepartures(ctx, now)
	o.askUnlisted(ctx)
	o.askLookback(ctx, now)
	if len(w.transactions.Open) > 0 && o.isDue(askOwners, ownersEvery, now) {
		if q := w.ownerQuery(o.client); q != nil {
			o.start(ctx, askOwners, q.run)
		}
	}
	if len(w.Groups) == 0 || !o.isDue(askProbes, max(probesEvery, w.groupHistory.Every/2)-o.every()/2, now) {
		return
	}
	o.askBacklog(ctx, now)
	if o.busy[askRetention] {
		return
	}
	all := o.isDue(askRetention, max(retentionEvery, 10*time.Duration(len(w.backlog.Times))*time.Second/topicsPerSecond), now)
	if names := w.groupHistory.RetentionWanted(!all); len(names) > 0 && (all || o.isDue(askRetention+"/unknown", 2*probesEvery, now)) {
		o.start(ctx, askRetention, func(ctx context.Context, post func(func(*world))) { readRetention(ctx, o.client, names, post) })
	}
}

// askBacklog reads the next records of groups, and the greatest timestamps of their partitions.
func (o *observation) askBacklog(ctx context.Context, now time.Time) {
	w := o.world
	due := w.groupHistory.ProbesDue(now)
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
	if now.Sub(o.started) > history.QuarterMinute && !o.isDue(askNewest, history.QuarterMinute, now) {
		return
	}
	for leader, partitions := range w.groupHistory.NewestDue(now, newestEvery) {
		if o.client.Addr(leader) != "" {
			o.start(ctx, askNewest+strconv.Itoa(int(leader)), func(ctx context.Context, post func(func(*world))) {
				readNewest(ctx, o.client, leader, partitions, post)
			})
		}
	}
}

// readGroupEvidence completes a single reading with the data that only findings about groups and transactions need.
func (l *look) readGroupEvidence(ctx context.Context, c *kclient.Client, interest interests.Interest) {
	w := l.world
	if w.groupHistory.SeemsToMissRecords() { // a consumer may have committed and deleted them after its offsets were read
		l.readGroupsAgain(ctx, c, interest)
	}
	names := w.groupHistory.RetentionWanted(true)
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
	for _, g := range w.Groups { // the ends were read after the groups
		if g.Intact == nil {
			w.groupHistory.ContinueGroup(g, nil)
		}
	}
}

// readGroupsAgain reads the groups, and then the ends of their partitions.
func (l *look) readGroupsAgain(ctx context.Context, c *kclient.Client, interest interests.Interest) {
	l.rounds(ctx, c, func(r *round) {
		r.groups = interest.Groups
		r.group = interest.Group
	})
	wanted := l.world.offsetsWanted(interests.Interest{Groups: interest.Groups, Group: interest.Group}, nil)
	l.rounds(ctx, c, func(r *round) { r.offsets = wanted.of(r.broker).all() })
}

// watchSuspects continues a single reading for a few seconds if old records wait, and the history does not show whether
// their group commits. A group that moves is not stuck, and records that arrive show the clock of their producer.
// readAt is when the groups and their ends were known.
func (l *look) watchSuspects(ctx context.Context, c *kclient.Client, interest interests.Interest, readAt time.Time) {
	const firstLook = 1500 * time.Millisecond
	w := l.world
	for _, after := range []time.Duration{firstLook, admin.CommitsWithin} {
		suspects := w.groupHistory.Suspects(after == firstLook)
		isNeeded := len(suspects) > 0 || w.groupHistory.HasUnwatchedMembers()
		if !isNeeded || sleep.For(ctx, time.Until(readAt.Add(after))) != nil {
			return
		}
		l.readGroupsAgain(ctx, c, interest)
		l.readBacklog(ctx, c, leastFetches)
		l.compareClocks(ctx, c, suspects)
		for _, g := range w.Groups {
			w.groupHistory.AddLag(&g.Group)
			g.ShownAt = time.Time{}
		}
	}
}

// compareClocks reads the timestamps of records that have just arrived in some partitions.
func (l *look) compareClocks(ctx context.Context, c *kclient.Client, partitions map[admin.TopicPartition]bool) {
	due := l.world.backlog.ClockSearches(partitions)
	var asking background.Group
	for leader, searches := range due {
		asking.Go(func() {
			chosen := history.Affordable(searches, history.MaxProbeBytes)
			fetchHeads(ctx, c, leader, chosen, false, func(s history.Search, sent *kmsg.FetchResponseTopicPartition) {
				if offset, dated, _ := firstRecord(sent, s.From); !dated.IsZero() {
					l.post(func(w *world) { w.backlog.Find(s.TopicPartition).NoteTimestamp(offset, dated) })
				}
			})
		})
	}
	asking.Wait()
}

// sizesForRetention reads the sizes of the topics whose retention depends on them.
func (l *look) sizesForRetention(ctx context.Context, c *kclient.Client) {
	by := wantedBy{}
	for _, t := range l.world.Topics {
		if t.Retention.Known && t.Retention.Bytes >= 0 && !t.Storage.Remote {
			by.add(t, (*wanted).eachTime, false)
		}
	}
	if len(by) > 0 {
		l.rounds(ctx, c, func(r *round) { r.sizes = by.of(r.broker).always })
	}
}
