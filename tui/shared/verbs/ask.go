package verbs

import (
	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// NoNode returns why kdrill cannot read the log of a node, empty if it can.
func NoNode(d contract.Data, node string) string {
	switch _, known := d.Node(node); {
	case node == "":
		return "there is no node yet"
	case !known:
		return "kdrill did not start " + node + ", so it cannot read its log"
	}
	return ""
}

// Truncate asks before it deletes the records of topics. The user must type the name of the topic, or how many there are.
func Truncate(topics []string) []ui.Request {
	what := several(topics, "topic")
	return []ui.Request{contract.Preview{
		Title: "Delete the records of " + what, Verb: "Delete", Of: operate.TruncateTopics{Topics: topics},
		Type: what,
	}}
}

// several returns the name of a single thing, or the number of things.
func several(names []string, what string) string {
	if len(names) == 1 {
		return names[0]
	}
	return human.Plural(len(names), what)
}

// DropTopics asks before it deletes topics. The user must type the name of the topic, or how many there are.
func DropTopics(names []string) []ui.Request {
	if len(names) == 0 {
		return nil
	}
	what := several(names, "topic")
	title := "Delete " + what
	if len(names) == 1 {
		title = "Delete the topic " + what
	}
	return []ui.Request{contract.Preview{Title: title, Verb: "Delete", Of: operate.DeleteTopics{Topics: names}, Type: what}}
}

// AskElect asks before it elects the preferred leaders of partitions, or of all partitions if none is named.
func AskElect(partitions []admin.TopicPartition) []ui.Request {
	what := "every partition"
	if len(partitions) == 1 {
		what = partitions[0].String()
	} else if len(partitions) > 1 {
		what = human.Plural(len(partitions), "partition") + " of " + partitions[0].Topic
		if last := partitions[len(partitions)-1].Topic; last != partitions[0].Topic {
			what = human.Plural(len(partitions), "partition") + " of the marked topics"
		}
	}
	return []ui.Request{contract.Preview{
		Title: "Elect the preferred leader of " + what, Verb: "Elect", Of: operate.Elect{Partitions: partitions},
		Needless: "Nothing would change: the preferred replicas already lead, or are not in sync.",
	}}
}

// AskElectUnclean asks before offline partitions of a topic get leaders that are not in sync.
func AskElectUnclean(partitions []admin.TopicPartition) []ui.Request {
	if len(partitions) == 0 { // the operation would be for all topics
		return nil
	}
	return []ui.Request{contract.Preview{
		Title: "Lose records of " + partitions[0].Topic + " to get a leader", Verb: "Elect", Type: partitions[0].Topic,
		Of: operate.ElectUnclean{Partitions: partitions}, Needless: "Nothing would change: the partitions have leaders.",
	}}
}

// UnsetConfigs asks before it removes configs, so that other values apply.
func UnsetConfigs(of operate.AlterConfigs, names []string) []ui.Request {
	of.Unset = names
	return []ui.Request{contract.Preview{Title: "Unset " + several(names, "config") + " of " + of.Owner(), Verb: "Unset", Of: of}}
}

// DropGroups asks before it deletes groups.
func DropGroups(names []string) []ui.Request {
	return []ui.Request{contract.Preview{
		Title: "Delete " + human.Plural(len(names), "group"), Verb: "Delete",
		Of: operate.DeleteGroups{Groups: names},
	}}
}

// AskIfPermitted opens the form or the question for an operation, unless the user lacks the permission.
func AskIfPermitted(o operate.Operation, overlay ui.Overlay) []ui.Request {
	return []ui.Request{contract.IfPermitted{Operation: o, Then: ui.Ask{Overlay: overlay}}}
}
