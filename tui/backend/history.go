package backend

import (
	"errors"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/contract"
)

var errNoTimeline = errors.New("this cluster is not recorded")

// ReadFaults reads the faults of a source that has the shown failure, its time and its events, and returns [contract.Faults]. In the
// past, they end at that time. It answers again after a search in the logs.
func (b *Backend) ReadFaults(r contract.ReadFaults, source history.Source, past bool) tea.Cmd {
	source.Cluster = b.with.Cluster
	read := func() tea.Msg {
		source := source
		var progress string
		if !past {
			progress, source.Absences = b.lookBack.state()
		}
		all, err := b.faults(source, r.Runs, past)
		return contract.Faults{All: history.ByCommand(all), Err: err, Searching: progress, Searched: source.Absences}
	}
	if r.LookBack == nil || past || b.with.Kafka == nil || !b.lookBack.begin() {
		return read
	}
	return func() tea.Msg {
		b.send(read())
		b.searchLogs(r.LookBack, source.Now)
		return read()
	}
}

// faults returns only those from the logs if the timeline cannot be read.
func (b *Backend) faults(source history.Source, readsRuns, past bool) ([]history.Entry, error) {
	if b.with.Archive == nil {
		return source.Inferred(), errNoTimeline
	}
	events, err := b.with.Archive.Events()
	if err != nil {
		return source.Inferred(), err
	}

	runs, err := b.savedRuns(readsRuns)
	source.Events, source.Runs = events, runs
	if past {
		until := source.Now.Add(time.Millisecond) // times of moments are rounded down
		source.Events = slices.DeleteFunc(slices.Clone(events), func(e admin.Event) bool { return !e.At.Before(until) })
		source.Runs = slices.DeleteFunc(slices.Clone(runs), func(r play.Run) bool { return r.Ended.After(until) })
	}
	failures, unread := recovery.Load(b.with.Archive, source.Events, nil)
	source.Failures = withShown(failures, source.Failures)
	return history.Of(source), errors.Join(err, unread)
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

// withShown replaces stored faults by those on the screen, which are newer, or of the shown moment.
func withShown(stored, shown []failure.Failure) (all []failure.Failure) {
	isShown := map[string]bool{}
	for i := range shown {
		shown[i] = shown[i].Where(func(f *failure.Fault) bool { return f.ID() != "" })
		for _, f := range shown[i].Faults {
			isShown[f.ID()] = true
		}
	}
	for _, s := range stored {
		all = append(all, s.Where(func(f *failure.Fault) bool { return !isShown[f.ID()] }))
	}
	return append(all, shown...)
}
