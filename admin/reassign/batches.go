package reassign

import (
	"cmp"
	"slices"
)

// DefaultMovesPerBroker is the number of moves that a broker has in one batch, as sender or receiver.
const DefaultMovesPerBroker = 5

// The work of a move for its brokers. A move without a copy only changes the leader, which each client of the partition notices.
const (
	workOfCopy      = 50
	workOfSmallCopy = 5
	workOfOrder     = 1

	smallReplica = 10e6 // bytes
)

// batches divides moves, so that each broker has only a few at a time. Moves of a similar size share a batch, and end together.
// The last batch has the moves that could hold up all later ones.
func batches(all []Reassignment, movesPerBroker int) [][]Reassignment {
	largestFirst := slices.Clone(all)
	slices.SortStableFunc(largestFirst, func(a, b Reassignment) int {
		return cmp.Or(min(b.Copies(), 1)-min(a.Copies(), 1), cmp.Compare(b.Size, a.Size))
	})
	w := workload{capacity: cmp.Or(movesPerBroker, DefaultMovesPerBroker) * workOfCopy, brokers: map[int32]*brokerWork{}}
	for _, r := range largestFirst {
		if !r.MayStall {
			w.book(r, 0)
		}
	}
	last := max(len(w.batches)-1, 0)
	for _, r := range largestFirst {
		if r.MayStall {
			w.book(r, last)
		}
	}
	return w.batches
}

// workload has the work of each broker.
type workload struct {
	capacity int // of a broker in a batch
	brokers  map[int32]*brokerWork
	batches  [][]Reassignment
}

type brokerWork struct {
	byBatch   map[int]int
	firstFree int // all earlier batches are full
}

// book puts a move into the first batch, from a given one on, in which all its brokers have room for it.
func (w *workload) book(r Reassignment, batch int) {
	amount, working := workOf(r)
	var brokers []*brokerWork
	for _, id := range working {
		if w.brokers[id] == nil {
			w.brokers[id] = &brokerWork{byBatch: map[int]int{}}
		}
		brokers = append(brokers, w.brokers[id])
		batch = max(batch, w.brokers[id].firstFree)
	}
	isBusy := func(b *brokerWork) bool { return b.byBatch[batch]+amount > w.capacity }
	for batch < len(w.batches) && (len(w.batches[batch]) == maxPerRequest || slices.ContainsFunc(brokers, isBusy)) {
		batch++
	}
	for _, b := range brokers {
		b.byBatch[batch] += amount
		for b.byBatch[b.firstFree] == w.capacity {
			b.firstFree++
		}
	}
	if batch == len(w.batches) {
		w.batches = append(w.batches, nil)
	}
	w.batches[batch] = append(w.batches[batch], r)
}

func workOf(r Reassignment) (amount int, brokers []int32) {
	brokers = slices.Concat(r.Adding(), r.copyingWithin())
	switch {
	case len(brokers) == 0:
		amount = workOfOrder
		brokers = []int32{r.To[0]}
	case r.Size >= 0 && r.Size < smallReplica:
		amount = workOfSmallCopy
	default:
		amount = workOfCopy
	}
	brokers = append(brokers, r.Leader)
	slices.Sort(brokers)
	return amount, slices.Compact(brokers)
}
