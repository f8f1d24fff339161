package recovery

import (
	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// OrderedFaults returns the open and the latest faults of nodes that the user has caused. Crashes and marked faults are none.
func OrderedFaults(status cluster.Status) []admin.OrderedFault {
	return orderedFaults(Clocks(&status), status)
}

func orderedFaults(clocks []Clock, status cluster.Status) (all []admin.OrderedFault) {
	for _, c := range clocks {
		if !c.Marked() && c.Fault.By != cluster.Itself && c.Group == "" && !c.needsNoRecovery() {
			node, _ := status.Node(c.Fault.Subject)
			all = append(all, admin.OrderedFault{
				Broker: c.Broker, From: c.Fault.At, To: c.OverAt, Pauses: fault.PausedFollowers(node), Losses: c.Losses,
			})
		}
	}
	return all
}
