package planner

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"kdrill/admin"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
)

// trial is a random request for a random cluster, with dead and cordoned brokers, tight disks and lagging replicas.
type trial struct {
	s *admin.Snapshot
	r Request
}

func newTrial(chance *rand.Rand) trial {
	sh := shape{old: 2 + chance.IntN(7), added: chance.IntN(4), racks: chance.IntN(4), topics: 1 + chance.IntN(12)}
	sh.partitions = []int{1, 2, 6}
	sh.factors = []int{1, 2, 3}
	sh.unequalDisks = chance.IntN(2) == 0
	tr := trial{s: generate(chance, sh), r: Request{DiskLimit: 55 + chance.IntN(46), Writes: map[admin.TopicPartition]float64{}}}
	anyBroker := func() *admin.Broker { return &tr.s.Brokers[chance.IntN(len(tr.s.Brokers))] }
	for _, change := range []func(){
		func() { anyBroker().Registered = false },
		func() { anyBroker().Rack = tr.s.Brokers[0].Rack },
		func() { anyBroker().Dirs[0].Cordoned = true },
		func() { anyBroker().Retirement = admin.Leaving },
		func() { anyBroker().Dirs[0].Usable /= 4 },
		func() { tr.r.Off = []int32{anyBroker().ID} },
		func() { tr.r.Factor = 1 + chance.IntN(3) },
		func() { tr.r.Brokers = []int32{anyBroker().ID, anyBroker().ID, anyBroker().ID, anyBroker().ID} },
	} {
		if chance.IntN(4) == 0 {
			change()
		}
	}
	tr.r.Balance = chance.IntN(3) > 0
	tr.disturbPartitions(chance)
	return tr
}

func (tr *trial) disturbPartitions(chance *rand.Rand) {
	isBusy := chance.IntN(2) == 0
	for _, at := range allPartitions(tr.s) {
		p, _ := tr.s.Partition(at)
		p.ISR = slices.DeleteFunc(slices.Clone(p.ISR), func(id int32) bool { return !tr.s.Serves(id) || chance.IntN(60) == 0 })
		p.Leader = -1
		if len(p.ISR) > 0 {
			p.Leader = p.ISR[0]
		}
		if chance.IntN(20) > 0 {
			tr.r.Partitions = append(tr.r.Partitions, at)
		}
		if isBusy {
			tr.r.Writes[at] = 1e6 * chance.ExpFloat64()
		}
	}
}

func (tr trial) catchUp() {
	for _, at := range allPartitions(tr.s) {
		p, _ := tr.s.Partition(at)
		p.ISR = slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return !tr.s.Serves(id) })
		if len(p.ISR) > 0 {
			p.Leader = p.ISR[0]
		}
	}
}

func (tr trial) isWanted(id int32) bool {
	return !slices.Contains(tr.r.Off, id) && (len(tr.r.Brokers) == 0 || slices.Contains(tr.r.Brokers, id))
}

func (tr trial) racksOf(replicas []int32) int {
	racks := map[string]bool{}
	for _, id := range replicas {
		b, _ := tr.s.Broker(id)
		racks[b.Rack] = true
	}
	return len(racks)
}

// brokenLimit describes a limit that a move breaks, or returns "".
func (tr trial) brokenLimit(m Move) string {
	p, _ := tr.s.Partition(m.TopicPartition)
	var possible []int32
	for _, b := range tr.s.Brokers {
		if tr.isWanted(b.ID) && (slices.Contains(m.To, b.ID) || b.Registered && !slices.Contains(m.From, b.ID)) {
			possible = append(possible, b.ID)
		}
	}
	isClosed := func(id int32) bool {
		b, _ := tr.s.Broker(id)
		return !b.Registered || b.Dirs[0].Cordoned || b.Retirement == admin.Leaving
	}
	isSpare := func(id int32) bool { return !slices.Contains(m.To, id) && !isClosed(id) }
	inSync := len(slices.DeleteFunc(slices.Clone(m.To), p.Lacks))
	switch {
	case !slices.Contains(tr.r.Partitions, m.TopicPartition):
		return "it was not named"
	case len(slices.Compact(slices.Sorted(slices.Values(m.To)))) != len(m.To):
		return "a broker has two replicas"
	case slices.ContainsFunc(added(m), isClosed):
		return "a dead, cordoned or leaving broker gets a replica"
	case inSync < min(len(m.To), len(p.ISR)) && slices.ContainsFunc(possible, isSpare):
		return "it loses a replica in sync"
	case tr.racksOf(m.To) < min(tr.racksOf(m.From), len(m.To), tr.racksOf(possible)):
		return "it loses a rack"
	}
	return ""
}

func (tr trial) check(plan Plan) error {
	arriving := map[int32]int64{}
	for _, m := range plan.Moves {
		if broken := tr.brokenLimit(m); broken != "" {
			return fmt.Errorf("%s from %v to %v: %s", m, m.From, m.To, broken)
		}
		for _, id := range added(m) {
			arriving[id] += m.Size
		}
	}
	for id, bytes := range arriving {
		b, _ := tr.s.Broker(id)
		if dir := b.Dirs[0]; (dir.Total-dir.Usable+bytes)*100 > dir.Total*int64(tr.r.DiskLimit) {
			return fmt.Errorf("broker %d gets %d bytes on %+v", id, bytes, dir)
		}
	}
	return nil
}

