package tui

import (
	"slices"

	"kdrill/tui/contract"
	"kdrill/tui/dialogs/clusters"
	"kdrill/tui/widgets/ui"
)

// switchCluster runs :ctx, whose argument is a name, an address or a filter for the list.
func (c *commandLine) switchCluster(word string) ui.Request {
	c.clusters.readNow()
	switch {
	case slices.Contains(c.clusters.names(), word):
		return clusters.Open{Name: word}
	case clusters.IsAddress(word):
		return clusters.AskConnect{Address: word}
	}
	return c.clusters.openList(word)
}

// serveClusters handles the requests of the list of clusters and of its forms.
func (m *Model) serveClusters(r ui.Request) ui.Request {
	switch r := r.(type) {
	case contract.ListClusters:
		return m.commands.switchCluster("")
	case clusters.Open:
		return m.exit.confirmSwitch(m.clusters.switchTo(r.Name))
	case clusters.Connected:
		return m.exit.confirmSwitch(quit{Outcome{Context: r.Name}})
	case clusters.AskConnect:
		if m.cfg.Connector == nil {
			return ui.Refusal("a replay connects to no cluster")
		}
		return clusters.Connect(r.Address, m.clusters.known)
	}
	return nil
}
