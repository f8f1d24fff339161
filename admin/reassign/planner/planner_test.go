package planner

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
)

func number(text string) int64 {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		panic(err)
	}
	return n
}

// cluster builds a snapshot. The broker "3@a=40!#" is in rack a, has a disk of 40 MB instead of 1000, is down and is cordoned. The topic
// "orders 1,2:30 2,3" has two partitions, of 30 and 10 MB.
func cluster(brokers string, topics ...string) *admin.Snapshot {
	s := &admin.Snapshot{}
	for word := range strings.FieldsSeq(brokers) {
		name, megabytes, _ := strings.Cut(strings.TrimRight(word, "!#"), "=")
		id, rack, _ := strings.Cut(name, "@")
		dir := admin.LogDir{Total: 1000e6, Cordoned: strings.Contains(word, "#")}
		if megabytes != "" {
			dir.Total = number(megabytes) * 1e6
		}
		b := admin.Broker{ID: int32(number(id)), Rack: rack, Registered: !strings.Contains(word, "!"), Dirs: []admin.LogDir{dir}}
		s.Brokers = append(s.Brokers, b)
	}
	for _, text := range topics {
		words := strings.Fields(text)
		t := &admin.Topic{Name: words[0]}
		for i, word := range words[1:] {
			t.Partitions = append(t.Partitions, parsePartition(s, int32(i), word))
		}
		s.Topics = append(s.Topics, t)
	}
	held := bytesByBroker(s)
	for i := range s.Brokers {
		b := &s.Brokers[i]
		b.LogBytes = held[b.ID]
		b.Dirs[0].Usable = b.Dirs[0].Total - b.LogBytes
	}
	return s
}

func parsePartition(s *admin.Snapshot, id int32, word string) admin.Partition {
	list, megabytes, _ := strings.Cut(word, ":")
	p := admin.Partition{ID: id, Leader: -1, Size: 10e6}
	if megabytes != "" {
		p.Size = max(-1, number(megabytes)*1e6)
	}
	for text := range strings.SplitSeq(list, ",") {
		broker := int32(number(text))
		p.Replicas = append(p.Replicas, broker)
		if s.Serves(broker) {
			p.ISR = append(p.ISR, broker)
			p.Leader = p.ISR[0]
		}
	}
	return p
}

// outcome describes a plan: the megabytes and leaders of each broker afterwards, the copied megabytes, and the notes.
func outcome(s *admin.Snapshot, r Request) string {
	if r.Partitions == nil {
		r.Partitions = allPartitions(s)
	}
	plan, err := New(s, r)
	if err != nil {
		return err.Error()
	}
	var words []string
	for _, b := range plan.Brokers {
		words = append(words, fmt.Sprintf("%d/%d", b.After.Bytes/1e6, b.After.Leaders))
	}
	words = append(words, fmt.Sprint("copies ", carryOut(s, plan.Moves)/1e6, "."))
	return strings.Join(append(words, plan.Notes...), " ")
}

