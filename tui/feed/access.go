package feed

import (
	"kdrill/admin/apps"
	"kdrill/cluster"
	"kdrill/tui/contract"
)

// Forbidden returns why an action is not allowed here, empty if it is.
func (f *Feed) Forbidden(a contract.Action) string {
	if f.recorded() != nil {
		return f.data.Access.NoWrites
	}
	switch a.(type) {
	case cluster.Order, contract.Heal:
		return f.data.Access.NoFaults
	case apps.Injection:
		return f.data.Access.NoClientFaults()
	}
	if Harmless(a) {
		return ""
	}
	return f.data.Access.NoWrites
}

// SetAccess changes what the user may do in the present. An earlier moment still allows nothing.
func (f *Feed) SetAccess(a contract.Access) {
	f.Newest().Access = a
	if !f.IsEarlier() {
		f.data.Access = a
	}
}

// Harmless reports whether an action changes nothing in the cluster.
func Harmless(a contract.Action) bool {
	switch a.(type) {
	case contract.Mark, contract.StartProxy, contract.HealClients, contract.Elsewhere:
		return true
	}
	return false
}
