package findings

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// The limits for the changes that a finding names.
const (
	changedWithin = 30 * time.Minute
	mostChanges   = 3
)

// The parts of names by which a config of a broker matters to topics and groups, and one of a topic to its brokers.
var (
	mattersToClients = []string{
		"log.", "insync", "unclean", "message.", "compression", "group.", "offsets.", "transaction", "producer.", "replica", "fetch.",
		"connection", "threads", "quota",
	}
	mattersToBrokers = []string{"insync", "unclean", "throttled", "retention", "cleanup", "flush", "segment", "max.message", "compression"}
)

// describeChanges returns a line for each relevant config that was changed just before a finding began, the latest first.
func describeChanges(s *admin.Snapshot, f *admin.Finding) []string {
	var lines []string
	for _, c := range slices.Backward(s.ConfigChanges) {
		cameJustBefore := !c.After.After(f.Since) && f.Since.Sub(c.At) <= changedWithin
		if !cameJustBefore || !isRelevant(s, c, f) {
			continue
		}
		before, after := c.Words()
		lines = append(lines, fmt.Sprintf("%s of %s was changed from %s to %s, %s.", c.Config, c.Name, before, after, describeTimeOf(s, c)))
		if len(lines) == mostChanges {
			break
		}
	}
	return lines
}

// describeTimeOf returns when a change happened, as precisely as the two readings allow.
func describeTimeOf(s *admin.Snapshot, c admin.ConfigChange) string {
	latest := s.At.Sub(c.At)
	earliest := human.Age(s.At.Sub(c.After))
	if latest < time.Minute {
		return "within the last " + earliest
	}
	return human.Age(latest) + " to " + earliest + " ago"
}

func isRelevant(s *admin.Snapshot, c admin.ConfigChange, f *admin.Finding) bool {
	hasPart := func(parts []string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(c.Config, part) })
	}
	broker := slices.IndexFunc(s.Brokers, func(b admin.Broker) bool { return admin.NodeName(b.ID) == f.Subject })
	isAboutBroker := broker >= 0 && f.Kind.Subject() == admin.OfBroker
	switch {
	case isAboutBroker && c.IsTopic:
		return hasPart(mattersToBrokers) && hasReplica(s, c.Name, s.Brokers[broker].ID)
	case isAboutBroker:
		return c.Name == f.Subject || c.Name == admin.AllBrokers
	case c.IsTopic:
		return concernsTopic(s, f, c.Name)
	}
	return hasPart(mattersToClients)
}

func hasReplica(s *admin.Snapshot, topic string, broker int32) bool {
	t, found := s.Topic(topic)
	return found && slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool { return slices.Contains(p.Replicas, broker) })
}

func concernsTopic(s *admin.Snapshot, f *admin.Finding, topic string) bool {
	switch {
	case f.Record != nil:
		return f.Record.Topic == topic
	case f.Kind.OfGroup():
		g, found := s.Group(f.Subject)
		return found && len(g.Of(topic)) > 0
	}
	return f.Subject == topic
}