func TestOutcomes(t *testing.T) {
	even := Request{Balance: true}
	off := func(ids ...int32) Request { return Request{Off: ids} }
	to := func(ids ...int32) Request {
		return Request{Fixed: map[admin.TopicPartition][]int32{{Topic: "a"}: ids}}
	}
	times := strings.Repeat
	pairs := func() *admin.Snapshot { return cluster("1@x 2@x 3@y 4@y", "a 1,2 2,1 3,4 4,3") }
	leaving := func(s *admin.Snapshot) *admin.Snapshot {
		s.Brokers[1].Retirement = admin.Leaving
		return s
	}
	const spread = "20/1 20/1 20/1 20/1 copies 40. The plan spreads 4 partitions over more racks.$"
	for _, c := range []struct {
		name string
		s    *admin.Snapshot
		r    Request
		want string // a part of the outcome; $ is its end
	}{
		{"a new broker", cluster("1 2 3", "a"+times(" 1,2 2,1", 3)), even, "40/2 40/2 40/2 copies 40.$"},
		{"bytes, not replicas", cluster("1 2", "a 1:30 1:30 1:30 2 2 2"), even, "60/2 60/4 copies 30."},
		{"by the size of the disks", cluster("1=3000 2", "a"+times(" 2", 8)), even, "60/6 20/2 copies 60."},
		{"an exchange", cluster("1 2", "a 1:60 1:60 2:40 2:40"), even, "100/2 100/2 copies 100.$"},
		{"another order before a copy", cluster("1 2 3", "a"+times(" 1,2,3", 6)), even, "60/2 60/2 60/2 copies 0.$"},
		{"empty partitions for even leaders", cluster("1 2", "a 1:50 2:50", "b"+times(" 1:0", 6)), even, "50/4 50/4 copies 0.$"},
		{"no sizes", cluster("1 2", "a"+times(" 1:-1", 4)), even, "0/2 0/2 copies 0. The sizes of the partitions are unknown"},

		{"racks in a balance", pairs(), even, spread},
		{"racks of named brokers", pairs(), Request{Brokers: []int32{1, 2, 3, 4}}, spread},
		{"racks only on request", pairs(), Request{Factor: 2}, "copies 0.$"},
		{"racks before bytes", cluster("1@x 2@x 3@y", "a 1,2 2,1 1,3 3,2"), even, "copies 20. The plan spreads 2 partitions"},
		{"three racks", cluster("1@x 2@x 3@x 4@y 5@z", "a 1,2,3"), even, "copies 20. The plan spreads 1 partition"},
		{"an unknown rack", cluster("1@x 2@x 3", "a 1,2"), even, "copies 0."},
		{"a full rack", cluster("1@x 2@x 3@y=10", "a 1,2"), even, "copies 0. a/0 keeps 2 replicas in rack x: the disk of broker-3"},

		{"brokers without a rack", cluster("1@x 2@y 3 4", "a 1,2 2,1"), even, "copies 0. Other brokers have racks, but broker.rack"},
		{"only a broker without a rack", cluster("1@x 2@y 3", "a 1,2"), off(2), "The plan leaves 1 partition in fewer known racks"},
		{"named, but without a rack", cluster("1@x 2@y 3", "a 1,2"), to(1, 3), "leaves 1 partition in fewer known racks"},
		{"a known rack first", cluster("1@x 2@y 3 4@y", "a 1,2", "b 3 4:90"), off(2), "10/1 0/0 10/1 100/1 copies 10."},

		{"many new brokers", cluster("1 2 3 4 5 6", "a"+times(" 1,2 2,1", 6)), even, "all their replicas on new brokers."},
		{"a second balance", cluster("1 2 3 4 5 6", "a"+times(" 1,2 2,1", 6)), even, secondBalanceNote},
		{
			"new brokers beside a dead one", // they hold a recent topic, and most partitions cannot move
			cluster("1 2 3! 4 5 6", "a"+times(" 1,2 2,1", 4), "b"+times(" 1,2,3:1", 100), "recent 4,5,6:1"),
			even, secondBalanceNote,
		},
		{"only new brokers", cluster("1 2 3 4", "a 1,2"), off(1, 2), "The plan leaves 1 partition only on new brokers, such as a/0."},
		{"one old broker is left", cluster("1 2 3 4 5", "a 1,2", "b 3:90"), off(1, 2), "0/0 0/0 100/1 10/1 0/0 copies 20.$"},
		{"equal numbers", cluster("1 2 3 4", "a"+times(" 1,2", 6)), Request{Brokers: []int32{2, 3, 4}}, "40/2 40/2 40/2 copies 80."},

		{"a huge partition", cluster("1 2 3", "a 1:300 2 3"), even, "182 % above its share of the bytes: a/0 alone has 300 MB."},
		{"a small rack", cluster("1@x 2@y 3@y", "a"+times(" 1,2 3,1", 3)), even, "partitions would lose a rack"},
		{"a full disk", cluster("1 2", "a"+times(" 1:100", 8)), Request{Balance: true, DiskLimit: 25}, "25 % full during the moves"},
		{
			"other topics", cluster("1 2", "a 1", "b 1 1 1"),
			Request{Balance: true, Partitions: []admin.TopicPartition{{Topic: "a"}}},
			"30/3 10/1 copies 10. broker-1 stays 50 % above its share of the bytes: other topics would have to move.",
		},
		{"few heirs", cluster("1@x 2@y 3@y 4@y", "a"+times(" 1,2 2,1 3,1 4,1", 6)), even, "the leaders on broker-1 is 50 % above"},
		{"why no copy", cluster("1@x 2@y 3@y 4@y", "a"+times(" 1,2 2,1 3,1 4,1", 6)), even, "even, or put a partition into fewer racks."},
		{"a dead broker", cluster("1 2 3!", "a 1,3 1 1 1"), even, "leaves out 1 partition with a replica that is out of sync"},

		{"the disk with room", cluster("1 2 3=40", "a 2:60", "b 1:90 1:90"), off(2), "240/3 0/0 0/0 copies 60.$"},
		{"no room", cluster("1 2=70", "a 1:60"), off(1), "broker-2 has no room for a/0 (60 MB): its disk is 0 % full with 70 MB free"},
		{"a higher limit", cluster("1 2=70", "a 1:60"), Request{Off: []int32{1}, DiskLimit: 90}, "0/0 60/1 copies 60.$"},
		{"no room for all", cluster("1 2=100", "a 1:50 1:40"), off(1), "a/1 (40 MB) beside 50 MB of other new replicas"},
		{"no room in the rack", cluster("1@x 2@y 3@y=10 4@x", "a 1,2"), off(2), "a/0 would lose a rack, because broker-3 has no room"},
		{
			"no room at the peak", cluster("1=100 2=100", "a 1:50 2:50"),
			Request{Fixed: map[admin.TopicPartition][]int32{{Topic: "a"}: {2}, {Topic: "a", Partition: 1}: {1}}},
			"has no room",
		},
		{"around a cordon", cluster("1 2 3#", "a 1 1 2 2"), off(2), "40/4 0/0 0/0 copies 20. A cordon keeps new replicas and leaders off"},
		{"a balance beside a cordon", cluster("1 2 3#", "a"+times(" 1,3", 4)), even, "40/4 0/0 40/0 copies 0. A cordon keeps"},
		{"a cordoned broker that leaves", cluster("1 2#", "a 1 2"), off(2), "20/2 0/0 copies 10.$"},
		{"a cordoned broker that is down", cluster("1 2!#", "a 1"), even, "copies 0.$"},
		{"only a cordoned broker", cluster("1 2#", "a 1"), off(1), "broker-2 is cordoned, and no other broker can take a/0"},
		{"named, but cordoned", cluster("1 2#", "a 1"), to(2), "broker-2 is cordoned, so it gets no replica of a/0"},
		{"named, but leaving", leaving(cluster("1 2", "a 1")), to(2), "broker-2 is leaving, so it gets no replica of a/0"},
		{"only a leaving broker", leaving(cluster("1 2", "a 1")), off(1), "broker-2 is leaving, and no other broker can take a/0"},
		{"a balance beside a retirement", leaving(cluster("1 2", "a 1 1")), even, "copies 0. An unfinished retirement keeps new replicas"},
		{"a retirement", leaving(cluster("1 2", "a 1 2")), off(2), "20/2 0/0 copies 10.$"},
		{"a cordon and a retirement", leaving(cluster("1 2#", "a 1")), even, "only changes if it leaves.$"},
		{"a named replica that is down stays", cluster("1 2! 3", "a 1,2"), to(1, 2, 3), "copies 10.$"},
		{"named, but unknown", cluster("1", "a 1"), to(7), "broker-7 is down"},
		{"an empty partition needs no known disk", cluster("1 2=0", "a 1:0"), to(2), "copies 0.$"},
		{"no other broker beside a cordon", cluster("1 2# 3", "a 1,2"), off(1), "broker-2 is cordoned, so Kafka rejects a new list"},
		{"a cordoned replica leaves with another", cluster("1 2# 3 4", "a 1,2", "b 3 4"), off(1), "0/0 0/0 20/"},
		{"too few brokers", cluster("1 2", "a 1,2"), Request{Factor: 3}, "a/0 needs 3 replicas, but only broker-1 and broker-2"},
		{"a dead replica goes first", cluster("1! 2 3", "a 1,2,3"), Request{Factor: 2}, "0/0 10/1 10/0 copies 0.$"},
		{"an unknown size", cluster("1 2", "a 1:-1 1:-1 1 2"), even, "leaves out 2 partitions with a replica that is out of sync or of"},
		{"single replicas on new brokers", cluster("1 2", "a 1"), off(1), "0/0 10/1 copies 10.$"},
		{"it was on new brokers before", cluster("1 2 3 4 5", "a 3,4:1", "b"+times(" 1,2", 60)), to(3, 5), "copies 1.$"},
		{"named, but down", cluster("1 2!", "a 1"), to(2), "broker-2 is down"},
		{"an unknown disk", cluster("1 2=0", "a 1"), to(2), "The free space of broker-2 is unknown"},
		{"no broker at all", cluster("1", "a 1"), off(1), "a/0 needs 1 replica, but no broker can have one"},
	} {
		if got := outcome(c.s, c.r); !strings.Contains(got+"$", c.want) {
			t.Errorf("%s:\n%s, want\n%s", c.name, got, c.want)
		}
	}
}

