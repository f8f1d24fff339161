package admin

import (
	"maps"
	"testing"
	"time"
)

func TestWhatIsReadIsUnknownUntilItWasMeasured(t *testing.T) {
	members := []Member{{}}
	reads := Group{Members: members, Partitions: []GroupLag{{Lag: 7, PerSecond: 40}, {Lag: 0, PerSecond: -1}}}
	begins := Group{Members: members, Partitions: []GroupLag{{Lag: 7, PerSecond: -1}, {Lag: 0, PerSecond: 0}}}
	never := Group{Members: members, Partitions: []GroupLag{{Lag: 7, PerSecond: -1, Trend: Trend{Over: time.Minute}}}}
	left := Group{Partitions: []GroupLag{{Lag: 7, PerSecond: 0}}}
	for what, c := range map[string]struct {
		groups []Group
		sum    float64
		whole  bool
	}{
		"no group": {nil, -1, true}, "one that reads": {[]Group{reads}, 40, true}, "one that begins": {[]Group{begins}, -1, false},
		"both": {[]Group{reads, begins}, 40, false}, "one without commits": {[]Group{reads, never}, 40, true}, "one without members": {[]Group{left}, 0, true},
	} {
		if sum, whole := (&Snapshot{Groups: c.groups}).ReadPerSecond(); sum != c.sum || whole != c.whole {
			t.Errorf("%s: %v %v, want %v %v", what, sum, whole, c.sum, c.whole)
		}
	}
}

func TestAGroupStandsStillWhenItCommitsNowhere(t *testing.T) {
	stuck, moves, done := Trend{Still: time.Minute, Least: 5}, Trend{Still: time.Second, Least: 5}, Trend{}
	for _, c := range []struct {
		of   []Trend
		want time.Duration
	}{{[]Trend{stuck, stuck}, time.Minute}, {[]Trend{done, stuck, done}, time.Minute}, {[]Trend{stuck, moves, done}, time.Second}, {[]Trend{done, moves, stuck}, time.Second}} {
		sum := c.of[0]
		for _, t := range c.of[1:] {
			sum = sum.Plus(t)
		}
		if sum.Still != c.want {
			t.Errorf("%v: %v, want %v", c.of, sum.Still, c.want)
		}
	}
}

func TestLagInATopicIsThatOfItsSlowestGroup(t *testing.T) {
	of := func(topic string, lags ...int64) (all []GroupLag) {
		for i, lag := range lags {
			all = append(all, GroupLag{Topic: topic, Partition: int32(i), Lag: lag})
		}
		return all
	}
	s := &Snapshot{Groups: []Group{{Partitions: append(of("a", 9), of("b", 1, 2)...)}, {Partitions: of("b", 5, 1)}, {Partitions: of("c", 3, -1)}}}
	s.Groups = append(s.Groups, Group{Partitions: of("c", 8)})
	if got, want := s.LagsByTopic(), (map[string]int64{"a": 9, "b": 6, "c": -1}); !maps.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestOnlyAShrinkingLagHasAnEnd(t *testing.T) {
	for change, want := range map[float64]time.Duration{-10: 10 * time.Second, 0: 0, 10: 0} {
		if got := (Trend{Least: 100, Change: change}).Done(); got != want {
			t.Errorf("%v records/s: got %v, want %v", change, got, want)
		}
	}
}
