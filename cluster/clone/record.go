package clone

import (
	"fmt"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/internal/human"
	"kdrill/internal/plain"
)

func (s *Shape) add(d fidelity.Difference) {
	d.Text = plain.Line(d.Text)
	s.Differences = append(s.Differences, d)
}

func (s *Shape) note(kind fidelity.Kind, format string, args ...any) {
	s.add(fidelity.Difference{Kind: kind, Text: fmt.Sprintf(format, args...)})
}

func (s *Shape) doubt(kind fidelity.Kind, text, remedy string) {
	s.add(fidelity.Difference{Kind: kind, Text: text, Remedy: remedy})
}

// noteFor adds a difference whose text ends with the first names, unless there are none.
func (s *Shape) noteFor(kind fidelity.Kind, names []string, text string) {
	s.doubtFor(kind, names, text, "")
}

// doubtFor is [Shape.noteFor] with a remedy.
func (s *Shape) doubtFor(kind fidelity.Kind, names []string, text, remedy string) {
	if len(names) > 0 {
		s.doubt(kind, listAfter(text, names), remedy)
	}
}

// assumeFor is [Shape.noteFor] with an assumption.
func (s *Shape) assumeFor(kind fidelity.Kind, names []string, text, assumption string) {
	if len(names) > 0 {
		s.add(fidelity.Difference{Kind: kind, Text: listAfter(text, names), Assumption: assumption})
	}
}

func listAfter(text string, names []string) string {
	return text + ": " + human.Some(names, 3) + "."
}

// Notes returns the differences as sentences.
func (s *Shape) Notes() []string {
	return (&fidelity.Record{Differences: s.Differences, Quorum: s.countQuorum()}).Notes()
}

// Record returns what the copy stores about its original.
func (s *Shape) Record() fidelity.Record {
	return fidelity.Record{Differences: s.Differences, Quorum: s.countQuorum(), Original: s.original, Shared: s.shared}
}

// describeOriginal takes the partitions from the snapshot and not from the shape, so that the witness does not share a mistake of the copy.
func (s *Shape) describeOriginal(from *admin.Snapshot) fidelity.Original {
	o := fidelity.Original{IsStrict: from.Strict, IsAltered: s.isAltered}
	for _, b := range s.Brokers {
		o.Brokers = append(o.Brokers, fidelity.Node{Name: admin.NodeName(b.ID), ID: b.ID, IsDown: slices.Contains(s.Down, b.ID)})
	}
	for _, v := range s.Quorum {
		o.Voters = append(o.Voters, fidelity.Node{Name: s.voterName(v), ID: v.ID, IsDown: s.isDown(v)})
	}
	byLeader := s.minISRByLeader()
	mayBeUnclean := slices.Contains(distinct(s.inherited(uncleanElection)), "true")
	for _, shaped := range s.Topics {
		t, _ := from.Topic(shaped.Name)
		own := shaped.Configs[uncleanElection]
		topic := fidelity.Topic{Name: t.Name, MinISR: t.MinISR, IsUnclean: own == "true" || own == "" && mayBeUnclean}
		if shaped.Configs[minISR] == "" {
			topic.MinISRByLeader = byLeader
		}
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions,
				fidelity.Partition{Leader: p.Leader, Replicas: p.Replicas, ISR: p.ISR, Eligible: p.EligibleReplicas()})
		}
		o.Topics = append(o.Topics, topic)
	}
	return o
}

// minISRByLeader returns nil if all brokers have the same value.
func (s *Shape) minISRByLeader() map[int32]int {
	inherited := s.inherited(minISR)
	if len(distinct(inherited)) < 2 {
		return nil
	}
	values := map[int32]int{}
	for id, text := range inherited {
		values[id], _ = strconv.Atoi(text) // 0 is unknown
	}
	return values
}

// noteSource adds what the kind of source, and the user's permissions, may hide.
func (s *Shape) noteSource(from *admin.Snapshot, o Options) {
	s.Differences = append(s.Differences, o.Differences...)
	for _, line := range from.WhyUnread("") {
		s.note(fidelity.Contents, "Could not read %s.", line)
	}
	mayHideTopics := slices.Contains(from.Hidden, admin.HiddenTopics) && !hasOnlyKnownReplicas(from)
	if mayHideTopics || from.Unread[admin.UnreadTopics] != "" {
		s.doubt(fidelity.HiddenTopics, "Missing permissions may hide some topics.",
			"kdrill needs the permission Describe on all topics, and on the cluster to prove that it sees them all.")
	}
	if slices.Contains(from.Hidden, admin.HiddenGroups) {
		s.note(fidelity.Contents, "Missing permissions may hide some groups.")
	}
}

// hasOnlyKnownReplicas reports whether each broker has counted exactly the replicas of the visible topics. DescribeLogDirs lists all
// replicas, whichever topics the user may see.
func hasOnlyKnownReplicas(from *admin.Snapshot) bool {
	visible := map[int32]int{}
	for _, t := range from.Topics {
		for _, p := range t.Partitions {
			for _, id := range p.Replicas {
				visible[id]++
			}
		}
	}
	return !slices.ContainsFunc(from.Brokers, func(b admin.Broker) bool {
		isCounted := b.Serves() && len(b.Dirs) == 1 && len(b.FailedDirs) == 0 && b.Volume.Total > 0
		return !isCounted || b.Volume.Replicas != visible[b.ID]
	})
}

// noteEngine adds what Apache's brokers cannot imitate.
func (s *Shape) noteEngine(spec *cluster.Spec) {
	if s.isApache = cluster.IsApache(spec.EngineOf(cluster.Broker)); !s.isApache {
		return
	}
	s.doubt(fidelity.FastCatchUp, "A broker of Apache catches up at once in a copy, because it has few records.",
		"Add the step wait for isr before the next fault, or leave out --engine.")
	s.add(fidelity.Difference{Kind: fidelity.Disks, Text: "Apache's brokers have no disk size in a copy.", Assumption: disksHaveRoom})
}
