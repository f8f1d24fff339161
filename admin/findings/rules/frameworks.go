package rules

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"kdrill/admin"
)

// Habit is a use of topics that looks like trouble, but is how a framework works.
type Habit struct {
	Topics string // for the manual
	Names  string // a regular expression

	IsState  bool // the group whose id is part of the name restores it without commits
	IsMirror bool // its records show that a mirror keeps the offsets of another cluster's groups here
}

// Habits lists the known ones. The writes to all these topics follow other events, so they may pause, or use one partition.
var Habits = []Habit{
	{Topics: "changelogs of Kafka Streams, Faust and Quix Streams", Names: `-changelog$|^changelog__|-__assignor-__leader$`, IsState: true},
	{Topics: "repartition topics", Names: `-repartition$|^repartition__`},
	{Topics: "MirrorMaker's checkpoints", Names: `\.checkpoints\.internal$`, IsMirror: true},
	{Topics: "MirrorMaker's other topics", Names: `^mm2-.*\.internal$|(^|\.)heartbeats$`},
	{Topics: "topics of Kafka, registries and Connect", Names: `^__|^_schemas$|^_confluent|connect.*[._-](offsets|configs|status(es)?)$`},
	{
		Topics: "retries and dead letters",
		Names:  `(?i)(^|[._-])(retry|retries|dlq|dlt|dead[._-]?letters?|errors?|failed|failures?)($|[._\d-])`,
	},
}

var habitPatterns = sync.OnceValue(func() (all []*regexp.Regexp) {
	for _, h := range Habits {
		all = append(all, regexp.MustCompile(h.Names))
	}
	return all
})

// habitOf returns the habit that the name of a topic shows.
func habitOf(topic string) (h Habit, found bool) {
	for i, pattern := range habitPatterns() {
		if pattern.MatchString(topic) {
			return Habits[i], true
		}
	}
	return Habit{}, false
}

func hasIrregularWrites(topic string) bool {
	_, found := habitOf(topic)
	return found
}

func isOwnState(g *admin.Group, topic string) bool {
	if !strings.Contains(topic, g.ID) {
		return false
	}
	h, _ := habitOf(topic)
	return h.IsState
}

// withoutOwnState returns a group without the partitions of its own changelogs.
func withoutOwnState(g *admin.Group) *admin.Group {
	rest := g
	for rows := range g.ByTopic {
		if topic := rows[0].Topic; isOwnState(g, topic) {
			rest = new(*rest)
			rest.Partitions = slices.DeleteFunc(slices.Clone(rest.Partitions), func(p admin.GroupLag) bool { return p.Topic == topic })
			rest.Sum()
		}
	}
	return rest
}

// hasMirroredOffsets reports whether a mirror seems to commit for a group that runs on another cluster. Its commits have no leader epoch.
func hasMirroredOffsets(s *admin.Snapshot, g *admin.Group) bool {
	hasEpoch := func(p admin.GroupLag) bool { return p.LeaderEpoch >= 0 }
	if len(g.Members) > 0 || g.History.HadMembers || slices.ContainsFunc(g.Partitions, hasEpoch) {
		return false
	}
	return slices.ContainsFunc(s.Topics, func(t *admin.Topic) bool {
		if !strings.HasSuffix(t.Name, ".internal") {
			return false
		}
		h, _ := habitOf(t.Name)
		return h.IsMirror && t.End() > 0
	})
}

// isSink reports whether a group belongs to a sink connector, by the default names of Kafka Connect. A record that a sink
// cannot process fails its task, which leaves the group. A task that stays decides itself what it commits: one that writes
// files commits nothing for the records that it drops, such as tombstones.
func isSink(g *admin.Group) bool {
	return strings.HasPrefix(g.ID, "connect-") && slices.ContainsFunc(g.Members, func(m admin.Member) bool {
		return strings.Contains(m.ClientID, "connector-consumer-")
	})
}
