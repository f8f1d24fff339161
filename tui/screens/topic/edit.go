package topic

import (
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

func (s *Screen) configKeys() []ui.Key {
	name := s.configs.Selection()
	not := s.data.Access.NoWrites
	if not == "" && name == "" {
		not = "no config is selected"
	}
	unset := not
	if e, ok := s.entry(name); unset == "" && ok && e.Source != "topic" {
		unset = name + " is not set by the topic"
	}
	return []ui.Key{
		{Keys: "e enter", Does: "edit the config", Task: ui.Changing, Hint: "edit", Not: not, Act: s.edit},
		{
			Keys: "u", Does: "reset the config to the broker's value", Task: ui.Changing, Hint: "reset", Not: unset,
			Act: func() []ui.Request {
				return verbs.UnsetConfigs(operate.AlterConfigs{Topic: s.name}, []string{name})
			},
		},
	}
}

func (s *Screen) entry(name string) (kclient.ConfigEntry, bool) {
	for _, e := range s.entries {
		if e.Name == name {
			return e, true
		}
	}
	return kclient.ConfigEntry{}, false
}

// edit opens a form for a new value.
func (s *Screen) edit() []ui.Request {
	e, ok := s.entry(s.configs.Selection())
	if !ok {
		return nil
	}
	return ask.EditConfig(s.data, operate.AlterConfigs{Topic: s.name}, e)
}
