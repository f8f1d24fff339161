package parts

import (
	"cmp"
	"fmt"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/shell"
	"kdrill/tui/ui"
)

// Heal undoes the faults of nodes, or all faults if Nodes is empty.
type Heal struct{ Nodes []string }

// Line implements Action.
func (h Heal) Line() shell.Line { return shell.Command("kdrill heal", h.Nodes...) }

const moreFaultsDoes = "cause other faults (network, CPU, disk), or heal the node"

// moreFaults opens a menu of the faults that do not end the process. They have no keys of their own.
func moreFaults(d Data, status cluster.NodeStatus, why func(string) string) ui.Key {
	return ui.Key{Does: moreFaultsDoes, Task: ui.Rehearsing, Not: why(""), Act: func() []ui.Request {
		return []ui.Request{ui.Ask{Overlay: &ui.Menu{Title: status.Name, Items: faultMenu(d, status)}}}
	}}
}

func faultMenu(d Data, n cluster.NodeStatus) []ui.Key {
	stopped, unlinked := "", "the cluster was not started with kdrill up --links"
	switch {
	case n.PID == 0:
		stopped = "it is not running"
	case n.State == cluster.Paused:
		stopped = "it is paused: P resumes it"
	}
	for _, other := range d.Status.Nodes {
		if other.Role == cluster.Relaying {
			unlinked = ""
		}
	}
	if !n.Role.Member() {
		unlinked = "it is not a member of the cluster"
	}
	ask := func(verb cluster.Verb, amount *ui.Field) func() []ui.Request {
		return func() []ui.Request { return []ui.Request{ui.Ask{Overlay: faultForm(d, n.Name, verb, amount)}} }
	}
	fault := func(verb cluster.Verb) func() []ui.Request {
		return func() []ui.Request { return []ui.Request{cluster.Order{Verb: verb, Nodes: []string{n.Name}}} }
	}
	return []ui.Key{
		{Keys: "c", Does: "cut its connection to others", Not: unlinked, Act: ask(cluster.Cut, nil)},
		{Keys: "s", Does: "delay its traffic with others", Not: unlinked, Act: ask(cluster.Slow, &ui.Field{Name: "by", Value: "100ms", Proposed: true})},
		{Keys: "t", Does: "limit its traffic with others", Not: unlinked, Act: ask(cluster.Throttle, &ui.Field{Name: "to, per second", Value: "1MB", Proposed: true})},
		{Keys: "r", Does: "reset its connections to others", Not: unlinked, Act: fault(cluster.Reset)},
		{Keys: "v", Does: "slow it down to a share of the CPU", Not: stopped, Act: ask(cluster.Starve, &ui.Field{Name: "share", Value: "10%", Proposed: true})},
		{Keys: "g", Does: "let it hang: it accepts no new connections either", Not: cmp.Or(stopped, forbidden(d, n, cluster.Hang)), Act: fault(cluster.Hang)},
		{Keys: "f", Does: "make its disk look full", Not: stopped, Act: fault(cluster.Fill)},
		{Keys: "h", Does: "heal it", Act: func() []ui.Request { return []ui.Request{Heal{[]string{n.Name}}} }},
	}
}

// faultForm asks for the extent of a fault. It parses the values like a command line.
func faultForm(d Data, node string, verb cluster.Verb, amount *ui.Field) *ui.Form {
	f := fault.Of(verb)
	var fields []ui.Field
	if f.Links() {
		fields = append(fields, ui.Field{Name: "others", Help: "brokers, coordinators (ZooKeeper nodes) or node names; empty: all"})
	}
	if amount != nil {
		fields = append(fields, *amount)
	}
	read := func(v []string) (cluster.Order, error) {
		nodes, extent, err := f.Read(append([]string{node}, strings.Fields(strings.Join(v, " "))...))
		if err == nil && len(nodes) != 1 {
			err = fmt.Errorf("%q is not understood", strings.Join(v, " "))
		}
		return cluster.Order{Verb: verb, Nodes: []string{node}, Extent: extent}, err
	}
	return ui.NewForm(ui.Form{
		Title: strings.ToUpper(string(verb[:1])) + string(verb[1:]) + " " + node, Verb: "continue", Fields: fields,
		Line: func(v []string) string {
			request, _ := read(v)
			return d.Line(request)
		},
		Submit: func(v []string) ([]ui.Request, error) {
			request, err := read(v)
			return []ui.Request{request}, err
		},
	})
}
