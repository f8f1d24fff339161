package findings

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/admin/values/configset"
	"kdrill/internal/human"
)

// The limits for the changes that a finding names.
const (
	changedWithin = 30 * time.Minute
	mostChanges   = 3
)

// The parts of the names of configs, of brokers and of topics, by what they affect.
const (
	ofConnections = "listener ssl. sasl. connection threads "
	ofSizes       = "max.message message.max compression fetch. "
	ofRetention   = "retention cleanup segment roll. timestamp "
	ofReplication = "replica throttled flush "
	ofGroups      = "group. offsets. transaction quota insync "
)

// possibleCauses has the configs whose change can cause each kind of finding. No config explains the other kinds.
var possibleCauses = map[admin.FindingKind]string{
	admin.Unreachable: ofConnections,
	admin.Down:        ofConnections,
	admin.Expiring:    "ssl.",
	admin.Isolated:    ofConnections + ofReplication + ofSizes,
	admin.Slow:        ofConnections + ofReplication + ofSizes,
	admin.Flapping:    ofConnections + ofReplication + ofSizes,
	admin.Full:        ofRetention + "cleaner compression",
	admin.Uncompacted: "clean compact",

	admin.Truncated:   "unclean insync flush",
	admin.Offline:     "unclean insync",
	admin.Refused:     ofReplication,
	admin.Fragile:     "insync unclean",
	admin.Misdated:    ofRetention,
	admin.Undeleted:   ofRetention,
	admin.Silent:      ofConnections + ofSizes + "insync cleanup timestamp quota",
	admin.Failing:     ofSizes,
	admin.Aborted:     ofSizes + "transaction producer. insync",
	admin.Hanging:     "transaction producer. insync",
	admin.Multiplying: "producer.",
	admin.Unmoved:     ofReplication,
	admin.Throttled:   "throttled",

	admin.Losing:      ofRetention,
	admin.Rewound:     ofRetention + "unclean offsets.",
	admin.Limited:     "quota",
	admin.Stuck:       ofConnections + ofSizes + ofGroups,
	admin.Unconsumed:  ofConnections + ofSizes + ofGroups,
	admin.Behind:      ofConnections + ofSizes + ofGroups,
	admin.Restless:    ofConnections + ofSizes + ofGroups,
	admin.Rebalancing: ofConnections + ofGroups,
}

// describeChanges returns a line for each relevant config that was changed just before a finding began, the latest first.
func describeChanges(s *admin.Snapshot, f *admin.Finding) []string {
	var lines []string
	for _, c := range slices.Backward(s.ConfigChanges) {
		cameJustBefore := !c.After.After(f.Since) && f.Since.Sub(c.At) <= changedWithin
		if !cameJustBefore || !isRelevant(s, c, f) {
			continue
		}
		before, after := phrases.ChangedValues(c)
		lines = append(lines, fmt.Sprintf("%s of %s was changed from %s to %s, %s.", c.Config, c.Name, before, after, describeTimeOf(s, c)))
		if len(lines) == mostChanges {
			break
		}
	}
	return lines
}

// describeTimeOf returns when a change happened, as precisely as the two readings allow.
func describeTimeOf(s *admin.Snapshot, c configset.ConfigChange) string {
	latest := s.At.Sub(c.At)
	earliest := human.Age(s.At.Sub(c.After))
	if latest < time.Minute {
		return "within the last " + earliest
	}
	return human.Age(latest) + " to " + earliest + " ago"
}

func isRelevant(s *admin.Snapshot, c configset.ConfigChange, f *admin.Finding) bool {
	isInName := func(part string) bool { return strings.Contains(c.Config, part) }
	if !slices.ContainsFunc(strings.Fields(possibleCauses[f.Kind]), isInName) {
		return false
	}
	broker := slices.IndexFunc(s.Brokers, func(b admin.Broker) bool { return admin.NodeName(b.ID) == f.Subject })
	isAboutBroker := broker >= 0 && f.Kind.Subject() == admin.OfBroker
	switch {
	case isAboutBroker && c.IsTopic:
		return hasReplica(s, c.Name, s.Brokers[broker].ID)
	case isAboutBroker:
		return c.Name == f.Subject || c.Name == configset.AllBrokers
	case c.IsTopic:
		return concernsTopic(s, f, c.Name)
	}
	return true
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