// checkResult compares the cluster after the moves with the request.
func (tr trial) checkResult(factors map[admin.TopicPartition]int) error {
	for _, at := range tr.r.Partitions {
		p, _ := tr.s.Partition(at)
		hasUnwanted := slices.ContainsFunc(p.Replicas, func(id int32) bool { return !tr.isWanted(id) })
		if hasUnwanted || len(p.Replicas) != factors[at] {
			return fmt.Errorf("%s ends on %v", at, p.Replicas)
		}
	}
	return nil
}

func (tr trial) factors() map[admin.TopicPartition]int {
	factors := map[admin.TopicPartition]int{}
	for _, at := range tr.r.Partitions {
		p, _ := tr.s.Partition(at)
		factors[at] = len(p.Replicas)
		if tr.r.Factor > 0 {
			factors[at] = tr.r.Factor
		}
	}
	return factors
}

func TestRandomPlansKeepTheLimits(t *testing.T) {
	first := seed.New(t)
	rounds := need.Rounds(500, 20000)
	planned := 0
	for round := range rounds {
		tr := newTrial(rand.New(rand.NewPCG(first, uint64(round))))
		plan, err := New(tr.s, tr.r)
		if err != nil {
			continue
		}
		planned++
		if again, _ := New(tr.s, tr.r); !reflect.DeepEqual(plan, again) {
			t.Fatalf("round %d: the same input gives another plan", round)
		}
		if err := tr.check(plan); err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
		factors := tr.factors()
		carryOut(tr.s, plan.Moves)
		if err := tr.checkResult(factors); err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
	}
	if planned < rounds/2 {
		t.Errorf("only %d of %d requests got a plan", planned, rounds)
	}
}

func (tr trial) dropsLaggingReplica(m Move) bool {
	p, _ := tr.s.Partition(m.TopicPartition)
	return slices.ContainsFunc(p.Out(), func(id int32) bool { return tr.s.Serves(id) && !slices.Contains(m.To, id) })
}

// checkBalanceIsFinal excludes the two choices that only a second plan has: the space that the first one has freed, and a broker whose
// lagging replica it has dropped. One move cannot delete a replica and copy it to the same broker again.
// A plan onto new brokers may also announce a second one, which must then be the last.
func (tr trial) checkBalanceIsFinal() error {
	tr.r.Balance = true
	for _, b := range tr.s.Brokers {
		b.Dirs[0].Total *= 100
		b.Dirs[0].Usable = b.Dirs[0].Total - b.LogBytes
	}
	plan, err := New(tr.s, tr.r)
	if slices.ContainsFunc(plan.Moves, tr.dropsLaggingReplica) {
		tr.catchUp()
		plan, err = New(tr.s, tr.r)
	}
	if slices.Contains(plan.Notes, secondBalanceNote) {
		carryOut(tr.s, plan.Moves)
		plan, err = New(tr.s, tr.r)
	}
	if err != nil {
		return nil //nolint:nilerr // a refused request has no result
	}

	carryOut(tr.s, plan.Moves)
	if again, err := New(tr.s, tr.r); err != nil || len(again.Moves) > 0 {
		return errors.Join(fmt.Errorf("a further plan moves %v", again.Moves), err)
	}
	return nil
}

func TestTheResultOfABalanceNeedsNoFurtherPlan(t *testing.T) {
	first := seed.New(t)
	for round := range need.Rounds(500, 10000) {
		if err := newTrial(rand.New(rand.NewPCG(first, uint64(round)))).checkBalanceIsFinal(); err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
	}
}

func TestABalanceThatMovesAPartitionWithADeadReplicaIsFinal(t *testing.T) {
	if err := newTrial(rand.New(rand.NewPCG(1798866937356426721, 148))).checkBalanceIsFinal(); err != nil {
		t.Error(err)
	}
}

func TestABalanceBesideACordonAnnouncesTheLastOne(t *testing.T) {
	for _, seeds := range [][2]uint64{{7, 15724}, {7, 43803}, {8, 13644}, {17, 141948}, {23, 94279}, {23, 147480}} {
		if err := newTrial(rand.New(rand.NewPCG(seeds[0], seeds[1]))).checkBalanceIsFinal(); err != nil {
			t.Errorf("%v: %v", seeds, err)
		}
	}
}

func TestDirectoriesOnOneFileSystemCountOnce(t *testing.T) {
	dir := func(usedGB, logsGB int64) Dir {
		return Dir{LogDir: admin.LogDir{Total: 100e9, Usable: 100e9 - usedGB*1e9}, Bytes: logsGB * 1e9}
	}
	for name, c := range map[string]struct {
		dirs, others []Dir
		wantGB       int64
	}{
		"one disk":                   {[]Dir{dir(30, 20), dir(30, 10)}, []Dir{dir(30, 30)}, 100},
		"two disks":                  {[]Dir{dir(20, 20), dir(10, 10)}, []Dir{dir(30, 30)}, 200},
		"empty, beside one disk":     {[]Dir{dir(5, 0), dir(5, 0)}, []Dir{dir(30, 30)}, 100},
		"empty, beside two disks":    {[]Dir{dir(5, 0), dir(5, 0)}, []Dir{dir(20, 20), dir(10, 10)}, 200},
		"empty, beside other doubts": {[]Dir{dir(5, 0), dir(5, 0)}, []Dir{dir(5, 0), dir(5, 0), dir(5, 0)}, 100},
	} {
		brokers := []*broker{{disk: newDisk(1, c.dirs, 0)}, {disk: newDisk(2, c.others, 0)}}
		settleSizes(brokers)
		if got := brokers[0].disk.total / 1e9; got != c.wantGB {
			t.Errorf("%s: %d GB, want %d", name, got, c.wantGB)
		}
	}
}
