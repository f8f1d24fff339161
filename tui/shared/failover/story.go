// Package failover draws the records of faults as a [Chart], for the Overview and for reports.
//
// [Story.Next] adds the events to a story of package recovery. [Story.Rewind] undoes them, so that a failover can be studied step by step.
// All values are immutable.
package failover

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/outage"
	"kdrill/cluster/fault/recovery"
)

// Story is one fault, and the faults that overlap with it.
type Story struct {
	recovery.Clock
	All []recovery.Clock // of each node with a shown fault, the newest last
	// Together has the fault and those that overlap with it, the oldest first. They share a time axis.
	Together []recovery.Record
	Outages  outage.History
	Waits    []waits.Wait // the worst of each client for writes and for reads, by name
	AllWaits []waits.Wait
	// Cursor is the step that is shown instead of the present, or nil.
	Cursor *Step
	// IsOfClients reports that the faults have only hit clients, so they explain no election.
	IsOfClients bool
	effects
}

// Next returns the story of the newest open fault, or else of the newest one. It returns nil without records. It reads the events again
// only if they have changed since s, which may be nil.
func (s *Story) Next(told recovery.Story, events []admin.Event) *Story {
	if told.IsZero() {
		return nil
	}

	next := &Story{All: told.Clocks(), Together: told.Records, Outages: told.Outages, AllWaits: told.AllWaits()}
	if s != nil {
		next.effects = s.effects
	}
	next.Clock = told.Records[recovery.IndexOfShown(told.Records)].Clock
	next.IsOfClients = !slices.ContainsFunc(told.Records, func(r recovery.Record) bool { return r.IsOfCluster() })
	next.Waits = recovery.Worst(next.AllWaits)
	next.read(events, told.Begin())
	return next
}

// View returns the part of a view that a story has. The story may be nil.
func (s *Story) View(now time.Time) recovery.View {
	if s == nil {
		return recovery.View{Now: now}
	}

	v := recovery.View{Now: now, Faults: s.Together, FormerLeaders: s.FormerLeaders, NewTopics: s.newTopics}
	if s.Cursor != nil {
		v.Step = s.Cursor.At
	}
	return v
}
