package operate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/groupoffsets"
	"kdrill/internal/human"
)

// OffsetChange is a committed offset that a reset has replaced.
type OffsetChange struct {
	Group string `json:"group"`
	admin.TopicPartition
	Old int64 `json:"old"` // -1 for none
	New int64 `json:"new"` // -1 for none
}

// prepare implements Operation.
func (o ResetOffsets) prepare(ctx context.Context, env Env) (Plan, error) {
	s, err := readSnapshot(ctx, env.Client, o, o.interest())
	if err != nil {
		return Plan{}, err
	}
	o.noteAbsentGroups(ctx, env.Client, s)
	return o.Plan(s)
}

// apply implements Operation. Its result has the offsets that it has replaced, also before an error.
func (o ResetOffsets) apply(ctx context.Context, env Env) (Result, error) {
	c := env.Client
	result := Result{isExact: true}
	var made []move
	var created, leftOut []string
	read := o.reader(ctx, c)
	notes := resetNotes{reset: o, pending: o.Groups}
	err := each(o.Groups, func(group string) error {
		s, err := read()
		if err != nil {
			return err
		}
		notes.noteNext(ctx, c, s)
		if _, exists := s.Group(group); !exists {
			created = append(created, group)
		}
		leftOut = append(leftOut, o.findLeftOut(s, group)...)
		moves, err := o.reset(ctx, c, s, group)
		for _, m := range moves {
			result.Offsets = append(result.Offsets, OffsetChange{group, m.TopicPartition, m.from, m.to})
		}
		result.values = append(result.values, offsetValues(s, group, o.isShare(s, group), moves...)...)
		made = append(made, moves...)
		return err
	})
	if err != nil {
		return result, err
	}
	if len(leftOut) > 0 {
		return result, o.explainLeftOut(len(made), leftOut)
	}
	result.Done = sentences(o.describeResult(made), describeNewGroups(created))
	return result, nil
}

// reader returns a function with the latest reading of all groups. A reading for each group would cost the square of their number. It is
// renewed after a second, or after some times its own duration. The coordinator refuses the commit for a group that a member has joined.
func (o ResetOffsets) reader(ctx context.Context, c *kclient.Client) func() (*admin.Snapshot, error) {
	var s *admin.Snapshot
	var validUntil time.Time
	return func() (_ *admin.Snapshot, err error) {
		begun := time.Now()
		if begun.Before(validUntil) {
			return s, nil
		}
		if s, err = readMembers(ctx, c, o.interest()); err != nil {
			return nil, err
		}
		o.noteAbsentGroups(ctx, c, s)
		validUntil = time.Now().Add(max(time.Second, 4*time.Since(begun)))
		return s, nil
	}
}

// resetNotes calls [kclient.Client.NoteReset] for batches of groups, because each call rewrites the notes of all groups. A note must
// lie within seconds of its reset, so a batch has twice as many groups as the batch before has reset within [noteValidFor].
type resetNotes struct {
	reset   ResetOffsets
	pending []string        // the groups that have not had their turn
	noted   map[string]bool // the groups of the batch that will change
	used    int             // turns while the notes were recent
	at      time.Time
}

const noteValidFor = time.Second

// noteNext makes sure that the next group has a recent note, unless its offsets stay.
func (n *resetNotes) noteNext(ctx context.Context, c *kclient.Client, s *admin.Snapshot) {
	changes := func(group string) bool {
		moves, err := n.reset.targets(s, group)
		return err == nil && slices.ContainsFunc(moves, func(m move) bool { return !m.stays() })
	}
	pending := n.pending
	n.pending = pending[1:]
	hasNote := n.noted[pending[0]] && time.Since(n.at) < noteValidFor
	if !hasNote && changes(pending[0]) {
		batch := pending[:min(max(1, 2*n.used), len(pending))]
		n.used, n.noted = 0, map[string]bool{}
		for _, group := range batch {
			if changes(group) {
				n.noted[group] = true
			}
		}
		c.NoteReset(ctx, slices.Collect(maps.Keys(n.noted))...)
		n.at = time.Now()
	}
	if time.Since(n.at) < noteValidFor {
		n.used++
	}
}