// Beside a dead broker, most partitions cannot move. The size of a recent topic then decides whether the new brokers count as proven.
func TestNoPartitionEndsOnlyOnNewBrokersWithoutAWarning(t *testing.T) {
	isOld := func(id int32) bool { return id <= 3 }
	leavesOld := func(m Move) bool { return slices.ContainsFunc(m.From, isOld) && !slices.ContainsFunc(m.To, isOld) }
	for megabytes, want := range map[string]bool{"1": false, "30": true} {
		s := cluster("1 2 3! 4 5 6", "a"+strings.Repeat(" 1,2 2,1", 4), "b"+strings.Repeat(" 1,2,3:1", 100), "recent 4,5,6:"+megabytes)
		plan, err := New(s, Request{Partitions: allPartitions(s), Balance: true})
		if err != nil || len(plan.Moves) == 0 {
			t.Fatalf("a recent topic of %s MB: no moves: %v", megabytes, err)
		}
		if slices.ContainsFunc(plan.Moves, leavesOld) != want || hasNote(plan, "only on new brokers") != want {
			t.Errorf("a recent topic of %s MB: moves %v with the notes %q", megabytes, plan.Moves, plan.Notes)
		}
	}
}

func TestLeadersAreWeighedByTheirWrites(t *testing.T) {
	s := cluster("1 2", "a 1,2 1,2 2,1 2,1")
	writes := map[admin.TopicPartition]float64{{Topic: "a"}: 5e6, {Topic: "a", Partition: 1}: 5e6}
	outcome(s, Request{Balance: true, Writes: writes})
	if busy := s.Topics[0].Partitions; busy[0].Leader == busy[1].Leader {
		t.Errorf("one broker leads both busy partitions: %v", busy)
	}
	got := outcome(s, Request{Balance: true, Writes: map[admin.TopicPartition]float64{{Topic: "a"}: 5e6}})
	if !strings.Contains(got, "a/0 alone gets 5.0 MB a second") {
		t.Error(got)
	}
}

