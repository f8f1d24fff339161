package contract

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// Move is the progress of moving replicas, with its history. It is immutable.
type Move struct {
	reassign.Progress
	Step  string              // the work of this console beside the moves: "stopping broker-3"
	Rates map[int32][]float64 // bytes per second in each broker's busier direction, the oldest first
	Total []float64           // that all brokers receive
	Times []time.Time         // of Total
}

// Next returns the move after a further report. m may be nil.
func (m *Move) Next(p reassign.Progress, now time.Time) *Move {
	const kept = 300
	if m == nil || !m.Began.Equal(p.Began) {
		m = &Move{}
	}
	extend := func(rates []float64, rate int64) []float64 {
		return append(slices.Clone(rates[max(0, len(rates)-kept):]), float64(rate))
	}
	next := &Move{Progress: p, Rates: map[int32][]float64{}}
	var total int64
	for _, b := range p.Brokers {
		next.Rates[b.ID] = extend(m.Rates[b.ID], max(b.Sends, b.Receives))
		total += b.Receives
	}
	next.Total = extend(m.Total, total)
	next.Times = append(slices.Clone(m.Times[max(0, len(m.Times)-kept):]), now)
	return next
}

// IsBusy reports whether a plan is unfinished, or replicas move. m may be nil.
func (m *Move) IsBusy() bool { return m != nil && (m.IsActive() || len(m.Others) > 0) }

// Arriving returns the number of replicas that a broker is copying now. m may be nil.
func (m *Move) Arriving(broker int32) (n int) {
	if !m.IsBusy() {
		return 0
	}
	for i := range m.Moves {
		if move := &m.Moves[i]; move.State == reassign.MoveCopying && slices.Contains(move.Adding(), broker) {
			n++
		}
	}
	for _, other := range m.Others {
		if slices.Contains(other.Adding, broker) {
			n++
		}
	}
	return n
}

// ShowMoves opens the progress of the last plan.
type ShowMoves struct{}

// Replan plans an operation again while its screen stays usable. The answer is [Replanned].
type Replan struct {
	Of      operate.Mover
	Version int
}

// Replanned is the answer to [Replan].
type Replanned struct {
	Replan
	Plan operate.Plan
	Err  error
}

// MoveNote counts the replicas that arrive on a broker, or offers a plan for an empty one. Otherwise it is nil.
func (d Data) MoveNote(broker int32) ui.Line {
	switch n := d.Move.Arriving(broker); {
	case d.IsPast:
	case n > 0:
		return ui.Styled(themes.Changed, human.Count(int64(n))+" arriving")
	case d.WantsReplicas(broker):
		return ui.Hint("b", "fills it")
	case d.IsOverfull(broker):
		return ui.Hint("b", "unloads it")
	}
	return nil
}

// WantsReplicas reports whether a broker is empty, although it could take replicas from others.
func (d Data) WantsReplicas(broker int32) bool {
	if d.Snapshot == nil || d.Move.IsBusy() {
		return false
	}
	loads := d.Snapshot.Loads()
	b, found := d.Snapshot.Broker(broker)
	mayReceive := found && b.Serves() && b.Retirement == "" && !b.IsCordoned()
	canGive := func(other admin.Broker) bool { return loads[other.ID].Replicas > 1 }
	return mayReceive && loads[broker].Replicas == 0 && slices.ContainsFunc(d.Snapshot.Brokers, canGive)
}

// IsOverfull reports whether a finding advises a balance for the disk of a broker, or for uneven sizes of which it has the largest.
func (d Data) IsOverfull(broker int32) bool {
	if d.Snapshot == nil || len(d.Snapshot.Brokers) == 0 || d.Move.IsBusy() {
		return false
	}
	byBytes := func(a, b admin.Broker) int { return cmp.Compare(a.LogBytes, b.LogBytes) }
	for i := range d.Snapshot.Judgement.Findings {
		switch f := &d.Snapshot.Judgement.Findings[i]; {
		case f.Remedy != admin.RemedyBalance:
		case f.Kind != admin.Skewed && f.Subject == admin.NodeName(broker):
			return true
		case f.Subject == "disk" && slices.MaxFunc(d.Snapshot.Brokers, byBytes).ID == broker:
			return true
		}
	}
	return false
}

// SavePlan writes moves and their way back to two files in the working directory.
type SavePlan struct {
	Name  string
	Moves []reassign.Reassignment
}