func (o ResetOffsets) explainLeftOut(changed int, leftOut []string) error {
	why := "group " + o.To.Value + " has no offset there"
	if o.To.Option == FromFile {
		why = o.To.Value + " has no row there, so the group keeps its offset. To restore only some partitions, name them with --topic"
	}
	names := human.Some(slices.Compact(slices.Sorted(slices.Values(leftOut))), 3)
	return Unfinished(fmt.Sprintf("the reset has changed %s, but leaves out %s: %s", human.Plural(changed, "offset"), names, why))
}

func (o ResetOffsets) describeResult(made []move) string {
	moved, jumps := len(made), ""
	if words := effect(made...); words != "" {
		jumps = " (" + words + ")"
	}
	switch {
	case len(o.Groups) > 1 && moved == 0:
		return "Nothing to change: the groups already have these offsets."
	case len(o.Groups) > 1:
		return human.Plural(len(o.Groups), "group") + " have new offsets in " + human.Plural(moved, "partition") + jumps + "."
	case moved == 0:
		return "Nothing to change: group " + groupWord(o.Groups[0]) + " already has these offsets."
	}
	return "Group " + groupWord(o.Groups[0]) + " has new offsets in " + human.Plural(moved, "partition") + jumps + "."
}

// reset sets the offsets of a group, and returns the moves that it has made.
func (o ResetOffsets) reset(ctx context.Context, c *kclient.Client, s *admin.Snapshot, group string) ([]move, error) {
	moves, err := o.targets(s, group)
	moves = slices.DeleteFunc(moves, move.stays)
	if err != nil || len(moves) == 0 {
		return nil, err
	}

	g, exists := s.Group(group)
	if !exists {
		if err := checkNoOffsets(ctx, c, group); err != nil {
			return nil, err
		}
		g = &admin.Group{ID: group}
		if o.isShare(s, group) {
			g.Type = admin.Share
		}
	}
	if moves, err = sendMoves(ctx, c, g, moves); err != nil {
		return moves, fmt.Errorf("reset group %s: %w", group, err)
	}
	return moves, nil
}

// sendMoves returns the moves that it has made, also after an error. The caller has noted the reset.
func sendMoves(ctx context.Context, c *kclient.Client, g *admin.Group, moves []move) ([]move, error) {
	if g.Type == admin.Share {
		return resetShare(ctx, c, g, moves)
	}
	return resetConsumers(ctx, c, g, moves)
}

// removalsIn returns the moves that remove an offset.
func removalsIn(moves []move) []move {
	return slices.DeleteFunc(slices.Clone(moves), func(m move) bool { return m.stays() || m.to != noOffset })
}

func withoutRemovals(moves []move) []move {
	return slices.DeleteFunc(slices.Clone(moves), func(m move) bool { return m.to == noOffset })
}

// resetConsumers removes offsets first. A login that may commit may still lack that permission, and then nothing has changed.
func resetConsumers(ctx context.Context, c *kclient.Client, g *admin.Group, moves []move) ([]move, error) {
	removals, commits := removalsIn(moves), withoutRemovals(moves)
	metadata, err := readCommitMetadata(ctx, c, g)
	if err != nil {
		return nil, err
	}
	if err := removeOffsets(ctx, c, g, removals); err != nil {
		return nil, err
	}
	if len(commits) == 0 {
		return moves, nil
	}

	resp, err := c.AtGroup(ctx, g.ID, commit(g.ID, commits, metadata))
	if err == nil {
		return moves, nil
	}
	accepted := acceptedIn(resp)
	for _, m := range removals {
		accepted = append(accepted, m.String())
	}
	if len(accepted) == 0 {
		return nil, joined(err)
	}
	made := slices.DeleteFunc(moves, func(m move) bool { return !slices.Contains(accepted, m.String()) })
	return made, fmt.Errorf("%w (%s reset)", joined(err), human.And(accepted))
}

// readCommitMetadata returns the texts that a group has stored with its offsets. Kafka Streams keeps the time of each partition there.
func readCommitMetadata(ctx context.Context, c *kclient.Client, g *admin.Group) (map[admin.TopicPartition]string, error) {
	if len(g.Partitions) == 0 {
		return nil, nil
	}
	found, err := groupoffsets.FetchAtCoordinator(ctx, c, g.ID)
	return found.Metadata, err
}