func TestTheLeadersOfALostBrokerGoToAllOthers(t *testing.T) {
	for name, s := range map[string]*admin.Snapshot{
		"by their order": cluster("1 2 3", "a"+strings.Repeat(" 1,2,3 2,3,1 3,1,2", 10)),
		"by copies":      cluster("1 2 3 4", "a"+strings.Repeat(" 1,2 2,1 3,4 4,3", 30)),
	} {
		got := outcome(s, Request{Balance: true})
		copiesNothing := strings.Contains(got, "copies 0.")
		if e := measure(s); e.afterLoss > 0.2 || copiesNothing != (name == "by their order") {
			t.Errorf("%s: %+v, %s", name, e, got)
		}
	}
}

func TestACrowdedTopicIsSpread(t *testing.T) {
	everywhere := "a" + strings.Repeat(" 1,2,3,4 2,3,4,1 3,4,1,2 4,1,2,3", 10)
	s := cluster("1 2 3 4", everywhere, "b"+strings.Repeat(" 2,1:1 3,1:1 4,1:1 1,2:1", 8))
	got := outcome(s, Request{Balance: true})
	stay := 0
	for at := range s.Replicas(1) {
		if at.Topic == "b" {
			stay++
		}
	}
	if stay > 26 { // its share is 16
		t.Errorf("broker-1 keeps %d of 64 replicas of b: %s", stay, got)
	}
}

