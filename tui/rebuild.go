package tui

import (
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/outage"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/widgets/ui"
)

// rebuilt has what the recording knows of faults that the console has not watched.
type rebuilt struct {
	outages outage.History
	clocks  []recovery.Clock
}

// rebuild reads the recording from the first of some faults until a time. After an error, the outages before that time stay unknown.
func rebuild(past Past, clocks []recovery.Clock, until time.Time) rebuilt {
	if len(clocks) == 0 {
		return rebuilt{}
	}
	outages, clocks, err := recovery.Rebuild(past, clocks[0].Fault.At, until)
	if err != nil {
		return rebuilt{}
	}
	return rebuilt{outages, clocks}
}

// catchUp asks for the outages of a fault that began before the console opened, or while it got no snapshots.
func (p *playback) catchUp() ui.Request {
	f := p.feed
	clocks := f.stopwatch.visible(f.now)
	isMissed := len(clocks) > 0 && clocks[0].Fault.At.Before(f.unseenUntil)
	if !isMissed || p.recording == nil || f.recorded() != nil || f.newest().Status == nil {
		return nil
	}
	if f.now.Before(f.backlogUntil) || slices.ContainsFunc(f.newest().Outages.Spans, isStepOfFailover) {
		return nil // the recording may still lack the end of the failover
	}
	f.unseenUntil = time.Time{}
	now := f.now
	return tea.Cmd(func() tea.Msg { return rebuild(p.recording, clocks, now) })
}

func isStepOfFailover(s outage.Span) bool { return s.IsOpen() && s.IsPassing && s.Condition.Fails() }

func hasFailure(h outage.History) bool {
	return slices.ContainsFunc(h.Spans, func(s outage.Span) bool { return s.Condition.Fails() })
}

// addRebuilt continues the recorded outages with the present state.
func (f *feed) addRebuilt(r rebuilt) {
	if r.outages.To.IsZero() || f.recorded() != nil {
		return
	}
	if isBehind := !hasFailure(r.outages) && hasFailure(f.newest().Outages.Since(r.outages.From)); isBehind {
		return // the supervisor was held up, too
	}
	f.newest().Outages = r.outages
	f.stopwatch.clocks = recovery.Remember(r.clocks, f.stopwatch.clocks)
	f.combine()
}
