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
			e := admin.Event{Kind: admin.KindISR, Subject: "orders/" + strconv.Itoa(i), Old: admin.IDs([]int32{1, id}), New: "1"}
			events = append(events, e)
		}
		events = append(events, admin.Event{Kind: admin.KindISR, Subject: "__consumer_offsets/0", Old: "1,5", New: "1"})
		if all := new(Waves).Of(events, s); len(all) != 1 || waveText(all[0]) != want {
			t.Errorf("%+v, want %q", all, want)
		}
	}
}

func TestWavesGrowWithTheirEvents(t *testing.T) {
	start := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	none := admin.NodeName(-1)
	events := []admin.Event{
		{At: start, Kind: admin.KindOffline, Subject: "orders/0", Old: "broker-1", New: none},
		{At: start, Kind: admin.KindOffline, Subject: "orders/1", Old: "broker-2", New: none},
		{At: start, Kind: admin.KindLeader, Subject: "orders/0", Old: none, New: "broker-3"},
		{At: start.Add(time.Minute), Kind: admin.KindISR, Subject: "orders/0", Old: "3", New: "3,1"},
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
		{Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-2", New: "broker-1"},
		{Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-3"},
	}
	if got := waveText(new(Waves).Of(events, &admin.Snapshot{})[0]); got != "1 leader moved to broker-3" {
		t.Error(got)
	}
}
