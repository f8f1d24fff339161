package verbs

import (
	"cmp"
	"slices"

	"kdrill/cluster"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// DemoKey returns the action that starts the demo, or removes it, after a question.
func DemoKey(d contract.Data) ui.Key {
	k := ui.Key{Does: "start a small shop with a problem to find, or remove it", Label: "start or remove the demo", Task: ui.Changing}
	if d.Status == nil || d.Status.Attached != nil {
		k.Not = "the demo runs only on clusters that kdrill started"
	}
	k.Not = cmp.Or(k.Not, d.Access.NoWrites)
	k.Act = func() []ui.Request {
		action, title, verb := contract.Demo{}, "Start the demo shop", "Start"
		text := "Four processes turn orders into payments and shipments, in three new topics. " +
			"One process gets stuck: find it, and repair it. To remove the shop, type :demo again."
		if slices.ContainsFunc(d.Status.Nodes, func(n cluster.NodeStatus) bool { return n.Demo }) {
			action, title, verb = contract.Demo{Stop: true}, "Remove the demo shop", "Remove"
			text = "Its processes stop. Its three topics are deleted with all records, and so are its groups."
		}
		question := &ui.Confirm{
			Title: title, Body: ui.Wrap(themes.Text, text, 54), Same: d.Line(action),
			Choices: []ui.Choice{{Name: verb, Act: action, Danger: action.Stop}},
		}
		if !action.Stop {
			question.PreferAction()
		}
		return []ui.Request{ui.Ask{Overlay: question}}
	}
	return k
}
