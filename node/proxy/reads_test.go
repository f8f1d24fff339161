package proxy

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
)

// A leader that does not know that it has been replaced sends empty responses. Its consumer waits, because others get records of the partition.
func TestConsumerOfReplacedLeaderWaits(t *testing.T) {
	orders, began := waits.Partition{Topic: "orders"}, time.Now()
	at := func(seconds float64) time.Time { return began.Add(time.Duration(seconds * float64(time.Second))) }
	p := &Proxy{}
	reads := func(name string, broker int32, isolation int8) func(seconds float64, offset, records int64) apps.Client {
		c := p.clients.join(apps.Identity{Client: name}, began)
		e := &exchange{entrance: &entrance{proxy: p}, id: broker}
		s := &session{partitions: map[waits.Partition]int64{}, isolation: isolation}
		c.sessions[e] = s
		return func(seconds float64, offset, records int64) apps.Client {
			now := at(seconds)
			s.asked, s.open, s.partitions[orders] = now, true, offset
			var parts []delivered
			if records > 0 {
				parts = []delivered{{Partition: orders, batches: batches{records: records, first: offset, end: offset + records, created: now, latest: now}}}
			}
			c.fetch(e, &asked{at: now}, 0, parts, now)
			return c.report(now, time.Time{})
		}
	}
	fresh, stale, committed := reads("fresh", 2, 0), reads("stale", 1, 0), reads("committed", 1, 1)
	for _, read := range []func(float64, int64, int64) apps.Client{fresh, stale, committed} {
		read(1, 0, 10)
	}
	for n := range int64(5) {
		seconds := float64(n + 2)
		fresh(seconds, 10+n, 1)
		c := stale(seconds+0.1, 10, 0)
		if waits := n > 0; waits != (len(c.Waits) == 1) || waits && c.Waits[0].From != at(2) {
			t.Errorf("after %.1f s: %+v", seconds, c.Waits)
		}
		if c := committed(seconds+0.1, 10, 0); len(c.Waits) > 0 { // a transaction may be open
			t.Errorf("a consumer of committed records waits: %+v", c.Waits)
		}
	}
	if c := stale(8, 10, 5); len(c.Waits) > 0 || len(c.Stalls) != 1 || c.Stalls[0].Seconds != 6 {
		t.Errorf("it has records again: %+v, %+v", c.Waits, c.Stalls)
	}
}

// A client that repeats its request to a silent broker on the same connection waits since the first one.
func TestConsumerRepeatsItsRequest(t *testing.T) {
	began := time.Now()
	at := func(seconds int) time.Time { return began.Add(time.Duration(seconds) * time.Second) }
	p := &Proxy{}
	c := p.clients.join(apps.Identity{}, began)
	e := &exchange{entrance: &entrance{proxy: p}}
	request := kmsg.NewPtrFetchRequest()
	request.MaxWaitMillis = 5000
	request.Topics = []kmsg.FetchRequestTopic{{Topic: "orders", Partitions: []kmsg.FetchRequestTopicPartition{kmsg.NewFetchRequestTopicPartition()}}}
	for _, seconds := range []int{0, 30, 60, 90} {
		c.fetches(e, request, at(seconds))
	}
	if waits := c.report(at(91), time.Time{}).Waits; len(waits) != 1 || waits[0].Seconds != 91 {
		t.Errorf("waits %+v", waits)
	}
	c.fetch(e, &asked{at: began}, 0, nil, at(92))
	if r := c.report(at(92), time.Time{}); len(r.Waits) > 0 || len(r.Stalls) != 1 || r.Stalls[0].Seconds != 92 {
		t.Errorf("after a response: %+v, %+v", r.Waits, r.Stalls)
	}
}

// A broker dies after 10 s, and the consumer reads from the next leader after 50 s. It has waited only while it wanted records.
func TestConsumerWaitsOnlyWhileItWantsRecords(t *testing.T) {
	began := time.Now()
	at := func(seconds float64) time.Time { return began.Add(time.Duration(seconds * float64(time.Second))) }
	for name, tt := range map[string]struct {
		fetched float64   // for the last time before the death
		looked  []float64 // for metadata
		want    float64
	}{
		"it was fetching":             {9.8, []float64{49.9}, 40},
		"it had nothing to restore":   {2, []float64{20, 49.9}, 0},
		"it was processing its batch": {7, []float64{35, 40, 45, 49.9}, 15},
	} {
		p := &Proxy{}
		c := p.clients.join(apps.Identity{}, began)
		reads := func(broker int32, written, now float64) *session {
			e := &exchange{entrance: &entrance{proxy: p}, id: broker}
			request := kmsg.NewPtrFetchRequest()
			request.Topics = []kmsg.FetchRequestTopic{{Topic: "changelog", Partitions: []kmsg.FetchRequestTopicPartition{kmsg.NewFetchRequestTopicPartition()}}}
			c.fetches(e, request, at(now))
			c.fetch(e, &asked{at: at(now)}, 0, []delivered{{Partition: waits.Partition{Topic: "changelog"}, batches: batches{records: 5, created: at(written), latest: at(now)}}}, at(now))
			return c.sessions[e]
		}
		c.loseSession(reads(1, tt.fetched, tt.fetched), at(10))
		for _, seconds := range tt.looked {
			c.looks(at(seconds))
		}
		reads(2, 10, 50)
		r := c.report(at(50), time.Time{})
		if got, _ := r.Longest(); got.Seconds != tt.want || len(r.Waits) > 0 {
			t.Errorf("%s: it waited %.1f s, want %.1f s; now %v", name, got.Seconds, tt.want, r.Waits)
		}
	}
}
