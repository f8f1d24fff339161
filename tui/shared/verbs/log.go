package verbs

import (
	"time"

	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// LogKey opens the log of a node at a time, or at its end if the time is zero. whose describes the node in the help.
func LogKey(d contract.Data, whose, node string, at time.Time) ui.Key {
	return ui.Key{
		Keys: "l", Does: "show the log of " + whose, Hint: "log", Not: NoNode(d, node),
		Act: func() []ui.Request { return contract.Selection{At: at}.Open(contract.LogScreen, node) },
	}
}
