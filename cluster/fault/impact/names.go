package impact

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/failure"
	"kdrill/admin/selector"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/source"
	"kdrill/internal/human"
)

// What returns the nodes of a fault, and what has happened to them: "broker-2 killed".
func What(f *failure.Fault) string {
	e := f.Main().Event
	switch {
	case e.Subject == admin.Applications:
		if injected, err := apps.ParseFault(strings.Fields(e.Faulted().Extent)); err == nil {
			return injected.String()
		}
		return "fail " + e.Faulted().Extent
	case IsMarked(f.Main()):
		return Subject(f) + ": " + e.Faulted().Text
	}
	return Subject(f) + " " + KindOf(f.Main()).Became(fault.Reach(Subject(f), fault.ExtentOf(e)))
}

// Subject names the nodes of a fault: one node, the rack or host that the user has named, or their number.
func Subject(f *failure.Fault) string {
	if len(f.Targets) == 1 {
		return f.Main().Node()
	}
	return cmp.Or(selector.NameDomain(f.Main().Event.Faulted().AllNodes), NameNodes(f.Nodes()))
}

// NameNodes returns the name of one node, or the number of several.
func NameNodes(nodes []string) string {
	role, _, _ := strings.Cut(nodes[0], "-")
	switch {
	case len(nodes) == 1:
		return nodes[0]
	case slices.ContainsFunc(nodes, func(name string) bool { return !strings.HasPrefix(name, role+"-") }):
		role = "node"
	case role == string(cluster.Coordinator):
		role = "ZooKeeper node"
	}
	return human.Plural(len(nodes), role)
}

var briefSymptoms = map[string]string{source.Silent: "silent", source.Stuck: "stuck"}

// namesOf returns the names of a fault for a headline, the longest first.
func namesOf(f *failure.Fault) []string {
	t, subject := f.Main(), Subject(f)
	names := []string{What(f)}
	switch kind := KindOf(t); {
	case source.IsSymptom(&t.Event) && t.Event.Faulted().Text == source.Left: // timelines and JSON keep that text
		return []string{subject + " went down", subject + " down"}
	case source.IsSymptom(&t.Event):
		return []string{subject + " " + t.Event.Faulted().Text, subject + " " + briefSymptoms[t.Event.Faulted().Text]}
	case IsMarked(t): // its note may be long
		return []string{subject + " (" + t.Event.Faulted().Text + ")", subject}
	case t.Event.Faulted().Turn > 0 && len(f.Targets) > 1:
		return []string{What(f) + " in turn", What(f)}
	case kind.Verb == cluster.PauseReplication:
		return []string{What(f), subject + " " + kind.Past, subject + " paused"}
	case kind.Verb == cluster.Cut && !fault.ExtentOf(t.Event).OneWay:
		names = append(names, subject+" cut off")
	}
	if strings.HasPrefix(subject, string(cluster.Coordinator)+"-") { // for Kafka's users, a coordinator is a broker
		return slices.Insert(names, 0, "ZooKeeper node "+names[0])
	}
	return names
}

// KindOf returns the kind of a target's fault.
func KindOf(t *failure.Target) fault.Kind { return fault.Of(cluster.VerbOf(t.Event)) }

// CourseOf returns how a fault takes its target out of the cluster.
func CourseOf(t *failure.Target) fault.Course {
	if t.IsOfFollower {
		return fault.KeepsMembership
	}
	return fault.CourseOfEvent(t.Event)
}

// IsMarked reports whether kdrill did not cause the fault of a target. The state of its process may then be unknown.
func IsMarked(t *failure.Target) bool { return cluster.VerbOf(t.Event) == cluster.Mark }

// IsRestated reports whether a fault is a symptom that the user has since marked. The mark says what happened, and stands for both.
func IsRestated(f *failure.Fault) bool {
	t := f.Main()
	return source.IsSymptom(&t.Event) && t.End.Next != nil && cluster.VerbOf(*t.End.Next) == cluster.Mark
}

// IsOfCluster reports whether a target may be a broker, a controller or a ZooKeeper node.
func IsOfCluster(t *failure.Target) bool {
	return source.IsMember(t.Node()) || t.Event.Faulted().AllNodes != "" && t.Group == "" || IsMarked(t)
}

// IsOfConsumer also knows the consumers whose group the timeline lacks.
func IsOfConsumer(t *failure.Target) bool {
	return t.Group != "" || !IsOfCluster(t) && cluster.VerbOf(t.Event).Silences()
}

// Hangs reports whether a broker keeps its connections open without answering.
func Hangs(t *failure.Target) bool {
	isPaused := cluster.VerbOf(t.Event) == cluster.Pause || cluster.VerbOf(t.Event) == cluster.Hang
	return t.Event.Broker() >= 0 && (isPaused || source.IsSymptom(&t.Event) && t.Event.Faulted().Text == source.Silent)
}

// systemErrors has what the errors of the operating system mean, and what the user can do.
var systemErrors = []struct{ logged, means string }{
	{"no space left on device", "its disk is full. Free some space, then restart it"},
	{"file too large", "its disk is full. A file has reached the size limit"},
	{"disk quota exceeded", "its disk is full. It has reached a quota"},
	{"too many open files", "it had too many open files. Raise the limit (ulimit -n)"},
}

// exitReason returns why a node exited on its own. It is empty for other faults, and if the log has no reason.
func exitReason(t *failure.Target) string {
	if cluster.VerbOf(t.Event) != cluster.OwnExit {
		return ""
	}
	for _, e := range systemErrors {
		if strings.Contains(t.Event.Faulted().Text, e.logged) {
			return "because " + e.means
		}
	}
	if t.Event.Faulted().Text == "" {
		return ""
	}
	return "and logged: " + t.Event.Faulted().Text
}

// quorumName returns the name of the nodes that keep the metadata.
func quorumName(t *failure.Target) string {
	switch setup := cmp.Or(t.Event.Faulted().Setup, &admin.Setup{}); cluster.Metadata(setup.Mode) {
	case cluster.ZooKeeper:
		return "ZooKeeper"
	case cluster.KRaft:
		return "KRaft"
	}
	return "the cluster"
}

// someOf counts partitions among a total, which is 0 to leave it out: "12 of 18 partitions", or "both partitions".
func someOf(n, total int) string {
	switch {
	case total == 0:
		return human.Counted(n, "partition")
	case n < total:
		return human.Count(int64(n)) + " of " + human.Counted(total, "partition")
	}
	return human.All(n, "partition")
}
