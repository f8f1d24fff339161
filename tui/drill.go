package tui

import (
	"kdrill/cluster/drill/play"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/widgets/ui"
)

// showRun takes the progress of a drill. A new drill on this cluster opens the Overview.
func (r *router) showRun(run play.Run) ui.Request {
	if isNew := r.feed.AddRun(run); isNew {
		return ui.InOrder(r.open(screens.Place{Screen: contract.OverviewScreen}), r.refresh())
	}
	return r.refresh()
}

// continueDrill ends a pause of the drill, and returns to the present.
func (r *router) continueDrill(reply play.Reply) ui.Request {
	r.backend.Reply(reply)
	if !r.feed.IsHeld() {
		return nil
	}
	return r.Resume()
}
