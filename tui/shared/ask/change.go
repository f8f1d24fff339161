package ask

import (
	"cmp"
	"errors"
	"strings"

	"kdrill/cluster"
	"kdrill/internal/secret"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// ChangeKeys restart nodes with another setting or engine. Only the menu offers them. none is the reason if there is no node.
func ChangeKeys(d contract.Data, nodes []string, none string) []ui.Key {
	var noChange, noEngine string
	for _, name := range nodes {
		n, isKnown := d.Node(name)
		if !isKnown || n.IsRemote() || !n.Role.Member() {
			noChange = "only for brokers, controllers and ZooKeeper nodes that kdrill started"
		}
		if !cluster.IsApache(n.Engine) {
			noEngine = "only for nodes that run Apache Kafka"
		}
	}
	if len(nodes) == 0 || nodes[0] == "" {
		noChange = none
	}
	noChange = cmp.Or(d.Access.NoFaults, noChange)
	open := func(newForm func(contract.Data, []string) *form.Form) func() []ui.Request {
		return func() []ui.Request { return []ui.Request{ui.Ask{Overlay: newForm(d, nodes)}} }
	}
	return []ui.Key{
		{Does: "restart with a changed config", Task: ui.Rehearsing, Not: noChange, Act: open(settingForm)},
		{Does: "restart with another version of Kafka", Task: ui.Rehearsing, Not: cmp.Or(noChange, noEngine), Act: open(engineForm)},
	}
}

func settingForm(d contract.Data, nodes []string) *form.Form {
	fields := []form.Field{
		{Name: "config", Help: "its name in the node's file, such as message.max.bytes"},
		{Name: "value", Required: true, Placeholder: "remove the config", Help: "the new value; empty: remove the config"},
	}
	hideSecret := func(f *form.Form, _ string) []ui.Request {
		f.Field("value").Secret = secret.IsName(f.Field("config").Text())
		return nil
	}
	spec := form.Form{Title: "Restart with another config", Fields: fields, OnChange: hideSecret}
	return changeForm(d, spec, nodes, func(v form.Values) (cluster.Change, error) {
		switch name := v.Get("config"); {
		case name == "":
			return cluster.Change{}, errors.New("name the config")
		case v.Raw("value") == "" && !strings.Contains(name, "="):
			return cluster.ParseChange("", nil, []string{name})
		case v.Raw("value") == "":
			return cluster.ParseChange("", []string{name}, nil)
		default:
			return cluster.ParseChange("", []string{name + "=" + v.Raw("value")}, nil)
		}
	})
}

func engineForm(d contract.Data, nodes []string) *form.Form {
	const help = "a name from kdrill engine list, such as apache-4.4.0; apache is the newest one"
	fields := []form.Field{{Name: "engine", Value: "apache", Proposed: true, Help: help}}
	spec := form.Form{Title: "Restart with another version of Kafka", Fields: fields}
	return changeForm(d, spec, nodes, func(v form.Values) (cluster.Change, error) {
		if c := (cluster.Change{Engine: v.Get("engine")}); !c.IsZero() {
			return c, nil
		}
		return cluster.Change{}, errors.New("name the engine")
	})
}

// changeForm adds a field for the nodes to the form for a change.
func changeForm(d contract.Data, spec form.Form, nodes []string, parse func(form.Values) (cluster.Change, error)) *form.Form {
	read := func(v form.Values) (cluster.Order, error) {
		change, err := parse(v)
		words := strings.Fields(v.Get("nodes"))
		if err == nil && len(words) == 0 {
			err = errors.New("name at least one node")
		}
		return cluster.Order{Verb: cluster.Restart, Words: words, Change: change}, err
	}

	spec.Verb = "continue"
	spec.Fields = append(spec.Fields, form.Field{
		Name: "nodes", Value: strings.Join(nodes, " "), Proposed: true, Completions: nodeNames(d),
		Help: "names or roles, in the order of their restarts, such as: coordinators brokers",
	})
	spec.Line = func(v form.Values) string {
		order, _ := read(v)
		return d.Line(order)
	}
	spec.Submit = func(v form.Values) ([]ui.Request, error) {
		order, err := read(v)
		return []ui.Request{order}, err
	}
	return form.New(spec)
}
