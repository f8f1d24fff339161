package ui

import (
	"cmp"
	"slices"

	"kdrill/admin/waits"
	"kdrill/cluster"
)

// measuring reports whether clients measure the effects of faults.
func measuring(d Data) bool {
	return d.Status != nil && slices.ContainsFunc(d.Status.Nodes, func(n cluster.NodeStatus) bool { return n.Role == cluster.Measuring })
}

// MeasureKey starts clients that measure on a twin of a topic, or stops them. not says why there is no single topic.
func MeasureKey(d Data, topic, not string) Key {
	k := Key{Keys: "W", Does: "measure how faults affect its clients, or stop and see the verdict", Hint: "measure", Task: Rehearsing, Not: cmp.Or(d.Access.NoWrites, not)}
	if measuring(d) {
		k.Hint, k.Not = "verdict", d.Access.NoWrites
	}
	k.Act = func() []Request { return AskMeasure(d, topic) }
	return k
}

// AskMeasure asks before it starts clients that measure on a twin of a topic. If such clients are running, it asks before it stops them.
func AskMeasure(d Data, topic string) []Request {
	if measuring(d) {
		stop := Measure{Stop: true}
		return []Request{Ask{&Confirm{
			Title: "Stop the measuring clients", Same: d.Line(stop), Choices: []Choice{{Name: "Stop", Act: stop}},
			Body: []Line{Plain("kdrill reads their records back, and reports interruptions and lost records."), Plain("Their topic and their group are deleted.")},
		}}}
	}
	start := Measure{Topic: topic}
	choices := []Choice{{Name: "Start", Act: start}}
	for _, l := range waits.Imitated()[1:] {
		choices = append(choices, Choice{Name: "Like " + l.Title, Act: Measure{Topic: topic, Like: l.Name}})
	}
	return []Request{Ask{&Confirm{
		Title: "Measure how faults affect clients of " + topic, Same: d.Line(start), Choices: choices,
		Body: []Line{
			Plain("A writer and a reader start on a new topic, " + topic + ".kdrill:"), Plain("with the same partitions on the same brokers. W stops them."),
			Plain("They wait as long as clients of " + waits.Imitated()[0].Title + ", or of another library."),
		},
	}}}
}
