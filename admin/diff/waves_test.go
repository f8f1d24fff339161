package diff

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func waveText(w Wave) string { return fmt.Sprintf("%s%d %s", w.Lead, w.Partitions, w.Text) }

func TestChangesFoldByBrokerOrRack(t *testing.T) {
	s := &admin.Snapshot{}
	for id := range int32(9) {
		s.Brokers = append(s.Brokers, admin.Broker{ID: id + 1, Rack: string('a' + id/3)})
	}
	for want, lost := range map[string][]int32{
		"broker-2 left 1 ISR": {2}, "rack c left 3 ISRs": {7, 8, 9}, "3 ISRs shrank": {6, 7, 8},
	} {
		var events []admin.Event
		for i, id := range lost {
			e := admin.Event{Subject: "orders/" + strconv.Itoa(i), Detail: admin.ISRChanged{Before: []int32{1, id}, After: []int32{1}}}
			events = append(events, e)
		}
		events = append(events, admin.Event{
			Subject: "__consumer_offsets/0", Detail: admin.ISRChanged{Before: []int32{1, 5}, After: []int32{1}},
		})
		if all := new(Waves).Of(events, s); len(all) != 1 || waveText(all[0]) != want {
			t.Errorf("%+v, want %q", all, want)
		}
	}
}

func TestWavesGrowWithTheirEvents(t *testing.T) {
	start := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	none := admin.NodeName(-1)
	events := []admin.Event{
		{At: start, Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: admin.ParseBroker(none)}},
		{At: start, Subject: "orders/1", Detail: admin.LeaderChanged{From: 2, To: admin.ParseBroker(none)}},
		{At: start, Subject: "orders/0", Detail: admin.LeaderChanged{From: admin.ParseBroker(none), To: 3}},
		{At: start.Add(time.Minute), Subject: "orders/0", Detail: admin.ISRChanged{Before: []int32{3}, After: []int32{3, 1}}},
	}
	var waves Waves
	for _, step := range []struct {
		events int
		want   string
	}{
		{2, "2 partitions lost their leader"},
		{3, "1 partition lost its leader; 1 leader moved to broker-3"},
		{4, "broker-1 joined 1 ISR; 1 partition lost its leader; 1 leader moved to broker-3"},
		{1, "1 partition lost its leader"},
	} {
		var lines []string
		for _, w := range waves.Of(events[:step.events], &admin.Snapshot{}) {
			lines = append(lines, waveText(w))
		}
		if got := strings.Join(lines, "; "); got != step.want {
			t.Errorf("after %d events: %s", step.events, got)
		}
	}
}

func TestAWaveNamesOnlyTheLastOfTwoElections(t *testing.T) {
	events := []admin.Event{
		{Subject: "orders/0", Detail: admin.LeaderChanged{From: 2, To: 1}},
		{Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: 3}},
	}
	if got := waveText(new(Waves).Of(events, &admin.Snapshot{})[0]); got != "1 leader moved to broker-3" {
		t.Error(got)
	}
}
