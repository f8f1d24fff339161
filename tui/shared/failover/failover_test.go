package failover

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin/apps/waits"
	"kdrill/tui/shared/traffic"
)

func TestTheBarOfAClientIsAsLongAsItsFigure(t *testing.T) {
	c := Chart{Story: waitingAfterKill(
		waits.Wait{Client: "billing", Does: waits.Write, From: faultTime, Seconds: 1},
		waits.Wait{Client: "checkout", Does: waits.Write, From: faultTime, Seconds: 3},
		waits.Wait{Client: "checkout", Does: waits.Write, From: atSecond(2), Seconds: 2},
		waits.Wait{Client: "mailer", Does: waits.Read, From: atSecond(58), Open: true},
	)}
	var got []string
	for _, l := range c.clientLanes() {
		text := l.name + " " + l.result[0].String()
		for _, p := range l.parts {
			if p.look == waiting {
				text += " " + (p.to - p.from).String()
			}
		}
		got = append(got, text)
	}
	if want := "mailer cannot read for 2.0 s; checkout waited 3.0 s 3s; billing waited 1.0 s 1s"; strings.Join(got, "; ") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnOldRateIsUnknown(t *testing.T) {
	begin := time.Unix(1000, 0)
	all := []traffic.Sample{{From: begin.Add(-time.Second), At: begin, PerSecond: 15}}
	for after, want := range map[time.Duration]string{time.Second: "15/s", 10 * time.Second: "unknown"} {
		if got := trafficLanes(all, nil, begin, begin.Add(after))[0].result[0].String(); got != want {
			t.Errorf("after %s: %s", after, got)
		}
	}
}

// steadyTraffic has a sample for each second before begin, the last one first.
func steadyTraffic(begin time.Time, rates ...float64) (all []traffic.Sample) {
	for i, rate := range slices.Backward(rates) {
		end := begin.Add(-time.Duration(i) * time.Second)
		all = append(all, traffic.Sample{From: end.Add(-time.Second), At: end, PerSecond: rate, IsCounted: true})
	}
	return all
}

func TestTheUsualRateIgnoresTheBacklogOfAnEarlierFault(t *testing.T) {
	begin := time.Unix(1000, 0)
	if got := usualRate(steadyTraffic(begin, 3, 3, 3, 3, 3, 3, 3, 3, 3, 40), begin); got != 3 {
		t.Errorf("got %v records/s, want 3", got)
	}
}

func TestNoWriteIsDrawnInsideAStandstill(t *testing.T) {
	begin := time.Unix(1000, 0)
	still := period{0, 2 * time.Second}
	last := traffic.Sample{From: begin.Add(1700 * time.Millisecond), At: begin.Add(2100 * time.Millisecond), PerSecond: 20, IsCounted: true}
	got := columnsOf(last, begin, []period{still})
	if len(got) != 1 || got[0].from != still.to {
		t.Errorf("got %v, want one column from %v", got, still.to)
	}
}
