package observe

import (
	"context"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
	"kdrill/admin/observe/lookback"
)

const askLookback = "lookback"

const (
	// firstLookbackAfter gives the first refreshes time to read ends, configs and next records.
	firstLookbackAfter = 2 * time.Second
	// lookbackPerMinute limits the bytes that an observer fetches for suspects, on average.
	lookbackPerMinute = 500_000
	lookbackCredit    = 10 * time.Minute // of that ration may be spent in advance
	mostTopicPasts    = 100
)

// askLookback reads the past of the subject on screen, and of groups that look wrong.
func (o *observation) askLookback(ctx context.Context, now time.Time) {
	interest := o.wanted()
	isReady := o.last != nil && now.Sub(o.started) >= firstLookbackAfter && !o.busy[askRecording] && !o.busy[askLookback]
	if !isReady || o.cfg.WithoutPast || o.world.hasFailure() || interest.ExactTimes {
		return
	}
	plan := &lookbackPlan{cluster: o.last}
	if o.quiet.pace.isQuiet {
		plan.addNamed(interest, lookbackRarely)
	} else {
		plan.addNamed(interest, lookbackEvery)
	}
	// Until then, a commit could show that the coordinator's clock differs.
	hasWatched := now.Sub(o.started) >= admin.CommitsWithin
	hasCredit := o.lookbackPaidAt.Sub(now) < lookbackCredit
	if hasWatched && hasCredit && o.isDue(askLookback, backgroundEvery, now) {
		plan.addSuspects(o.isDue(askLookback+"/undated", lookbackRarely, now))
		o.world.pastsSkipped = min(o.world.pastsSkipped, len(plan.suspects))
	}
	if plan.isEmpty() {
		return
	}
	o.start(ctx, askLookback, func(ctx context.Context, post func(func(*world))) {
		cost := time.Duration(plan.run(ctx, o.client, post)) * time.Minute / lookbackPerMinute
		post(func(*world) {
			if len(plan.suspects) > 0 {
				o.lookbackPaidAt = now.Add(max(o.lookbackPaidAt.Sub(now), 0) + max(cost, admin.TrendOver)) // searches have a cost, too
			}
		})
	})
}

// lookBack completes a single reading with the past of the named group, and of groups that look wrong.
func (l *look) lookBack(ctx context.Context, c *kclient.Client, interest interests.Interest) {
	if c.Config().WithoutPast || len(l.world.Groups) == 0 {
		return
	}
	plan := &lookbackPlan{cluster: l.world.snapshot(time.Now()), isSingleReading: true}
	plan.addNamed(interest, 0)
	plan.addSuspects(true)
	if !plan.isEmpty() {
		plan.run(ctx, c, l.post)
	}
	dated := slices.DeleteFunc(plan.undated, func(g *admin.Group) bool { return !slices.Contains(plan.suspects, g) })
	for _, g := range dated {
		l.world.groupHistory.AddLag(&l.world.Groups[g.ID].Group)
	}
	if len(dated) > 0 { // only now are their records known to be old
		l.watchSuspects(ctx, c, interest, time.Now())
	}
}

// run reads the past, and returns the fetched bytes.
func (p *lookbackPlan) run(ctx context.Context, c *kclient.Client, post func(func(*world))) int {
	s := p.cluster
	p.suspects = append(p.suspects, lookback.Waiting(ctx, c, s, p.undated, admin.TrendOver)...)
	groups, skipped := p.groups()
	found := lookback.Read(ctx, c, s, groups, p.topics)
	topics := slices.Clone(p.topics)
	for _, g := range groups {
		applyLog(c, s, g, found, post)
		for rows := range g.ByTopic {
			topics = append(topics, rows[0].Topic)
		}
	}
	var pasts []admin.TopicPast
	for i, name := range topics {
		if t, exists := s.Topic(name); exists && len(pasts) < mostTopicPasts && !slices.Contains(topics[:i], name) {
			pasts = append(pasts, found.Topic(t))
		}
	}
	post(func(w *world) {
		if len(p.suspects) > 0 {
			w.pastsSkipped = skipped
		}
		w.applyTopicPasts(pasts)
	})
	return found.Bytes
}

// applyLog adds what was found about a group to its history.
func applyLog(c *kclient.Client, s *admin.Snapshot, g *admin.Group, found *lookback.Result, post func(func(*world))) {
	if contradictsPresent(g, found.Logs[g.ID]) {
		found.Logs[g.ID] = &lookback.Log{Err: lookback.ErrClock}
	}
	past := found.Group(g)
	var replayed *history.KnownGroup
	replayed, past.Lags = history.ReplayLog(s, g, found, c.ResetTimes(g.ID))
	post(func(w *world) { w.groupHistory.ApplyPast(g.ID, past, replayed, found) })
}

// contradictsPresent reports whether a group was just seen to commit, although its log ends long before.
func contradictsPresent(g *admin.Group, log *lookback.Log) bool {
	hasCommitted := slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool { return p.Rhythm.Fresh && p.Rhythm.Slack == 0 })
	n := len(log.Entries)
	return hasCommitted && n > 0 && g.At.Sub(log.Entries[n-1].At) > admin.StuckAfter
}

// applyTopicPasts keeps the latest pasts of topics. Snapshots share the list.
func (w *world) applyTopicPasts(pasts []admin.TopicPast) {
	for _, was := range w.topicPasts {
		isReplaced := slices.ContainsFunc(pasts, func(p admin.TopicPast) bool { return p.Topic == was.Topic })
		if !isReplaced && len(pasts) < mostTopicPasts {
			pasts = append(pasts, was)
		}
	}
	w.topicPasts = pasts
}
