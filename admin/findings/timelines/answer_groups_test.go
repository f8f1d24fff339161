package timelines

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func (m *model) listGroups(b *broker, resp *kmsg.ListGroupsResponse) {
	for name, g := range m.groups {
		if g.home().leader == b.id {
			listed := kmsg.ListGroupsResponseGroup{Group: name, ProtocolType: g.protocolType, GroupState: g.shownState()}
			resp.Groups = append(resp.Groups, listed)
		}
	}
}

func (m *model) describeGroups(req *kmsg.DescribeGroupsRequest, resp *kmsg.DescribeGroupsResponse) {
	for _, name := range req.Groups {
		described := kmsg.DescribeGroupsResponseGroup{Group: name, State: "Dead"}
		if g := m.groups[name]; g != nil {
			described.State = g.shownState()
			described.ProtocolType = g.protocolType
			for _, one := range g.members {
				described.Members = append(described.Members, g.describeMember(one))
			}
		}
		if described.State == "Stable" {
			described.Protocol = "roundrobin"
		}
		resp.Groups = append(resp.Groups, described)
	}
}

func (g *group) describeMember(m member) kmsg.DescribeGroupsResponseGroupMember {
	described := kmsg.DescribeGroupsResponseGroupMember{MemberID: m.id, ClientID: m.clientID(), ClientHost: "/192.0.2.1"}
	if g.isStatic {
		described.InstanceID = &m.client
	}
	if g.state != "Stable" {
		return described
	}
	byTopic := map[string][]int32{}
	for p := range g.partitions {
		if g.readerOf(p) == m.client {
			byTopic[p.topic.name] = append(byTopic[p.topic.name], p.id)
		}
	}
	var assignment kmsg.ConsumerMemberAssignment
	for topic, ids := range byTopic {
		assignment.Topics = append(assignment.Topics, kmsg.ConsumerMemberAssignmentTopic{Topic: topic, Partitions: ids})
	}
	described.MemberAssignment = assignment.AppendTo(nil)
	described.ProtocolMetadata = (&kmsg.ConsumerMemberMetadata{Topics: g.topics}).AppendTo(nil)
	return described
}

func (m *model) fetchCommits(b *broker, req *kmsg.OffsetFetchRequest, resp *kmsg.OffsetFetchResponse) {
	for _, asked := range req.Groups {
		fetched := kmsg.OffsetFetchResponseGroup{Group: asked.Group}
		switch g := m.groups[asked.Group]; {
		case g == nil:
		case g.home().leader != b.id:
			fetched.ErrorCode = kerr.NotCoordinator.Code
		default:
			fetched.Topics = g.listCommits()
		}
		resp.Groups = append(resp.Groups, fetched)
	}
}

func (g *group) listCommits() (all []kmsg.OffsetFetchResponseGroupTopic) {
	for name, t := range g.model.topics {
		listed := kmsg.OffsetFetchResponseGroupTopic{Topic: name}
		for _, p := range t.partitions {
			if c, found := g.commits[p]; found {
				one := kmsg.OffsetFetchResponseGroupTopicPartition{Partition: p.id, Offset: c.offset, LeaderEpoch: c.epoch}
				listed.Partitions = append(listed.Partitions, one)
			}
		}
		if len(listed.Partitions) > 0 {
			all = append(all, listed)
		}
	}
	return all
}
