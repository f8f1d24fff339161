package manage

import (
	"cmp"
	"errors"
	"strings"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/tui/contract"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

var brokerConfigs = Kind{
	Name: contract.BrokerScreen, Title: "Configs", Does: "configs of a broker",
	Empty:   "No value is set for all brokers. Press {n} to set one.",
	Example: "broker-1", Parent: contract.NodesScreen,
	Page: func(arg string) inspect.Page { return inspect.BrokerConfigs{Broker: brokerID(arg), All: true} },
	Keys: brokerConfigKeys,
}

// brokerID returns the ID in the name of a node.
func brokerID(node string) string { return strings.TrimPrefix(node, "broker-") }

func brokerConfigKeys(s Selection) []ui.Key {
	of := operate.AlterConfigs{Broker: brokerID(s.Arg)}
	own := kclient.SourceThisBroker
	if of.Broker == kclient.AllBrokers {
		own = kclient.SourceAllBrokers
	}
	writes := s.Data.Access.NoWrites
	edit, unset := cmp.Or(writes, s.None), cmp.Or(writes, s.None)
	var e kclient.ConfigEntry
	if s.Row != nil {
		e, _ = s.Row.Value.(kclient.ConfigEntry)
		if _, set := e.From(own); !set {
			unset = cmp.Or(unset, e.Name+" is not set for "+own)
		}
		if e.UpdateMode == kclient.ReadOnly {
			edit = cmp.Or(edit, e.Name+" can only be changed in the broker's file, with a restart")
		}
	}
	return []ui.Key{
		{
			Keys: "e enter", Does: "edit the config", Task: ui.Changing, Hint: "edit", Not: edit,
			Act: func() []ui.Request { return ask.EditConfig(s.Data, of, e) },
		},
		{
			Keys: "u", Does: "reset the config, so that the file or the default applies", Task: ui.Changing, Hint: "reset", Not: unset,
			Act: func() []ui.Request { return verbs.UnsetConfigs(of, []string{e.Name}) },
		},
		{
			Keys: "n", Does: "add a config by its name", Label: "add a config", Task: ui.Changing, Hint: "new", Not: writes,
			Act: func() []ui.Request { return newBrokerConfig(s.Data, of) },
		},
	}
}

// newBrokerConfig opens a form for a config that the list does not have, such as one with the prefix of a listener.
func newBrokerConfig(d contract.Data, of operate.AlterConfigs) []ui.Request {
	alter := func(v form.Values) operate.AlterConfigs {
		of.Set = map[string]string{v.Get("config"): v.Get("value")}
		return of
	}
	var dialog *form.Form
	dialog = form.New(form.Form{
		Title: "Set a config of " + of.Owner(),
		Verb:  "preview",
		Fields: []form.Field{
			{Name: "config", Completions: ask.BrokerConfigNames(), Help: "such as log.retention.ms", Check: func(v string) error {
				if strings.TrimSpace(v) == "" {
					return errors.New("write the name of a config")
				}
				return nil
			}},
			{Name: "value", Required: true, Help: "with a unit, such as 7d or 1GiB, if the config has one"},
		},
		OnChange: func(f *form.Form, _ string) []ui.Request {
			name := f.Values().Get("config")
			f.Field("value").Secret = operate.IsSecretConfig(name)
			f.Field("value").Completions = ask.ConfigChoices(name)
			return nil
		},
		Line: func(v form.Values) string { return d.Line(alter(v)) },
		Submit: func(v form.Values) ([]ui.Request, error) {
			return []ui.Request{contract.Preview{Title: "Set a config of " + of.Owner(), Verb: "Set", Of: alter(v), Form: dialog}}, nil
		},
	})
	return verbs.AskIfPermitted(of, dialog)
}
