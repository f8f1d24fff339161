package recovery

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster/testkit/three"
)

// readStandstills reads orders/0 twice a second from second -10 to 20, and returns the seconds of its standstills.
func readStandstills(clocks []*Clock, grows func(at float64) bool, change func(at float64, s *admin.Snapshot)) string {
	var w flows
	var end int64
	for at := -10.0; at <= 20; at += 0.5 {
		status, s := three.Cluster(after(at))
		if grows(at) {
			end += 5
		}
		s.Topics[0].Partitions[0].End, s.Brokers[0].AllEndsAt = end, after(at)
		if change != nil {
			change(at, &s)
		}
		w.add(&s, &status, clocks)
	}

	var all []string
	for _, s := range w.standstills {
		all = append(all, fmt.Sprint(s.From.Sub(start).Seconds(), " to ", s.To.Sub(start).Seconds()))
	}
	return strings.Join(all, ", ")
}

func TestAStandstillBelongsToAFaultOnlyIfItBeganInItsFailover(t *testing.T) {
	killed := func(broker int32, at float64, change func(*Clock)) []*Clock {
		c := killedAt(broker, at, 0)
		c.Session = 2 * time.Second
		change(c)
		return []*Clock{c}
	}
	same := func(*Clock) {}
	until := func(last float64) func(float64) bool { return func(at float64) bool { return at <= last } }
	recovered := killed(1, 0.1, func(c *Clock) { c.OverAt = after(0.8) })
	for name, test := range map[string]struct {
		clocks []*Clock
		grows  func(at float64) bool
		want   string
	}{
		"its leader":            {killed(1, 0.1, same), until(0), "0 to 20"},
		"no replica":            {killed(4, 0.1, same), until(0), ""},
		"after the failover":    {killed(1, 0.1, same), until(8), ""},
		"before the fault":      {killed(1, 1, same), until(0), ""},
		"before a late fault":   {killed(1, 1, func(c *Clock) { c.Late = true }), until(0), "0 to 20"},
		"before the recovery":   {recovered, until(0), "0 to 20"},
		"after the recovery":    {recovered, until(1), ""},
		"a brief pause":         {killed(1, 0.1, same), func(at float64) bool { return at <= 0 || at > 1 }, ""},
		"a burst after a pause": {killed(1, 0.1, same), func(at float64) bool { return at <= -6 || at >= -1 && at <= 0 }, ""},
		"two faults": {
			append(killed(1, 0.1, same), killed(2, 8.1, same)...),
			func(at float64) bool { return at <= 0 || at >= 3 && at <= 8 },
			"0 to 2.5, 8 to 20",
		},
	} {
		if got := readStandstills(test.clocks, test.grows, nil); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

// The writes end at second 0.
func TestOnlyFreshReadingsOfASmallClusterShowAStandstill(t *testing.T) {
	unknownEnd := func(s *admin.Snapshot) { s.Topics[0].Partitions[0].End = -1 }
	huge := &admin.Topic{Name: "wide", Partitions: make([]admin.Partition, admin.OffsetsAtOnce)}
	for name, test := range map[string]struct {
		from, to, faultAt float64
		change            func(*admin.Snapshot)
		want              string
	}{
		"just enough readings": {-10, -4, 0.1, unknownEnd, "0 to 20"},
		"a repeated reading":   {0.5, 1, 0.1, func(s *admin.Snapshot) { s.Brokers[0].AllEndsAt = start }, "0 to 20"},
		"an unknown end":       {0.5, 20, 0.1, unknownEnd, ""},
		"a gap before it":      {0.5, 5.5, 5, unknownEnd, ""},
		"a silent leader":      {0.5, 20, 0.1, func(s *admin.Snapshot) { s.Brokers[0].Error = "did not answer" }, ""},
		"an internal topic":    {-10, 20, 0.1, func(s *admin.Snapshot) { s.Topics[0].Internal = true }, ""},
		"a large cluster":      {-1, -1, 0.1, func(s *admin.Snapshot) { s.Topics = append(s.Topics, huge) }, ""},
	} {
		change := func(at float64, s *admin.Snapshot) {
			if at >= test.from && at <= test.to {
				test.change(s)
			}
		}
		got := readStandstills([]*Clock{killedAt(1, test.faultAt, 0)}, func(at float64) bool { return at <= 0 }, change)
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestNoStandstillStaysOpenInAnEndedStory(t *testing.T) {
	l := Ledger{asOf: after(9), clocks: []*Clock{killedAt(1, 0, 0)}}
	l.flows.standstills = []Standstill{{From: start, To: after(9), IsOpen: true, cause: l.clocks[0]}}
	l.endStory()
	if got := l.Ended()[0].Records[0].Standstills; len(got) != 1 || got[0].IsOpen {
		t.Errorf("got %+v", got)
	}
}
