package lanes

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/waits"
)

// Times are in seconds since the beginning of what is shown.
func TestLanesTellWhatHappened(t *testing.T) {
	start := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	at := func(s float64) time.Time { return start.Add(time.Duration(s * float64(time.Second))) }
	is := func(s float64, kind, subject, becomes string) admin.Event {
		return admin.Event{At: at(s), Kind: kind, Subject: subject, New: becomes}
	}
	for name, c := range map[string]struct {
		events []admin.Event
		stalls []waits.Wait
		want   []string
	}{
		"a broker dies and comes back": {
			events: []admin.Event{
				is(2, admin.KindFault, "broker-2", "kill"), is(2.1, admin.KindExit, "broker-2", "signal 9"),
				is(4, admin.KindController, "controller", "broker-1"), is(6, admin.KindStarted, "broker-2", ""), is(7, admin.KindJoined, "broker-2", ""),
			},
			want: []string{"broker-1: controller 4", "broker-2: kill 2, start 6, down 2.1 to 7"},
		},
		"one that is still down": {
			events: []admin.Event{is(8, admin.KindExit, "broker-2", "signal 9")},
			want:   []string{"broker-2: kill 8, down 8 to 10"},
		},
		"a client that was not there before": {
			events: []admin.Event{is(3, admin.KindStarted, "writer-1", "")},
			want:   []string{"writer-1: start 3, down 0 to 3"},
		},
		"a broker has to join after it started": {events: []admin.Event{
			is(3, admin.KindStarted, "broker-1", ""),
			is(4, admin.KindJoined, "broker-1", ""),
		}, want: []string{"broker-1: start 3, down 0 to 4"}},
		"what is older or younger is not shown": {events: []admin.Event{is(-1, admin.KindStarted, "writer-1", ""), is(11, admin.KindExit, "writer-1", "")}},
		"a partition without a leader":          {events: []admin.Event{is(1, admin.KindOffline, "orders/0", "none"), is(3, admin.KindLeader, "orders/0", "broker-1")}, want: []string{"orders/0 (no leader 2.0 s): no leader 1 to 3"}},
		"its outage begins when its leader dies, as on the clock": {
			events: []admin.Event{is(1, admin.KindExit, "broker-2", "signal 9"), {At: at(3), Kind: admin.KindOffline, Subject: "orders/0", Old: "broker-2"}},
			want:   []string{"broker-2: kill 1, down 1 to 10", "orders/0 (no leader 9.0 s): no leader 1 to 10"},
		},
		"a topic that is gone": {
			events: []admin.Event{is(1, admin.KindOffline, "orders/0", "none"), is(1, admin.KindOffline, "orders.eu/0", "none"), is(2, admin.KindTopicDeleted, "orders", "")},
			want:   []string{"orders.eu/0 (no leader 9.0 s): no leader 1 to 10", "orders/0 (no leader 1.0 s): no leader 1 to 2"},
		},
		"stalls that were measured are the ones": {events: []admin.Event{is(1, admin.KindOffline, "orders/0", "none")}, stalls: []waits.Wait{{Does: waits.Write, Cluster: true, Partition: waits.PartitionNamed("orders/0"), From: at(2), Seconds: 1.5}}, want: []string{"orders/0 (cluster 1.5 s): cluster stall 2 to 3.5"}},
	} {
		var got []string
		for _, l := range Of(c.events, c.stalls, at(0), at(10)) {
			var parts []string
			for _, m := range l.Marks {
				parts = append(parts, fmt.Sprint(m.Text, " ", m.At.Sub(start).Seconds()))
			}
			for _, s := range l.Spans {
				parts = append(parts, fmt.Sprint(s.Is, " ", s.From.Sub(start).Seconds(), " to ", s.To.Sub(start).Seconds()))
			}
			if l.Note != "" {
				l.Name += " (" + l.Note + ")"
			}
			got = append(got, l.Name+": "+strings.Join(parts, ", "))
		}
		if fmt.Sprint(got) != fmt.Sprint(c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
