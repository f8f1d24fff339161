package operate

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
)

// resolve returns the target with the offsets for a group, if it takes them from another group or from a file.
func (t Target) resolve(s *admin.Snapshot, group string) (Target, error) {
	if t.Option != ToGroup {
		t.offsets = t.saved.of(group).offsets
		return t, nil
	}
	source, err := known(s, t.Value)
	if err != nil {
		return t, fmt.Errorf("--to-group: %w", err)
	}
	t.offsets = map[admin.TopicPartition]int64{}
	for _, p := range source.Partitions {
		if p.Committed >= 0 && !p.Gone && !ofStreams(source, p.Topic) { // another Streams program has internal topics of its own
			t.offsets[admin.TopicPartition{Topic: p.Topic, Partition: p.Partition}] = p.Committed
		}
	}
	return t, nil
}

// sourcePlaces returns the partitions in which a resolved target has offsets. Unless named is empty, it selects among them.
func (t Target) sourcePlaces(s *admin.Snapshot, group string, named []Place) (places []admin.TopicPartition, err error) {
	lacks := "group " + t.Value + " has no committed offsets"
	if t.Option == FromFile {
		lacks = t.Value + " has no offsets of group " + group
	}
	for at, offset := range t.offsets {
		_, topicExists := s.Topic(at.Topic)
		_, exists := s.Partition(at)
		isMoot := topicExists && !exists && offset == noOffset // the topic was created again, with fewer partitions
		if !isMoot && (len(named) == 0 || AnyHas(named, at)) {
			places = append(places, at)
		}
	}
	for _, p := range named {
		if !slices.ContainsFunc(places, func(at admin.TopicPartition) bool { return p.has(at.Topic, at.Partition) }) {
			return nil, fmt.Errorf("%s in %s", lacks, p)
		}
	}
	if len(places) == 0 {
		return nil, errors.New(lacks)
	}
	slices.SortFunc(places, func(a, b admin.TopicPartition) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	for _, at := range places {
		if _, exists := s.Topic(at.Topic); !exists && t.Option == FromFile {
			const text = "%s has offsets in a topic that kdrill cannot find (--if-exists skips a deleted one): %w"
			return nil, fmt.Errorf(text, t.Value, kclient.NoTopic(s, at.Topic))
		}
	}
	return places, nil
}

// sourceWarning returns sentences about what a group does not get from the group of the target. moves are its new offsets.
func (o ResetOffsets) sourceWarning(s *admin.Snapshot, moves []move) (warning string) {
	source, exists := s.Group(o.To.Value)
	if o.To.Option != ToGroup || !exists {
		return ""
	}
	if n := len(source.Members); n > 0 {
		warning = fmt.Sprintf("Group %s still has %s, so its offsets may advance after this copy.", source.ID, human.Plural(n, "member"))
	} else if source.CommitsWithoutMembers() {
		warning = "A consumer commits for group " + source.ID + " without members, so its offsets may advance after this copy."
	}
	wanted := o.Only
	if len(wanted) == 0 {
		for _, m := range moves {
			wanted = append(wanted, Place{Topic: m.Topic})
		}
		wanted = slices.CompactFunc(wanted, func(a, b Place) bool { return a.Topic == b.Topic })
	}
	if all, err := placesIn(s, wanted); err == nil && len(all) > len(moves) {
		const text = "Group %s has no offset in %s of these topics, so the reset leaves out that part."
		warning = sentences(warning, fmt.Sprintf(text, source.ID, human.Plural(len(all)-len(moves), "partition")))
	}
	return warning
}

// findLeftOut returns the partitions in which a group keeps an offset of its own, because the group of --to-group or the export has no
// row. A partition in which both have no offset is no difference. Rows without a group are no export, and name only what is to change.
func (o ResetOffsets) findLeftOut(s *admin.Snapshot, group string) (names []string) {
	g, exists := s.Group(group)
	if isCopy := o.To.Option == ToGroup || o.To.saved.of(group).isNamed; !isCopy || !exists {
		return nil
	}
	source, err := o.To.resolve(s, group)
	if err != nil { // the reset reports it
		return nil
	}

	wanted := o.Only
	if len(wanted) == 0 {
		for at := range source.offsets {
			wanted = append(wanted, Place{Topic: at.Topic})
		}
	}
	for _, p := range g.Partitions {
		at := admin.TopicPartition{Topic: p.Topic, Partition: p.Partition}
		_, hasSource := source.offsets[at]
		isWanted := slices.ContainsFunc(wanted, func(place Place) bool { return place.has(p.Topic, p.Partition) })
		if isWanted && !hasSource && p.Committed >= 0 {
			names = append(names, at.String())
		}
	}
	return names
}
