package contract

import (
	"kdrill/internal/shell"
)

// HealClients ends the faults for applications. The faults of nodes stay.
type HealClients struct{ Proxy string } // name of its node

// Line implements Action.
func (h HealClients) Line() shell.Line { return shell.Command("kdrill heal", h.Proxy) }

// NoClientFaults returns why applications cannot get faults, empty if they can. Nodes and topics stay as they are, so one of the
// permissions is
// enough.
func (a Access) NoClientFaults() string {
	if a.NoFaults == "" {
		return ""
	}
	return a.NoWrites
}
