package survey

import (
	"context"
	"errors"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/internal/human"
	"kdrill/internal/sleep"
)

// looksBack are the distances from a topic's newest record at which its log is searched. The last one lies in the pause that
// followed the same record a day earlier, if the topic has a daily rhythm.
var looksBack = []time.Duration{
	30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute, 15 * time.Minute, 45 * time.Minute, 2 * time.Hour, 6 * time.Hour,
	12 * time.Hour, 18 * time.Hour, 23 * time.Hour,
}

const (
	// leastRecords is the size of a topic that may have been busy.
	leastRecords = 60
	// mostExamined limits the partitions whose activity one survey reads.
	mostExamined = 500
	// confirmQuietFor is how long a survey waits for a record before it trusts old timestamps. A mirror keeps those of its source.
	confirmQuietFor = 2 * time.Second
)

// hasBecomeQuiet reports whether the activity of a topic is due.
func (r *reader) hasBecomeQuiet(w *admin.Writes) bool {
	if w.Before.Known || w.DatedEnd != w.End || w.Timestamp.IsZero() {
		return false
	}
	if w.GrewAfter.Equal(r.before.At) && w.Timestamp.Before(w.GrewAfter) { // its timestamps are late, so it may have grown just now
		return false
	}
	quiet := r.now.Sub(w.QuietSince())
	return quiet >= admin.QuietAfter && quiet < admin.SilentAtMost && w.End >= leastRecords
}

// readActivity finds out how steadily the topics that have become quiet were written before.
func (r *reader) readActivity(ctx context.Context, all []admin.Writes) {
	due := selectWrites(all, r.hasBecomeQuiet)
	slices.SortStableFunc(due, func(a, b *admin.Writes) int { return b.QuietSince().Compare(a.QuietSince()) })
	quiet := r.within(due, mostExamined)
	if left := len(due) - len(quiet); left > 0 {
		r.noteLimit(admin.Silent, human.Plural(left, "quiet topic"), errors.New("one reading examines those that were written last"))
	}
	activities := map[string]*admin.Activity{}
	for _, w := range quiet {
		activities[w.Topic] = &admin.Activity{Known: true}
	}
	quiet = r.lookBack(ctx, quiet, 0, 1, activities) // it excludes the topics that were never steady
	quiet = r.lookBack(ctx, quiet, 1, len(looksBack), activities)
	wait := confirmQuietFor
	if slices.ContainsFunc(quiet, func(w *admin.Writes) bool { return r.isRecentSilence(w, activities[w.Topic]) }) {
		// A producer may send a batch every few seconds.
		wait = max(wait, admin.CommitsWithin-r.watchedFor(quiet))
	}
	quiet = r.confirmQuiet(ctx, quiet, wait)
	for _, w := range quiet {
		w.Before = *activities[w.Topic]
	}
	r.examineSilences(ctx, quiet)
}

// watchedFor returns for how long the ends of some topics were seen to stand still before the survey.
func (r *reader) watchedFor(topics []*admin.Writes) time.Duration {
	for _, w := range topics {
		if t, _ := r.cluster.Topic(w.Topic); t.PerSecond > 0 {
			return 0
		}
	}
	return r.now.Sub(r.cluster.TopicsAt)
}

// lookBack adds the steps of [looksBack] between two indexes to the activities. It returns the topics that need further steps. Those that
// were never steady get their result at once, and those that could not be read get none.
func (r *reader) lookBack(
	ctx context.Context, topics []*admin.Writes, from, to int, activities map[string]*admin.Activity,
) []*admin.Writes {
	var searches []map[string]int64
	for _, distance := range looksBack[from:to] {
		earlier := func(w *admin.Writes) int64 { return max(0, w.Timestamp.Add(-distance).UnixMilli()) }
		searches = append(searches, timestampsOf(topics, earlier))
	}
	for i, results := range r.searchEach(ctx, searches...) {
		step := from + i
		topics = slices.DeleteFunc(topics, func(w *admin.Writes) bool {
			partitions, ok := results[w.Topic]
			if !ok {
				return true
			}
			t, _ := r.cluster.Topic(w.Topic)
			activity := activities[w.Topic]
			addStep(activity, step, stretchOf(t, partitions, w.Timestamp.Add(-looksBack[step])))
			if activity.For == 0 {
				w.Before = *activity
			}
			return activity.For == 0
		})
	}
	return topics
}

// stretch describes the records of a topic after a time.
type stretch struct {
	records  int64
	wait     time.Duration // until the first of them
	hasOlder bool          // so the wait is a pause, and not the time before the topic's first record
}

func stretchOf(t *admin.Topic, partitions []found, after time.Time) stretch {
	s := stretch{wait: admin.SilentAtMost}
	for i, first := range partitions {
		p := &t.Partitions[i]
		if first.offset < 0 {
			s.hasOlder = s.hasOlder || p.End > max(p.Start, 0)
			continue
		}
		s.records += max(0, p.End-first.offset)
		s.wait = min(s.wait, first.timestamp.Sub(after))
		s.hasOlder = s.hasOlder || first.offset > max(p.Start, 0)
	}
	return s
}

// addStep extends the steady time of an activity if the topic had records at a step of [looksBack], and at all steps before.
func addStep(a *admin.Activity, step int, s stretch) {
	const steadyWithin = 10 * time.Second
	if s.hasOlder {
		a.LongestPause = max(a.LongestPause, s.wait)
	}
	steadySoFar := step == 0 || a.For == looksBack[step-1]
	if steadySoFar && s.wait <= steadyWithin {
		a.For = looksBack[step]
		a.Records = s.records
	}
}

// confirmQuiet returns the topics whose ends still have not moved. Of the others, it notes that they have just grown.
func (r *reader) confirmQuiet(ctx context.Context, topics []*admin.Writes, wait time.Duration) []*admin.Writes {
	if len(topics) == 0 || sleep.For(ctx, wait-time.Since(r.now)) != nil {
		return nil
	}
	results := r.search(ctx, timestampsOf(topics, func(*admin.Writes) int64 { return listoffsets.Latest }))
	return slices.DeleteFunc(topics, func(w *admin.Writes) bool {
		var end int64
		for _, p := range results[w.Topic] {
			end += p.offset
		}
		if end > w.End {
			w.GrewAfter = r.now
		}
		return end != w.End
	})
}
