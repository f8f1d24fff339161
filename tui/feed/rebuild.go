package feed

import (
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/outage"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/widgets/ui"
)

// Rebuilt has what the recording knows of faults that the console has not watched.
type Rebuilt struct {
	Outages outage.History
	Clocks  []recovery.Clock
}

// rebuild reads the recording from the first of some faults until a time. After an error, the outages before that time stay unknown.
func rebuild(past Recording, clocks []recovery.Clock, until time.Time) Rebuilt {
	if len(clocks) == 0 {
		return Rebuilt{}
	}
	outages, clocks, err := recovery.Rebuild(past, clocks[0].Fault.At, until)
	if err != nil {
		return Rebuilt{}
	}
	return Rebuilt{outages, clocks}
}

// CatchUp asks for the outages of a fault that began before the console opened, or while it got no snapshots.
func (p *Playback) CatchUp() ui.Request {
	f := p.feed
	clocks := f.stopwatch.visible(f.now)
	isMissed := len(clocks) > 0 && clocks[0].Fault.At.Before(f.unseenUntil)
	if !isMissed || p.recording == nil || f.recorded() != nil || f.Newest().Status == nil {
		return nil
	}
	if f.now.Before(f.backlogUntil) || slices.ContainsFunc(f.Newest().Outages.Spans, isStepOfFailover) {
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

// AddRebuilt continues the recorded outages with the present state.
func (f *Feed) AddRebuilt(r Rebuilt) {
	if r.Outages.To.IsZero() || f.recorded() != nil {
		return
	}
	if isBehind := !hasFailure(r.Outages) && hasFailure(f.Newest().Outages.Since(r.Outages.From)); isBehind {
		return // the supervisor was held up, too
	}
	f.Newest().Outages = r.Outages
	f.stopwatch.clocks = recovery.Remember(r.Clocks, f.stopwatch.clocks)
	f.combine()
}
