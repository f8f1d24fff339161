package ask

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/admin/records/samples"
	"kdrill/cluster"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// ClientFor is the selection from which a new test client starts. The first field that is set decides; all may be empty.
type ClientFor struct {
	Client string // one of kdrill's, which the new one is like
	Group  string // for a consumer
	Topic  string // for a writer, or for the consumer of a group with several topics

	WantsConsumer bool // also without a group

	Record *records.Record // the form offers it as a sample
	Not    string          // why the selection allows no client
}

// defaultRate is slow enough to follow in a tail, and still shows an outage of a few seconds in each partition.
const defaultRate = 10

// ClientKey asks before it starts a test client.
func ClientKey(d contract.Data, of ClientFor) ui.Key {
	a, whyNot := proposeClient(&d, of)
	k := ui.Key{Keys: "+", Does: "start a test client: a writer or a consumer", Hint: "test client", Task: ui.Rehearsing}
	k.Not = cmp.Or(verbs.NoClients(&d), whyNot)
	k.Act = func() []ui.Request {
		options := clientOptions{data: d, proposed: a, selected: of.Record}
		if t, exists := topicOf(&d, a.Topic); exists && t.IsCompacted() && a.IsWriter && a.Sample == nil {
			options.proposed.Sample = &samples.Sample{} // compaction could delete test records, which would count as lost
			return options.read()
		}
		question := clientQuestion(&d, a, options.read)
		if of.Group != "" && of.Group != a.Group {
			question.Body = append(question.Body, ui.Styled(themes.Dim, "kdrill does not join "+of.Group+": it would take its records."))
		}
		return []ui.Request{ui.Ask{Overlay: question}}
	}
	return k
}

// MeasureKey is [verbs.MeasureKey] for the topic of a selection.
func MeasureKey(d contract.Data, of ClientFor) ui.Key {
	a, whyNot := proposeClient(&d, of)
	return verbs.MeasureKey(d, a.Topic, whyNot)
}

// proposeClient returns the client for a selection, or why there is none.
func proposeClient(d *contract.Data, of ClientFor) (_ measure.Addition, whyNot string) {
	if of.Not != "" {
		return measure.Addition{}, of.Not
	}
	n, _ := d.Node(of.Client)
	if like, isKnown := measure.AdditionLike(n); isKnown {
		return like, ""
	}

	group := cmp.Or(n.Group, of.Group)
	topic := cmp.Or(of.Topic, topicOfGroup(d, group))
	if topic == "" && group == "" {
		topic = busiestTopic(d)
	}
	t, exists := topicOf(d, topic)
	switch {
	case topic == "" && group != "":
		return measure.Addition{}, "no topic of group " + group + " is known"
	case topic == "":
		return measure.Addition{}, "there is no topic yet"
	case group != "" && findOwnConsumer(d, group, topic) != nil:
		return measure.Addition{Topic: topic, Group: group}, ""
	case group != "" || of.WantsConsumer:
		return measure.Addition{Topic: topic, Group: testGroup(d, topic)}, ""
	case exists && t.Internal:
		return measure.Addition{}, topic + " is an internal topic of Kafka"
	}
	return measure.Addition{Topic: topic, IsWriter: true, Rate: defaultRate}, ""
}

func topicOf(d *contract.Data, name string) (*admin.Topic, bool) {
	if d.Snapshot == nil {
		return nil, false
	}
	return d.Snapshot.Topic(name)
}

func groupOf(d *contract.Data, name string) (*admin.Group, bool) {
	if d.Snapshot == nil || name == "" {
		return nil, false
	}
	return d.Snapshot.Group(name)
}

// topicOfGroup returns a topic that a group reads, or "".
func topicOfGroup(d *contract.Data, group string) string {
	if n := findOwnConsumer(d, group, ""); n != nil {
		if like, isKnown := measure.AdditionLike(*n); isKnown {
			return like.Topic
		}
	}
	if g, exists := groupOf(d, group); exists && len(g.Partitions) > 0 {
		return g.Partitions[0].Topic
	}
	return ""
}

// busiestTopic returns a topic of the user, or "".
func busiestTopic(d *contract.Data) string {
	if d.Snapshot == nil {
		return ""
	}
	var busiest *admin.Topic
	for _, t := range d.Snapshot.Topics {
		isBusier := busiest == nil || t.PerSecond > busiest.PerSecond
		if isBusier && !t.Internal && !operate.IsInfrastructure(d.Snapshot, t.Name) {
			busiest = t
		}
	}
	return cmp.Or(busiest, &admin.Topic{}).Name
}

// findOwnConsumer returns one of kdrill's consumers in a group, or nil. With a topic, it must read that, as far as its topics are known.
func findOwnConsumer(d *contract.Data, group, topic string) *cluster.NodeStatus {
	if d.Status == nil || group == "" {
		return nil
	}
	i := slices.IndexFunc(d.Status.Nodes, func(n cluster.NodeStatus) bool {
		like, isKnown := measure.AdditionLike(n)
		mayRead := topic == "" || !isKnown || like.Topic == topic
		return n.Role == cluster.Measuring && n.Group == group && mayRead
	})
	if i < 0 {
		return nil
	}
	return &d.Status.Nodes[i]
}

// isTaken reports whether a group exists, and kdrill's consumers of a topic may not join it.
func isTaken(d *contract.Data, group, topic string) bool {
	_, exists := groupOf(d, group)
	return exists && findOwnConsumer(d, group, topic) == nil
}

