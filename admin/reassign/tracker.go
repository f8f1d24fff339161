package reassign

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// MoveState is the state of one move of a plan.
type MoveState string

// The states of a move.
const (
	MoveWaiting MoveState = "waiting"
	MoveCopying MoveState = "copying"
	MoveDone    MoveState = "done"
	MoveForeign MoveState = "changed" // by another tool, so the plan leaves it alone
	MoveDeleted MoveState = "deleted" // with its topic
)

// ReassignmentStatus is a move with its progress.
type ReassignmentStatus struct {
	Reassignment
	State MoveState `json:"state"`
	Left  int64     `json:"left"` // bytes, -1 unknown

	copied map[int32]int64 // bytes on each new broker
}

// metadataEvery is the time between two readings of the metadata while the same replicas move.
const metadataEvery = 5 * time.Second

// tracker compares the stored plan with the cluster. It changes neither.
type tracker struct {
	Executor
	plan *planStore

	began    time.Time // of the plan that moves belongs to
	moves    []ReassignmentStatus
	own      map[admin.TopicPartition]Ongoing
	others   []Ongoing
	placed   Metadata
	placedAt time.Time
	earlier  Metadata // read before own, so a move in own has outlasted this state
	dirs     map[int32]LogDirs
	futures  map[int32][]admin.TopicPartition // the known moves between directories; nil before the search for them
	samples  []sample
	copiedAt time.Time // when the moves last advanced, or were first seen

	throttleRead throttleSettings // the last known lists and rates of the plan's copies
	throttleAt   time.Time
}

// track returns a tracker that has read the cluster once.
func (e Executor) track(ctx context.Context) (*tracker, error) {
	plan, err := e.openPlanStore(ctx)
	if err != nil {
		return nil, err
	}
	t := &tracker{Executor: e, plan: plan}
	return t, t.poll(ctx)
}

// adopt forgets the progress if the plan was replaced or extended.
func (t *tracker) adopt() {
	isSame := func(m ReassignmentStatus, r Reassignment) bool {
		return m.TopicPartition == r.TopicPartition && m.TopicID == r.TopicID && slices.Equal(m.To, r.To)
	}
	if t.began.Equal(t.plan.Began) && slices.EqualFunc(t.moves, t.plan.Moves, isSame) {
		return
	}
	*t = tracker{Executor: t.Executor, plan: t.plan, began: t.plan.Began, futures: t.futures, others: t.others}
	for _, r := range t.plan.Moves {
		t.moves = append(t.moves, ReassignmentStatus{Reassignment: r, State: MoveWaiting, Left: r.Bytes()})
	}
}

func (t *tracker) poll(ctx context.Context) error {
	if err := t.plan.reload(); err != nil {
		return err
	}
	t.adopt()
	listed, err := t.listReassignments(ctx)
	if err != nil {
		return err
	}
	if t.futures == nil {
		m, err := t.Cluster.Metadata(ctx, nil)
		if err != nil {
			return err
		}
		t.futures = t.findFutures(ctx, slices.Sorted(maps.Keys(m.Brokers)))
	}
	t.earlier = t.placed
	if err := t.readMetadata(ctx, listed); err != nil {
		return err
	}
	t.readDirs(ctx, listed)
	before := t.own
	t.divide(withDirMoves(listed, t.dirs, func(at admin.TopicPartition) []int32 {
		p, _ := t.placed.partition(at)
		return p.Replicas
	}))
	for i := range t.moves {
		t.judge(&t.moves[i], before[t.moves[i].TopicPartition].ChangesBrokers())
	}
	t.addSample(time.Now())
	return ctx.Err()
}

func (t *tracker) readMetadata(ctx context.Context, listed []Ongoing) error {
	isOwn := func(o Ongoing) bool { return t.own[o.TopicPartition].ChangesBrokers() }
	isSame := len(listed) > 0 && len(listed) == len(t.own) && !slices.ContainsFunc(listed, func(o Ongoing) bool { return !isOwn(o) })
	if isSame && time.Since(t.placedAt) <= metadataEvery {
		return nil
	}
	wanted := map[admin.TopicPartition]bool{}
	for _, m := range t.moves {
		if m.State != MoveDone {
			wanted[m.TopicPartition] = true
		}
	}
	for _, partitions := range t.futures {
		for _, at := range partitions {
			wanted[at] = true
		}
	}
	if len(wanted) == 0 {
		return nil
	}
	m, err := t.Cluster.Metadata(ctx, topicsOf(wanted))
	if err != nil {
		return err
	}
	t.placed = m
	t.placedAt = time.Now()
	return nil
}

// readDirs asks for the replicas that move, and for those that may have reached a named directory.
func (t *tracker) readDirs(ctx context.Context, listed []Ongoing) {
	wanted := map[int32][]admin.TopicPartition{}
	for id, partitions := range t.futures {
		wanted[id] = slices.Clone(partitions)
	}
	for _, o := range listed {
		for _, id := range o.Replicas {
			wanted[id] = append(wanted[id], o.TopicPartition)
		}
	}
	for _, m := range t.moves {
		p, _ := t.placed.partition(m.TopicPartition)
		for _, d := range m.Dirs {
			if m.State != MoveDone && slices.Contains(p.Replicas, d.Broker) {
				wanted[d.Broker] = append(wanted[d.Broker], m.TopicPartition)
			}
		}
	}
	for id, partitions := range wanted {
		slices.SortFunc(partitions, admin.TopicPartition.Compare)
		wanted[id] = slices.Compact(partitions)
	}
	t.dirs = t.Cluster.LogDirs(ctx, wanted)
	t.futures = futuresIn(t.dirs)
}

