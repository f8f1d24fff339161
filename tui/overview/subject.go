package overview

import (
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// subject is what a finding is about. A group and a topic may have the same name.
type subject struct {
	is   subjectType
	name string
}

type subjectType string

const (
	aGroup     subjectType = "group"
	aNode      subjectType = "node"
	aConnector subjectType = "connector"
	aTopic     subjectType = "topic" // or a partition, or a word such as "leaders"
)

func (s subject) String() string { return string(s.is) + " " + s.name }

// kindsOfBrokers may have a broker as their subject.
var kindsOfBrokers = []admin.FindingKind{
	admin.Down, admin.Isolated, admin.Slow, admin.Flapping, admin.Expiring, admin.Throttled, admin.Uncompacted, admin.Skewed,
}

func subjectOf(f *admin.Finding) subject {
	switch {
	case f.Kind.OfGroup():
		return subject{aGroup, f.Subject}
	case f.Kind == admin.Failed:
		return subject{aConnector, f.Subject}
	case slices.Contains(kindsOfBrokers, f.Kind) && strings.HasPrefix(f.Subject, "broker-"):
		return subject{aNode, f.Subject}
	}
	return subject{aTopic, f.Subject}
}

// openSubject shows where a finding happens. A subject without a screen has only the evidence.
func openSubject(d parts.Data, f *admin.Finding) []ui.Request {
	topic, _, _ := strings.Cut(f.Subject, "/")
	if f.Record != nil {
		topic = f.Record.Topic
	}
	_, topicExists := d.Snapshot.Topic(topic)
	live := !d.IsPast
	switch is := subjectOf(f).is; {
	case is == aGroup:
		return open("group", f.Subject)
	case is == aNode:
		return []ui.Request{parts.ShowNode{Name: f.Subject}}
	case is == aConnector && live:
		return open("connectors", "")
	case f.Kind == admin.Hot && f.Record != nil && live:
		return open(parts.KeysScreen, f.Record.String())
	case f.Kind == admin.Skewed, f.Kind == admin.Fragile && !topicExists:
		return open("placement", "")
	case is == aTopic && topicExists && f.Kind != admin.Expiring:
		return open("topic", topic)
	}
	return parts.Evidence(d, f)
}

func open(screen, arg string) []ui.Request { return []ui.Request{ui.Open{Screen: screen, Arg: arg}} }
