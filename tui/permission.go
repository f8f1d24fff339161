package tui

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// permissionTimeout is how long a form waits for the check of a permission. Then it opens, and the brokers check the request itself.
const permissionTimeout = 1500 * time.Millisecond

// checkPermission asks the brokers for a permission before the user has to type anything.
func (c *changes) checkPermission(r contract.IfPermitted) ui.Request {
	if why := c.feed.Forbidden(r.Operation); why != "" {
		return ui.Refusal(why)
	}
	if c.cfg.Kafka == nil {
		return r.Then
	}
	cover := &checking{}
	check := func() tea.Msg {
		if err := c.backend.Permitted(r.Operation); err != nil {
			return checked{cover, ui.Failure(err)}
		}
		return checked{cover, r.Then}
	}
	return tea.Batch(c.dialogs.Push(cover), check, ui.After(permissionTimeout, checked{cover, r.Then}))
}
