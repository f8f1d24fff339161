package topic

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func press(s *Screen, keys string) (last []ui.Request) {
	for name := range strings.FieldsSeq(keys) {
		key, _ := ui.Find(s.Keys(), name)
		last = key.Press()
	}
	return last
}

func expectTexts(t *testing.T, s *Screen, d contract.Data, texts ...string) {
	t.Helper()
	d.Columns = 120
	s.Update(d)
	view := ansi.Strip(s.View(uitest.Frame(d, d.Columns, 36)))
	for _, text := range texts {
		if !strings.Contains(strings.Join(strings.Fields(view), " "), text) {
			t.Errorf("no %q in\n%s", text, view)
		}
	}
}

func TestFaultKeysActOnTheSelectedReplica(t *testing.T) {
	for keys, want := range map[string]string{
		"K":               "broker-1 leader:orders/0",
		"right K":         "broker-2",
		"left P":          "broker-3",
		"j K":             "broker-2 leader:orders/1",
		"right right j X": "broker-3",
	} {
		s := New("orders")
		s.Update(uitest.Healthy())
		order, _ := press(s, keys)[0].(cluster.Order)
		if got := strings.Join(slices.Concat(order.Nodes, order.Words), " "); got != want {
			t.Errorf("%s: %q, want %q", keys, got, want)
		}
	}
}

func TestTheCursorStaysOnAKilledLeader(t *testing.T) {
	s := New("orders")
	s.Update(uitest.Healthy())
	press(s, "j")
	expectTexts(t, s, uitest.Failed(), "[× out]")
	if order, _ := press(s, "R")[0].(cluster.Order); !slices.Equal(order.Nodes, []string{"broker-2"}) || order.Words != nil {
		t.Errorf("R causes %+v", order)
	}
}

func TestManyBrokersAreShownInTheOrderOfTheReplicas(t *testing.T) {
	d := uitest.Healthy()
	topic, _ := d.Snapshot.Topic("orders")
	topic.Partitions[2].Replicas = []int32{3, 7, 8}
	expectTexts(t, New("orders"), d, "replica 1 replica 2 replica 3", "1 ● broker-2 ○ broker-3 ○ broker-1")
}

func TestTheEndOfAReplicaOutsideTheISR(t *testing.T) {
	at := admin.TopicPartition{Topic: "orders"}
	for want, end := range map[string]admin.ReplicaEnd{
		"40,074 38 behind":      {Offset: 40074, At: uitest.Now},
		"40,130 │":              {Offset: 40130, At: uitest.Now}, // the leader may have answered first
		"40,130 10 to truncate": {Offset: 40130, At: uitest.Now.Add(-time.Minute)},
	} {
		d := uitest.Healthy()
		p, _ := d.Snapshot.Partition(at)
		p.ISR = []int32{1, 3}
		d.Snapshot.ReplicaEnds = admin.ReplicaEnds{1: {at: {Offset: 40120, At: uitest.Now}}, 2: {at: end}}
		expectTexts(t, New("orders"), d, want, "broker-3 in sync ?", "high watermark 40,112 ▲", "billing committed 39,994 ▲")
	}
}

func TestAPartitionMovesBetweenMembers(t *testing.T) {
	s := New("orders")
	expectTexts(t, s, uitest.Healthy(), "billing-3")
	d := uitest.Healthy()
	g, _ := d.Snapshot.Group("billing")
	g.Members = g.Members[:2]
	g.Members[1].Assigned["orders"] = []int32{1, 2}
	expectTexts(t, s, d, "…3 → billing-2")
}

func TestAStoppedGroupDoesNotCountBesideARunningOne(t *testing.T) {
	d := uitest.Healthy()
	stopped := admin.Group{ID: "zombie", State: "Empty", At: d.Now, History: admin.GroupHistory{ActiveAt: d.Now.Add(-10 * time.Second)}}
	stopped.Partitions = []admin.GroupLag{{Topic: "orders", Committed: 1, End: 9001, Lag: 9000, BehindMS: 10_000}}
	d.Snapshot.Groups = append(d.Snapshot.Groups, stopped)
	s := New("orders")
	s.Update(d)
	if lag := s.lags()[0]; lag.Text == "9,000" {
		t.Errorf("got the lag %s of a group that is %s, want that of the running one", lag.Text, stopped.ReaderState())
	}

	d.Snapshot.Groups = []admin.Group{stopped}
	s.Update(d)
	if lag := s.lags()[0]; lag.Text != "9,000" {
		t.Errorf("without a running group: got the lag %q, want 9,000", lag.Text)
	}
}

