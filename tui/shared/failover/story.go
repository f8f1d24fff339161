// Package failover shows a failure: its headlines, what the present state means, and its spans on a time axis.
//
// [Story.Next] adds the impacts and the events to a failure. [Conclude] returns the [Facts] that all screens share. A [Chart] draws the
// story for the Overview and for reports, and [Paint] draws spans on any other axis. [Story.Rewind] undoes the events, so that a failover
// can be studied step by step.
//
// All values are immutable.
package failover

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/fault/impact"
)

// Story is a failure as the console shows it.
type Story struct {
	failure.Failure
	Impacts []impact.Impact // of its faults
	// Cursor is the step that is shown instead of the present, or nil.
	Cursor *Step
	effects
}

// Next returns the story of a failure, or nil if that has no faults. It keeps what has not changed since s, which may be nil.
func (s *Story) Next(f failure.Failure, events []admin.Event) *Story {
	if f.IsZero() {
		return nil
	}

	next := &Story{Failure: f}
	if s != nil {
		next.effects = s.effects
	}
	if s != nil && s.IsSame(f) && s.AsOf.Equal(f.AsOf) {
		next.Impacts = s.Impacts
	} else {
		next.Impacts = impact.All(f)
	}
	next.read(events, f.Begin())
	return next
}

// IsOfClients reports whether the faults have only hit clients, so that they explain no election.
func (s *Story) IsOfClients() bool {
	return !slices.ContainsFunc(s.Faults, func(f failure.Fault) bool { return impact.IsOfCluster(f.Main()) })
}

// since returns the time of a moment on the axis of the story.
func (s *Story) since(at time.Time) time.Duration { return at.Sub(s.Begin()) }
