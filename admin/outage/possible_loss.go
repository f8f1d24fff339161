package outage

import (
	"slices"
	"time"

	"kdrill/admin"
)

// Records above the high watermark vanish without a trace in the protocol: only the former leader's log shows their truncation.
// A history therefore remembers the elections of replicas that were last seen to lack records. They may have fetched those since.

// PossibleLoss is the evidence that an election may have lost records.
type PossibleLoss string

// The values of a [PossibleLoss].
const (
	LeaderWasBehind PossibleLoss = "leader_was_behind" // it was in the ISR, so it has all records that were written with acks=all
	UncleanElection PossibleLoss = "unclean_election"
)

// riskyElection has replaced a node as the leader of any number of partitions.
type riskyElection struct {
	At   time.Time    `json:"at"`
	Node string       `json:"node"`
	Loss PossibleLoss `json:"loss"`
}

// lacksRecords reports whether a follower was behind for longer than the moment between a write and its fetch.
func lacksRecords(c admin.ReplicaComparison, follower int32) bool {
	f, isKnown := c.Follower(follower)
	isBlocked := !c.Standstill.From.IsZero() && c.At.Sub(c.Standstill.To) < Polled
	return isKnown && f.End < c.LeaderEnd && (isBlocked || !f.WasInISR || c.StuckFor(follower) > 0)
}

// noteElections compares the new leaders with the last comparisons under the former ones, which end when a leader falls silent.
func (h *History) noteElections(s *admin.Snapshot, now time.Time) {
	compared := slices.Clone(s.Comparisons)
	for _, c := range h.compared {
		p, exists := s.Partition(c.TopicPartition)
		switch {
		case !exists:
		case !p.Offline() && p.Leader != c.Leader:
			if lacksRecords(c, p.Leader) {
				h.addElection(now, admin.NodeName(c.Leader), h.lossOf(c.TopicPartition, p))
			}
		case !s.Serves(c.Leader) || now.Sub(c.At) < Polled: // its silence takes a moment to show
			compared = append(compared, c)
		}
	}
	slices.SortStableFunc(compared, func(a, b admin.ReplicaComparison) int { return a.Compare(b.TopicPartition) })
	h.compared = slices.CompactFunc(compared, func(a, b admin.ReplicaComparison) bool { return a.TopicPartition == b.TopicPartition })

	for _, span := range h.Open().In(admin.Leaderless).Spans { // a replica that was down has not been compared
		for _, at := range span.Partitions {
			if p, exists := s.Partition(at); exists && h.lossOf(at, p) == UncleanElection {
				h.addElection(now, span.Node, UncleanElection)
			}
		}
	}
}

func (h *History) lossOf(at admin.TopicPartition, elected *admin.Partition) PossibleLoss {
	if h.last == nil {
		return LeaderWasBehind
	}
	if before, existed := h.last.Partition(at); existed && admin.ElectedOutsider(before, elected) {
		return UncleanElection
	}
	return LeaderWasBehind
}

func (h *History) addElection(at time.Time, node string, loss PossibleLoss) {
	const maxElections = 256
	if e := (riskyElection{at, node, loss}); !slices.Contains(h.elections, e) {
		h.elections = append(slices.Clip(h.elections[max(len(h.elections)-maxElections, 0):]), e)
	}
}

// possibleLoss returns the gravest evidence from the elections that have replaced a fault's nodes, or "".
func (h History) possibleLoss(f Cause) (loss PossibleLoss) {
	for _, e := range h.elections {
		if slices.Contains(f.Nodes, e.Node) && f.isOpenAt(e.At) && loss != UncleanElection {
			loss = e.Loss
		}
	}
	return loss
}
