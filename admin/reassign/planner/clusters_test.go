package planner

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"kdrill/admin"
)

// shape describes a generated cluster. Its topics are on the old brokers, and the added ones are empty.
type shape struct {
	old, added, racks int
	topics            int
	partitions        []int // each topic has one of these numbers
	factors           []int
	unequalDisks      bool
}

// generate places topics as Kafka does: in turns, from a random broker on. The nth topic has 1/n of the bytes of the first.
func generate(chance *rand.Rand, sh shape) *admin.Snapshot {
	s := &admin.Snapshot{}
	for i := range sh.old + sh.added {
		b := admin.Broker{ID: int32(i + 1), Registered: true}
		if sh.racks > 0 {
			b.Rack = fmt.Sprint("r", i%sh.racks)
		}
		s.Brokers = append(s.Brokers, b)
	}
	for n := range sh.topics {
		t := &admin.Topic{Name: fmt.Sprintf("t%05d", n)}
		count := sh.partitions[chance.IntN(len(sh.partitions))]
		if n < 4 {
			count = max(slices.Max(sh.partitions), sh.old)
		}
		factor := min(sh.old, sh.factors[chance.IntN(len(sh.factors))])
		first := chance.IntN(sh.old)
		shift := chance.IntN(sh.old)
		for id := range count {
			replicas := inTurns(s.Brokers[:sh.old], first+id, shift+id/sh.old, factor, sh.racks)
			size := 1e11 / float64((n+1)*count) * (0.3 + 1.4*chance.Float64())
			p := admin.Partition{ID: int32(id), Leader: replicas[0], Replicas: replicas, ISR: replicas, Size: int64(size)}
			t.Partitions = append(t.Partitions, p)
		}
		s.Topics = append(s.Topics, t)
	}
	giveDisks(s, sh)
	return s
}

func inTurns(brokers []admin.Broker, first, shift, factor, racks int) []int32 {
	leader := brokers[first%len(brokers)]
	replicas := []int32{leader.ID}
	used := map[string]bool{leader.Rack: true}
	for i := shift; len(replicas) < factor; i++ {
		b := brokers[(first+1+i%(len(brokers)-1))%len(brokers)]
		isInFreeRack := !used[b.Rack] || len(used) >= min(racks, len(brokers))
		if isInFreeRack && !slices.Contains(replicas, b.ID) {
			replicas = append(replicas, b.ID)
			used[b.Rack] = true
		}
	}
	return replicas
}

// giveDisks fills the fullest disk by half. With unequal disks, every other broker of each rack has half as much again.
func giveDisks(s *admin.Snapshot, sh shape) {
	held := bytesByBroker(s)
	var most int64
	for _, n := range held {
		most = max(most, n)
	}
	for i := range s.Brokers {
		b := &s.Brokers[i]
		total := 2 * most
		if sh.unequalDisks && i/max(sh.racks, 1)%2 == 1 {
			total = 3 * most
		}
		b.LogBytes = held[b.ID]
		b.Dirs = []admin.LogDir{{Total: total, Usable: total - held[b.ID]}}
	}
}

func bytesByBroker(s *admin.Snapshot) map[int32]int64 {
	held := map[int32]int64{}
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			for _, id := range p.Replicas {
				held[id] += max(p.Size, 0)
			}
		}
	}
	return held
}

func allPartitions(s *admin.Snapshot) (all []admin.TopicPartition) {
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			all = append(all, admin.TopicPartition{Topic: t.Name, Partition: p.ID})
		}
	}
	return all
}

func added(m Move) []int32 {
	return slices.DeleteFunc(slices.Clone(m.To), func(id int32) bool { return slices.Contains(m.From, id) })
}

// carryOut changes a snapshot as the moves would, and returns the copied bytes.
func carryOut(s *admin.Snapshot, moves []Move) (copied int64) {
	before := bytesByBroker(s)
	for _, m := range moves {
		p, _ := s.Partition(m.TopicPartition)
		p.ISR = slices.DeleteFunc(slices.Clone(m.To), func(id int32) bool { return p.Lacks(id) })
		p.Replicas = m.To
		if len(p.ISR) > 0 { // Kafka elects no replica that is out of sync
			p.Leader = m.To[0]
		}
		copied += int64(len(added(m))) * max(m.Size, 0)
	}
	after := bytesByBroker(s)
	for i := range s.Brokers {
		b := &s.Brokers[i]
		b.LogBytes = after[b.ID]
		if len(b.Dirs) > 0 {
			b.Dirs[0].Usable -= after[b.ID] - before[b.ID]
		}
	}
	return copied
}

// evenness is measured without the planner's code. All values but deficit are relative to a perfectly even cluster.
type evenness struct {
	bytes, leaders float64 // the largest distance from the share
	replicas       float64 // the same for their numbers
	afterLoss      float64 // the largest excess of leaders after the loss of a broker
	deficit        float64 // the bytes that brokers lack for their shares
}

func measure(s *admin.Snapshot) (e evenness) {
	held := bytesByBroker(s)
	var total, capacity float64
	for _, b := range s.Brokers {
		total += float64(held[b.ID])
		capacity += float64(b.Dirs[0].Total)
	}
	leads := map[int32]float64{}
	inherits := map[[2]int32]float64{}
	replicas := map[int32]float64{}
	allReplicas := 0.0
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			leads[p.Replicas[0]]++
			for _, id := range p.Replicas {
				replicas[id]++
				allReplicas++
			}
			if len(p.Replicas) > 1 {
				inherits[[2]int32(p.Replicas)]++
			}
		}
	}
	partitions := float64(len(allPartitions(s)))
	brokers := float64(len(s.Brokers))
	for _, b := range s.Brokers {
		share := total * float64(b.Dirs[0].Total) / capacity
		e.bytes = max(e.bytes, math.Abs(float64(held[b.ID])/share-1))
		e.replicas = max(e.replicas, math.Abs(replicas[b.ID]/allReplicas*total/share-1))
		e.deficit += max(0, share-float64(held[b.ID]))
		e.leaders = max(e.leaders, math.Abs(leads[b.ID]*brokers/partitions-1))
	}
	for pair, n := range inherits {
		e.afterLoss = max(e.afterLoss, (leads[pair[1]]+n)*(brokers-1)/partitions-1)
	}
	return e
}
