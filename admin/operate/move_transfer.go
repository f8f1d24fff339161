package operate

import "slices"

// Transfer returns the operation for a copy of its cluster. An operation that is bound to a plan keeps the moves, but none of the
// measurements. Transfer returns nil if the operation depends on log directories or on a stored plan, which a copy lacks.
func Transfer(m Mover) Mover {
	switch o := m.(type) {
	case MoveReplicas:
		if !o.Back && !o.Continue {
			return o.transfer()
		}
	case RetireBrokers:
		o.isPlanned = false
		if o.confirmed != nil {
			o.confirmed = new(o.confirmed.transfer())
		}
		return o
	}
	return nil
}

func (o MoveReplicas) transfer() MoveReplicas {
	o.writes = nil
	o.recent = nil
	o.dirs = nil
	o.accepted = nil
	o.Assignments = slices.Clone(o.Assignments)
	for i := range o.Assignments {
		o.Assignments[i].LogDirs = nil
	}
	return o
}
