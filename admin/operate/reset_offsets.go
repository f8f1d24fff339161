package operate

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// ResetOffsets changes the committed offsets of groups. Their members must be stopped, because they would overwrite the
// new offsets.
type ResetOffsets struct {
	Groups []string
	To     Target
	Only   []Place // affected topics and partitions; if empty, all partitions with a committed offset
	// OnlyNew refuses a group that exists, so that a copy of offsets overwrites nothing.
	OnlyNew bool
	// Matched has the groups that a pattern has selected. They get no offsets in the topics of Only that they have never read.
	Matched []string
	// HasTopicPattern means that Only has the matches of a pattern, which lack the topics that access rules hide.
	HasTopicPattern bool

	planned  map[string][]move // by group: only these moves are made
	isExport bool              // nothing is committed
}

// Place is a topic, or some partitions of it.
type Place struct {
	Topic      string
	Partitions []int32 // all if empty
}

// ReadPlace parses orders or orders/0,2, and also the form of Apache's tool, orders:0,2.
func ReadPlace(text string) (Place, error) {
	topic, ids, some := strings.Cut(strings.Replace(text, ":", "/", 1), "/")
	p := Place{Topic: topic}
	for id := range strings.SplitSeq(ids, ",") {
		n, err := strconv.ParseInt(id, 10, 32)
		if some && (err != nil || n < 0) || topic == "" {
			return p, fmt.Errorf("topic %q: write TOPIC or TOPIC/PARTITION,…, such as orders/0,2", text)
		}
		if some {
			p.Partitions = append(p.Partitions, int32(n))
		}
	}
	return p, nil
}

func (p Place) String() string {
	if len(p.Partitions) == 0 {
		return p.Topic
	}
	ids := make([]string, len(p.Partitions))
	for i, id := range p.Partitions {
		ids[i] = strconv.Itoa(int(id))
	}
	return p.Topic + "/" + strings.Join(ids, ",")
}

func (p Place) has(topic string, partition int32) bool {
	return p.Topic == topic && (len(p.Partitions) == 0 || slices.Contains(p.Partitions, partition))
}

// AnyHas reports whether one of some places has a partition.
func AnyHas(places []Place, at admin.TopicPartition) bool {
	return slices.ContainsFunc(places, func(p Place) bool { return p.has(at.Topic, at.Partition) })
}

func placeWords(places []Place) []string {
	names := make([]string, len(places))
	for i, p := range places {
		names[i] = p.String()
	}
	return names
}

// PlaceNames names places in a sentence.
func PlaceNames(places []Place) string { return human.And(placeWords(places)) }

// Line implements Operation.
func (o ResetOffsets) Line() shell.Line {
	line := shell.Command("kdrill group reset", o.Groups...).Add(o.To.flag()).With("--topic", placeWords(o.Only)...)
	if o.OnlyNew {
		line = line.Add("--only-new")
	}
	return line
}

// coordinatorWait is how long a reset waits for coordinators that load their groups. The first reset on a new cluster makes Kafka create
// __consumer_offsets, and a busy broker needs several seconds for its 50 partitions.
const coordinatorWait = 30 * time.Second

func (o ResetOffsets) interest() interests.Interest {
	i := interestIn(o.Groups)
	if o.To.Option == ToGroup {
		i = interestIn(append([]string{o.To.Value}, o.Groups...))
	}
	i.Since, i.CoordinatorWait = o.To.at, coordinatorWait
	for _, p := range o.Only {
		i.Offsets = append(i.Offsets, p.Topic)
	}
	if len(o.Only) == 0 {
		i.Offsets = append(i.Offsets, o.To.saved.Topics(o.Groups)...)
	}
	return i
}

// move is a partition with a new offset for the group.
type move struct {
	admin.TopicPartition
	from, to int64 // either one may be [noOffset]
	start    int64

	isContested bool // a consumer keeps committing, so from is no part of a confirmation
}

