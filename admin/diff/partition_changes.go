package diff

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
)

// Change is what has happened to one partition at about one time. The texts are empty for a value that has not changed.
type Change struct {
	At                   time.Time
	Partition            admin.TopicPartition
	OldLeader, NewLeader string
	OldISR, NewISR       string

	inSync int // the replicas in NewISR
}

// wavePause separates two waves of changes.
const wavePause = time.Second

// Changes returns the changes of the user's partitions: the newest wave first, and in it the new leaders first. It stops after
// the wave with which there are enough.
func Changes(events []admin.Event, enough int) (all []Change) {
	const eventsPerChange = 10 // the wave of a rack has thousands
	events = events[max(0, len(events)-eventsPerChange*enough):]
	wave := map[string]*Change{}
	var last time.Time
	for _, e := range slices.Backward(events) {
		if !changesLeader(e) && e.Kind() != admin.KindISR || e.Internal() {
			continue
		}
		if last.Sub(e.At) > wavePause {
			if all = appendWave(all, wave); len(all) >= enough {
				return all
			}
			clear(wave)
		}
		last = e.At
		if wave[e.Subject] == nil {
			at, _ := admin.ParsePartition(e.Subject)
			wave[e.Subject] = &Change{At: e.At, Partition: at}
		}
		wave[e.Subject].addEarlier(e)
	}
	return appendWave(all, wave)
}

// addEarlier extends a change into the past, unless that would undo it.
func (c *Change) addEarlier(e admin.Event) {
	switch isr, isOfISR := e.Detail.(admin.ISRChanged); {
	case isOfISR && len(isr.Before) != c.inSync:
		if c.OldISR = admin.IDs(isr.Before); c.NewISR == "" {
			c.NewISR, c.inSync = admin.IDs(isr.After), len(isr.After)
		}
	case changesLeader(e) && e.Former() != c.NewLeader:
		c.OldLeader = e.Former()
		c.NewLeader = cmp.Or(c.NewLeader, e.Next())
	}
}

func appendWave(all []Change, wave map[string]*Change) []Change {
	first := len(all)
	for _, c := range wave {
		all = append(all, *c)
	}
	slices.SortFunc(all[first:], func(a, b Change) int {
		leadersFirst := cmp.Compare(min(len(b.NewLeader), 1), min(len(a.NewLeader), 1))
		return cmp.Or(leadersFirst, cmp.Compare(a.Partition.Topic, b.Partition.Topic),
			cmp.Compare(a.Partition.Partition, b.Partition.Partition))
	})
	return all
}

func changesLeader(e admin.Event) bool {
	return e.Kind() == admin.KindLeader || e.Kind() == admin.KindOffline
}
