package observe_test

import (
	"fmt"
	"testing"
	"time"

	"kdrill/admin/failure"
	"kdrill/admin/observe"
	"kdrill/cluster/fault/source"
)

type replicaReading = observe.ReplicaReading

// playReadings returns the outages of a partition, and since which second broker 2 counts as stuck, or -1.
func playReadings(minISR int, readings []replicaReading) (text string, stuckSince float64) {
	start := time.Now().Truncate(time.Second)
	var partitions source.Partitions
	var spans failure.Spans
	stuckSince = -1
	for _, s := range observe.PlayReadings(start, minISR, readings) {
		spans = partitions.Add(s, s.At)
		if s.HasStuckFollower(2) {
			stuckSince = s.StuckSince(2).Sub(start).Seconds()
		}
	}
	for _, s := range spans {
		text += fmt.Sprintf("%s from %v", s.State, s.Begin().Sub(start))
		if !s.IsOpen() {
			text += fmt.Sprintf(" to %v; ", s.To.Moment().Sub(start))
		}
	}
	return text, stuckSince
}

func TestTheStandstillBeforeADropIsTheOutageOfTheFollower(t *testing.T) {
	busy, held := replicaReading{10, 10, 10, false}, replicaReading{10, 11, 11, false}
	resumed, dropped := replicaReading{50, 50, 11, false}, replicaReading{60, 60, 11, true}
	refused := replicaReading{11, 11, 11, true}
	for name, tt := range map[string]struct {
		minISR     int
		readings   []replicaReading
		want       string
		stuckSince float64
	}{
		"dropped before a state shows it": {2, []replicaReading{busy, held, held, dropped}, "waits_for_follower from 100ms to 2s; ", 0.1},
		"a longer wait": {
			2, []replicaReading{busy, held, held, held, held, held, dropped}, "waits_for_follower from 100ms to 5s; ", 0.1,
		},
		"late metadata": {
			2, []replicaReading{busy, held, held, held, resumed, dropped}, "waits_for_follower from 100ms to 3s; ", 0.1,
		},
		"then below min ISR": {
			3, []replicaReading{busy, held, held, refused}, "waits_for_follower from 100ms to 3s; too_few_in_sync from 3s", 0.1,
		},
		"the producer pauses before the metadata has the drop": {
			2, []replicaReading{busy, held, held, held, resumed, resumed, dropped}, "waits_for_follower from 100ms to 3s; ", 0.1,
		},
		// An open transaction looks like a producer that stops or continues, because it does not hold back the high watermark.
		"the producer stops": {2, []replicaReading{busy, busy, busy, busy, {10, 10, 10, true}, dropped}, "", -1},
		"a burst":            {2, []replicaReading{busy, busy, {10, 50, 50, false}, {50, 50, 50, true}, {60, 60, 50, true}}, "", -1},
		"it has copied more": {2, []replicaReading{busy, held, held, {50, 50, 50, false}, {60, 60, 55, true}}, "", -1},
	} {
		if got, since := playReadings(tt.minISR, tt.readings); got != tt.want || since != tt.stuckSince {
			t.Errorf("%s: got %q and stuck since %v, want %q and %v", name, got, since, tt.want, tt.stuckSince)
		}
	}
}