func removeOffsets(ctx context.Context, c *kclient.Client, g *admin.Group, removals []move) error {
	if len(removals) == 0 {
		return nil
	}
	var rows []admin.GroupLag
	var topics []Place
	for _, m := range removals {
		rows = append(rows, admin.GroupLag{Topic: m.Topic, Partition: m.Partition})
		if !AnyHas(topics, m.TopicPartition) {
			topics = append(topics, Place{Topic: m.Topic})
		}
	}
	req, err := forget(g, rows, topics)
	if err == nil {
		_, err = c.AtGroup(ctx, g.ID, req)
	}
	if err != nil {
		return fmt.Errorf("remove the offset in %s: %w", removals[0], joined(err))
	}
	return nil
}

// resetShare sets the other offsets of a topic again after a removal, because a share group can only forget whole topics.
func resetShare(ctx context.Context, c *kclient.Client, g *admin.Group, moves []move) ([]move, error) {
	removals, wanted := removalsIn(moves), withoutRemovals(moves)
	for _, p := range g.Partitions {
		isRemoved := slices.ContainsFunc(removals, func(m move) bool { return m.Topic == p.Topic })
		if isRemoved && p.Committed >= 0 && !slices.ContainsFunc(moves, func(m move) bool { return m.TopicPartition == p.At() }) {
			wanted = append(wanted, move{TopicPartition: p.At(), to: p.Committed})
		}
	}
	slices.SortFunc(wanted, func(a, b move) int { return a.Compare(b.TopicPartition) })

	if err := removeOffsets(ctx, c, g, removals); err != nil {
		return nil, err
	}
	if len(wanted) == 0 {
		return moves, nil
	}
	switch _, err := c.AtGroup(ctx, g.ID, alterShare(g.ID, wanted)); {
	case err != nil && len(removals) > 0:
		return removals, fmt.Errorf("%w (it has no offsets in %s now: repeat the command)", joined(err), removals[0].Topic)
	case err != nil:
		return nil, joined(err)
	}
	return moves, nil
}

// commit returns a request without a member. It is refused while the group has members.
func commit(group string, moves []move, metadata map[admin.TopicPartition]string) kmsg.Request {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Group = group
	for _, m := range moves {
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != m.Topic {
			t := kmsg.NewOffsetCommitRequestTopic()
			t.Topic = m.Topic
			req.Topics = append(req.Topics, t)
		}
		p := kmsg.NewOffsetCommitRequestTopicPartition()
		p.Partition, p.Offset = m.Partition, m.to
		if text, isKept := metadata[m.TopicPartition]; isKept {
			p.Metadata = &text
		}
		t := &req.Topics[len(req.Topics)-1]
		t.Partitions = append(t.Partitions, p)
	}
	return req
}

// alterShare is like commit, for a share group.
func alterShare(group string, moves []move) kmsg.Request {
	req := kmsg.NewPtrAlterShareGroupOffsetsRequest()
	req.GroupID = group
	for _, m := range moves {
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != m.Topic {
			t := kmsg.NewAlterShareGroupOffsetsRequestTopic()
			t.Topic = m.Topic
			req.Topics = append(req.Topics, t)
		}
		p := kmsg.NewAlterShareGroupOffsetsRequestTopicPartition()
		p.Partition, p.StartOffset = m.Partition, m.to
		t := &req.Topics[len(req.Topics)-1]
		t.Partitions = append(t.Partitions, p)
	}
	return req
}

// acceptedIn names the partitions whose offsets were committed although others were refused.
func acceptedIn(resp kmsg.Response) (done []string) {
	if answer, ok := resp.(*kmsg.OffsetCommitResponse); ok {
		for _, t := range answer.Topics {
			for _, p := range t.Partitions {
				if p.ErrorCode == 0 {
					done = append(done, admin.TopicPartition{Topic: t.Topic, Partition: p.Partition}.String())
				}
			}
		}
	}
	return done
}

var errJoined = errors.New("a member has joined the group: stop all members first")

// joined replaces the protocol error for a member that joined while the offsets were being set.
func joined(err error) error {
	if errors.Is(err, kerr.UnknownMemberID) || errors.Is(err, kerr.IllegalGeneration) || errors.Is(err, kerr.RebalanceInProgress) ||
		errors.Is(err, kerr.StaleMemberEpoch) || errors.Is(err, kerr.NonEmptyGroup) {
		return errJoined
	}
	return err
}
