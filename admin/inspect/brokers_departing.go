package inspect

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// addDeparting marks the brokers that are leaving or fenced. It adds those that metadata omits, because they have stopped and are empty.
func addDeparting(c *kclient.Client, s *admin.Snapshot, fenced []admin.Broker, all []Broker) []Broker {
	find := func(id int32) *Broker {
		i, found := slices.BinarySearchFunc(all, id, func(b Broker, id int32) int { return cmp.Compare(b.ID, id) })
		if !found {
			all = slices.Insert(all, i, newBroker(s, id))
		}
		return &all[i]
	}
	for _, registered := range fenced {
		if b := find(registered.ID); !b.Serves {
			b.Fenced = true
			b.Address = registered.Address()
			b.Rack = registered.Rack
		}
	}
	for id, note := range c.Retirements() {
		if note.Stage == admin.Leaving {
			b := find(id)
			b.Leaving = true
			b.Address = cmp.Or(b.Address, note.Address)
		}
	}
	return all
}

func (b Broker) isStoppedAndEmpty() bool { return !b.Serves && !b.isSilent && b.Replicas == 0 }

// markDeparture corrects the state and the advice in the row of a broker.
func (b Broker) markDeparture(r Row, columns []Column) Row {
	state := slices.IndexFunc(columns, func(c Column) bool { return c.Kind == tabular.Verdict })
	restart := len(columns) - 1
	switch {
	case b.Leaving && b.Serves:
		r.Cells[state] = tabular.Cell{Text: string(admin.Leaving), Role: themes.Warn}
	case b.isStoppedAndEmpty():
		r.Cells[state] = tabular.Cell{Text: "stopped", Role: themes.Warn}
		r.Cells[restart] = tabular.Cell{Text: "start or retire it", Role: themes.Dim}
		r.Facts = []Fact{{Value: "It has no replicas.", Role: themes.Dim}}
	}
	return r
}

func (b Broker) describeDeparture() []string {
	name := admin.NodeName(b.ID)
	command := shell.Command("kdrill broker retire", name).String()
	switch {
	case b.Leaving && b.isStoppedAndEmpty():
		return []string{name + " is empty and has stopped: " + command + " finishes its retirement."}
	case b.Leaving:
		return []string{name + " is leaving: " + command + " continues its retirement, and --cancel keeps the broker."}
	case b.Fenced && b.Replicas == 0:
		return []string{name + " is still registered, which can block an upgrade: " + command + " unregisters it."}
	}
	return nil
}
