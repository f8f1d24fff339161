package script

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kdrill/cluster"
)

func TestShippedDrillsAreRight(t *testing.T) {
	t.Parallel()
	for _, name := range Shipped() {
		text, ok := Text(name)
		d, err := Parse(name+".yaml", text)
		if !ok || err != nil || d.Title == "" {
			t.Errorf("%s: %+v, %v", name, d, err)
		}
		for _, c := range d.Cases { // a user with topics and groups of the names in the README can play it, too
			if strings.Contains(fmt.Sprint(c.Topics, c.Clients), "orders") || strings.Contains(fmt.Sprint(c.Clients), "billing") {
				t.Errorf("%s: %v %v", name, c.Topics, c.Clients)
			}
		}
	}
}

// A case has the settings of its drill and can override them without an effect on other cases.
func TestACaseChangesWhatItsDrillSays(t *testing.T) {
	t.Parallel()
	text, _ := Text("tutorial")
	d, err := Parse("tutorial.yaml", text)
	if err != nil {
		t.Fatal(err)
	}
	first, second, weak := d.Cases[0], d.Cases[1], d.Cases[6]
	if len(first.Clients) != 3 || len(second.Clients) != 2 || len(first.Topics) != 2 {
		t.Errorf("%+v\n%+v", first, second)
	}
	if weak.Clients[0].Idempotent == nil || weak.Clients[0].Rate != 50 || first.Clients[0].Idempotent != nil {
		t.Errorf("%+v", weak.Clients[0])
	}
	if len(weak.Expect) != 2 || len(d.Cases[1].Expect) != 4 || d.Cases[1].Expect[3] != (Limit{ClusterStall, 3000, 0}) {
		t.Errorf("%v %v", weak.Expect, d.Cases[1].Expect)
	}
}

func TestAMistakeIsNamedWithItsLineAndWhatWasMeant(t *testing.T) {
	t.Parallel()
	const good = `drill: d
topics: {orders: {partitions: 2}}
clients: {writer: {produce: orders, rate: 50/s}}
cases:
  a: {do: [kill leader:orders/0, wait 1s, heal], expect: {lost: 0, read stall: 1s}}
`
	if _, err := Parse("d.yaml", []byte(good)); err != nil {
		t.Fatal(err)
	}
	counted, err := Parse("d.yaml", []byte(strings.Replace(good, "stall: 1s", "stall: 1.5 sessions", 1)))
	if err != nil || counted.Cases[0].Expect[1] != (Limit{ReadStall, 0, 1.5}) {
		t.Errorf("%+v, %v", counted, err)
	}
	for _, tt := range []struct{ old, new, want string }{
		{"topics:", "topic:", `d.yaml:2: a drill has no "topic": did you mean topics?`},
		{"partitions", "partition", `d.yaml:2: topic orders has no "partition": did you mean partitions?`},
		{"2}", "many}", `d.yaml:2: partitions: "many" is not a number from 1 to 1000`},
		{"produce: orders", "produce: order", `d.yaml:3: client writer: the drill has no topic order: did you mean orders?`},
		{"produce: orders", "keys: 7", `d.yaml:3: client writer does nothing: set produce, consume, copy or run`},
		{"50/s", "50", `d.yaml:3: rate: 50 has no unit: write for example 50/s`},
		{"kill", "kil", `d.yaml:5: there is no step "kil": did you mean kill?`},
		{"leader:", "lader:", `d.yaml:5: kill lader:orders/0: "lader:orders/0" is not a node, role or client: did you mean leader?`},
		{"leader:orders/0", "writter", `d.yaml:5: kill writter: "writter" is not a node, role or client: did you mean writer-1?`},
		{"orders/0", "orders/2", `d.yaml:5: kill leader:orders/2: topic orders has only 2 partitions, and the first one is orders/0`},
		{"produce:", "consume:", "d.yaml:3: client writer: rate, keys, acks and idempotent have no effect without produce: remove them"},
		{"wait 1s", "wait 10", `d.yaml:5: wait 10: 10 has no unit: write 10s for seconds, or 10ms`},
		{"wait 1s", "wait long", `d.yaml:5: wait long: "long" is not a duration: write one such as 10s, 500ms or 2m`},
		{"stall: 1s", "stall: some sessions", `d.yaml:5: read stall: "some sessions" is not a time: write for example 3s, or 1.5 sessions`},
		{"stall: 1s", "stall: 0 sessions", `d.yaml:5: read stall: "0 sessions" is not a time: write for example 3s, or 1.5 sessions`},
		{"stall: 1s", "stall: NaN sessions", `d.yaml:5: read stall: "NaN sessions" is not a time: write for example 3s, or 1.5 sessions`},
		{"read stall", "reading stall", `d.yaml:5: expect has no "reading stall": did you mean read stall?`},
		{"lost: 0", "lost: few", `d.yaml:5: lost: "few": write the greatest number of records, or any`},
		{"lost: 0", "lost: 0, lost: 1", `d.yaml:5: expect: "lost" appears twice`},
		{"cases:", "cases: [", `d.yaml:4: invalid YAML: did not find expected ',' or ']'`},
		{"cases:", "\tcases:", "d.yaml:4: the line is indented with a tab: YAML needs spaces"},
		{"drill:", "# caf\xe9\ndrill:", `d.yaml:1: the file is not in UTF-8: save it in that encoding`},
		{good, "", `d.yaml:1: the file is empty: create one with kdrill drill init`},
		{good, "drill: d\n", `d.yaml:1: the drill has no cases: write cases: {NAME: {do: [kill leader:TOPIC/0, wait 10s, heal]}}`},
		{good, "- a", `d.yaml:1: a drill: write it as NAME: VALUE, one a line or in {}`},
	} {
		text := strings.Replace(good, tt.old, tt.new, 1)
		if _, err := Parse("d.yaml", []byte(text)); err == nil || err.Error() != tt.want {
			t.Errorf("%s -> %s: %v\nwant %s", tt.old, tt.new, err, tt.want)
		}
	}
}

