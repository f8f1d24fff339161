package rules

import (
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// some joins the first names, and counts the others.
func some(names []string) string { return human.Some(names, 3) }

func records(n int64) string {
	if n == 1 {
		return "1 record"
	}
	return human.Count(n) + " records"
}

func partitionsThat(n int, singular, plural string) string {
	if n == 1 {
		return "1 partition " + singular
	}
	return human.Plural(n, "partition") + " " + plural
}

func brokerNames(ids []int32) string {
	var names []string
	for _, id := range ids {
		names = append(names, admin.NodeName(id))
	}
	return some(names)
}

// in formats a time in the future.
func in(s *admin.Snapshot, at time.Time) string {
	if !at.After(s.At) {
		return "at any time"
	}
	return "in " + human.Age(at.Sub(s.At))
}

// thatTakes returns the end of a doubt about a history that is too short.
func thatTakes(history time.Duration) string {
	return "that takes " + human.Age(history) + " of observation"
}

// observeLonger returns a sentence that begins with a space if the history is too short to confirm a suspicion, and otherwise "".
func observeLonger(s *admin.Snapshot) string {
	if s.ObservedFor() >= ObserveFor {
		return ""
	}
	observe := shell.Command("kdrill status").With("--observe", human.Compact(human.Age(ObserveFor)))
	return " For more evidence, run " + observe.String() + "."
}

// adviseRestart returns advice that includes the restart of a broker, with a condition unless a failover is known to work.
func adviseRestart(s *admin.Snapshot, advice string) string {
	if s.Failover().State == admin.FailoverWorks {
		return advice
	}
	return "Make sure that " + s.MetadataStore() + " works, because no broker can start without it. " + advice
}

// listProducers returns the last sentence of advice about the producers of a topic.
func listProducers(topic string) string {
	return "List the last ones with " + shell.Command("kdrill producers", topic).String()
}

// describeGroup returns the command that shows the offsets and members of a group.
func describeGroup(id string) string { return shell.Command("kdrill group describe", id).String() }
