package operate

import (
	"cmp"
	"slices"

	"kdrill/admin"
)

// This file distributes replicas. The decisions depend only on the arguments.

// tally counts the replicas of each broker, by topic. The empty name has the totals.
type tally map[string]map[int32]int

func (t tally) add(topic string, broker int32, n int) {
	for _, of := range []string{topic, ""} {
		if t[of] == nil {
			t[of] = map[int32]int{}
		}
		t[of][broker] += n
	}
}

// compare orders brokers by their number of replicas: first of the topic, then of all topics.
func (t tally) compare(topic string, a, b int32) int {
	return cmp.Or(cmp.Compare(t[topic][a], t[topic][b]), cmp.Compare(t[""][a], t[""][b]), cmp.Compare(a, b))
}

// evens reports whether moving a replica of the topic from one broker to another makes their numbers more equal.
func (t tally) evens(topic string, from, to int32) bool {
	here, all := t[topic][from]-t[topic][to], t[""][from]-t[""][to]
	return here > 1 || here == 1 && all > 1
}

// placement is the distribution of replicas and preferred leaders over the brokers of a cluster.
type placement struct {
	replicas, leads tally
	racks           map[int32]string
	running         map[int32]bool
	over            map[string][]int32 // brokers that receive replicas, by rack
	least           map[corner]int     // a missing value has not been computed yet
}

// corner is a topic in a rack. Its value in least is the minimum number of the topic's replicas on a broker there.
type corner struct{ topic, rack string }

func placementOf(s *admin.Snapshot) placement {
	l := placement{tally{}, tally{}, map[int32]string{}, map[int32]bool{}, map[string][]int32{}, map[corner]int{}}
	for _, b := range s.Brokers {
		l.racks[b.ID] = b.Rack
		l.running[b.ID] = s.Serves(b.ID)
	}
	for _, t := range s.Topics {
		for i := range t.Partitions {
			l.count(t.Name, t.Partitions[i].Replicas, 1)
		}
	}
	return l
}

func (l placement) count(topic string, replicas []int32, n int) {
	for i, id := range replicas {
		if l.replicas.add(topic, id, n); i == 0 {
			l.leads.add(topic, id, n)
		}
	}
}

// place selects the wanted number of replicas for a partition, and counts them. Existing replicas stay if stays permits
// it. New ones go to the brokers of over with the fewest replicas, if possible in other racks. It returns fewer
// replicas if there are not enough brokers.
func (l placement) place(topic string, p *admin.Partition, stays func(int32) bool, over []int32, wanted int) []int32 {
	l.count(topic, p.Replicas, -1)
	var to []int32
	for _, id := range p.Replicas {
		if stays(id) {
			to = append(to, id)
		}
	}
	for len(to) > wanted {
		gone := l.leastUseful(topic, p, to)
		to = slices.DeleteFunc(to, func(id int32) bool { return id == gone })
	}
	for len(to) < wanted {
		free := slices.DeleteFunc(slices.Clone(over), func(id int32) bool { return slices.Contains(to, id) })
		if len(free) == 0 {
			break
		}
		to = append(to, slices.MinFunc(free, func(a, b int32) int {
			return cmp.Or(l.shares(to, a)-l.shares(to, b), l.replicas.compare(topic, a, b))
		}))
	}
	if len(to) > 0 && to[0] != p.Replicas[0] {
		first := slices.MinFunc(to, func(a, b int32) int {
			return cmp.Or(falseLast(l.running[a], l.running[b]), l.leads.compare(topic, a, b))
		})
		to = leading(to, first)
	}
	l.count(topic, to, 1)
	return to
}

// leastUseful returns the replica to remove first. Being in sync counts more than running: the last replica in sync of an offline
// partition has records that the others lack.
func (l placement) leastUseful(topic string, p *admin.Partition, replicas []int32) int32 {
	isComplete := func(id int32) bool {
		return slices.Contains(p.ISR, id) || p.Eligible != nil && slices.Contains(p.Eligible.Replicas, id)
	}
	return slices.MaxFunc(replicas, func(a, b int32) int {
		return cmp.Or(
			falseLast(isComplete(a), isComplete(b)),
			falseLast(l.running[a], l.running[b]),
			l.shares(replicas, a)-l.shares(replicas, b),
			falseLast(a == replicas[0], b == replicas[0]),
			l.replicas.compare(topic, a, b),
		)
	})
}

