package backend

import (
	"errors"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/history"
	"kdrill/tui/contract"
)

var errNoTimeline = errors.New("this cluster is not recorded")

// ReadFaults reads the faults of a source that has its clocks and its time, and returns [contract.Faults]. In the past, they end at
// that time.
func (b *Backend) ReadFaults(r contract.ReadFaults, source history.Source, past bool) tea.Cmd {
	source.Cluster = b.with.Cluster
	source.Recording = b.with.Archive
	return func() tea.Msg {
		if b.with.Archive == nil {
			return contract.Faults{Err: errNoTimeline}
		}
		events, err := b.with.Archive.Events()
		if err != nil {
			return contract.Faults{Err: err}
		}
		runs, err := b.savedRuns(r.Runs)
		if source.Events, source.Runs = events, runs; past {
			until := source.Now.Add(time.Millisecond) // times of moments are rounded down
			source.Events = slices.DeleteFunc(slices.Clone(events), func(e admin.Event) bool { return !e.At.Before(until) })
			source.Runs = slices.DeleteFunc(slices.Clone(runs), func(r play.Run) bool { return r.Ended.After(until) })
		}
		return contract.Faults{All: history.ByCommand(history.Of(source)), Err: err}
	}
}

// savedRuns returns the saved runs of drills. It reads them again only on request, because they may be large.
func (b *Backend) savedRuns(again bool) ([]play.Run, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.with.Drills == nil || !again {
		return b.runs, nil
	}
	p, err := b.with.Drills.Programme()
	b.runs = p.Runs
	return b.runs, err
}
