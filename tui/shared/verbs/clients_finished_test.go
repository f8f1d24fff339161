package verbs

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

func TestTheEndOfAClientWithACountIsAnnouncedOnce(t *testing.T) {
	with := func(exit string, traffic cluster.Traffic) *cluster.Status {
		n := cluster.NodeStatus{Name: "writer-1", Role: cluster.Measuring, State: cluster.Serving, Traffic: traffic}
		if exit != "" {
			n.State, n.Exit, n.Reason = cluster.Exited, exit, "wrote 9 records"
		}
		return &cluster.Status{Nodes: []cluster.NodeStatus{n}}
	}
	running, complete := with("", cluster.Traffic{Count: 9}), with("status 0", cluster.Traffic{Count: 9, IsComplete: true})
	for name, test := range map[string]struct {
		before, now *cluster.Status
		want        string
	}{
		"it is complete":   {running, complete, "writer-1 has finished: it wrote 9 records."},
		"it has failed":    {running, with("status 1", cluster.Traffic{Count: 9}), "writer-1 ended early"},
		"it still runs":    {running, running, ""},
		"it was announced": {complete, complete, ""},
		"the first status": {nil, complete, ""},
		"it has no count":  {running, with("status 0", cluster.Traffic{}), ""},
	} {
		notice, isShown := AnnounceFinished(test.before, test.now).(ui.Toast)
		if !strings.HasPrefix(notice.Text, test.want) || isShown != (test.want != "") {
			t.Errorf("%s: got %+v, want %q", name, notice, test.want)
		}
	}
}

func TestStoppingClientsNamesOnlyTheTopicsThatGo(t *testing.T) {
	const twin = "orders.kdrill"
	for _, test := range []struct {
		client cluster.NodeStatus
		want   string
	}{
		{cluster.NodeStatus{Group: twin, Traffic: cluster.Traffic{Twins: twin}}, "Deletes the test topic orders.kdrill."},
		{cluster.NodeStatus{Group: twin, Traffic: cluster.Traffic{Reads: "orders"}}, "Deletes the group"},
		{cluster.NodeStatus{Group: "orders"}, "Deletes the group"},
		{cluster.NodeStatus{Group: "other.kdrill"}, "Deletes the group"},
	} {
		test.client.Role = cluster.Measuring
		d := contract.Data{Status: &cluster.Status{Nodes: []cluster.NodeStatus{{Role: cluster.Broker, Group: twin}, test.client}}}
		d.Snapshot = &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders"}, {Name: twin}}}
		d.LastResult = &ui.Pager{}
		key := MeasureKey(d, "", "no topic is selected")
		question := key.Act()[0].(ui.Ask).Overlay.(*ui.Confirm)
		if got := question.Body[1].String(); !strings.HasPrefix(got, test.want) || key.Not != "" || len(question.Choices) != 1 {
			t.Errorf("%+v: got %q, the refusal %q and %d choices, want %q", test.client, got, key.Not, len(question.Choices), test.want)
		}
	}
}