// Plan returns the plan for a snapshot. For a single group it lists each partition, for several groups each group.
func (o ResetOffsets) Plan(s *admin.Snapshot) (plan Plan, err error) {
	planned := map[string][]move{}
	var aboutSource string
	var aboutRange, aboutConsumers []Consequence
	for _, group := range o.Groups {
		if o.To, err = o.To.resolve(s, group); err != nil {
			return Plan{}, err
		}
		moves, err := o.targets(s, group)
		if err != nil {
			return Plan{}, err
		}
		aboutRange = append(aboutRange, o.outOfRange(group, moves))
		aboutSource = o.sourceWarning(s, moves)
		aboutConsumers = append(aboutConsumers, warnOfStandalone(s, group))
		planned[group] = slices.Clone(moves)
		plan.basis.noteTopics(s, moves...)
		plan.basis.noteOffsets(group, moves)
		moves = slices.DeleteFunc(moves, move.stays)
		plan.values = append(plan.values, offsetValues(s, group, o.isShare(s, group), moves...)...)
		if len(o.Groups) > 1 && len(moves) > 0 {
			plan.Changes = append(plan.Changes, Change{What: "group " + group, After: "new offsets in " + human.Plural(len(moves), "partition"), Effect: effect(moves...)})
			continue
		}
		for _, m := range moves {
			plan.Changes = append(plan.Changes, o.describe(m))
		}
	}
	created, err := o.findNewGroups(s)
	if err != nil {
		return Plan{}, err
	}
	plan.add(asWarning, o.warnOfJumps(planned)...)
	plan.add(asWarning|inScript, aboutRange...)
	plan.note(describeNewGroups(created))
	plan.alert(aboutConsumers...)
	plan.alertOf(aboutSource)
	plan.alert(warnOfStreamsReplay(s, planned), o.warnOfFuture(s, planned), o.warnOfHidden(s))
	plan.subjects = o.tabulate(planned)
	plan.basis.facts = append(plan.basis.facts, plan.Cost())
	plan.basis.whenBusy = "If retention deletes these offsets meanwhile, the group gets the oldest ones that remain."
	if o.To.Option == ToGroup {
		plan.basis.whenBusy = "The group gets the offsets shown here, even if group " + o.To.Value + " commits others meanwhile."
	}
	o.planned = planned
	plan.basis.bound = o
	return plan, nil
}

// warnOfStreamsReplay returns a harm if Kafka Streams applications would read records again, or else the zero value.
func warnOfStreamsReplay(s *admin.Snapshot, planned map[string][]move) Consequence {
	replaying := slices.DeleteFunc(slices.Sorted(maps.Keys(planned)), func(group string) bool {
		_, repeats := countJumps(planned[group]...)
		return repeats == 0
	})
	warning := streamsState(s, replaying, ".", "Records that are read again are counted there twice, unless you delete these topics first.")
	warning.Harm = LosesData
	return warning
}

// findNewGroups returns the groups that the reset creates. Beside an existing group, it refuses a name that looks like a part of --topic.
func (o ResetOffsets) findNewGroups(s *admin.Snapshot) ([]string, error) {
	created := slices.DeleteFunc(slices.Clone(o.Groups), func(name string) bool {
		_, exists := s.Group(name)
		return exists
	})
	if len(created) == len(o.Groups) || o.To.Option == FromFile {
		return created, nil
	}
	for _, name := range created {
		topic, _, _ := strings.Cut(strings.Replace(name, ":", "/", 1), "/")
		_, isTopic := s.Topic(topic)
		if isTopic || strings.Trim(name, "0123456789,") == "" {
			return nil, fmt.Errorf("there is no group %s, and it looks like a topic or partition: "+
				"write --topic TOPIC/0,1 for each topic, or reset this group alone to create it", name)
		}
	}
	return created, nil
}

func describeNewGroups(names []string) string {
	switch len(names) {
	case 0:
		return ""
	case 1:
		return "Group " + groupWord(names[0]) + " is new."
	}
	return "Groups " + human.And(names) + " are new."
}

func (o ResetOffsets) describe(m move) Change {
	c := Change{What: m.String(), Before: "none", After: human.Count(m.to), Effect: effect(m)}
	if m.from >= 0 {
		c.Before = human.Count(m.from)
	}
	if m.to == noOffset {
		c.After = "none"
	}
	if wanted := o.wantedOffset(m); o.To.Option != ShiftBy && m.to != wanted {
		c.Effect = strings.TrimPrefix(c.Effect+", there is no offset "+human.Count(wanted), ", ")
	}
	return c
}

