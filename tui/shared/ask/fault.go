package ask

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/impact"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// MarkKey records a fault of a node, or its end while the fault is open. none is the reason if there is no node here.
func MarkKey(d contract.Data, node, none string) ui.Key {
	k := ui.Key{Keys: "M", Does: "record a fault caused outside kdrill", Label: "record an outside fault", Task: ui.Rehearsing}
	k.Act = func() []ui.Request { return []ui.Request{ui.Ask{Overlay: markForm(node)}} }
	if node == "" {
		k.Not = none
	}
	isOpen := func(t *failure.Target) bool { return t.Node() == node && t.IsOpen() && impact.IsMarked(t) }
	if d.Status != nil && slices.ContainsFunc(failure.TargetsOf(d.Status.LatestFaults), isOpen) {
		k.Does, k.Act = "record the end of the fault", func() []ui.Request { return []ui.Request{contract.Mark{Node: node, Over: true}} }
	}
	return k
}

// markForm asks what happened to a node.
func markForm(node string) *form.Form {
	read := func(v form.Values) contract.Mark { return contract.Mark{Node: node, What: v.Raw("what")} }
	return form.New(form.Form{
		Title: "What happened to " + node + "?", Verb: "record",
		Fields: []form.Field{{
			Name: "what", Help: "a short description, such as: pulled the plug. This starts the recovery time and changes nothing.",
			Check: func(text string) error {
				if text == "" {
					return errors.New("the description is missing")
				}
				return nil
			},
		}},
		Line: func(v form.Values) string {
			return contract.Mark{Node: node, What: cmp.Or(v.Raw("what"), "WHAT")}.Line().String()
		},
		Submit: func(v form.Values) ([]ui.Request, error) { return []ui.Request{read(v)}, nil },
	})
}

// amounts has the field for each fault with a degree.
var amounts = map[cluster.Verb]form.Field{
	cluster.Slow:     {Label: "by", Value: "100ms", Help: "the delay, such as 100ms or 2s"},
	cluster.Throttle: {Label: "to, per second", Value: "1MB", Help: "a size, such as 100kB or 1MB"},
	cluster.Starve:   {Label: "share", Value: "10%", Help: "the share of the time in which the node runs"},
}

// Extent returns the form for the extent of a fault. It parses the values like a command line.
func Extent(d contract.Data, r contract.AskExtent) *form.Form {
	f := fault.Of(r.Verb)
	others := form.Field{
		Name: "others", Hidden: !f.Links(), Placeholder: "all", Completions: nodeNames(d),
		Help: "brokers, coordinators (ZooKeeper nodes) or node names. Add --one-way for only what it sends",
	}
	amount, hasAmount := amounts[r.Verb]
	amount.Name = "amount"
	amount.Hidden = !hasAmount
	amount.Proposed = true
	amount.Width = form.QuantityWidth

	read := func(v form.Values) (cluster.Order, error) {
		words := strings.Fields(v.Get("others") + " " + v.Get("amount"))
		nodes, extent, err := f.Read(append([]string{r.Node}, words...))
		if err == nil && len(nodes) != 1 {
			err = fmt.Errorf("%q is not understood", strings.Join(words, " "))
		}
		return cluster.Order{Verb: r.Verb, Nodes: []string{r.Node}, Extent: extent}, err
	}
	return form.New(form.Form{
		Title: strings.ToUpper(string(r.Verb[:1])) + string(r.Verb[1:]) + " " + r.Node, Verb: "continue",
		Fields: []form.Field{others, amount},
		Line: func(v form.Values) string {
			request, _ := read(v)
			return d.Line(request)
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			request, err := read(v)
			return []ui.Request{request}, err
		},
	})
}
