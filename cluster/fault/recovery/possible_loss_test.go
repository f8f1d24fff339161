package recovery

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
)

func TestAnAttachedConsoleNamesALossThatItCannotSee(t *testing.T) {
	const withAcks1, unclean = "loss with acks=1 unknown", "unclean election: loss unknown"
	blocked := func(s *stage) {
		s.compare(1, 24, after(1))
		s.look(1.1, func() { s.now.Comparisons[0].Standstill = admin.Standstill{From: after(0), To: after(1)} })
	}
	for name, tt := range map[string]struct {
		before func(*stage)
		next   int32
		lost   string
		want   string
	}{
		"an ordinary failover":        {before: func(*stage) {}, next: 2},
		"between a write and a fetch": {before: func(s *stage) { s.compare(1, 11, after(1)) }, next: 2},
		"the next leader was behind":  {before: blocked, next: 2, want: withAcks1},
		"it was stuck":                {before: func(s *stage) { s.compare(1, 24, after(-5)) }, next: 2, want: withAcks1},
		"another one takes over":      {before: blocked, next: 3},
		"the loss is counted":         {before: blocked, next: 2, lost: "5 acknowledged records"},
		"it has caught up": {next: 2, before: func(s *stage) {
			s.compare(-0.2, 24, after(-5))
			s.look(1.9, func() { s.now.Comparisons = nil })
		}},
		"an unclean election": {next: 2, want: unclean, before: func(s *stage) {
			s.look(1, func() { s.partition(0, 1, 1, 1) })
		}},
	} {
		s := newStage()
		tt.before(s)
		s.look(2, func() { s.now.Comparisons, s.now.Brokers[0].Error = nil, "connection refused" })
		s.look(5, func() {
			s.now.Brokers[0].Registered = false
			s.now.Topics[0].Partitions[0].Leader = -1
		})
		s.look(6, func() {
			s.partition(0, 6, tt.next, tt.next)
			s.now.Topics[0].Partitions[0].LeaderEpoch++
		})

		mark := admin.Event{At: after(2), Kind: admin.KindFault, Subject: "broker-1", New: string(cluster.Mark)}
		var events []admin.Event
		if tt.lost != "" {
			events = []admin.Event{
				{At: after(6), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-2"},
				{At: after(7), Kind: admin.KindLost, Subject: "orders/0", New: tt.lost},
			}
		}
		got := recordsOf([]Clock{clockOf(mark, events...)}, s.outages.History)[0].Result().Answer.String()
		if !strings.Contains(got, tt.want) || tt.want == "" && strings.Contains(got, "loss") {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
