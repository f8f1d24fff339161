package history

import (
	"cmp"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/outage"
)

// Outage has the partitions that a fault has put into one state.
type Outage struct {
	State      admin.Condition `json:"state"`
	Partitions int             `json:"partitions"`
	Shortest   int64           `json:"shortest_ms"` // of one partition
	Longest    int64           `json:"longest_ms"`
}

// addOutages sums up the history of a fault. It returns the times in which partitions took no writes.
func (f *Fault) addOutages(h outage.History, isOfElections bool) (all []waits.Wait) {
	h, end := h.Notable().OfUsers(), h.To
	leaderless := map[admin.TopicPartition]bool{}
	for _, p := range h.In(outage.WithoutLeader...).Periods() {
		leaderless[p.Partition] = true
		f.Longest = max(f.Longest, cmp.Or(p.To, end).Sub(p.From).Milliseconds())
	}
	f.Leaderless = len(leaderless)
	failing := h.Where(func(s *outage.Span) bool { return s.Condition.Fails() })
	for _, p := range failing.Periods() {
		all = append(all, waitOf(p, end))
	}
	if isOfElections { // other states are unknown
		return all
	}

	f.Failed = failing.Total().Partitions
	for _, w := range all {
		f.LongestOutage = max(f.LongestOutage, w.Took().Milliseconds())
	}
	for _, c := range admin.Conditions {
		if t := h.In(c).Total(); t.Partitions > 0 {
			shortest := t.Shares[len(t.Shares)-1].Shortest
			f.Outages = append(f.Outages, Outage{c, t.Partitions, shortest.Milliseconds(), t.Longest().Milliseconds()})
		}
	}
	return all
}

// waitOf returns the time in which no client could write to a partition. An open one lasts until end.
func waitOf(p outage.Period, end time.Time) waits.Wait {
	return waits.Wait{
		Does: waits.Write, Cluster: true, Partition: waits.Partition{Topic: p.Partition.Topic, Number: p.Partition.Partition},
		From: p.From, Seconds: cmp.Or(p.To, end).Sub(p.From).Seconds(), Open: p.To.IsZero(),
	}
}
