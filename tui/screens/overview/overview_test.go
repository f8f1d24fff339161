package overview

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/cluster/fault/recovery"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// watched returns the data of a console that has watched their faults.
func watched(d contract.Data) contract.Data {
	if d.Snapshot != nil {
		d.SetSnapshot(d.Snapshot)
	}
	uitest.Supervise(&d)
	uitest.Show(&d, recovery.Of(d.Status))
	return d
}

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
	states := map[string]contract.Data{
		"loading": uitest.Empty(), "normal": uitest.Healthy(), "failed": uitest.Failed(), "gone": gone, "hung": hung, "no-topics": empty,
	}
	for state, data := range states {
		for _, size := range uitest.Sizes {
			s := New()
			data.Columns = size[0]
			data = watched(data)
			s.Update(data)
			f := uitest.Frame(data, size[0], size[1])
			uitest.Golden(t, fmt.Sprintf("%s-%dx%d", state, size[0], size[1]), themes.New(themes.Dark), size[0], size[1], s.View(f))
		}
	}
}

func TestAZooKeeperWithUnknownNodesIsJudgedByItsLastAnswer(t *testing.T) {
	for age, want := range map[time.Duration]string{time.Second: "works", time.Hour: "state unknown"} {
		data := uitest.Healthy()
		data.Snapshot.Coordinators = nil
		data.Snapshot.Watching = false
		data.Snapshot.ZooKeeperAnswered = data.Snapshot.At.Add(-age)
		if got := describeSpare(data).String(); got != want {
			t.Errorf("after %s: %q, want %q", age, got, want)
		}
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
	card := s.drawCard(uitest.Frame(data, data.Columns, 20), s.brokers[0], data.Columns, true)
	uitest.Golden(t, "enlarged-card", themes.New(themes.Dark), data.Columns, 20, card)
}

func TestTheDiskOfATieredClusterIsOnlyItsLocalPart(t *testing.T) {
	data := uitest.Healthy()
	data.Snapshot.Topics[0].Storage.Remote = true
	if screen := draw(watched(data), 160, 40); !strings.Contains(screen, "local disk") {
		t.Error(screen)
	}
}

func TestKeysThatWriteNeverDefaultToTheTopicOfAService(t *testing.T) {
	busy := []string{"_schemas", "connect-offsets", "workers-configs", "shop-totals-changelog", "shop-totals-repartition"}
	for _, want := range []string{"", "orders"} {
		data := uitest.Healthy()
		data.Columns = 120
		data.Snapshot = &admin.Snapshot{OtherGroups: map[string]string{"workers": "connect"}}
		for _, name := range busy {
			data.Snapshot.Topics = append(data.Snapshot.Topics, &admin.Topic{Name: name, PerSecond: 9})
		}
		if want != "" {
			data.Snapshot.Topics = append(data.Snapshot.Topics, &admin.Topic{Name: want})
		}

		s := New()
		s.Update(data)
		if got, refusal := s.measuredTopic(); got != want || (refusal == "") == (want == "") {
			t.Errorf("got %q and the refusal %q, want %q", got, refusal, want)
		}
	}
}

func TestOnlyMutingAnUrgentFindingIsDangerous(t *testing.T) {
	for _, test := range []struct {
		mutes, isUrgent, isDangerous bool
		flag                         string
	}{
		{true, true, true, " --mute "},
		{true, false, false, " --mute "},
		{false, true, false, " --unmute "},
	} {
		requests := New().askMute(contract.Mute{Key: "stuck:billing", Muted: test.mutes}, &admin.Finding{Urgent: test.isUrgent})
		got := requests[0].(ui.Ask).Overlay.(*ui.Confirm)
		if !strings.Contains(got.Same, test.flag) || got.Choices[0].Danger != test.isDangerous {
			t.Errorf("%+v: got %q and %+v", test, got.Same, got.Choices)
		}
	}
}

func TestAnImpairedClusterIsNeverCalledFreeOfProblems(t *testing.T) {
	d := seen()
	d.Health.Level = health.Broken
	if got := describeNoFindings(&d); strings.Contains(got, "No problems") {
		t.Errorf("got %q", got)
	}
}