// divide separates the moves of the plan from those of other tools.
func (t *tracker) divide(all []Ongoing) {
	planned := map[admin.TopicPartition]*Reassignment{}
	if t.plan.State != PlanDone && !t.plan.IsVerified {
		for i := range t.moves {
			planned[t.moves[i].TopicPartition] = &t.moves[i].Reassignment
		}
	}
	t.own = map[admin.TopicPartition]Ongoing{}
	t.others = nil
	for _, o := range all {
		if r := planned[o.TopicPartition]; r != nil && r.includes(o) {
			t.own[o.TopicPartition] = o
		} else {
			t.others = append(t.others, o)
		}
	}
}

// includes reports whether the cluster carries out this move, or a part of it.
func (r Reassignment) includes(o Ongoing) bool {
	if o.ChangesBrokers() {
		return sameBrokers(o.Target(), r.To)
	}
	return slices.ContainsFunc(o.Dirs, func(now DirMove) bool {
		return slices.ContainsFunc(r.Dirs, func(d DirMove) bool { return d.Broker == now.Broker && d.To == now.To })
	})
}

// ownMoves returns the ongoing moves of the plan, by topic and partition.
func (t *tracker) ownMoves() (all []Ongoing) {
	for _, at := range sortedPartitions(t.own) {
		all = append(all, t.own[at])
	}
	return all
}

// judge sets the state of a move. wasListed reports that the controller listed it a moment ago, so the brokers may not know its end yet.
func (t *tracker) judge(m *ReassignmentStatus, wasListed bool) {
	topic, exists := t.placed.Topics[m.Topic]
	p, isKnown := t.placed.partition(m.TopicPartition)
	ongoing, isOngoing := t.own[m.TopicPartition]
	switch {
	case m.State == MoveDone:
	case !exists || !m.isOfTopic(topic.ID):
		m.State = MoveDeleted
		m.Left = 0
	case isOngoing:
		m.State = MoveCopying
		m.Left = ongoing.Left
		if ongoing.Left >= 0 && ongoing.ChangesBrokers() {
			m.copied = ongoing.copied
		}
	case !isKnown: // the topic has an error, so nothing new is known
	case slices.Equal(p.Replicas, m.To):
		t.judgeDirs(m)
	case wasListed:
		t.placedAt = time.Time{}
	case sameBrokers(p.Replicas, m.From): // a cancellation can change their order
		*m = ReassignmentStatus{Reassignment: m.Reassignment, State: MoveWaiting, Left: m.Bytes()}
		m.Leader = p.Leader
	default:
		m.State = MoveForeign
		m.Left = 0
	}
}

// judgeDirs sets the state of a move whose replicas are on the right brokers, and are not known to be copied.
func (t *tracker) judgeDirs(m *ReassignmentStatus) {
	state := MoveDone
	var left int64
	for _, d := range m.Dirs {
		now := t.dirs[d.Broker]
		if !now.isKnown() && m.State == MoveCopying {
			m.Left = -1
			return
		}
		if dir, size := now.find(m.TopicPartition); dir != d.To {
			state = MoveWaiting
			left += size
		}
	}
	m.State = state
	m.Left = left
}

// inState returns the moves in one of some states.
func (t *tracker) inState(states ...MoveState) (all []Reassignment) {
	for _, m := range t.moves {
		if slices.Contains(states, m.State) {
			all = append(all, m.Reassignment)
		}
	}
	return all
}

// obstacle returns why a move that has begun cannot end, or "".
func (t *tracker) obstacle() string {
	for _, r := range t.inState(MoveCopying) {
		if text := t.obstacleOf(r); text != "" {
			return text
		}
	}
	return ""
}

func (t *tracker) obstacleOf(r Reassignment) string {
	p, isKnown := t.placed.partition(r.TopicPartition)
	if !isKnown {
		return ""
	}
	if o := t.own[r.TopicPartition]; len(without(o.Adding, o.Removing)) < len(o.Adding) { // Kafka 4 waits for a replica that it has dropped
		return fmt.Sprintf("the move of %s has replaced one of another tool: if it does not end, cancel it and repeat the command", r)
	}
	needed := t.neededBrokers(r)
	for _, id := range needed {
		if !t.placed.isMember(id) {
			return fmt.Sprintf("%s is down, and %s needs it", admin.NodeName(id), r)
		}
	}
	if p.Leader < 0 {
		return fmt.Sprintf("%s has no leader to copy from", r)
	}
	if lagging := without(without(needed, r.Adding()), p.ISR); len(lagging) > 0 && len(p.ISR) > 0 {
		return fmt.Sprintf("%s is out of sync on %s", r, admin.NodeName(lagging[0]))
	}
	for _, id := range needed {
		if t.dirs[id].Err != nil {
			return fmt.Sprintf("%s does not report its progress with %s", admin.NodeName(id), r)
		}
	}
	return ""
}

// neededBrokers returns the brokers that a move is known to wait for. Only some controllers wait for the replicas that stay, which
// shows when the new ones are in sync and the move continues.
func (t *tracker) neededBrokers(r Reassignment) []int32 {
	p, isKnown := t.earlier.partition(r.TopicPartition)
	if t.own[r.TopicPartition].ChangesBrokers() && isKnown && len(without(r.Adding(), p.ISR)) == 0 {
		return r.To
	}
	return append(r.Adding(), r.copyingWithin()...)
}
