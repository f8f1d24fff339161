package observe

import (
	"context"
	"time"

	"kdrill/admin"
	"kdrill/admin/findings"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/connectors"
	"kdrill/admin/observe/survey"
	"kdrill/internal/background"
)

// Judge adds findings to the snapshots. The observer then reads all groups, offsets and sizes every few seconds, whatever
// its interest. recorded returns the latest moment of the cluster's recording, or nil; the observer continues its
// history. Call Judge before Run.
func (o *Observer) Judge(recorded func() *admin.Snapshot) { o.recorded = recorded }

// The intervals for the data of findings.
const (
	backgroundEvery = 4 * time.Second // for data that is not on screen
	stableEvery     = 10 * time.Second
	retentionEvery  = 30 * time.Second
)

// All groups are read in every refresh up to this many of their partitions per second, and at least every slowestGroups.
const (
	groupRowsPerSecond = 750
	slowestGroups      = 8 * time.Second
)

// paced returns the data to read in this refresh. It adds what findings need, and leaves out groups if they are many.
func (o *observation) paced(i interests.Interest, now time.Time) interests.Interest {
	rows := 0
	for _, g := range o.world.Groups {
		rows += 1 + len(g.Partitions)
	}
	every := min(time.Duration(rows)*time.Second/groupRowsPerSecond, slowestGroups)
	if every <= 2*o.every() || i.ExactTimes {
		every = 0
	}
	o.world.groupHistory.Every = every
	// A tick may come a little early, and must not be missed.
	early := o.every() / 2
	if o.recorded != nil && o.last != nil && o.isDue(askAll, backgroundEvery-early, now) {
		i.Groups, i.AllOffsets, i.LogDirs = true, true, true
	}
	i.Groups = i.Groups && (every == 0 || o.isDue(askGroups, every-early, now))
	return i
}

// judge adds the findings to a snapshot. In a large cluster, several snapshots share a judgement, which keeps its share
// of the processor small.
func (o *observation) judge(s *admin.Snapshot) {
	w := o.world
	if o.recorded == nil || o.busy[askRecording] {
		return
	}
	if w.judgement.At.IsZero() && s.AwaitsFirstResponse() && s.At.Sub(o.started) < time.Second { // effects would lack their cause
		return
	}
	const share = 1000
	due := s.At.Sub(w.judgement.At).Abs() >= min(max(o.every()/2, share*o.judging), max(backgroundEvery, w.groupHistory.Every))
	hasEnds := s.At.Sub(w.groupHistory.ReadAt) >= o.every()/2 // they follow the groups
	read := w.groupHistory.Every > 0 && w.groupHistory.ReadAt.After(w.judgement.At) && hasEnds
	checked := health.Check(s)
	level := checked.Level
	isTurn := (level == health.Broken) != (w.health == health.Broken) // the urgent finding comes and goes in the same snapshot
	if w.contradictsRecording(s, checked) {
		if s.HasUnaskedBroker() { // its response may confirm the recording
			return
		}
		w.trusted = time.Time{}
		isTurn = true
	}
	hasChanged := level != w.health || s.Members() != w.members
	delaysFirstRow := s.At.Sub(o.started) < time.Second && w.Sum.Partitions > partitionsPerSecond
	if isTurn || !delaysFirstRow && s.At.After(w.trusted) && (due || read || hasChanged) {
		w.members = s.Members()
		w.health = level
		begun := time.Now()
		w.partitionHistory.ClosePeriods()
		w.judgement = findings.Judge(s, w.judgement)
		o.judging = time.Since(begun)
	}
	s.Judgement = w.judgement
}

// Examine is [Once] with lag in time and findings. The history comes from recorded, the latest moment of the cluster's
// recording, which may be nil. Findings that need more than the interest or the history are missing, but it reads the whole
// cluster if a named group looks wrong.
//
// A reading can take seconds. If a missing broker has returned meanwhile, Examine starts again, but only once.
func Examine(ctx context.Context, c *kclient.Client, interest interests.Interest, recorded *admin.Snapshot) (*admin.Snapshot, error) {
	return readAndJudge(ctx, c, interest, recorded, true)
}

func readAndJudge(
	ctx context.Context, c *kclient.Client, interest interests.Interest, recorded *admin.Snapshot, mayRepeat bool,
) (*admin.Snapshot, error) {
	var before admin.Judgement
	var lastSurvey admin.Survey
	var isTooNarrow, isOutdated bool
	var finish func(*admin.Snapshot) admin.Survey
	surveying, stopSurvey := context.WithCancel(ctx)
	defer stopSurvey()
	failed := background.Failures{}
	s, err := once(ctx, c, interest, func(l *look) {
		ctx := forSearches(ctx, c, interest)
		w, readAt := l.world, time.Now()
		w.recorded = recorded
		w.groupHistory.Former.DeletedByKdrill = c.DeletedGroups
		w.groupHistory.ResetByKdrill = c.ResetTimes
		failed.Attempt("the evidence about groups", func() {
			if interest.Groups {
				l.seekRecordedGroups(ctx, c)
			}
			w.backlog.ResumeProbes(w.usable())
			l.readGroupEvidence(ctx, c, interest)
		})
		failed.Attempt("the continuation of the recording", func() { w.resume(time.Now()) })
		if interest.Group != "" && !interest.AllOffsets {
			failed.Attempt("the check of the named group", func() { isTooNarrow = l.needsWholeCluster(interest.Group) })
		}
		if isTooNarrow {
			return
		}
		failed.Attempt("the watch of suspected groups", func() { l.watchSuspects(ctx, c, interest, readAt) })
		lastSurvey = w.lastSurvey()
		awaitConfigs := func(func(func(*world))) {}
		if interest.AllOffsets { // these need nothing from the past
			failed.Attempt("the survey", func() { finish = survey.Begin(surveying, c, l.interimSnapshot(c), lastSurvey) })
			failed.Attempt("the evidence about brokers", func() { awaitConfigs = l.readConfigSetsEarly(ctx, c) })
		}
		failed.Attempt("the past of groups", func() { l.lookBack(ctx, c, interest) })
		failed.Attempt("the past of a missing group", func() { l.seekFormerGroup(ctx, c, interest.Group) })
		failed.Attempt("the evidence about brokers", func() {
			awaitConfigs(l.post)
			l.readBrokerEvidence(ctx, c, interest)
		})
		before = w.judgement
		isOutdated = mayRepeat && l.hasBrokerReturned(ctx, c)
	})
	if err != nil {
		return nil, err
	}
	if isTooNarrow {
		whole := interests.Everything()
		whole.Group = interest.Group
		return readAndJudge(ctx, c, whole, recorded, mayRepeat)
	}
	if isOutdated {
		stopSurvey()
		return readAndJudge(ctx, c, interest, recorded, false)
	}
	if finish != nil {
		failed.Attempt("the survey", func() { s.Survey = finishSurvey(ctx, c, s, lastSurvey, finish) })
	} else if interest.Group != "" {
		failed.Attempt("the connectors", func() { s.Survey.Connect = connectors.SurveyConnectors(ctx, c, Once, s, lastSurvey.Connect) })
	}
	s.FailedReads = c.FailedReads() // now with those of the survey
	s.Bugs = failed.Lines(s.At)
	s.Judgement = findings.Judge(s, before)
	return s, nil
}
