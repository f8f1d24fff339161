package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// DeleteOffsets deletes a group's committed offsets for topics that it no longer reads. Members may continue to read
// other topics.
type DeleteOffsets struct {
	Group string
	Of    []Place
}

// Line implements Operation.
func (o DeleteOffsets) Line() shell.Line {
	return shell.Command("kdrill group delete-offsets", o.Group).With("--topic", placeWords(o.Of)...)
}

func (o DeleteOffsets) interest() interests.Interest { return interestIn([]string{o.Group}) }

// prepare implements Operation.
func (o DeleteOffsets) prepare(ctx context.Context, env Env) (Plan, error) {
	return planWithoutOffsets(ctx, env.Client, o, o.Group)
}

// Plan returns the plan for a snapshot.
func (o DeleteOffsets) Plan(s *admin.Snapshot) (Plan, error) {
	found, err := o.committed(s)
	if err != nil {
		return Plan{}, err
	}
	var plan Plan
	g, _ := s.Group(o.Group)
	if _, err := forget(g, found, o.Of); err != nil {
		return Plan{}, err
	}
	if hasDroppedThem := g.HasReaders() && !g.HasReadersIn(found); !hasDroppedThem {
		plan.alert(warnOfStandalone(s, o.Group))
	}
	plan.values = removedOffsets(s, g, found)
	plan.note("If the group reads them again, auto.offset.reset decides where it starts.")
	for _, p := range found {
		if isContested(g) {
			plan.basis.facts = append(plan.basis.facts, p.At().String(), plan.Cost())
		}
		plan.Changes = append(plan.Changes, Change{What: admin.TopicPartition{Topic: p.Topic, Partition: p.Partition}.String(), Before: human.Count(p.Committed), After: "none"})
	}
	return plan, nil
}

// committed returns the offsets to delete.
func (o DeleteOffsets) committed(s *admin.Snapshot) (found []admin.GroupLag, err error) {
	g, err := known(s, o.Group)
	if err != nil {
		return nil, err
	}
	for _, p := range g.Partitions {
		for _, place := range o.Of {
			if place.has(p.Topic, p.Partition) && p.Committed >= 0 {
				if p.Member != "" {
					return nil, stillOwned(g, p)
				}
				found = append(found, p)
				break
			}
		}
	}
	if len(found) == 0 {
		return nil, notFound{fmt.Errorf("group %s has no committed offsets in %s", o.Group, PlaceNames(o.Of))}
	}
	return found, nil
}

func stillOwned(g *admin.Group, p admin.GroupLag) error {
	owners := slices.DeleteFunc(slices.Clone(g.Members), func(m admin.Member) bool { return m.ID != p.Member })
	return fmt.Errorf("a member of group %s still reads %s: stop it first%s", g.ID, p.At(), adviseOnStaticMembers(g.ID, owners))
}

// apply implements Operation.
func (o DeleteOffsets) apply(ctx context.Context, env Env) (Result, error) {
	c := env.Client
	s, err := readMembers(ctx, c, o.interest())
	if err != nil {
		return Result{}, err
	}
	found, err := o.committed(s)
	if err != nil {
		return Result{}, err
	}
	g, _ := s.Group(o.Group)
	req, err := forget(g, found, o.Of)
	if err != nil {
		return Result{}, err
	}
	c.NoteReset(ctx, o.Group)
	_, err = c.AtGroup(ctx, o.Group, req)
	switch {
	case errors.Is(err, kerr.GroupSubscribedToTopic):
		err = errors.New("its members still subscribe to the topic: stop them first")
	case errors.Is(err, kerr.NonEmptyGroup):
		err = errors.New("it still has members: stop them first")
	}
	if err != nil {
		return Result{}, fmt.Errorf("delete offsets of group %s: %w", o.Group, err)
	}
	return Result{Done: "Offsets of " + o.Group + " deleted in " + human.Plural(len(found), "partition") + "."}, nil
}

// forget returns the request to delete offsets of a group. Share groups have a request per topic.
func forget(g *admin.Group, found []admin.GroupLag, of []Place) (kmsg.Request, error) {
	if g.Type == admin.Share {
		req := kmsg.NewPtrDeleteShareGroupOffsetsRequest()
		req.GroupID = g.ID
		for _, place := range of {
			if len(place.Partitions) > 0 {
				return nil, fmt.Errorf("%s is a share group, so Kafka can only delete its offsets for a whole topic: name %s without partitions", g.ID, place.Topic)
			}
			t := kmsg.NewDeleteShareGroupOffsetsRequestTopic()
			t.Topic = place.Topic
			req.Topics = append(req.Topics, t)
		}
		return req, nil
	}
	req := kmsg.NewPtrOffsetDeleteRequest()
	req.Group = g.ID
	for _, p := range found {
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != p.Topic {
			t := kmsg.NewOffsetDeleteRequestTopic()
			t.Topic = p.Topic
			req.Topics = append(req.Topics, t)
		}
		t := &req.Topics[len(req.Topics)-1]
		t.Partitions = append(t.Partitions, kmsg.OffsetDeleteRequestTopicPartition{Partition: p.Partition})
	}
	return req, nil
}
