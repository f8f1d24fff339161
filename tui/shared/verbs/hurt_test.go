package verbs

import (
	"slices"
	"strings"
	"testing"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

func TestEveryFaultHasAKeyOrIsInTheMenu(t *testing.T) {
	menu := faultMenu(contract.Data{Status: &cluster.Status{}}, cluster.NodeStatus{Role: cluster.Broker, PID: 1})
	if clashes := ui.Clashes(append(menu, ui.Key{Keys: "j k q x"})); clashes != nil {
		t.Error(clashes)
	}
	for _, f := range fault.Commands() {
		at := slices.IndexFunc(menu, func(k ui.Key) bool { return k.Keys != "" && strings.HasPrefix(k.Brief(), string(f.Verb)+" ") })
		switch {
		case f.Key != "":
		case at < 0:
			t.Errorf("%s is missing in menuEntries", f.Verb)
		case f.Links() != strings.Contains(menu[at].Not, "--links"):
			t.Errorf("%s without links: %q", f.Verb, menu[at].Not)
		case f.Links() && slices.ContainsFunc(menu[at:], func(k ui.Key) bool { return k.Not == "" }):
			t.Errorf("%s needs links, but precedes a possible fault", f.Verb)
		}
	}
}

func TestTheMenuOffersNetworkFaultsOnlyWithLinks(t *testing.T) {
	for role, needsLinks := range map[cluster.Role]bool{cluster.Broker: true, cluster.Relaying: false} {
		d := contract.Data{Status: &cluster.Status{Nodes: []cluster.NodeStatus{{Role: role}}}}
		if got := describeMoreFaults(d); strings.Contains(got, "needs links") != needsLinks {
			t.Errorf("with a %s: got %q", role, got)
		}
	}
}