func falseLast(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// shares returns how many of the replicas are in the rack of a broker.
func (l placement) shares(replicas []int32, id int32) (n int) {
	for _, other := range replicas {
		if other != id && l.racks[id] != "" && l.racks[other] == l.racks[id] {
			n++
		}
	}
	return n
}

// leading moves a replica to the front; the others keep their order.
func leading(replicas []int32, first int32) []int32 {
	return append([]int32{first}, slices.DeleteFunc(slices.Clone(replicas), func(id int32) bool { return id == first })...)
}

// even moves replicas until all brokers have the same number, plus or minus one, and then does the same for preferred
// leaders. Unless may is set, it only uses replicas that move anyway. It terminates because every step makes the
// numbers more equal.
func (l placement) even(all []relocation, over []int32, may bool) {
	for _, id := range over {
		l.over[l.racks[id]] = append(l.over[l.racks[id]], id)
	}
	for _, step := range []func(*relocation) bool{
		func(r *relocation) bool { return l.shift(r, over, false, true) || may && l.shift(r, over, true, true) },
		func(r *relocation) bool {
			return l.shift(r, over, false, false) || may && l.shift(r, over, true, false)
		},
		func(r *relocation) bool { return (may || r.to[0] != r.from[0]) && l.lead(r) },
	} {
		for again := true; again; {
			again = false
			for i := range all {
				again = step(&all[i]) || again
			}
		}
	}
}

// lead selects another preferred leader if that makes the numbers more equal.
func (l placement) lead(r *relocation) bool {
	for _, id := range r.to[1:] {
		if l.running[id] && l.leads.evens(r.Topic, r.to[0], id) {
			l.recount(r, leading(r.to, id))
			return true
		}
	}
	return false
}

// shift moves one replica if that makes the numbers more equal and no rack gets more replicas. old selects replicas
// that existed before, and otherwise it moves new ones. The leader is moved last. straight permits only moves that need
// no second move.
func (l placement) shift(r *relocation, over []int32, old, straight bool) bool {
	of, all := l.replicas[r.Topic], l.replicas[""]
	sum := -1
	for i, from := range slices.Backward(r.to) {
		if slices.Contains(r.from, from) != old {
			continue
		}
		if !l.mayGo(r, i) {
			continue
		}
		for _, id := range over {
			if here := of[from] - of[id]; here < 1 || here == 1 && all[from]-all[id] <= 1 || slices.Contains(r.to, id) {
				continue
			}
			if straight { // both brokers get closer to the mean, so the replica need not move again
				if sum < 0 {
					sum = 0
					for _, id := range over {
						sum += of[id]
					}
				}
				if of[from]*len(over) <= sum || of[id]*len(over) >= sum {
					continue
				}
			}
			to := slices.Clone(r.to)
			if to[i] = id; l.shares(to, id) > l.shares(r.to, from) {
				continue
			}
			l.recount(r, to)
			return true
		}
	}
	return false
}

// mayGo reports whether a broker with fewer replicas exists in any permitted rack. This avoids comparing most replicas
// with all brokers.
func (l placement) mayGo(r *relocation, at int) bool {
	from := r.to[at]
	shares := l.shares(r.to, from)
	for rack := range l.over {
		others := 0
		for i, id := range r.to {
			if i != at && rack != "" && l.racks[id] == rack {
				others++
			}
		}
		here := l.replicas[r.Topic][from] - l.leastIn(corner{r.Topic, rack})
		if others <= shares && (here > 1 || here == 1 && l.replicas[""][from]-l.leastIn(corner{"", rack}) > 1) {
			return true
		}
	}
	return false
}

func (l placement) leastIn(c corner) int {
	least, known := l.least[c]
	if !known {
		of := l.replicas[c.topic]
		least = of[l.over[c.rack][0]]
		for _, id := range l.over[c.rack] {
			least = min(least, of[id])
		}
		l.least[c] = least
	}
	return least
}

func (l placement) recount(r *relocation, to []int32) {
	l.count(r.Topic, r.to, -1)
	r.to = to
	l.count(r.Topic, r.to, 1)
	for rack := range l.over {
		delete(l.least, corner{r.Topic, rack})
		delete(l.least, corner{"", rack})
	}
}
