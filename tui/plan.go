package tui

import (
	"errors"
	"strings"

	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/planner"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// showPlan opens the screen of plans, and sends it a message.
func (r *router) showPlan(msg any) ui.Request {
	opened := r.open(screens.Place{Screen: contract.PlanScreen})
	return ui.InOrder(opened, r.screen().Update(msg))
}

// onPlanned shows a plan of moves on its screen, and any other plan as a question. The screen can also raise the disk limit.
func (c *changes) onPlanned(p contract.Planned) ui.Request {
	_, isMover := p.Of.(operate.Mover)
	isImpossible := p.Err != nil && !errors.Is(p.Err, planner.ErrNoRoom)
	if !isMover || isImpossible {
		return p.Requests(*c.feed.Shown())
	}
	return c.router.showPlan(p)
}

func planBalance(topics string) ui.Request {
	return verbs.PlanMoves(reassign.Request{Balance: true, Topics: strings.Fields(topics)})
}
