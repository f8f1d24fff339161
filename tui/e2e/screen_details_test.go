package e2e_test

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/values/zkstate"
	"kdrill/tui/contract"
	"kdrill/tui/screens/coordinators"
	"kdrill/tui/screens/groups"
	"kdrill/tui/screens/sessions"
	"kdrill/tui/screens/topic"
	"kdrill/tui/testkit/uitest"
)

func TestAScreenShowsWhatIsKnown(t *testing.T) {
	tall := uitest.Healthy()
	tall.Page = 40
	failedGroup := uitest.Healthy()
	failedGroup.Snapshot.Groups = []admin.Group{{ID: "billing", Error: "the coordinator is loading"}}
	filtered := topic.New("orders")
	filtered.Update(tall)
	filtered.SetFilter("broker")

	for want, test := range map[string]struct {
		screen contract.Screen
		data   contract.Data
	}{
		"Predicted impact":             {coordinators.New(), tall},
		"this console":                 {sessions.New(), tall},
		"  connected":                  {sessions.New(), tall},
		"  the coordinator is loading": {groups.New(), failedGroup},
		"Topics > orders(/broker)":     {filtered, tall},
	} {
		if rowOfScreen(test.screen, test.data, want) == "" {
			t.Errorf("%q is missing in\n%s", want, test.screen.View(uitest.Frame(test.data, 140, 45)))
		}
	}
}

func TestTheSessionsOfTheSelectedZooKeeperNodeComeFirst(t *testing.T) {
	d := uitest.Healthy()
	d.Page = 40
	all := d.Snapshot.Sessions.List
	all[1].Server, all[1].Connected = "127.0.0.1:2181", zkstate.ConnectedNo
	all[2].Server = "127.0.0.1:2181"
	if got := rowOfScreen(coordinators.New(), d, "/brokers/ids/"); !strings.Contains(got, "broker-3") {
		t.Errorf("the first session is %q", got)
	}
}
