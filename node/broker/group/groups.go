package group

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
)

// DescribeGroups (key 15, versions 0-6). A group that does not exist is Dead, and so are consumer groups and share groups,
// which have requests of their own.
func (c *Coordinator) DescribeGroups(_ context.Context, _, _ string, req *kmsg.DescribeGroupsRequest) *kmsg.DescribeGroupsResponse {
	resp := req.ResponseKind().(*kmsg.DescribeGroupsResponse)
	for _, id := range req.Groups {
		d := kmsg.NewDescribeGroupsResponseGroup()
		d.Group = id
		switch g, err := c.findAny(id, false); {
		case err != nil:
			d.ErrorCode = refusal.Code(err)
		case g == nil:
			describeMissing(&d, req.Version, "was not found")
		default:
			g.mu.Lock()
			if g.modern == nil && g.shared == nil {
				g.fsm.describe(&d)
			} else {
				describeMissing(&d, req.Version, "is not a classic group")
			}
			g.mu.Unlock()
		}
		resp.Groups = append(resp.Groups, d)
	}
	return resp
}

// describeMissing reports a group as dead. From version 6 on, this is also an error (KIP-1043).
func describeMissing(d *kmsg.DescribeGroupsResponseGroup, version int16, why string) {
	d.State = dead.String()
	if version >= 6 {
		d.ErrorCode, d.ErrorMessage = kerr.GroupIDNotFound.Code, new("Group "+d.Group+" "+why+".")
	}
}

// describe includes metadata and assignments only for a stable group, because they belong to no generation in other
// states.
func (g *fsm) describe(d *kmsg.DescribeGroupsResponseGroup) {
	d.State, d.ProtocolType = g.state.String(), g.protocolType
	if g.state == stable {
		d.Protocol = g.protocol
	}
	for _, id := range slices.Sorted(maps.Keys(g.members)) {
		m := g.members[id]
		dm := kmsg.NewDescribeGroupsResponseGroupMember()
		dm.MemberID, dm.InstanceID, dm.ClientID, dm.ClientHost = id, optional(m.instance), m.clientID, m.clientHost
		if g.state == stable {
			dm.ProtocolMetadata, dm.MemberAssignment = m.metadata(g.protocol), m.assignment
		}
		d.Members = append(d.Members, dm)
	}
}

// ListGroups (key 16, versions 0-5) lists the groups that this broker coordinates, filtered by state and type.
func (c *Coordinator) ListGroups(_ context.Context, _, _ string, req *kmsg.ListGroupsRequest) *kmsg.ListGroupsResponse {
	resp := req.ResponseKind().(*kmsg.ListGroupsResponse)
	groups, loading := c.led.All()
	if loading {
		resp.ErrorCode = kerr.CoordinatorLoadInProgress.Code
	}
	for _, g := range groups {
		g.mu.Lock()
		l := kmsg.NewListGroupsResponseGroup()
		l.Group, l.ProtocolType, l.GroupState, l.GroupType = g.fsm.id, g.protocolType(), g.state(), g.kind()
		g.mu.Unlock()
		if wanted(req.StatesFilter, l.GroupState) && wanted(req.TypesFilter, l.GroupType) {
			resp.Groups = append(resp.Groups, l)
		}
	}
	slices.SortFunc(resp.Groups, func(a, b kmsg.ListGroupsResponseGroup) int { return strings.Compare(a.Group, b.Group) })
	return resp
}

// wanted reports whether a value passes a filter. An empty filter accepts all values.
func wanted(filter []string, what string) bool {
	return len(filter) == 0 || slices.ContainsFunc(filter, func(s string) bool { return strings.EqualFold(s, what) })
}

// DeleteGroups (key 42, versions 0-2) deletes groups without members, with their offsets.
func (c *Coordinator) DeleteGroups(ctx context.Context, _, _ string, req *kmsg.DeleteGroupsRequest) *kmsg.DeleteGroupsResponse {
	resp := req.ResponseKind().(*kmsg.DeleteGroupsResponse)
	for _, id := range req.Groups {
		d := kmsg.NewDeleteGroupsResponseGroup()
		d.Group, d.ErrorCode = id, refusal.Code(c.deleteGroup(ctx, id))
		resp.Groups = append(resp.Groups, d)
	}
	return resp
}

