package measure

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/node/client"
)

// reportedReadWaits plays 20 s in which a record arrives at each pulse. readAt returns when the group gets the record of a time.
func reportedReadWaits(readAt func(acked time.Duration) time.Duration) (reports []string) {
	const partition = "orders/0"
	start := time.Date(2027, 1, 5, 12, 0, 0, 0, time.UTC)
	var now time.Duration
	f := &follower{delivery: newDelivery(), late: map[string]*lateness{}, record: func(e admin.Event) {
		if e.Words().New == "" {
			reports = append(reports, fmt.Sprint(now, " waits"))
		} else {
			reports = append(reports, fmt.Sprint(now, " waited ", e.Words().New))
		}
	}}
	f.delivery.take("reader", client.Note{Group: "billing", Serves: true, Read: []client.Span{{Partition: partition}}})

	unread := int64(1)
	for offset := int64(1); offset <= 200; offset++ {
		now = time.Duration(offset) * client.Pulse
		f.delivery.take("writer", client.Note{At: start.Add(now), Acked: []client.Span{{Partition: partition, Offset: offset}}})
		ended := map[string]wait{}
		for ; unread <= offset && readAt(time.Duration(unread)*client.Pulse) <= now; unread++ {
			note := client.Note{At: start.Add(now), Read: []client.Span{{Partition: partition, Last: unread}}}
			for _, w := range f.delivery.take("reader", note) {
				if w.length > ended[w.group].length {
					ended[w.group] = w
				}
			}
		}
		f.lookAtGroups(ended, start.Add(now))
	}
	return reports
}

func TestAGroupWaitsOnlyAsLongAsOneOfItsRecords(t *testing.T) {
	const s = time.Second
	for _, test := range []struct {
		name   string
		readAt func(time.Duration) time.Duration
		want   []string
	}{
		{"no delay", func(at time.Duration) time.Duration { return at }, nil},
		{"a stall", func(at time.Duration) time.Duration { return max(at, 5*s) }, []string{"900ms waits", "5s waited 4.9s"}},
		{
			"a stall and a slow return", func(at time.Duration) time.Duration { return max(at, 5*s+at/10) },
			[]string{"900ms waits", "5.5s waited 5s"},
		},
		{"a steady delay", func(at time.Duration) time.Duration { return at + 2*s }, []string{"900ms waits", "4.1s waited 2s"}},
		{
			"a stall during a steady delay", func(at time.Duration) time.Duration {
				if at < 8*s {
					return at + 2*s
				}
				return max(at, 15*s)
			},
			[]string{"900ms waits", "4.1s waited 2s", "10.8s waits", "15s waited 7s"},
		},
	} {
		if got := reportedReadWaits(test.readAt); !slices.Equal(got, test.want) {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}
