package ask

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin/operate"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// CopyOffsetsKey creates a group with the offsets of another one. none is the reason if no single group is chosen.
func CopyOffsetsKey(d contract.Data, source, none string) ui.Key {
	return ui.Key{
		Keys: "n", Does: "create a group with a copy of its offsets",
		Label: "copy to a new group", Task: ui.Changing, Not: cmp.Or(d.Access.NoWrites, none),
		Act: func() []ui.Request { return []ui.Request{ui.Ask{Overlay: copyOffsetsForm(d, source)}} },
	}
}

func copyOffsetsForm(d contract.Data, source string) *form.Form {
	read := func(v form.Values) (o operate.ResetOffsets, err error) {
		o = operate.ResetOffsets{Groups: []string{cmp.Or(v.Get("new group"), "NAME")}, OnlyNew: true}
		if o.To, err = operate.NewTarget(operate.ToGroup, source, d.Now); err != nil {
			return o, err
		}
		o.Only, err = places(v.Get("topics"))
		return o, err
	}

	dialog := form.New(form.Form{
		Title: "Copy the offsets of " + source, Verb: "preview",
		Fields: []form.Field{
			{
				Name: "new group", Help: "Its consumers begin at the copied offsets.",
				Check: func(text string) error { return checkNewGroup(d, strings.TrimSpace(text)) },
			},
			placesField(d),
		},
		Line: func(v form.Values) string {
			o, _ := read(v) // the fields report the error
			return d.Line(o)
		},
	})
	dialog.Submit = func(v form.Values) ([]ui.Request, error) {
		o, err := read(v)
		return []ui.Request{contract.Preview{Title: "Copy the offsets of " + source, Verb: "Copy", Of: o, Form: dialog}}, err
	}
	return dialog
}

func checkNewGroup(d contract.Data, name string) error {
	switch {
	case name == "":
		return errors.New("name the new group")
	case slices.Contains(GroupNames(d), name):
		return fmt.Errorf("there is already a group %s: choose another name, or select it and press %s", name, ui.KeyFor("e"))
	}
	return nil
}