func TestWhatAClusterHasNotIsNamedWithItsLine(t *testing.T) {
	t.Parallel()
	const text = `drill: d
topics:
  orders: {replication: 2}
cases:
  a:
    do: [kill broker-2, slow broker-1 100ms]
`
	node := func(name string, role cluster.Role) cluster.NodeStatus {
		return cluster.NodeStatus{Name: name, Role: role}
	}
	one, two, relay := node("broker-1", cluster.Broker), node("broker-2", cluster.Broker), node("relay-1", cluster.Relaying)
	for _, tt := range []struct {
		old, new string
		nodes    []cluster.NodeStatus
		want     string
	}{
		{nodes: []cluster.NodeStatus{one, two, relay}},
		{nodes: []cluster.NodeStatus{one, relay}, want: "d.yaml:3: topic orders needs 2 replicas, but cluster c has only 1 broker: write replication: 1, or use a larger cluster"},
		{nodes: []cluster.NodeStatus{one, two}, want: "d.yaml:6: slow broker-1 100ms: cluster c has no relay between its nodes: use a cluster that was started with kdrill up --links"},
		{old: "broker-2", new: "broker-3", nodes: []cluster.NodeStatus{one, two, relay}, want: "d.yaml:6: kill broker-3: cluster c has no broker-3"},
	} {
		d, err := Parse("d.yaml", []byte(strings.Replace(text, tt.old, tt.new, 1)))
		if err != nil {
			t.Fatal(err)
		}
		d.File = "d.yaml"
		said := ""
		if err := d.Fits(cluster.Status{Name: "c", Nodes: tt.nodes}); err != nil {
			said = err.Error()
		}
		if said != tt.want {
			t.Errorf("%q\nwant %q", said, tt.want)
		}
	}
}

// A program cannot be checked for lost records. A shipped drill says so, and the user's own drill keeps the limit that cannot hold.
func TestLimitsWithAProgram(t *testing.T) {
	d, err := Find("hung-host")
	if err != nil {
		t.Fatal(err)
	}
	for file, kept := range map[string]int{"": 0, "/home/ann/ours.yaml": 4} {
		d.File = file
		with, err := d.Instead("./shop")
		if c := with.Cases[0]; err != nil || len(c.Expect) != kept || len(c.Unexamined) != 4-kept {
			t.Errorf("%q: limits %v, unexamined %v, %v", file, c.Expect, c.Unexamined, err)
		}
	}
}

func TestALimitHasItsNameInTheConsoleToo(t *testing.T) {
	t.Parallel()
	d, err := Parse("d.yaml", []byte(`drill: d
topics: {orders: {partitions: 2}}
clients: {writer: {produce: orders}}
expect: {client stall: 1s}
cases:
  a: {do: [kill broker-1, heal], expect: {client wait: 2s}}
`))
	if err != nil || !slices.Equal(d.Cases[0].Expect, []Limit{{ClientStall, 2000, 0}}) {
		t.Errorf("%+v, %v", d, err)
	}
}
