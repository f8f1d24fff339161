package operate

import (
	"context"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/internal/lazy"
)

// streamsSuffix matches what follows the application id in the name of an internal topic of Kafka Streams: a store or an operator, and
// the kind of topic. The kinds are those of matchesInternalTopicFormat in Apache's StreamsResetter.
var streamsSuffix = lazy.Regexp(`-(.+-(changelog|repartition|subscription-(registration|response)-topic)|` +
	`KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+-topic)$`)

// isNamedAfter reports whether a topic has the name of an internal topic of the application with this id, which is also its group's id.
func isNamedAfter(id, topic string) bool {
	rest, hasPrefix := strings.CutPrefix(topic, id)
	return hasPrefix && strings.HasPrefix(rest, "-") && streamsSuffix().MatchString(rest)
}

// ofStreams reports whether a topic is certainly internal to a group. For a classic group, names are only evidence: they are enough
// for a warning, but not for leaving offsets out.
func ofStreams(g *admin.Group, topic string) bool {
	return g.Type == admin.Streams && isNamedAfter(g.ID, topic)
}

// streamsTopics returns the internal topics of a group, or none if it is no Kafka Streams application.
func streamsTopics(s *admin.Snapshot, g *admin.Group) (internal []*admin.Topic) {
	if g.Type == admin.Share {
		return nil
	}
	for _, t := range s.Topics {
		if !isNamedAfter(g.ID, t.Name) {
			continue
		}

		// Streams restores a changelog without commits, so a topic with commits is an input with a similar name (KAFKA-7930).
		isInput := g.Type != admin.Streams && strings.HasSuffix(t.Name, "-changelog") && len(g.Of(t.Name)) > 0
		// The topics of the application views-v2 also begin with the id of the group views.
		isBetterOwner := func(other admin.Group) bool { return len(other.ID) > len(g.ID) && isNamedAfter(other.ID, t.Name) }
		if !isInput && !slices.ContainsFunc(s.Groups, isBetterOwner) {
			internal = append(internal, t)
		}
	}
	return internal
}

// MayHaveStreams reports whether a topic has a name like the internal topics of Kafka Streams. A plan then needs the groups.
func MayHaveStreams(s *admin.Snapshot) bool {
	return slices.ContainsFunc(s.Topics, func(t *admin.Topic) bool { return streamsSuffix().MatchString(t.Name) })
}

// withStreams extends an interest by what the plan of an operation needs to warn of Kafka Streams applications. The groups of a cluster are
// only read if it has such topics.
func withStreams(ctx context.Context, c *kclient.Client, interest interests.Interest, o Operation) interests.Interest {
	if !mayHarmStreams(o) || (interest.Groups && interest.Only == nil) {
		return interest
	}
	m, err := c.Metadata(ctx)
	if err != nil {
		return interest // the reading that follows reports it
	}

	interest.Only = slices.Clone(interest.Only)
	for _, t := range m.Topics {
		if t.Topic == nil || !strings.HasPrefix(*t.Topic, interest.Group) || !streamsSuffix().MatchString(*t.Topic) {
			continue
		}
		interest.Groups = true
		if interest.Only != nil && !slices.Contains(interest.Only, *t.Topic) {
			interest.Only = append(interest.Only, *t.Topic)
		}
	}
	return interest
}

func mayHarmStreams(o Operation) bool {
	switch o := o.(type) {
	case AddPartitions, ResetOffsets, DeleteGroups:
		return true
	case AlterTopics:
		return o.Partitions != 0
	}
	return false
}

// streamsState returns a warning about the internal topics of Kafka Streams programs, or the zero value if there are none.
// ending completes its first sentence.
func streamsState(s *admin.Snapshot, groups []string, ending, detail string) Consequence {
	var topics []string
	for _, name := range groups {
		if g, known := s.Group(name); known {
			for _, t := range streamsTopics(s, g) {
				topics = append(topics, t.Name)
			}
		}
	}
	if len(topics) == 0 {
		return Consequence{}
	}
	return Consequence{
		Text: "Kafka Streams keeps " + human.And(topics) + " for its own state" + ending, Detail: detail,
		Kind: "topics with the state of Kafka Streams stay", Names: topics,
	}
}

// warnOfStreamsGrowth returns a warning about the applications that fail if a topic gets total partitions, or the zero value.
//
// An internal topic needs as many partitions as the largest input that it depends on (RepartitionTopics and ChangelogTopics in
// Apache's source). Streams never resizes it: InternalTopicManager ends the application at the next rebalance. So only an internal topic
// with at least the input's partitions can depend on it, and one with at least total is large enough. The brokers know neither the
// topology nor whether it fixes a number, hence "probably".
func warnOfStreamsGrowth(s *admin.Snapshot, grown *admin.Topic, total int) Consequence {
	var applications []string
	for i := range s.Groups {
		g := &s.Groups[i]
		if isReading, hasOffsets := usageOf(g, grown.Name); !isReading && !hasOffsets {
			continue
		}
		isOutgrown := func(t *admin.Topic) bool {
			return len(grown.Partitions) <= len(t.Partitions) && len(t.Partitions) < total
		}
		if slices.ContainsFunc(streamsTopics(s, g), isOutgrown) {
			applications = append(applications, g.ID)
		}
	}
	if len(applications) == 0 {
		if why := whyGroupsUnknown(s); why != "" && MayHaveStreams(s) {
			return Consequence{Text: "It is unknown whether this stops a Kafka Streams application: " + why + ".", Harm: Unexamined}
		}
		return Consequence{}
	}

	subject := "The Kafka Streams application "
	if len(applications) > 1 {
		subject = "The Kafka Streams applications "
	}
	return Consequence{Harm: StopsWork, Text: subject + human.And(applications) + " will probably fail at the next rebalance: " +
		"changelog and repartition topics must have as many partitions as their input. " +
		"kafka-streams-application-reset repairs that, but deletes the state."}
}
