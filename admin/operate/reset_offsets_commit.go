package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
)

// OffsetChange is a committed offset that a reset has replaced.
type OffsetChange struct {
	Group string `json:"group"`
	admin.TopicPartition
	Old int64 `json:"old"` // -1 for none
	New int64 `json:"new"`
}

// Do implements Operation.
func (o ResetOffsets) Do(ctx context.Context, c *kclient.Client) (string, error) {
	done, _, err := o.Reset(ctx, c)
	return done, err
}

// Reset is [ResetOffsets.Do] with the offsets that it has replaced, also before an error.
func (o ResetOffsets) Reset(ctx context.Context, c *kclient.Client) (done string, changes []OffsetChange, err error) {
	var created, leftOut []string
	err = each(o.Groups, func(group string) error {
		single := o
		single.Groups = []string{group}
		s, err := readMembers(ctx, c, single.Interest())
		if err != nil {
			return err
		}
		single.noteAbsentGroups(ctx, c, s)
		if _, exists := s.Group(group); !exists {
			created = append(created, group)
		}
		leftOut = append(leftOut, o.findLeftOut(s, group)...)
		moves, err := o.reset(ctx, c, s, group)
		for _, m := range moves {
			changes = append(changes, OffsetChange{group, m.TopicPartition, m.from, m.to})
		}
		return err
	})
	if err != nil {
		return "", changes, err
	}
	if len(leftOut) > 0 {
		const text = "the reset has changed %s, but leaves out %s: group %s has no offset there"
		names := human.Some(slices.Compact(slices.Sorted(slices.Values(leftOut))), 3)
		return "", changes, Unfinished(fmt.Sprintf(text, human.Plural(len(changes), "offset"), names, o.To.Value))
	}
	return sentences(o.describeResult(len(changes)), describeNewGroups(created)), changes, nil
}

func (o ResetOffsets) describeResult(moved int) string {
	switch {
	case len(o.Groups) > 1 && moved == 0:
		return "Nothing to change: the groups already have these offsets."
	case len(o.Groups) > 1:
		return human.Plural(len(o.Groups), "group") + " have new offsets in " + human.Plural(moved, "partition") + "."
	case moved == 0:
		return "Nothing to change: group " + groupWord(o.Groups[0]) + " already has these offsets."
	}
	return "Group " + groupWord(o.Groups[0]) + " has new offsets in " + human.Plural(moved, "partition") + "."
}

// reset sets the offsets of a group, and returns the moves that it has made.
func (o ResetOffsets) reset(ctx context.Context, c *kclient.Client, s *admin.Snapshot, group string) ([]move, error) {
	moves, err := o.targets(s, group)
	moves = slices.DeleteFunc(moves, move.stays)
	if err != nil || len(moves) == 0 {
		return nil, err
	}
	req := commit(group, moves)
	if g, exists := s.Group(group); !exists {
		if err := checkNoOffsets(ctx, c, group); err != nil {
			return nil, err
		}
	} else if g.Type == admin.Share {
		req = alterShare(group, moves)
	}
	c.NoteReset(ctx, group)
	if resp, err := c.AtGroup(ctx, group, req); err != nil {
		accepted := acceptedIn(resp)
		moves = slices.DeleteFunc(moves, func(m move) bool { return !slices.Contains(accepted, m.String()) })
		if len(accepted) > 0 {
			return moves, fmt.Errorf("reset group %s: %w (%s reset)", group, joined(err), human.And(accepted))
		}
		return nil, fmt.Errorf("reset group %s: %w", group, joined(err))
	}
	return moves, nil
}

// commit returns a request without a member. It is refused while the group has members.
func commit(group string, moves []move) kmsg.Request {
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