func (c *Coordinator) deleteGroup(ctx context.Context, id string) error {
	g, err := c.findAny(id, false)
	if err != nil {
		return err
	}
	if g == nil {
		return kerr.GroupIDNotFound
	}
	if err := c.deleteStates(ctx, g, nil); err != nil {
		return err
	}
	return c.forget(g, func() ([]place, error) {
		switch {
		case g.fsm.state == dead:
			return nil, kerr.GroupIDNotFound
		case !g.idle():
			return nil, kerr.NonEmptyGroup
		}
		return slices.Collect(maps.Keys(g.offsets)), nil
	}, true)
}

// OffsetDelete (key 47, version 0) deletes offsets of topics to which no member of the group subscribes. A group
// without members is deleted with its last offset.
func (c *Coordinator) OffsetDelete(_ context.Context, _, _ string, req *kmsg.OffsetDeleteRequest) *kmsg.OffsetDeleteResponse {
	resp := req.ResponseKind().(*kmsg.OffsetDeleteResponse)
	subscribed, err := c.deleteOffsets(req)
	resp.ErrorCode = refusal.Code(err)
	if err != nil {
		return resp
	}
	for _, t := range req.Topics {
		rt := kmsg.NewOffsetDeleteResponseTopic()
		rt.Topic = t.Topic
		for _, p := range t.Partitions {
			rp := kmsg.NewOffsetDeleteResponseTopicPartition()
			rp.Partition = p.Partition
			switch {
			case !c.cfg.Known(t.Topic, p.Partition):
				rp.ErrorCode = kerr.UnknownTopicOrPartition.Code
			case subscribed[t.Topic]:
				rp.ErrorCode = kerr.GroupSubscribedToTopic.Code
			}
			rt.Partitions = append(rt.Partitions, rp)
		}
		resp.Topics = append(resp.Topics, rt)
	}
	return resp
}

func (c *Coordinator) deleteOffsets(req *kmsg.OffsetDeleteRequest) (subscribed map[string]bool, err error) {
	if req.Group == "" {
		return nil, kerr.InvalidGroupID
	}
	g, err := c.find(req.Group, false)
	if err != nil {
		return nil, err
	}
	if g == nil {
		return nil, kerr.GroupIDNotFound
	}
	known := func(t kmsg.OffsetDeleteRequestTopic) bool {
		return slices.ContainsFunc(t.Partitions, func(p kmsg.OffsetDeleteRequestTopicPartition) bool { return c.cfg.Known(t.Topic, p.Partition) })
	}
	err = c.forget(g, func() (gone []place, err error) {
		if g.fsm.state == dead {
			return nil, kerr.GroupIDNotFound
		}
		known := true
		if subscribed, known = g.subscribed(); !known {
			return nil, kerr.NonEmptyGroup
		}
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				at := place{t.Topic, p.Partition}
				if _, ok := g.offsets[at]; ok && !subscribed[t.Topic] && c.cfg.Known(t.Topic, p.Partition) {
					gone = append(gone, at)
				}
			}
		}
		return gone, nil
	}, slices.ContainsFunc(req.Topics, known))
	return subscribed, err
}

// subscribed returns the topics to which members subscribe. known is false if a member does not report its topics.
func (g *fsm) subscribed() (topics map[string]bool, known bool) {
	topics = map[string]bool{}
	if len(g.members) > 0 && g.protocolType != "consumer" {
		return nil, false
	}
	for _, m := range g.members {
		for _, p := range m.protocols {
			// Like Apache's brokers, read only the fields of version 0, with which all versions begin.
			var s kmsg.ConsumerMemberMetadata
			if len(p.metadata) < 2 || s.ReadFrom(append([]byte{0, 0}, p.metadata[2:]...)) != nil {
				return nil, false
			}
			for _, t := range s.Topics {
				topics[t] = true
			}
		}
	}
	return topics, true
}