// wantedOffset returns the offset that the user asked for. A move ends elsewhere if the partition does not have it.
func (o ResetOffsets) wantedOffset(m move) int64 {
	switch o.To.Option {
	case ToOffset:
		return o.To.n
	case ShiftBy:
		return m.from + o.To.n
	case ToGroup, FromFile:
		return o.To.offsets[m.TopicPartition]
	}
	return m.to
}

// outOfRange returns a warning if partitions do not have the wanted offset, or else the zero value.
func (o ResetOffsets) outOfRange(group string, moves []move) Consequence {
	missed := slices.DeleteFunc(slices.Clone(moves), func(m move) bool { return o.wantedOffset(m) == m.to })
	if len(missed) == 0 {
		return Consequence{}
	}
	first := missed[0]
	text := fmt.Sprintf("%s has no offset %d, so group %s gets the nearest one, %d.", first, o.wantedOffset(first), group, first.to)
	if len(missed) > 1 {
		text += " The same applies to " + human.Plural(len(missed)-1, "other partition") + "."
	}
	return Consequence{Text: text, Kind: "groups get the nearest offset instead of the wanted one", Names: []string{group}}
}

func (m move) stays() bool { return m.from == m.to }

// noteTopics notes the topics that the offsets of moves refer to.
func (b *basis) noteTopics(s *admin.Snapshot, moves ...move) {
	for _, m := range moves {
		if t, ok := s.Topic(m.Topic); ok {
			b.noteTopic(t.Name, t.ID)
		}
	}
}

// noteOffsets notes the committed offsets as facts, and the new ones as values that retention can change.
func (b *basis) noteOffsets(group string, moves []move) {
	for _, m := range moves {
		if m.isContested {
			m.from = -1
		}
		b.facts = append(b.facts, fmt.Sprintln(group, m.TopicPartition, m.from))
		b.activity = append(b.activity, strconv.FormatInt(m.to, 10))
	}
}

// updateMoves returns planned moves with the start of the log for offsets that were deleted. It returns [ErrChanged] if the group
// has committed other offsets, or a log has lost its end.
func updateMoves(s *admin.Snapshot, committed map[admin.TopicPartition]int64, planned []move) ([]move, error) {
	var moves []move
	for _, m := range planned {
		from, ok := committed[m.TopicPartition]
		if !ok {
			from = -1
		}
		to, err := Target{Option: ToOffset, n: m.to}.in(s, m.TopicPartition, from)
		if err != nil {
			return nil, err
		}
		if (from != m.from && !m.isContested) || to < m.to {
			return nil, ErrChanged
		}
		m.from, m.to = from, to
		moves = append(moves, m)
	}
	return moves, nil
}

// countJumps returns how many records the moves skip, and how many are read again.
func countJumps(moves ...move) (skips, repeats int64) {
	for _, m := range moves {
		switch from := max(m.from, m.start); {
		case m.from == noOffset, m.to == noOffset: // auto.offset.reset decides
		case m.to > from:
			skips += m.to - from
		case m.to < m.from:
			repeats += m.from - m.to
		}
	}
	return skips, repeats
}

// effect describes the consequences of moves: how many records are skipped, and how many are read again.
func effect(moves ...move) string {
	skips, repeats := countJumps(moves...)
	var words []string
	if skips > 0 {
		words = append(words, "skips "+human.Count(skips))
	}
	if repeats > 0 {
		words = append(words, "repeats "+human.Count(repeats))
	}
	return strings.Join(words, ", ")
}

