package reassign

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
)

// placed is a cluster of brokers, "4!" is down and "1@a" is in rack a, with topics: "orders 1,2 2,3" has two partitions. Each replica
// has 10 MB and is in sync, unless its broker is down.
func placed(brokers string, topics ...string) *admin.Snapshot {
	s := &admin.Snapshot{}
	var down []int32
	for word := range strings.FieldsSeq(brokers) {
		name, rack, _ := strings.Cut(word, "@")
		name, dead := strings.CutSuffix(name, "!")
		ids, _ := ReadBrokers(name)
		dirs := []admin.LogDir{{Total: 100e9, Usable: 90e9}}
		s.Brokers = append(s.Brokers, admin.Broker{ID: ids[0], Rack: rack, Registered: !dead, Dirs: dirs})
		if dead {
			down = append(down, ids[0])
		}
	}
	for _, text := range topics {
		words := strings.Fields(text)
		t := &admin.Topic{Name: words[0]}
		for i, list := range words[1:] {
			p := admin.Partition{ID: int32(i), Leader: -1, Size: 10e6}
			p.Replicas, _ = ReadBrokers(list)
			for _, id := range p.Replicas {
				if !slices.Contains(down, id) {
					p.ISR = append(p.ISR, id)
				}
			}
			if len(p.ISR) > 0 {
				p.Leader = p.ISR[0]
			}
			t.Partitions = append(t.Partitions, p)
		}
		s.Topics = append(s.Topics, t)
	}
	return s
}

func TestTopicsCanBePatterns(t *testing.T) {
	s := placed("1 2", "audit 1", "shop.orders 1", "shop.payments 1")
	for patterns, want := range map[string]string{
		"shop.*":             "[shop.orders/0 shop.payments/0]",
		"shop.orders shop.*": "[shop.orders/0 shop.payments/0]",
		"[a-c]udi?":          "[audit/0]",
		"audit bills.*":      `no topic matches "bills.*"`,
		"shop[":              "neither a name nor a pattern",
	} {
		selected, err := Request{Topics: strings.Fields(patterns), Balance: true}.selection(s)
		if got := fmt.Sprint(selected, err); !strings.Contains(got, want) {
			t.Errorf("%s: %s", patterns, got)
		}
	}
}

func TestTheEstimateCountsWritesAndSenders(t *testing.T) {
	to := func(ids ...int32) Request { return Request{Topics: []string{"orders"}, To: ids, Throttle: 1e6} }
	for _, c := range []struct {
		replicas string
		move     Request
		writes   float64 // to each partition
		want     string
	}{
		{"1", to(2), 0, "takes about 10 s."},
		{strings.Repeat(" 1", 6), Request{Off: []int32{1}, Throttle: 2e6}, 0, "takes about 32 s."}, // two batches
		{"1", to(2), 0.5e6, "takes about 20 s."},
		{"1", to(2, 3, 4), 0, "takes about 30 s."},        // the leader sends three copies
		{"1 2", to(3), 0, "takes about 20 s."},            // one receiver
		{"1,2", to(1, 2, 3), 0.25e6, "takes about 20 s."}, // the old follower uses the throttle, too
		{"1", to(2), 1.5e6, "may never end: new writes alone need 1.5 MB a second on broker-2, and the throttle allows 1.0 MB."},
		{"1,2", to(1, 2, 3), 0.6e6, "need 1.2 MB a second on broker-1"},
	} {
		c.move.writes = map[admin.TopicPartition]float64{}
		for id := range int32(6) {
			c.move.writes[admin.TopicPartition{Topic: "orders", Partition: id}] = c.writes
		}
		p, err := c.move.Preview(State{Snapshot: placed("1 2 3 4", "orders "+c.replicas)})
		if err != nil || !strings.Contains(p.Summary, c.want) {
			t.Errorf("%s on %s: %+v, %v", c.move.Command(), c.replicas, p, err)
		}
	}
}

func TestEachBrokerHasAFewMovesInABatch(t *testing.T) {
	for _, c := range []struct {
		name, replicas string
		size           int64
		want           []int
	}{
		{"one sender", strings.Repeat(" 1", 12), 10e6, []int{5, 5, 2}},
		{"two senders", strings.Repeat(" 1 2", 6), 10e6, []int{10, 2}},
		{"small replicas", strings.Repeat(" 1", 60), 1000, []int{50, 10}},
		{"an offline partition is last", " 3" + strings.Repeat(" 1", 6), 10e6, []int{5, 2}},
	} {
		s := placed("1 2 3! 4 5 6 7", "orders"+c.replicas)
		for i := range s.Topics[0].Partitions {
			s.Topics[0].Partitions[i].Size = c.size
		}
		o := Request{Off: []int32{1, 2, 3}}
		p, err := o.Preview(State{Snapshot: s})
		if err != nil {
			t.Fatal(err)
		}
		var sizes []int
		for _, batch := range o.batches(p.Moves) {
			sizes = append(sizes, len(batch))
		}
		if !slices.Equal(sizes, c.want) {
			t.Errorf("%s: %v", c.name, sizes)
		}
	}
}

func TestABatchWaitsForTheCluster(t *testing.T) {
	isDown := func(i int) func(*admin.Snapshot) { return func(s *admin.Snapshot) { s.Brokers[i].Registered = false } }
	for _, c := range []struct {
		change  func(*admin.Snapshot)
		excused []int32
		want    string
	}{
		{func(*admin.Snapshot) {}, nil, ""},
		{isDown(2), nil, "broker-3 is down"},
		{isDown(3), nil, "broker-4 is down"},
		{isDown(3), []int32{4}, ""},
		{func(s *admin.Snapshot) { s.Topics[1].Partitions[0].ISR = []int32{2} }, nil, "replicas on broker-4 are out of sync"},
		{func(s *admin.Snapshot) { s.Brokers[2].Dirs[0].Usable = 15e9 + 1e6 }, nil, "broker-3 has no room for orders/0 (10 MB)"},
	} {
		s := placed("1 2 3 4", "orders 1,2", "payments 2,4")
		c.change(s)
		_, hold := (&storedPlan{Excused: c.excused}).nextBatch(State{Snapshot: s}, []Reassignment{plannedOrder(0)})
		if got, _, _ := strings.Cut(hold, ":"); got != c.want {
			t.Errorf("%q, want %q", hold, c.want)
		}
	}
}

func TestLeaderChangesArePaced(t *testing.T) {
	for _, c := range []struct {
		brokers, movesPerBroker, want int
	}{{2, 0, 250}, {2, 1, 50}, {40, 0, maxPerRequest}} {
		var all []Reassignment
		for i := range int32(10_200) {
			first := i % int32(c.brokers) &^ 1
			all = append(all, Reassignment{From: []int32{first, first + 1}, To: []int32{first + 1, first}, Leader: first})
		}
		paced := batches(all, c.movesPerBroker)
		if largest := slices.MaxFunc(paced, func(a, b []Reassignment) int { return len(a) - len(b) }); len(largest) != c.want {
			t.Errorf("%+v: a batch changes %d leaders", c, len(largest))
		}
	}
}
