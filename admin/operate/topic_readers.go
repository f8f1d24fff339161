package operate

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/internal/human"
)

const offsetsTopic = "__consumer_offsets"

// interestInReaders selects topics with their offsets, and the groups that may read them.
func interestInReaders(topics []string) interests.Interest {
	interest := interestInTopics(topics)
	interest.Groups = true
	interest.Readers = true
	return interest
}

// readers are the groups that the loss of records affects.
type readers struct {
	reading    []string
	possible   []string // they have offsets, and may be reading without members
	stopped    []string
	whyUnknown string // why there may be more, or ""
}

func (r *readers) add(g *admin.Group, isReading, hasOffsets bool) {
	switch {
	case isReading:
		r.reading = append(r.reading, g.ID)
	case hasOffsets && g.MayCommitWithoutMembers():
		r.possible = append(r.possible, g.ID)
	case hasOffsets:
		r.stopped = append(r.stopped, g.ID)
	}
}

// summarize names the only reader, or counts the most active ones.
func (r readers) summarize() string {
	switch {
	case len(r.reading) == 1:
		return r.reading[0]
	case len(r.reading) > 1:
		return human.Counted(len(r.reading), "active group")
	case len(r.possible) > 0:
		return "maybe " + human.Counted(len(r.possible), "group")
	case len(r.stopped) > 0:
		return human.Count(int64(len(r.stopped))) + " stopped"
	case r.whyUnknown != "":
		return human.Unknown
	}
	return "none"
}

// findReaders returns the groups of all topics together, and of each.
func findReaders(s *admin.Snapshot, topics []string) (all readers, byTopic map[string]readers) {
	all.whyUnknown = whyGroupsUnknown(s)
	byTopic = map[string]readers{}
	for _, topic := range topics {
		byTopic[topic] = all
	}

	for i := range s.Groups {
		g := &s.Groups[i]
		var readsAny, hasAnyOffsets bool
		for _, topic := range topics {
			isReading, hasOffsets := usageOf(g, topic)
			if !isReading && !hasOffsets {
				continue
			}
			own := byTopic[topic]
			own.add(g, isReading, hasOffsets)
			byTopic[topic] = own
			readsAny = readsAny || isReading
			hasAnyOffsets = hasAnyOffsets || hasOffsets
		}
		all.add(g, readsAny, hasAnyOffsets)
	}
	return all, byTopic
}

// describeReaders adds the groups that the loss of the topics' records affects. A further group needs another confirmation.
func (p *Plan) describeReaders(all readers, byTopic map[string]readers, topics []string) {
	groups := slices.Concat(all.reading, all.possible, all.stopped)
	for _, id := range slices.Sorted(slices.Values(groups)) {
		p.basis.ids = append(p.basis.ids, "group "+id)
	}

	if len(all.reading) > 0 {
		p.addTexts(inCost, "Groups that are reading: "+human.And(all.reading)+".")
		read := slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return len(byTopic[topic].reading) == 0 })
		what := read[0]
		if len(read) > 1 {
			what = human.Count(int64(len(read))) + " of these topics"
		}
		text := "Group " + all.reading[0] + " is reading " + what + "."
		p.add(asWarning, Consequence{Text: text, Kind: "groups are reading", Names: all.reading, Harm: StopsWork})
	}
	if len(all.possible) > 0 {
		text := "Groups that have offsets there, and may be reading without members: " + human.And(all.possible) + "."
		p.warn(Consequence{Text: text, Kind: "groups may be reading without members", Names: all.possible, Harm: Unexamined})
	}
	if len(all.stopped) > 0 {
		text := "Groups that have offsets there, but are not reading now: " + human.And(all.stopped) + "."
		p.warn(Consequence{Text: text, Kind: "stopped groups have offsets there", Names: all.stopped})
	}

	switch {
	case all.whyUnknown != "" && len(groups) > 0:
		p.warn(Consequence{Text: "It is unknown whether other groups are reading: " + all.whyUnknown + ".", Harm: Unexamined})
	case all.whyUnknown != "":
		p.warn(Consequence{Text: "It is unknown which groups are reading: " + all.whyUnknown + ".", Harm: Unexamined})
	case len(groups) == 0:
		p.note("No consumer group is reading.")
	}
}

// usageOf reports whether a group reads or subscribes to a topic, and whether it has offsets in it.
func usageOf(g *admin.Group, topic string) (isReading, hasOffsets bool) {
	if topic == offsetsTopic {
		return len(g.Members) > 0 || g.HasReaders(), len(g.Partitions) > 0
	}
	isSubscriber := func(m admin.Member) bool { return len(m.Assigned[topic]) > 0 || slices.Contains(m.Subscribed, topic) }
	partitions := g.Of(topic)
	return g.HasReadersIn(partitions) || slices.ContainsFunc(g.Members, isSubscriber), len(partitions) > 0
}

// whyGroupsUnknown returns why the snapshot may lack a group or its topics, or "".
func whyGroupsUnknown(s *admin.Snapshot) string {
	if silent := silentBrokers(s); len(silent) > 0 {
		return "no list of groups from " + human.And(silent)
	}
	if t, ok := s.Topic(offsetsTopic); ok && slices.ContainsFunc(t.Partitions, admin.Partition.Offline) {
		return "a partition of " + offsetsTopic + " is offline"
	}
	if slices.Contains(s.Hidden, admin.HiddenGroups) {
		return "you may not be allowed to see all groups"
	}
	if i := slices.IndexFunc(s.Groups, func(g admin.Group) bool { return g.Error != "" }); i >= 0 {
		return "group " + s.Groups[i].ID + " could not be read"
	}
	if s.GroupsAt.IsZero() || len(s.WhyUnread("groups")) > 0 {
		return "the groups could not be read"
	}
	return ""
}
