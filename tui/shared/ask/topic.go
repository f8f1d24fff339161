package ask

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"kdrill/admin/operate"
	"kdrill/admin/records/filter"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// TopicKeys are the keys for topics on every screen that lists them, except for [contract.MeasureKey].
func TopicKeys(d contract.Data, topics []string) []ui.Key {
	topic, none := ui.Only(topics, "topic")
	one := cmp.Or(d.Access.NoWrites, none)
	some, truncate := one, "empty the topic: truncate all its records, but keep it"
	if len(topics) > 1 {
		some, truncate = d.Access.NoWrites, "empty the marked topics: truncate all their records, but keep them"
	}
	empty := func() []ui.Request { return verbs.Truncate(topics) }
	copyRecords := func() []ui.Request { return CopyRecords(d, topic, "") }
	clone := func() []ui.Request { return Clone(d, topic) }
	return []ui.Key{
		{Does: truncate, Label: "truncate", Destroys: true, Task: ui.Changing, Not: some, Act: empty},
		{Does: "copy its records to another topic", Label: "copy to another topic", Task: ui.Changing, Not: one, Act: copyRecords},
		{Does: "clone: create a topic with the same configs", Label: "clone the topic", Task: ui.Changing, Not: one, Act: clone},
	}
}

// Clone opens a form to create a topic with the settings of another one.
func Clone(d contract.Data, topic string) []ui.Request {
	create := func(v form.Values) operate.CreateTopic {
		return operate.CreateTopic{Topic: v.Get("name"), Like: topic}
	}
	var dialog *form.Form
	dialog = form.New(form.Form{
		Title: "Create a topic like " + topic,
		Verb:  "preview",
		Fields: []form.Field{{
			Name: "name", Help: "copies partitions, replication factor and configs, but no records",
			Check: func(v string) error { return create(form.Values{"name": v}).Check() },
		}},
		Line: func(v form.Values) string {
			return d.Line(operate.CreateTopic{Topic: cmp.Or(v.Get("name"), "NAME"), Like: topic})
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			return []ui.Request{contract.Preview{Title: "Create a topic like " + topic, Verb: "Create", Of: create(v), Form: dialog}}, nil
		},
	})
	return []ui.Request{ui.Ask{Overlay: dialog}}
}

func checkCopyFilter(text string) error {
	if strings.TrimSpace(text) == "" {
		return nil
	}
	_, err := filter.ParseForWrite(text)
	return err
}

// CopyRecords opens a form to copy records of a topic.
func CopyRecords(d contract.Data, topic, filter string) []ui.Request {
	action := func(v form.Values) operate.CopyRecords {
		o := operate.CopyRecords{From: topic, To: v.Get("to topic"), Create: true}
		if strings.HasPrefix(o.To, ".") || strings.ContainsAny(o.To, `$("`) { // no topic has these characters
			o.To, o.Route = "", o.To
		}
		if v.Get("only") != "" {
			o.Filters = []string{v.Raw("only")}
		}
		return o
	}
	var dialog *form.Form
	dialog = form.New(form.Form{
		Title: "Copy the records of " + topic,
		Verb:  "preview",
		Fields: []form.Field{
			{
				Name: "to topic", Completions: TopicNames(d),
				Help:  "a topic, or a jq expression that returns it for each record: .customer.region",
				Check: func(v string) error { return action(form.Values{"to topic": v, "only": ""}).Check() },
			},
			{Name: "only", Value: filter, Placeholder: "all records", Help: "a filter, as in the list of records", Check: checkCopyFilter},
		},
		Line: func(v form.Values) string { return d.Line(action(v)) },
		Submit: func(v form.Values) ([]ui.Request, error) {
			return []ui.Request{contract.Preview{Title: "Copy the records of " + topic, Verb: "Copy", Of: action(v), Form: dialog}}, nil
		},
	})
	return []ui.Request{ui.Ask{Overlay: dialog}}
}

// whole parses a number of at least one.
func whole(what, text string) (int, error) {
	n, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil || n < 1 || n > 30000 {
		return 0, fmt.Errorf("%s: %q is not a number from 1 to 30000", what, text)
	}
	return n, nil
}

// AddPartitions opens a form to add partitions to a topic.
func AddPartitions(d contract.Data, topic string) []ui.Request {
	if d.Snapshot == nil {
		return nil
	}
	t, ok := d.Snapshot.Topic(topic)
	if !ok {
		return nil
	}
	read := func(v form.Values) (operate.AddPartitions, error) {
		o := operate.AddPartitions{Topic: topic}
		n, err := strconv.ParseInt(v.Get("new total"), 10, 32)
		if err != nil {
			return o, fmt.Errorf("%q is not a number of partitions", v.Raw("new total"))
		}
		o.Total = int32(n)
		_, err = o.Plan(d.Snapshot)
		return o, err
	}
	return verbs.AskIfPermitted(operate.AddPartitions{Topic: topic}, form.New(form.Form{
		Title: "Add partitions to " + topic,
		Verb:  "add",
		Fields: []form.Field{{
			Name: "new total", Value: strconv.Itoa(len(t.Partitions) + 1), Proposed: true, Width: form.NumberWidth,
			Note: "now " + strconv.Itoa(len(t.Partitions)), Help: "keys may move to other partitions",
			Check: func(v string) error { _, err := read(form.Values{"new total": v}); return err },
		}},
		Line: func(v form.Values) string {
			o, _ := read(v)
			return d.Line(o)
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			o, err := read(v)
			plan, _ := o.Plan(d.Snapshot) // read has reported its error
			preview := contract.Preview{Title: "Add partitions to " + topic, Verb: "Add", Of: o}
			if plan.Warning() != "" || operate.MayHaveStreams(d.Snapshot) { // the form has no room for warnings
				return []ui.Request{preview}, err
			}
			return []ui.Request{contract.Confirmed{Preview: preview, Plan: plan}}, err
		},
	}))
}