func TestAShortFailoverIsInTheHistory(t *testing.T) {
	ago := func(seconds time.Duration) time.Time { return uitest.Now.Add(-seconds * time.Second) }
	phases := leaderPhases([]admin.Event{
		{At: ago(50), Subject: "broker-3", Detail: admin.Exited{}},
		{At: ago(31), Subject: "broker-1", Detail: admin.Exited{}},
		{At: ago(30), Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: 2}},
	}, "orders/0", "broker-2", ago(90))
	draw := func(leader string, cells int) ui.Span {
		return stroke(themes.Text, strings.TrimPrefix(leader, "broker-")[:1], cells)
	}
	times := []time.Time{ago(60), ago(32), ago(31), ago(30), ago(0)}
	if got := laneAt(times, func(at time.Time) string { return valueAt(phases, at) }, draw).String(); got != "11n22" {
		t.Error(got)
	}
}

func TestBarsKeepTheirWidthAtAnyOffset(t *testing.T) {
	offsets := []int64{-1, 0, 1, 999, 1 << 40, math.MaxInt64}
	for _, end := range offsets {
		for _, watermark := range offsets {
			s := scaleOf([]int64{end, watermark}, 40)
			if bar := s.bar(replica{end: end}, watermark); bar.Width() != 40 || s.labels().Width() > 40 {
				t.Errorf("end %d, high watermark %d: %q below %q", end, watermark, bar, s.labels())
			}
		}
	}
}

func TestAMissingTopicHasNoHints(t *testing.T) {
	s := New("gone")
	expectTexts(t, s, uitest.Healthy(), "There is no topic gone")
	if hints := ui.Hints(s.Keys(), 200); len(hints) > 0 {
		t.Errorf("the footer offers %s", hints)
	}
}

func TestAPausedFollowerHasNotAcknowledgedItsLastFetch(t *testing.T) {
	for state, want := range map[contract.ReplicaState]string{contract.PausedInISR: "1 not acked", contract.InSync: ""} {
		if got := (replica{state: state, end: 14}).remark(13).String(); got != want {
			t.Errorf("%s: got %q, want %q", state, got, want)
		}
	}
}

func TestTheChartsOfPartitionsShareAScale(t *testing.T) {
	s, start := New("orders"), uitest.Healthy()
	for second := range int64(3) {
		d := uitest.Healthy()
		d.Snapshot.At = start.Snapshot.At.Add(time.Duration(second) * time.Second)
		orders, _ := d.Snapshot.Topic("orders")
		orders.Partitions[0].End += 200 * second
		orders.Partitions[1].End += second
		orders.Partitions[0].PerSecond, orders.Partitions[1].PerSecond = 200, 1
		s.Update(d)
	}

	if hot, calm := s.writes.trend(0), s.writes.trend(1); hot == calm || !strings.HasSuffix(calm, "▁") {
		t.Errorf("200/s is %q, and 1/s is %q", hot, calm)
	}
}

func TestTheCursorBeginsOnAHotPartition(t *testing.T) {
	withRates := func(rates ...float64) contract.Data {
		d := uitest.Healthy()
		orders, _ := d.Snapshot.Topic("orders")
		for i, rate := range rates {
			orders.Partitions[i].PerSecond = rate
		}
		return d
	}
	hot, even := withRates(1, 1, 200), withRates(20, 21, 22)
	created := uitest.Healthy()
	orders, _ := created.Snapshot.Topic("orders")
	orders.Partitions = nil
	chosen := contract.Selection{Partition: admin.TopicPartition{Topic: "orders", Partition: 1}}
	for name, c := range map[string]struct {
		messages []any
		want     string
	}{
		"hot":                    {[]any{hot}, "2"},
		"even":                   {[]any{even}, "0"},
		"no partitions at first": {[]any{created, hot}, "2"},
		"hot later":              {[]any{even, hot}, "0"},
		"another one is chosen":  {[]any{chosen, hot}, "1"},
	} {
		s := New("orders")
		for _, msg := range c.messages {
			s.Update(msg)
		}
		if got := s.partitions.Selection(); got != c.want {
			t.Errorf("%s: partition %s is selected, want %s", name, got, c.want)
		}
	}
}

func TestATopicHasThreePanesThatAFaultDoesNotMove(t *testing.T) {
	failed := uitest.Failed()
	failed.Story = (*failover.Story)(nil).Next(recovery.FromEvents(uitest.Fault())[0], uitest.Fault())
	failed.Conclude()
	for width, height := range map[int]int{80: 20, 120: 32, 200: 46} {
		var tops [2][]int
		for i, d := range []contract.Data{uitest.Healthy(), failed} {
			s := New("orders")
			d.Columns = width
			s.Update(d)
			view := ansi.Strip(s.View(uitest.Frame(d, width, height)))
			for y, line := range strings.Split(view, "\n") {
				for range strings.Count(line, "╭") + strings.Count(line, "┏") {
					tops[i] = append(tops[i], y)
				}
			}
			if hasFault := i == 1; s.ShowsAnswer() != hasFault || strings.Contains(view, "high watermark") == hasFault {
				t.Errorf("want either the offsets or the fault:\n%s", view)
			}
		}
		if len(tops[0]) != 3 || !slices.Equal(tops[0], tops[1]) {
			t.Errorf("%d columns: the panes begin in the lines %v", width, tops)
		}
	}
}
