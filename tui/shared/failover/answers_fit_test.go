package failover

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/testkit/eventtest"
	"kdrill/admin/values/logs"
	"kdrill/cluster"
	"kdrill/cluster/fault/impact"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

func pausedFollower(second int, node, partition string) admin.Event {
	e := faultAt(second, cluster.PauseReplication, node)
	eventtest.Edit(&e, func(d *admin.Faulted) { d.Extent = partition })
	e.Scope = "replication " + partition
	return e
}

func TestALongNameCutsNoNumberOfAnotherAnswer(t *testing.T) {
	lasting := outageOf(failure.AwaitsElection, atSecond(60).Add(-12300*time.Millisecond), time.Time{}, 0, 1)
	s := storyOf(pausedFollower(0, "broker-3", "pay/0"), faultAt(5, cluster.Pause, "broker-2")).with(lasting)
	if row := (&Chart{Answers: s.Impacts}).answerLines(2, 76)[1]; row.Width() > 76 || !strings.Contains(row.String(), "for 12.3 s") {
		t.Errorf("the row is %q", row.String())
	}
}

func TestANarrowHeadlineKeepsTheDuration(t *testing.T) {
	lasting := outageOf(failure.AwaitsFollower, atSecond(57), time.Time{}, 0)
	pause := storyOf(pausedFollower(0, "broker-2", "orders/0")).with(lasting).first()
	const want = "broker-2 paused: writes stopped for 3.0 s so far on orders/0"
	if got := Headline(nil, pause, false, 65).String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheLossOfAPartitionHasItsNameWhereThatFits(t *testing.T) {
	loss := failure.Loss{Partition: "orders/0", Records: logs.LostRecords{Records: 34, IsCommitted: true}}
	for width, want := range map[int]string{
		96: "Earlier, broker-2 killed: 34 records lost in orders/0",
		50: "broker-2 killed: 34 records lost in orders/0",
		40: "broker-2 killed: 34 records lost",
	} {
		if got := Headline(nil, killedUntil(atSecond(5), loss).first(), false, width).String(); got != want {
			t.Errorf("in %d cells: got %q, want %q", width, got, want)
		}
	}
}

func TestOnlyAShortenedTimeoutIsInTheFrame(t *testing.T) {
	for timeout, want := range map[time.Duration]string{
		2 * time.Second: "session timeout 2 s; Apache's default is 18 s", 18 * time.Second: "",
	} {
		if got := Footer(impact.Timeout{Name: "session timeout", Value: timeout, Default: 18 * time.Second}, 80,
			nil).String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRefusedWritesLookDifferentFromAWait(t *testing.T) {
	c := Chart{States: &States{}, Now: atSecond(8)}
	c.States.Fill(failure.Spans{
		outageOf(failure.AwaitsElection, faultTime, atSecond(2), 0), outageOf(failure.TooFewInSync, atSecond(2), time.Time{}, 0),
	}, faultTime)

	got := c.Lines(80, 2)[0].String()
	if !strings.Contains(got, themes.Waits+themes.Stopped) || !strings.HasSuffix(got, "1 below min ISR") {
		t.Errorf("the lane is %q", got)
	}
}

func TestANarrowLineKeepsATruncationBesideTheOutage(t *testing.T) {
	loss := failure.Loss{Partition: "orders/0", Records: logs.LostRecords{Records: 123}}
	kill := killedUntil(atSecond(5), loss).with(outageOf(failure.AwaitsElection, faultTime, atSecond(2), 0, 1, 2)).first()
	for width, want := range map[int]string{
		116: "writes stopped for 2.0 s on all 3 partitions, and 123 records were truncated (lost if acks=1)",
		73:  "writes stopped for 2.0 s on 3 partitions; loss if acks=1",
	} {
		if got := Line(nil, kill, width).String(); got != "broker-2 killed: "+want {
			t.Errorf("in %d cells: got %q, want %q", width, got, want)
		}
	}
}

func TestASentenceWithoutRoomIsLeftOutWhole(t *testing.T) {
	m := Meaning{Verdict: ui.Span{Text: "Writes work, with 2 of 3 replicas in sync."}, Details: nextRefuses}
	if got := Shorten(nil, m.Line(), 76, 1); len(got) != 1 || got[0].String() != m.Verdict.Text {
		t.Errorf("got %v, want only the verdict", got)
	}
}

func TestAVeryNarrowHeadlineKeepsItsCost(t *testing.T) {
	kill := killedUntil(time.Time{}).with(outageOf(failure.AwaitsElection, faultTime, atSecond(2), 0, 1)).first()
	for width, want := range map[int]string{45: "broker-2 killed: writes stopped for 2.0 s", 35: "broker-2: writes stopped for 2.0 s"} {
		if got := Line(nil, kill, width).String(); got != want {
			t.Errorf("in %d cells: got %q, want %q", width, got, want)
		}
	}
}
