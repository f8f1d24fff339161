package e2e

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
)

func TestTheSelectionGoesWithTheUser(t *testing.T) {
	orders := screens.Place{Screen: "topic", Arg: "orders"}
	for _, test := range []struct {
		data        string
		from        screens.Place
		keys, shown string
	}{
		{"healthy", orders, "p", `into orders ━`},
		{"healthy", orders, "down p", `into orders/1 `},
		{"dying", orders, "p", `into orders/1 `},
		{"dying", orders, "t p", `into orders/1 `},
		{"dying", orders, "up t p a tab 1 ctrl+s", `(?s)key belongs to another partition.*Write to [12].*Write to 0`},
		{"healthy", orders, "2 down down 5 2", `> +broker-3`},
		{"healthy", orders, "n", `Create a topic`},
		{"healthy", orders, "down t K", `the leader of orders/1`},
		{"healthy", orders, "down 5 K", `the leader of orders/1`},
		{"healthy", orders, "down enter K", `the leader of orders/1`},
		{"healthy", orders, "left t P", `broker-3 as a follower of orders/0`},
		{"healthy", orders, "right l", `Nodes > broker-2`},
		{"healthy", orders, "right 2", `> +broker-2`},
		{"healthy", orders, "right I", `without broker-2`},
		{"healthy", orders, "down t l", `Nodes > broker-2`},
		{"healthy", orders, "down t 2", `> +broker-2`},
		{"healthy", orders, "t 3", `> +orders`},
		{"healthy", orders, "down v v enter", `> +orders/1`},
		{"healthy", screens.Place{Screen: "partitions", Arg: ""}, "/ o r d e r s / 2 enter enter p", `into orders/2 `},
		{"healthy", screens.Place{Screen: "placement", Arg: ""}, "/ o r d e r s enter down enter p", `into orders/1 `},
		{"healthy", screens.Place{Screen: "group", Arg: "billing"}, "/ s / 2 enter enter p", `into orders/2 `},
		{"healthy", screens.Place{Screen: "group", Arg: "billing"}, "/ s / 2 enter t K", `the leader of orders/2`},
		{"healthy", screens.Place{Screen: "overview", Arg: ""}, "right enter", `> +broker-2`},
		{"healthy", screens.Place{Screen: "overview", Arg: ""}, "right l", `Nodes > broker-2`},
		{"healthy", screens.Place{Screen: "nodes", Arg: ""}, "down l", `Nodes > broker-2`},
		{"healthy", screens.Place{Screen: "nodes"}, "down enter v", `Nodes > broker-2.*Replicas \[Configs\] Log`},
		{"healthy", screens.Place{Screen: "nodes"}, "down enter v v", `Nodes > broker-2.*Configs \[Log\]`},
		{"healthy", screens.Place{Screen: "nodes"}, "down enter v v v", `Nodes > broker-2.*\[Replicas\]`},
		{"healthy", screens.Place{Screen: "nodes"}, "down enter v v q", `> +broker-2 +in sync`},
		{"healthy", screens.Place{Screen: "nodes", Arg: ""}, "down I", `without broker-2`},
		{"failed", screens.Place{Screen: "overview", Arg: ""}, "< l", `(?s)Nodes > broker-2.*:\d\d\.\d+  is before the loaded lines`},
		{"failed", screens.Place{Screen: "timeline"}, "down down l", `(?s)Nodes > broker-3.*:\d\d\.\d+  is before the loaded lines`},
	} {
		t.Run(string(test.from.Screen)+" "+test.keys, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := open(t, nil)
				c.data(fixture(test.data))
				c.run(c.model.GoTo(test.from))
				c.settle()
				c.keys(strings.Fields(test.keys)...)
				c.seesLines(test.shown)
			})
		})
	}
}

func TestEnterOnAFindingSelectsOnlyItsSubject(t *testing.T) {
	record := &admin.Position{TopicPartition: admin.TopicPartition{Topic: "orders", Partition: 2}}
	for _, test := range []struct {
		finding admin.Finding
		list    screens.Place
		want    string
	}{
		{admin.Finding{Kind: admin.Slow, Subject: "broker-3"}, screens.Place{Screen: contract.NodesScreen}, "broker-3"},
		{admin.Finding{Kind: admin.Hanging, Subject: "orders/2"}, screens.Place{Screen: contract.TopicScreen, Arg: "orders"}, "orders/2"},
		{
			admin.Finding{Kind: admin.Stuck, Subject: "billing", Record: record},
			screens.Place{Screen: contract.GroupScreen, Arg: "billing"},
			"orders/2",
		},
		{admin.Finding{Kind: admin.Failed, Subject: "inventory"}, screens.Place{Screen: contract.ConnectorsScreen}, "inventory"},
	} {
		t.Run(string(test.list.Screen), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, d := open(t, nil), uitest.Healthy()
				test.finding.Urgent, test.finding.Since = true, d.Now
				d.Snapshot.Judgement.Findings = []admin.Finding{test.finding}
				c.data(d)
				c.run(c.model.GoTo(test.list))
				c.settle()
				c.keys("space", "1", "enter") // marks the first row, if the list has marks

				screen := c.model.State().Screen
				if got := screen.(contract.Selector).Selection(); got != test.want || strings.Contains(c.screen(), "marked") {
					t.Errorf("%q is selected, want only %q\n%s", got, test.want, c.screen())
				}
			})
		})
	}
}
