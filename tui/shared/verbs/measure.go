package verbs

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/apps/library"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// IsMeasuring reports whether clients measure the effects of faults.
func IsMeasuring(d contract.Data) bool {
	return d.Status != nil &&
		slices.ContainsFunc(d.Status.Nodes, func(n cluster.NodeStatus) bool { return n.Role == cluster.Measuring && !n.Demo })
}

// MeasureKey is the second step of a measurement: it stops the test traffic, and checks for losses. Without such traffic, it starts a
// writer and a reader, which no footer offers. not says why there is no single topic.
func MeasureKey(d contract.Data, topic, not string) ui.Key {
	k := ui.Key{
		Keys: "W", Does: "measure waits and losses with a test writer and a reader", Label: "start a writer and reader",
		Task: ui.Rehearsing, Not: cmp.Or(d.Access.NoWrites, not),
	}
	if IsMeasuring(d) {
		k.Does, k.Label = "stop the test clients, and check for lost records", "stop clients, check losses"
		k.Hint, k.Not = "check losses", d.Access.NoWrites
	}
	k.Act = func() []ui.Request { return AskMeasure(d, topic) }
	return k
}

// AskMeasure asks before it starts clients that measure. If such clients are running, it asks before it stops them.
func AskMeasure(d contract.Data, topic string) []ui.Request {
	stop := contract.Measure{Stop: true}
	question := &ui.Confirm{
		Title: "Stop the test clients", Same: d.Line(stop), Choices: []ui.Choice{{Name: "Stop", Act: stop}},
		Body: append([]ui.Line{ui.Plain("Then reports their waits, and any lost test records.")}, describeCleanup(d)...),
	}
	isLocal := d.Status != nil && d.Status.Attached == nil
	if !IsMeasuring(d) {
		question = askStart(d, contract.Measure{Topic: topic, OnTopic: isLocal && isUnused(d.Snapshot, topic)})
	}
	if !IsMeasuring(d) && d.LastResult != nil {
		question.Choices = append(question.Choices, ui.Choice{Name: "Last result", Act: ui.Ask{Overlay: d.LastResult}})
	}
	if isLocal {
		question.PreferAction()
	}
	return []ui.Request{ui.Ask{Overlay: question}}
}

// MayBeEmpty reports whether the offsets of a local topic are still unknown. They decide on which topic clients measure.
func MayBeEmpty(d *contract.Data, topic string) bool {
	if !d.IsLocal() || d.Snapshot == nil || IsMeasuring(*d) {
		return false
	}
	t, exists := d.Snapshot.Topic(topic)
	return !exists || t.Totals().Records < 0
}

// isUnused reports whether a topic is known to be empty, and has no readers.
func isUnused(s *admin.Snapshot, topic string) bool {
	if s == nil {
		return false
	}
	t, exists := s.Topic(topic)
	if !exists {
		return false
	}
	_, isRead := s.LagsByTopic()[topic]
	return !t.Internal && !operate.IsInfrastructure(s, topic) && !isRead && t.Totals().Records == 0
}

// clientLimit is the line of a question that says when the console's clients end.
func clientLimit() ui.Line {
	return ui.Styled(themes.Dim, "Test clients stop after "+measure.ConsoleLimitText+ui.Keyed(", or with {W}."))
}

// describeCleanup names all topics and groups that are deleted with the test clients.
func describeCleanup(d contract.Data) (lines []ui.Line) {
	topics, groups := findDeleted(d)
	if len(topics) > 0 {
		lines = append(lines, ui.Plain("Deletes the test "+nameAll("topic", topics)+"."))
	}
	if len(groups) > 0 {
		lines = append(lines, ui.Plain("Deletes the "+nameAll("group", groups)+", unless another consumer uses "+pronounFor(groups)+"."))
	}
	if lines == nil {
		return []ui.Line{ui.Plain("Deletes no topic and no group.")}
	}
	return append(lines, ui.Plain("All other topics and groups stay."))
}

func findDeleted(d contract.Data) (topics, groups []string) {
	for _, n := range cmp.Or(d.Status, &cluster.Status{}).Nodes {
		if n.Role != cluster.Measuring || n.Demo {
			continue
		}
		if n.Traffic.Twins != "" {
			topics = append(topics, strings.Split(n.Traffic.Twins, ",")...)
		}
		if n.Group != "" && !n.Traffic.KeepsGroup {
			groups = append(groups, n.Group)
		}
	}
	slices.Sort(topics)
	slices.Sort(groups)
	return slices.Compact(topics), slices.Compact(groups)
}

func nameAll(noun string, names []string) string {
	if len(names) > 1 {
		noun += "s"
	}
	return ui.Clean(noun + " " + human.And(names))
}

func pronounFor(names []string) string {
	if len(names) > 1 {
		return "them"
	}
	return "it"
}

func askStart(d contract.Data, start contract.Measure) *ui.Confirm {
	partitions := 0
	if t, exists := cmp.Or(d.Snapshot, &admin.Snapshot{}).Topic(start.Topic); exists {
		partitions = len(t.Partitions)
	}
	question := &ui.Confirm{
		Title: "Measure how faults affect clients of " + start.Topic, Same: d.Line(start),
		Choices: []ui.Choice{{Name: "Start", Act: start}},
		Body: []ui.Line{
			ui.Plain("Starts a writer and a reader on a new topic, " + measure.Twin(start.Topic) + "."),
			ui.Styled(themes.Dim, "replicas  ").Text("on the same brokers as " + start.Topic),
			ui.Styled(themes.Dim, "rate      ").Text(measure.DescribeDefaultRate(partitions)),
			ui.Styled(themes.Dim, "timeouts  ").Text("the " + library.Imitated()[0].Title + " client's defaults"),
			clientLimit(),
		},
	}
	if start.OnTopic {
		question.Body[0] = ui.Plain("Starts a writer and a reader on " + start.Topic + ".")
		question.Body[1] = ui.Styled(themes.Dim, "records   ").Text("stay in the topic")
	}
	return question
}