func TestABalanceNamesLeadersThatNeedAnElection(t *testing.T) {
	s := cluster("1 2", "a 1,2 2,1")
	s.Topics[0].Partitions[1].Leader = 1
	if got := outcome(s, Request{Balance: true}); !strings.Contains(got, "copies 0. The first replica does not lead in 1 partition") {
		t.Error(got)
	}
}

func TestRoomOnDisks(t *testing.T) {
	dir := func(usable, logs int64) Dir {
		return Dir{LogDir: admin.LogDir{Total: 1000e6, Usable: usable * 1e6}, Bytes: logs * 1e6}
	}
	for _, c := range []struct {
		name           string
		dirs           []Dir
		arriving, size int64 // the most that fits
	}{
		{"one", []Dir{dir(400, 600)}, 0, 250},
		{"two disks", []Dir{dir(900, 100), dir(250, 750)}, 650, 100},
		{"two on one file system", []Dir{dir(400, 500), dir(400, 100)}, 100, 150},
		{"two equal disks", []Dir{dir(400, 600), dir(400, 600)}, 200, 150},
		{"two new disks", []Dir{dir(1000, 0), dir(1000, 0)}, 1500, 100},
		{"one is cordoned", []Dir{{LogDir: admin.LogDir{Total: 1e9, Cordoned: true}}, dir(400, 600)}, 0, 250},
		{"full of replicas", []Dir{dir(100, 900)}, 0, 0},
		{"full of other files", []Dir{dir(100, 1)}, 0, 1},
	} {
		d := newDisk(1, c.dirs, 0)
		if !d.holds(c.arriving*1e6, c.size*1e6) || d.holds(c.arriving*1e6, c.size*1e6+1) {
			t.Errorf("%s: %+v", c.name, d)
		}
	}
}

func TestEveryAcceptedReplicaFindsADirectory(t *testing.T) {
	chance := rand.New(rand.NewPCG(seed.New(t), 0))
	for range need.Rounds(300, 20000) {
		text := randomDirs(chance)
		d := newDisk(1, dirsOf(text).Dirs, 60)
		var sizes []int64
		var arriving int64
		for range 30 {
			if size := 1 + chance.Int64N(40e6); d.isKnown() && d.holds(arriving, size) {
				sizes = append(sizes, size)
				arriving += size
			}
		}
		slices.Sort(sizes)
		for _, size := range slices.Backward(sizes) {
			if _, err := d.Reserve(admin.TopicPartition{}, size, ""); err != nil {
				t.Fatalf("%s with %v: %v", text, sizes, err)
			}
		}
	}
}

// Brokers 3 and 4 hold a recent topic. That is most of what could move freely, but little of all that the plan divides.
func TestPartitionsThatMustMoveDoNotMakeNewBrokersProven(t *testing.T) {
	for name, c := range map[string]struct {
		brokers, partitions string
		r                   Request
	}{
		"off a dead broker": {"1 2 3 4 5!", " 1,5 2,5", Request{Off: []int32{5}}},
		"a smaller factor":  {"1 2 3 4 5!", " 1,2,5 2,1,5", Request{Factor: 2}},
	} {
		s := cluster(c.brokers, "a"+strings.Repeat(c.partitions, 20), "b 1,2:30 2,1:30", "recent 3,4:30")
		c.r.Partitions, c.r.Balance = allPartitions(s), true
		plan, err := New(s, c.r)
		if err != nil || len(plan.Moves) == 0 || hasNote(plan, "only on new brokers") {
			t.Errorf("%s: %d moves with the notes %q: %v", name, len(plan.Moves), plan.Notes, err)
		}
	}
}
