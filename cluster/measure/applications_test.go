package measure

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/admin/phrases"
	"kdrill/cluster"
)

// Two libraries of one application wait for three partitions. The timeline has one wait of the application, and its longest one.
func TestWaitsOfAnApplicationAreOneEvent(t *testing.T) {
	began := time.Date(2026, 12, 22, 12, 0, 0, 0, time.UTC)
	at := func(seconds float64) time.Time { return began.Add(time.Duration(seconds * float64(time.Second))) }
	stall := func(partition int32, from, seconds float64) waits.Wait {
		return waits.Wait{Does: "write", Partition: waits.Partition{Topic: "orders", Number: partition}, From: at(from), Seconds: seconds}
	}
	view := func(now float64, waits, over []waits.Wait, faults ...apps.Injection) apps.View {
		first, second := apps.Client{Identity: apps.Identity{Application: "billing", Client: "producer-1"}}, apps.Client{Identity: apps.Identity{Application: "billing", Client: "producer-2"}}
		first.Waits, second.Stalls = waits, over
		return apps.View{Report: apps.Report{At: at(now), Clients: []apps.Client{first, second}, Faults: faults}}
	}
	var got []string
	o := onlooker{since: at(0), waits: map[side]*waiting{}, faults: map[int]bool{}, record: func(e admin.Event) {
		tag, subject, change, note := phrases.EventColumns(e)
		got = append(got, tag+" "+subject+" "+change+" "+note)
	}}
	for _, v := range []apps.View{
		view(1, nil, []waits.Wait{stall(0, -5, 4)}), // before this supervisor
		view(2, []waits.Wait{stall(0, 1, 1), stall(1, 1.2, 0.8)}, nil, apps.Injection{ID: 1, Request: "produce", For: 3000}),
		view(3, []waits.Wait{stall(1, 1.2, 1.8)}, []waits.Wait{stall(0, 1, 1.9)}, apps.Injection{ID: 1, Request: "produce", For: 3000}),
		view(5, nil, []waits.Wait{stall(0, 1, 1.9), stall(1, 1.2, 3.1)}),
		view(6, nil, []waits.Wait{stall(0, 1, 1.9), stall(1, 1.2, 3.1)}, apps.Injection{
			ID: 2, Request: "end-txn", After: true,
			Times: 1, Hits: 1,
		}),
	} {
		o.look(cluster.DefaultName, v)
	}
	want := []string{
		"fault fail applications kdrill fail produce --for 3s ",
		"wait billing cannot write orders/0 and 1 more partition",
		"wait billing could not write for 3.1 s ",
		"heal applications served again ",
		"fault fail applications kdrill fail end-txn --after --once ",
		"heal applications served again ",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q\nwant\n%q", got, want)
	}
}

func TestShortWaitsThatOverlapDoNotAddUp(t *testing.T) {
	began := time.Date(2026, 12, 22, 12, 0, 0, 0, time.UTC)
	var shown waits.Wait
	o := onlooker{since: began, waits: map[side]*waiting{}, record: func(e admin.Event) { shown = waits.Of(e) }}
	for i := range 10 {
		now := began.Add(time.Duration(i+2) * time.Second)
		o.waited(apps.View{Report: apps.Report{At: now, Clients: []apps.Client{{
			Stalls: []waits.Wait{{Does: waits.Write, From: now.Add(-2 * time.Second), Seconds: 1.5}},
			Waits:  []waits.Wait{{Does: waits.Write, From: now.Add(-time.Second), Seconds: 1}},
		}}}})
		if !shown.Open || now.Sub(shown.From) > 2*time.Second {
			t.Fatalf("after %s, the timeline has %+v", now.Sub(began), shown)
		}
	}
}
