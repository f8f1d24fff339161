package tui

import (
	"cmp"

	"kdrill/admin/apps"
	"kdrill/cluster"
	"kdrill/tui/contract"
)

// access returns why changes and faults are disabled.
func access(cfg Config) contract.Access {
	var a contract.Access
	switch {
	case cfg.ReadOnly && cfg.Targets:
		a.NoWrites = notStarted
	case cfg.ReadOnly && cfg.Nodes == nil:
		a.NoWrites = cmp.Or(cfg.Why, notStarted)
		a.NoFaults = noSupervisor
	case cfg.ReadOnly:
		a.NoFaults = "the console was started with --read-only"
		a.NoWrites = a.NoFaults
	case cfg.Nodes == nil:
		a.NoFaults = noSupervisor
	}
	return a
}

const (
	notStarted   = "kdrill did not start this cluster: to allow changes, start the console with --read-only=false"
	noSupervisor = "kdrill did not start this cluster, so it cannot cause faults on its nodes"
)

// forbidden returns why an action is not allowed here, empty if it is.
func (f *feed) forbidden(a contract.Action) string {
	if f.recorded() != nil {
		return f.data.Access.NoWrites
	}
	switch a.(type) {
	case cluster.Order, contract.Heal:
		return f.data.Access.NoFaults
	case apps.Fault:
		return f.data.Access.NoClientFaults()
	}
	if harmless(a) {
		return ""
	}
	return f.data.Access.NoWrites
}

// harmless reports whether an action changes nothing in the cluster.
func harmless(a contract.Action) bool {
	switch a.(type) {
	case contract.Mark, contract.StartProxy, contract.HealClients, contract.Elsewhere:
		return true
	}
	return false
}
