package ask

import (
	"cmp"
	"errors"
	"strings"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// ConfigureTopics opens the configs of one topic with their values, or a form to set or revert one config of several.
func ConfigureTopics(d contract.Data, topics []string) []ui.Request {
	if len(topics) == 1 {
		return ui.InOrder(ui.Open{Screen: contract.TopicScreen, Arg: topics[0]}, ui.Press{Key: "v"})
	}

	owner := human.Plural(len(topics), "topic")
	dialog := form.New(form.Form{
		Title: "Config of " + owner, Verb: "preview",
		Fields: []form.Field{
			{Name: "config", Completions: kclient.TopicConfigNames(), Help: "its name, such as retention.ms", Check: checkConfigName},
			{
				Name: "value", Required: true, Placeholder: "reset to the broker's value",
				Help: "Times and sizes take a unit, such as 7d or 1GiB.",
			},
		},
		OnChange: func(f *form.Form, _ string) []ui.Request {
			name, value := f.Values().Get("config"), f.Field("value")
			value.Completions = configChoices[name]
			value.Secret = operate.IsSecretConfig(name)
			value.Check = func(text string) error { return checkConfigValue(name, strings.TrimSpace(text)) }
			return nil
		},
		Line: func(v form.Values) string {
			if v.Get("config") == "" {
				return d.Line(alterTopics(topics, "NAME", cmp.Or(v.Get("value"), "VALUE")))
			}
			return d.Line(alterTopics(topics, v.Get("config"), v.Get("value")))
		},
	})
	dialog.Submit = func(v form.Values) ([]ui.Request, error) {
		name := v.Get("config")
		preview := contract.Preview{Title: "Change " + name + " of " + owner, Verb: "Change", Form: dialog}
		preview.Of = alterTopics(topics, name, v.Get("value"))
		return []ui.Request{preview}, nil
	}
	return []ui.Request{ui.Ask{Overlay: dialog}}
}

// alterTopics returns the operation that sets a config, or reverts it for an empty value.
func alterTopics(topics []string, name, value string) operate.Operation {
	if value == "" {
		return operate.AlterTopics{Topics: topics, Unset: []string{name}}
	}
	return operate.AlterTopics{Topics: topics, Set: map[string]string{name: value}}
}

func checkConfigName(text string) error {
	name := strings.TrimSpace(text)
	switch {
	case name == "":
		return errors.New("name the config, such as retention.ms")
	case strings.ContainsAny(name, "= "):
		return errors.New("type only the name here, and the value below")
	}
	return checkSpelling(name)
}

func checkConfigValue(name, value string) error {
	if value == "" || checkConfigName(name) != nil { // the field of the name reports that
		return nil
	}
	return checkConfig(name, value)
}
