package tui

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

// readFaults reads the faults until the shown moment, and returns [contract.Faults].
func (b *backend) readFaults(r contract.ReadFaults, shown *feed) tea.Cmd {
	source := history.Source{Cluster: b.cluster, Clocks: shown.stopwatch.clocks, Now: shown.data.Local(shown.data.Now)}
	source.Recording = b.past
	past := shown.recorded() != nil
	return func() tea.Msg {
		if b.past == nil {
			return contract.Faults{Err: errNoTimeline}
		}
		events, err := b.past.Events()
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
func (b *backend) savedRuns(again bool) ([]play.Run, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.drills == nil || !again {
		return b.runs, nil
	}
	p, err := b.drills.Programme()
	b.runs = p.Runs
	return b.runs, err
}
