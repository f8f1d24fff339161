package ask

import (
	"testing"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

func TestAResetNamesTheKeyThatStopsKdrillsConsumer(t *testing.T) {
	consumer := cluster.NodeStatus{Name: "consumer-1", Role: cluster.Measuring, Group: "billing", PID: 7}
	d := contract.Data{Status: &cluster.Status{Nodes: []cluster.NodeStatus{consumer}}}
	d.Snapshot = &admin.Snapshot{Groups: []admin.Group{{ID: "billing", Members: []admin.Member{{ClientID: "consumer-1"}}}}}
	const want = "consumer-1 is an active member of billing. Stop it first, with X in Members"
	if got, _ := ResetGroups(d, []string{"billing"})[0].(ui.Toast); got.Refusal != want {
		t.Errorf("%+v", got)
	}
	if got, isRefused := ResetGroups(d, []string{"audit"})[0].(ui.Toast); isRefused {
		t.Errorf("another group: %+v", got)
	}
	for name, change := range map[string]func(*cluster.NodeStatus){
		"of the demo": func(n *cluster.NodeStatus) { n.Demo = true },
		"that ended":  func(n *cluster.NodeStatus) { n.PID = 0 },
	} {
		change(&d.Status.Nodes[0])
		if got, isRefused := ResetGroups(d, []string{"billing"})[0].(ui.Toast); isRefused {
			t.Errorf("a consumer %s: %+v", name, got)
		}
		d.Status.Nodes[0] = consumer
	}
	for _, s := range []*admin.Snapshot{nil, {}} {
		if got, isRefused := ResetGroups(contract.Data{Status: d.Status, Snapshot: s}, []string{"billing"})[0].(ui.Toast); isRefused {
			t.Errorf("before the group is read: %+v", got)
		}
	}
	d.Snapshot.Groups[0].Members = nil
	if got, isRefused := ResetGroups(d, []string{"billing"})[0].(ui.Toast); isRefused {
		t.Errorf("after the session of a paused consumer: %+v", got)
	}
}

func TestTheTimeOfAResetMayBeAPeriod(t *testing.T) {
	if got, err := readTarget(form.Values{"to": "time", "value": "1h"}, uitest.Now); err != nil || got.Option != operate.ByDuration {
		t.Errorf("got %+v, %v", got, err)
	}
}
