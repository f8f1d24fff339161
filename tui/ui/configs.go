package ui

import (
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
)

// EditConfig opens a form for a new value of a config. of says what has the config.
func EditConfig(d Data, of operate.AlterConfigs, e kclient.ConfigEntry) []Request {
	owner := of.Owner()
	alter := func(v []string) operate.AlterConfigs {
		of.Set = map[string]string{e.Name: strings.TrimSpace(v[0])}
		return of
	}
	var form *Form
	form = NewForm(Form{
		Title: "Config of " + owner,
		Verb:  "preview",
		Fields: []Field{{Name: e.Name, Value: admin.ConfigWords(e.Name, e.Value), Proposed: true, Help: Cut(e.Doc, 240, true), Check: func(v string) error {
			_, err := admin.ParseConfig(e.Name, v)
			return err
		}}},
		Line: func(v []string) string { return d.Line(alter(v)) },
		Submit: func(v []string) ([]Request, error) {
			return []Request{Preview{Title: "Change a config of " + owner, Verb: "Change", Of: alter(v), Form: form}}, nil
		},
	})
	return []Request{Ask{Overlay: form}}
}

// UnsetConfigs asks before it removes configs, so that other values apply.
func UnsetConfigs(of operate.AlterConfigs, names []string) []Request {
	of.Unset = names
	return []Request{Preview{Title: "Unset " + several(names, "config") + " of " + of.Owner(), Verb: "Unset", Of: of}}
}
