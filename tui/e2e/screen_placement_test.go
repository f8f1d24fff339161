package e2e_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/screens/placement"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// large returns 30 brokers in three racks, and topics with ten partitions. The last one has a single replica.
func large(topics int) contract.Data {
	d := uitest.Empty()
	s := &admin.Snapshot{At: d.Now, TopicsAt: d.Now}
	for id := range int32(30) {
		rack := "eu-central-1" + string('a'+id%3)
		s.Brokers = append(s.Brokers, admin.Broker{ID: id + 1, Rack: rack, Registered: true, LogBytes: int64(id+1) << 33})
	}
	for i := range int32(topics) {
		t := &admin.Topic{Name: fmt.Sprintf("events.of.service-%04d", i), MinISR: 2}
		for p := range int32(10) {
			at := i*10 + p
			replicas := []int32{at%30 + 1, (at+1)%30 + 1, (at+2)%30 + 1}
			t.Partitions = append(t.Partitions, admin.Partition{ID: p, Leader: replicas[0], Replicas: replicas, ISR: replicas})
		}
		s.Topics = append(s.Topics, t)
	}
	s.Topics[topics-1].Partitions[9] = admin.Partition{ID: 9, Leader: 30, Replicas: []int32{30}, ISR: []int32{30}}
	s.Count()
	d.Snapshot = s
	return d
}

func TestALargeClusterShowsTheChosenBrokerAndItsWorstPartition(t *testing.T) {
	d := large(60)
	s := placement.New("broker-30")
	s.Update(d)
	for _, size := range [][2]int{{80, 24}, {120, 40}, {200, 50}, {20, 4}} {
		view := ansi.Strip(s.View(uitest.Frame(d, size[0], size[1])))
		t.Log("\n" + view)
		lines := strings.Split(view, "\n")
		if len(lines) != size[1] {
			t.Errorf("%v: %d lines", size, len(lines))
		}
		i := slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, "┃>") })
		if size[0] >= 80 && (i < 1 || !strings.Contains(lines[i], "0059/9") || !strings.Contains(lines[i], "OFFLINE") ||
			!strings.Contains(lines[i], " × ")) {
			t.Errorf("%v: the first row is not the offline partition of broker-30", size)
		}
	}
}

// BenchmarkWhatIf measures a key that chooses another loss, with 30 brokers and 50,000 partitions.
func BenchmarkWhatIf(b *testing.B) {
	d := large(5000)
	s := placement.New("")
	s.Update(d)
	f := uitest.Frame(d, 200, 50)
	next, _ := ui.Find(s.Keys(), "right")
	for b.Loop() {
		next.Press()
		s.View(f)
	}
}

func TestThePreviewOfALossCountsTheTroublesThatItDoesNotTouch(t *testing.T) {
	sound := admin.Partition{Leader: 1, Replicas: []int32{1}, ISR: []int32{1}}
	refusing := admin.Partition{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}}
	silent := admin.Partition{Leader: 2, Replicas: []int32{2}, ISR: []int32{2}}
	for want, c := range map[string]struct{ own, internal admin.Partition }{
		"all partitions are writable":                                        {sound, sound},
		"1 partition takes no acks=all writes now. ":                         {refusing, sound},
		"1 partition takes no acks=all writes now, and 1 of internal topics": {refusing, refusing},
		"1 internal partition takes no acks=all writes now":                  {sound, refusing},
		"The state of 1 partition is unknown":                                {silent, sound},
	} {
		d := uitest.Empty()
		d.Snapshot = &admin.Snapshot{At: d.Now, TopicsAt: d.Now, Controller: 1}
		for id := range int32(3) {
			d.Snapshot.Brokers = append(d.Snapshot.Brokers, admin.Broker{ID: id + 1, Registered: true, Answered: d.Now})
		}
		d.Snapshot.Brokers[1].Error = "did not answer"
		d.Snapshot.Brokers[1].Answered = d.Now.Add(-time.Minute)
		d.Snapshot.Topics = []*admin.Topic{
			{Name: "__consumer_offsets", Internal: true, MinISR: 2, Partitions: []admin.Partition{c.internal}},
			{Name: "orders", MinISR: 2, Partitions: []admin.Partition{c.own}},
		}
		d.Snapshot.Count()

		s := placement.New("broker-3")
		s.Update(d)
		view := ansi.Strip(s.View(uitest.Frame(d, 160, 24)))
		if !strings.Contains(view, want) || strings.Contains(view, "all partitions are") != strings.HasPrefix(want, "all") {
			t.Errorf("want %q in\n%s", want, view)
		}
	}
}