// findGroup returns a stopped group, or nil for one that the reset creates.
func (o ResetOffsets) findGroup(s *admin.Snapshot, name string) (*admin.Group, error) {
	if _, err := known(s, name); err == nil && o.OnlyNew {
		return nil, fmt.Errorf("there is already a group %s: choose another name, or reset it without --only-new", name)
	}
	g, err := stopped(s, name)
	if o.isExport {
		g, err = known(s, name)
	}
	mayBeNew := len(o.Only) > 0 || o.To.Option == ToGroup || o.To.Option == FromFile
	if mayBeNew && errors.Is(err, errNoSuchGroup) {
		return nil, nil
	}
	if err == nil && o.To.saved.of(name).isShare && g.Type != admin.Share {
		const text = "%s is a share group in %s, but a %s group in this cluster, which share consumers cannot join: delete that group first"
		return nil, fmt.Errorf(text, name, o.To.Value, g.Type)
	}
	return g, err
}

// isShare reports whether a group is a share group, or becomes one because its offsets come from one.
func (o ResetOffsets) isShare(s *admin.Snapshot, name string) bool {
	g, exists := s.Group(name)
	if !exists && o.To.Option == ToGroup {
		g, exists = s.Group(o.To.Value)
	}
	if exists {
		return g.Type == admin.Share
	}
	return o.To.saved.of(name).isShare
}

// targets returns the new offsets by topic and partition, also those that stay the same.
func (o ResetOffsets) targets(s *admin.Snapshot, group string) (moves []move, err error) {
	g, err := o.findGroup(s, group)
	if err != nil {
		return nil, err
	}
	committed := map[admin.TopicPartition]int64{}
	var places []admin.TopicPartition
	if g != nil {
		for _, p := range g.Partitions {
			at := admin.TopicPartition{Topic: p.Topic, Partition: p.Partition}
			committed[at] = p.Committed
			if !ofStreams(g, p.Topic) { // the program would process its own results again
				places = append(places, at)
			}
		}
	}
	if o.planned != nil {
		return updateMoves(s, committed, o.planned[group])
	}
	if o.To, err = o.To.resolve(s, group); err != nil {
		return nil, err
	}
	if places, err = o.places(s, group, places); err != nil {
		return nil, err
	}
	contested := isContested(g)
	for _, at := range places {
		from, ok := committed[at]
		if !ok {
			from = -1
		}
		to, err := o.To.in(s, at, from)
		if err != nil {
			return nil, err
		}
		p, _ := s.Partition(at)
		moves = append(moves, move{TopicPartition: at, from: from, to: to, start: p.Start, isContested: contested})
	}
	return moves, nil
}

// places returns the partitions to change. own are those of the group.
func (o ResetOffsets) places(s *admin.Snapshot, group string, own []admin.TopicPartition) ([]admin.TopicPartition, error) {
	named, err := placesIn(s, o.Only)
	switch {
	case err != nil:
		return nil, err
	case o.To.Option == ToGroup && o.To.Value == group:
		return nil, fmt.Errorf("group %s cannot take its own offsets: name another group with --to-group", group)
	case o.To.Option == ToGroup, o.To.Option == FromFile:
		return o.To.sourcePlaces(s, group, o.Only)
	case len(named) > 0 && slices.Contains(o.Matched, group):
		isUnread := func(at admin.TopicPartition) bool {
			return !slices.ContainsFunc(own, func(read admin.TopicPartition) bool { return read.Topic == at.Topic })
		}
		return slices.DeleteFunc(named, isUnread), nil
	case len(named) > 0:
		return named, nil
	case len(own) == 0:
		return nil, fmt.Errorf("group %s has no committed offsets: name the topic to start in with --topic", group)
	}
	return own, nil
}

// placesIn returns the named partitions without duplicates.
func placesIn(s *admin.Snapshot, places []Place) (all []admin.TopicPartition, err error) {
	named := map[admin.TopicPartition]bool{}
	for _, place := range places {
		t, ok := s.Topic(place.Topic)
		if !ok {
			return nil, kclient.NoTopic(s, place.Topic)
		}
		ids := place.Partitions
		if len(ids) == 0 {
			for _, p := range t.Partitions {
				ids = append(ids, p.ID)
			}
		}
		for _, id := range ids {
			at := admin.TopicPartition{Topic: place.Topic, Partition: id}
			if _, ok := s.Partition(at); !ok {
				return nil, reassign.NoSuchPartition(at)
			}
			if !named[at] {
				named[at] = true
				all = append(all, at)
			}
		}
	}
	return all, nil
}
