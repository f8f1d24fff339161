package overview

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster/recovery"
	"kdrill/themes"
	"kdrill/tui/failover"
	"kdrill/tui/parts"
	"kdrill/tui/testkit/uitest"
)

func TestScreens(t *testing.T) {
	gone := uitest.Healthy()
	gone.Status = nil
	snap := *gone.Snapshot
	snap.Brokers, snap.Coordinators, snap.Topics = nil, nil, nil
	snap.Problem = "No broker answers at 127.0.0.1:9092: connection refused."
	gone.Snapshot = &snap
	hung := uitest.Healthy()
	slow := *hung.Snapshot
	slow.Brokers = append(slow.Brokers[:0:0], slow.Brokers...)
	slow.Brokers[2].Error = "no answer within 900 ms"
	hung.Snapshot = &slow
	empty := uitest.Healthy()
	without := *empty.Snapshot
	without.Topics, without.Groups = nil, nil
	empty.Snapshot = &without
	states := map[string]parts.Data{"loading": uitest.Empty(), "normal": uitest.Healthy(), "failed": uitest.Failed(), "gone": gone, "hung": hung, "no-topics": empty}
	for state, data := range states {
		for _, size := range uitest.Sizes {
			s := New()
			data.Columns = size[0]
			data.Story = failover.Of(recovery.Clocks(data.Status), data.Events)
			s.Update(data)
			f := uitest.Frame(data, size[0], size[1])
			uitest.Golden(t, fmt.Sprintf("%s-%dx%d", state, size[0], size[1]), themes.New(themes.Dark), size[0], size[1], s.View(f))
		}
	}
}

func TestAZooKeeperWithUnknownNodesIsJudgedByItsLastAnswer(t *testing.T) {
	for age, want := range map[time.Duration]string{time.Second: "answered recently", time.Hour: "state unknown"} {
		data := uitest.Healthy()
		data.Snapshot.Coordinators = nil
		data.Snapshot.Watching = false
		data.Snapshot.ZooKeeperAnswered = data.Snapshot.At.Add(-age)
		if got := describeSpare(data).String(); got != want {
			t.Errorf("after %s: %q, want %q", age, got, want)
		}
	}
}

func TestAShortTopicNameLeavesRoomForTheLag(t *testing.T) {
	data := uitest.Healthy()
	data.Columns = 120
	data.Snapshot.Topics = []*admin.Topic{uitest.Topic("t", 1, 3, false)}
	data.Snapshot.Groups = []admin.Group{{ID: "g", Partitions: []admin.GroupLag{{Topic: "t", Lag: 63}}}}
	s := New()
	s.Update(data)
	if view := s.View(uitest.Frame(data, data.Columns, 40)); !strings.Contains(view, "lag    63") {
		t.Error(view)
	}
}

func TestAnEnlargedCardListsItsReplicasWithTheWorstFirst(t *testing.T) {
	data := uitest.Healthy()
	data.Columns = 100
	orders := uitest.Topic("orders", 30, 3, false)
	orders.MinISR = 2
	last := &orders.Partitions[29]
	last.ISR = []int32{last.Leader}
	data.Snapshot.Topics = []*admin.Topic{orders}
	s := New()
	s.Update(data)
	card := s.drawCard(uitest.Frame(data, data.Columns, 20), s.brokers[0], data.Columns)
	uitest.Golden(t, "enlarged-card", themes.New(themes.Dark), data.Columns, 20, card)
}

func TestOverlappingFaultsOfVotersLoseTheMajority(t *testing.T) {
	const s = time.Second
	away := []period{{0, 30 * s}, {5 * s, 20 * s}, {25 * s, 40 * s}}
	for size, want := range map[int][]period{3: {{5 * s, 20 * s}, {25 * s, 30 * s}}, 5: nil} {
		if got := minorityPeriods(away, size); !slices.Equal(got, want) {
			t.Errorf("%d voters: %v, want %v", size, got, want)
		}
	}
}

func TestNoLaneWorksWhileAllBrokersAreSilent(t *testing.T) {
	d := uitest.Failed()
	d.Story = failover.Of(recovery.Clocks(d.Status), d.Events)
	silent := d.Now.Add(-100 * time.Millisecond)
	d.Snapshot.Problem, d.Snapshot.TopicsAt = "no broker answers", silent
	trouble := func(c admin.Condition) admin.Troubles {
		return admin.Troubles{{Condition: c, Partitions: []admin.TopicPartition{{Topic: "orders"}}}}
	}
	d.Outages = d.Outages.With(&admin.Snapshot{}, trouble(admin.TooFewInSync), silent.Add(-time.Minute))
	d.Outages = d.Outages.With(&admin.Snapshot{}, trouble(admin.Leaderless), silent)
	lanes := lanesOf(&d)
	if len(lanes) < 4 {
		t.Fatalf("a node, two outages and the leaders need a lane: %+v", lanes)
	}
	for _, l := range lanes {
		if l.rank <= reactionRank && (l.end() != d.Now.Sub(d.Story.Begin) || l.result == nil) {
			t.Errorf("%s works now, or has no result: %+v", l.name, l)
		}
	}
}

func TestALaneGivesEachDurationItsPartitions(t *testing.T) {
	d := uitest.Failed()
	d.Story = failover.Of(recovery.Clocks(d.Status), d.Events)
	failing := []admin.TopicPartition{{Topic: "strict"}, {Topic: "wide"}, {Topic: "wide", Partition: 1}}
	see := func(c admin.Condition, partitions int, after time.Duration) {
		d.Troubles = admin.Troubles{{Condition: c, Partitions: failing[:partitions]}}
		d.Outages = d.Outages.With(&admin.Snapshot{}, d.Troubles, d.Story.Begin.Add(after))
	}
	see(admin.TooFewInSync, 1, 0)
	see(admin.TooFewInSync, 3, 32*time.Second)
	if got := d.ElectionWords(); got != "new leaders after" {
		t.Errorf("while all leaders lead: %q", got)
	}
	see(admin.UnawareLeader, 3, 40*time.Second)
	var got []string
	for _, l := range outageLanes(&d) {
		got = append(got, l.name+": "+l.result.String()+" "+l.cause)
	}
	want := []string{
		"no writes: 3 partitions, up to 40.0 s 2 of them up to 8.0 s",
		"not leading: 3 partitions of 2 topics ",
	}
	if !slices.Equal(got, want) || d.ElectionWords() == "new leaders after" {
		t.Errorf("%q, and %q", got, d.ElectionWords())
	}
}
