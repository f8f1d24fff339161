package rules

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/configset"
	"kdrill/internal/human"
)

// A topic was busy if it got this many records a second for this time.
const (
	busyPerSecond = 1
	busyFor       = time.Minute
)

// A silence is reported for so many times as long as the writes before it, and at least for this time.
const (
	timesTheRun = 4
	remembered  = 20 * time.Minute
)

var silent = Rule{
	Kind: admin.Silent, writes: findSilent, needsSurvey: true,
	When: when("A topic is `silent` if its steady writes have stopped: it got at least %d record a second for %s, and then none "+
		"for %s. kdrill shows the problem for %d times as long as the writes had lasted, but for at least %s and at most "+
		"%s. This rule needs Kafka 3.0. A topic is also `silent` in these cases:\n"+
		"- It has had no record for only %s, but the writes before had lasted %s.\n"+
		"- Some of its partitions have had no record for %s, and the other partitions do not get those records instead.",
		busyPerSecond, busyFor, admin.SilentAfter, timesTheRun, remembered, admin.SilentAtMost,
		admin.QuietAfter, admin.SilentAfter, admin.SilentAfter),
	Twin: "bursts; old or late timestamps; a topic that paused half as long on the day before; a producer without keys. " +
		"A job that has run once is a risk",
}

func findSilent(out *Report, s *admin.Snapshot, t *admin.Topic, w *admin.Writes) {
	if totals := t.Totals(); totals.Offline+totals.BelowMinISR > 0 { // its producers cannot show that they work again
		out.cannotCheck(func(f *admin.Finding) bool { return f.Kind == admin.Silent && f.Subject == t.Name })
		return
	}
	if stoppedAt, hadOwnWriter := s.StoppedWriters[t.Name]; hadOwnWriter && w.QuietSince().Sub(stoppedAt) < admin.StuckAfter {
		return
	}
	findSilentPartitions(out, s, t, w)
	before := w.Before
	isBackfill := w.GrewAfter.Sub(w.Timestamp) > admin.FarAhead // its timestamps do not show how steadily it arrived
	if before.For < busyFor || isBackfill || t.End() != w.End || hasIrregularWrites(t.Name) {
		return
	}
	quiet := s.At.Sub(w.QuietSince())
	rate := float64(before.Records) / before.For.Seconds()
	least := admin.SilentAfter
	if before.For >= admin.SilentAfter {
		least = admin.QuietAfter
	}
	mayBeLate := s.At.Sub(before.ReadAt) < admin.StuckAfter // its reader has just got records
	usual := quiet < max(least, 2*before.LongestPause) || mayBeLate
	forgotten := quiet > min(max(remembered, timesTheRun*before.For), admin.SilentAtMost)
	if rate < busyPerSecond || usual || forgotten {
		return
	}
	signal := out.add(admin.Finding{
		Kind: admin.Silent, Subject: t.Name, Since: w.QuietSince(), Stopped: true,
		Summary: fmt.Sprintf("no record for %s, after %s before", human.Age(quiet), human.Rate(rate)),
		Evidence: []string{
			fmt.Sprintf("It got %s in the %s before %s, without a long pause.",
				records(before.Records), human.Age(before.For), clock(w.QuietSince())),
			"All its partitions have a leader and enough replicas in sync.",
		},
		Advice: "Check its producers, and their permissions and quotas. " + listProducers(t.Name),
	})
	if isCompacted(s, t.Name) {
		signal.Advice = "The topic is compacted, so brokers refuse records without a key. " + signal.Advice
	}
}

func findSilentPartitions(out *Report, s *admin.Snapshot, t *admin.Topic, w *admin.Writes) {
	some := &w.Silent
	quiet := s.At.Sub(some.Since)
	isOver := !some.Lasts(t) || quiet > remembered || s.At.Sub(w.QuietSince()) >= admin.QuietAfter && w.Before.Known
	if isOver || hasIrregularWrites(t.Name) {
		return
	}
	first := admin.TopicPartition{Topic: t.Name, Partition: some.Partitions[0]}
	out.add(admin.Finding{
		Kind: admin.Silent, Subject: t.Name, Since: some.Since, Stopped: true, Record: &admin.Position{TopicPartition: first, Offset: -1},
		Summary:  fmt.Sprintf("no record for %s %s, after %s before", human.Age(quiet), some.Contrast, human.Rate(some.PerSecond)),
		Evidence: []string{"The other partitions are still written, and have not taken over these records."},
		Advice:   "Check the producers of these partitions, and their connections to the leaders. " + listProducers(t.Name),
	})
}

func isCompacted(s *admin.Snapshot, topic string) bool {
	return slices.ContainsFunc(s.ConfigSets, func(set configset.ConfigSet) bool {
		return set.IsTopic && set.Name == topic && strings.Contains(set.Values["cleanup.policy"], "compact")
	})
}
