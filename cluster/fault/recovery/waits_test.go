package recovery

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster"
)

func TestAWaitEndsOnlyByItsOwnReport(t *testing.T) {
	for name, change := range map[string]func(*admin.Event){
		"":                  func(*admin.Event) {},
		"another client":    func(e *admin.Event) { e.By = "writer-2" },
		"another partition": func(e *admin.Event) { e.Subject = "orders/1" },
		"a read":            func(e *admin.Event) { e.Kind = admin.KindReadStall },
	} {
		var all clientWaits
		all.add(new(stallEvent(1, 2, false)), true)
		all.add(new(changed(stallEvent(1, 3, true), change)), true)
		if all.isOpen() == (name == "") {
			t.Errorf("%q: still waits: %v", name, all.isOpen())
		}
	}
}

func TestOfTooManyWaitsTheLongestStay(t *testing.T) {
	var all clientWaits
	for i := range maxWaits + 1 {
		all.keep([]waits.Wait{waitFor(0, float64(i))})
	}
	if len(all.ended) != maxWaits/2 || all.ended[0].Seconds != maxWaits {
		t.Errorf("%d waits stay, and the first has %v s", len(all.ended), all.ended[0].Seconds)
	}
}

// broker-1 fails from second 0 to 16, and stops orders/0 for 2 s. broker-2 fails from second 1 to 16, and stops nothing.
func TestAWaitBelongsToTheFaultThatExplainsItBest(t *testing.T) {
	for name, test := range map[string]struct {
		partition     int32
		from, seconds float64
		hasOutage     bool
		want          string
	}{
		"its partition has failed": {0, 1.5, 3, true, "broker-1"},
		"a neighbour has failed":   {5, -1, 4, true, "broker-1"},
		"after the outage":         {0, 5, 3, true, "broker-2"},
		"it began before both":     {0, -1, 4, false, "broker-2"},
		"it ended before both":     {0, -5, 3, false, ""},
	} {
		story := Story{Records: []Record{stopping(cluster.Kill, 0), faultAt(1, cluster.Kill, "broker-2", nil)}}
		story.Records[1].OverAt = after(16)
		if !test.hasOutage {
			story.Records[0].Outages.Spans = nil
		}
		w := waitFor(test.partition, test.seconds)
		w.From = after(test.from)

		got := ""
		for _, r := range story.WithWaits([]waits.Wait{w}).Records {
			got += strings.Repeat(r.Fault.Subject, len(r.Waits))
		}
		if got != test.want {
			t.Errorf("%s: belongs to %q, want %q", name, got, test.want)
		}
	}
}

func TestAConsumerWithoutPartitionsLeavesNoneUnread(t *testing.T) {
	spare := faultAt(0, cluster.Kill, "consumer-1", func(a *Record) { a.Group = "billing" })
	if got := (Story{Records: []Record{spare}}).AllWaits(); len(got) > 0 {
		t.Errorf("got %+v", got)
	}
}

func TestTheWorstWaitIsAnOpenOneOrElseTheLongest(t *testing.T) {
	open := changed(waitFor(2, 1), func(w *waits.Wait) { w.Open = true })
	for want, all := range map[int32][]waits.Wait{
		1: {waitFor(0, 2), waitFor(1, 9), waitFor(3, 5)},
		2: {waitFor(0, 2), open, waitFor(1, 9)},
	} {
		if got := Worst(all); len(got) != 1 || got[0].Number != want {
			t.Errorf("got %+v, want the wait for orders/%d", got, want)
		}
	}
}
