package verbs

import (
	"slices"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

var (
	brokerScreens = []ui.ScreenName{contract.ReplicasScreen, contract.BrokerScreen, contract.LogScreen}
	brokerTabs    = []string{"Replicas", "Configs", "Log"}
)

// countBrokerViews returns 0 for a node that is no broker. It leaves out a log that kdrill cannot read.
func countBrokerViews(d *contract.Data, node string) int {
	switch {
	case admin.ParseBroker(node) < 0:
		return 0
	case NoNode(*d, node) != "":
		return len(brokerScreens) - 1
	}
	return len(brokerScreens)
}

// BrokerViewKeys returns the key that switches to the next view of a broker. All views share one place in the history.
func BrokerViewKeys(d *contract.Data, node string, open ui.ScreenName) []ui.Key {
	views := countBrokerViews(d, node)
	if views == 0 {
		return nil
	}
	next := contract.Redirect{Screen: brokerScreens[(slices.Index(brokerScreens, open)+1)%views], Arg: node}
	return []ui.Key{{
		Keys: "v", Does: "switch between the broker's replicas, configs and log", Label: "replicas, configs or log",
		Act: func() []ui.Request { return []ui.Request{next} },
	}}
}

// WithBrokerViews adds the views of a broker to the note beside a title, as far as they fit.
func WithBrokerViews(f contract.Frame, node string, open ui.ScreenName, title, note ui.Line) (left, right ui.Line) {
	views, at := countBrokerViews(&f.Data, node), slices.Index(brokerScreens, open)
	if at >= views {
		return title, note
	}
	all := panes.Views(at, brokerTabs[:views]...)
	before := slices.Clip(note.Gap(3 * min(len(note), 1)))
	one := panes.Views(0, brokerTabs[at])
	return title, ui.FirstFitting(f.Width-title.Width()-2*ui.Margin, append(before, all...), append(before, one...), one)
}
