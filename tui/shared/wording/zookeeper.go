package wording

import (
	"fmt"

	"kdrill/admin/values/zkstate"
	"kdrill/tui/contract"
)

// CoordinatorName returns the name of the ZooKeeper node with an address.
func CoordinatorName(d contract.Data, address string) string {
	if d.Status != nil {
		for _, n := range d.Status.Nodes {
			if n.Address == address {
				return n.Name
			}
		}
	}
	if d.Snapshot != nil {
		for i, c := range d.Snapshot.Coordinators {
			if c.Address == address {
				return fmt.Sprintf("coordinator-%d", i+1)
			}
		}
	}
	return address
}

// OwnerName returns the owner of a session.
func OwnerName(s zkstate.Session) string {
	if s.Owner == zkstate.Own {
		return "this console"
	}
	return s.Owner
}
