package parts

import (
	"errors"
	"slices"

	"kdrill/cluster/recovery"
	"kdrill/internal/shell"
	"kdrill/tui/ui"
)

// Mark records a fault that kdrill did not cause, or its end. It changes nothing.
type Mark struct {
	Node string
	What string
	Over bool
}

// Line implements Action.
func (m Mark) Line() shell.Line {
	if m.Over {
		return shell.Command("kdrill mark", m.Node).Add("--over")
	}
	return shell.Command("kdrill mark", m.Node, m.What)
}

// MarkKey records a fault of a node, or its end while the fault is open. none is the reason if there is no node here.
func MarkKey(d Data, node, none string) ui.Key {
	k := ui.Key{Keys: "M", Does: "record a fault of the node that kdrill did not cause", Task: ui.Rehearsing, Act: func() []ui.Request { return []ui.Request{ui.Ask{Overlay: AskMark(node)}} }}
	if node == "" {
		k.Not = none
	}
	if slices.ContainsFunc(recovery.Clocks(d.Status), func(c recovery.Clock) bool { return c.Fault.Subject == node && c.Open() && c.Marked() }) {
		k.Does, k.Act = "record the end of the fault", func() []ui.Request { return []ui.Request{Mark{Node: node, Over: true}} }
	}
	return k
}

// AskMark opens a form to describe what happened to a node.
func AskMark(node string) *ui.Form {
	return ui.NewForm(ui.Form{
		Title: "What happened to " + node + "?",
		Fields: []ui.Field{{Name: "what", Help: "a short description, such as: pulled the plug. This starts the recovery time and changes nothing.", Check: func(value string) error {
			if value == "" {
				return errors.New("the description is missing")
			}
			return nil
		}}},
		Verb: "record",
		Line: func(values []string) string { return Mark{Node: node, What: values[0]}.Line().String() },
		Submit: func(values []string) ([]ui.Request, error) {
			return []ui.Request{Mark{Node: node, What: values[0]}}, nil
		},
	})
}