func testGroup(d *contract.Data, topic string) string {
	name := measure.DefaultGroup(topic)
	for n := 2; isTaken(d, name, topic); n++ {
		name = fmt.Sprintf("%s-%d", measure.DefaultGroup(topic), n)
	}
	return name
}

// clientQuestion asks before a client starts. For a writer on another cluster than a local one, the user must type the topic.
func clientQuestion(d *contract.Data, a measure.Addition, openOptions func() []ui.Request) *ui.Confirm {
	question := &ui.Confirm{
		Title: "Start a consumer", Body: describeConsumer(d, a), Same: clientLine(d, a),
		Choices: []ui.Choice{{Name: "Start", Act: contract.AddClient(a)}},
		Other:   ui.Key{Keys: "e", Hint: "options", Own: true, Act: openOptions},
	}
	if a.IsWriter {
		question.Title = "Start a writer"
		question.Warnings = []ui.Caution{{Text: describeHarm(d, a.Topic)}}
		question.Body = describeWriter(d, a)
	} else if findOwnConsumer(d, a.Group, a.Topic) != nil {
		question.Title = "Add a member to " + a.Group
	}

	if d.IsLocal() || !a.IsWriter {
		question.PreferAction()
		return question
	}
	question.Type = a.Topic
	question.Choices[0].Danger = true
	question.Other.Keys = "tab" // a letter would be a part of the topic
	return question
}

// clientLine returns the command line, without a value that would fill the screen.
func clientLine(d *contract.Data, a measure.Addition) string {
	const maxValue = 60
	if a.Sample != nil && len(a.Sample.Value) > maxValue {
		a.Sample = new(*a.Sample)
		a.Sample.Value = "VALUE"
	}
	return ui.Clean(d.Line(a))
}

func labelled(label, text string) ui.Line {
	return ui.Styled(themes.Dim, ui.Fit(label, len("loss check  "), false)).Text(ui.Clean(text))
}

func describeWriter(d *contract.Data, a measure.Addition) []ui.Line {
	content := "test records"
	if a.Sample != nil {
		content = ui.Cut(ui.Clean(a.Sample.Value), 50, true)
	}
	return []ui.Line{
		labelled("topic", a.Topic),
		labelled("rate", fmt.Sprintf("%s/s", human.Count(int64(a.Rate)))),
		labelled("records", describeCount(d, a)),
		labelled("content", content),
		describeLossCheck(a),
	}
}

func describeLossCheck(a measure.Addition) ui.Line {
	if a.Sample != nil {
		return labelled("loss check", "no: sample records carry no sequence number")
	}
	return labelled("loss check", ui.Keyed("yes, when {W} stops the test clients"))
}

func describeHarm(d *contract.Data, topic string) string {
	harm := cmp.Or(operate.WriteWarning(d.Snapshot, topic), "The records stay in the topic.")
	return ui.Clean(harm + describeReaders(d, topic))
}

// describeReaders returns a sentence that begins with a space about the groups that receive a writer's records, or "" for none. The
// running ones come first, and the groups of test clients are left out.
func describeReaders(d *contract.Data, topic string) string {
	s := d.Snapshot
	if s == nil || s.GroupsAt.IsZero() {
		return " The groups that will read them are unknown."
	}
	var running, others []string
	for i := range s.Groups {
		g := &s.Groups[i]
		rows := g.Of(topic)
		switch own := findOwnConsumer(d, g.ID, topic); {
		case len(rows) == 0, own != nil && !own.Demo:
		case g.HasReadersIn(rows):
			running = append(running, g.ID)
		default:
			others = append(others, g.ID)
		}
	}

	const maxNames = 3
	text := ""
	if len(running) > 0 {
		text = " They will be read by " + human.Some(running, maxNames) + "."
	}
	if len(others) > 0 {
		text += " They may be read later by " + human.Some(others, maxNames) + "."
	}
	return text
}

func describeConsumer(d *contract.Data, a measure.Addition) []ui.Line {
	group, limit := a.Group+ui.Keyed(" (new; {W} deletes it)"), "none"
	if findOwnConsumer(d, a.Group, a.Topic) != nil {
		group = a.Group + ", which rebalances"
	}
	if a.Rate > 0 {
		limit = human.Count(int64(a.Rate)) + "/s"
	}
	return []ui.Line{
		labelled("topic", a.Topic),
		labelled("group", group),
		describeStart(d, a),
		labelled("rate limit", limit),
		labelled("records", describeCount(d, a)),
	}
}

func describeStart(d *contract.Data, a measure.Addition) ui.Line {
	start := "new records"
	if a.FromBeginning {
		start = "the beginning of the topic"
	}
	if findOwnConsumer(d, a.Group, a.Topic) != nil {
		start = "the group's committed offsets"
		if g, exists := groupOf(d, a.Group); exists && g.Lag > 0 {
			start += ", lag " + human.Count(g.Lag)
		}
	}
	return labelled("starts at", start)
}

func describeCount(d *contract.Data, a measure.Addition) string {
	const limit = ", at most " + measure.ConsoleLimitText
	switch n := findOwnConsumer(d, a.Group, a.Topic); {
	case n != nil && n.Demo:
		return "until the demo stops"
	case a.Count == 0:
		return "until stopped" + limit
	case !a.IsWriter:
		return human.Count(int64(a.Count)) + ", then stops" + limit
	}
	return human.Count(int64(a.Count)) + ", then stops"
}
