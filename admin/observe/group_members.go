package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/groupoffsets"
)

// describedGroup is a group from the answer to one of the requests, or the error.
type describedGroup struct {
	admin.Group
	err error
}

// describers has a request for each type of group. Brokers before Kafka 3.8 do not report a type; their groups are
// classic.
var describers = map[string]func(names []string) (kmsg.Request, func(kmsg.Response) []describedGroup){
	admin.Classic:  describeClassic,
	admin.Consumer: describeConsumer,
	admin.Share:    describeShare,
	admin.Streams:  describeStreams,
}

// describeGroups reads the members and committed offsets of groups from their coordinator. If a group cannot be
// described, its Error has the reason.
func (r round) describeGroups(ctx context.Context, c *kclient.Client, listed []kmsg.ListGroupsResponseGroup) ([]admin.Group, error) {
	groups := slices.Grow([]admin.Group(nil), len(listed))
	byType, states := map[string][]string{}, map[string]string{}
	for _, g := range listed {
		kind := strings.ToLower(cmp.Or(g.GroupType, admin.Classic))
		byType[kind] = append(byType[kind], g.Group)
		states[g.Group] = g.GroupState
	}
	var steps []func(context.Context) error
	var readers []string
	for _, kind := range slices.Sorted(maps.Keys(byType)) {
		if kind != admin.Share {
			readers = append(readers, byType[kind]...)
		}
		steps = append(steps, func(ctx context.Context) error {
			some, err := describeType(ctx, c, r.addr, kind, byType[kind])
			groups = r.appendExisting(groups, some, kind, states)
			return err
		})
	}
	only := groupoffsets.NamedPartitions{}
	if r.commits.IsLimiting() { // the partitions depend on the members
		if err := kclient.InOrder(ctx, steps...); err != nil {
			return nil, err
		}
		steps = nil
		for i := range groups {
			only[groups[i].ID] = r.commits.PartitionsOf(&groups[i])
		}
	}
	var committed, shared map[string]groupoffsets.Commits
	err := kclient.InOrder(ctx, append(steps, func(ctx context.Context) (err error) {
		committed, err = groupoffsets.FetchCommits(ctx, c, r.addr, readers, only)
		return err
	}, func(ctx context.Context) (err error) {
		shared, err = groupoffsets.FetchShareOffsets(ctx, c, r.addr, byType[admin.Share])
		return err
	}, r.probe(c))...)
	if err != nil {
		return nil, err
	}
	for i := range groups {
		g := &groups[i]
		offsets := committed[g.ID]
		if g.Type == admin.Share {
			offsets = shared[g.ID]
		}
		r.commits.Note(g, offsets, only[g.ID] == nil)
		addOffsets(g, offsets)
	}
	return groups, nil
}

// appendExisting appends the described groups of a type, except those that were deleted after they were listed with their states.
func (r round) appendExisting(groups []admin.Group, described []describedGroup, kind string, states map[string]string) []admin.Group {
	for _, d := range described {
		if d.State == "Dead" && d.err == nil || errors.Is(d.err, kerr.GroupIDNotFound) {
			continue
		}
		if d.err != nil {
			d.State, d.Error, d.IsDenied = states[d.ID], kclient.Plain(d.err), kclient.Denied(d.err)
		}
		d.Type, d.Coordinator = kind, r.broker
		slices.SortFunc(d.Members, func(a, b admin.Member) int { return cmp.Compare(a.ID, b.ID) })
		groups = append(groups, d.Group)
	}
	return groups
}

func describeType(ctx context.Context, c *kclient.Client, addr, kind string, names []string) (groups []describedGroup, err error) {
	slices.Sort(names)
	if describe, ok := describers[kind]; !ok {
		err = fmt.Errorf("kdrill does not know groups of type %s", kind)
	} else {
		req, read := describe(names)
		resp, asked := c.Ask(ctx, addr, req)
		switch {
		case asked == nil:
			return read(resp), nil
		case !kclient.Refused(asked):
			return nil, asked
		}
		err = asked
	}
	for _, name := range names {
		groups = append(groups, describedGroup{admin.Group{ID: name, Lag: -1, PerSecond: -1}, err})
	}
	return groups, nil
}

// addOffsets adds the committed offsets of a group.
func addOffsets(g *admin.Group, offsets groupoffsets.Commits) {
	if offsets.Err != nil {
		g.Error = "committed offsets: " + kclient.Plain(offsets.Err)
		g.IsDenied = kclient.Denied(offsets.Err)
	} else {
		g.Partitions = groupoffsets.LagOf(offsets, g.Members)
	}
}

func newDescribedGroup(id, state, protocol string, code int16, message *string) describedGroup {
	return describedGroup{admin.Group{ID: id, State: state, Protocol: protocol, Lag: -1, PerSecond: -1}, kclient.Permission(kclient.ProtocolError(code, message), int16(kmsg.DescribeGroups), id)}
}

func orEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

func describeClassic(names []string) (kmsg.Request, func(kmsg.Response) []describedGroup) {
	req := kmsg.NewPtrDescribeGroupsRequest()
	req.Groups = names
	return req, func(resp kmsg.Response) (all []describedGroup) {
		all = slices.Grow(all, len(names))
		for _, g := range resp.(*kmsg.DescribeGroupsResponse).Groups {
			d := newDescribedGroup(g.Group, g.State, g.Protocol, g.ErrorCode, g.ErrorMessage)
			d.IsStandalone = g.ErrorCode == 0 && g.ProtocolType == "" && len(g.Members) == 0
			for _, m := range g.Members {
				d.Members = append(d.Members, admin.Member{
					ID: m.MemberID, ClientID: m.ClientID, Host: m.ClientHost, InstanceID: orEmpty(m.InstanceID),
					Assigned: assigned(m.MemberAssignment), Subscribed: decodeSubscription(g.ProtocolType, m.ProtocolMetadata),
				})
			}
			all = append(all, d)
		}
		return all
	}
}

// assigned decodes the assignment of a member. It is in the clients' own format, so it may contain anything.
func assigned(data []byte) map[string][]int32 {
	var a kmsg.ConsumerMemberAssignment
	if len(data) == 0 || a.ReadFrom(data) != nil {
		return nil
	}
	topics := map[string][]int32{}
	for _, t := range a.Topics {
		topics[t.Topic] = slices.Sorted(slices.Values(t.Partitions))
	}
	return topics
}

// decodeSubscription returns the topics of a consumer. Other kinds of members, such as Connect's workers, have other formats.
func decodeSubscription(protocolType string, data []byte) []string {
	var metadata kmsg.ConsumerMemberMetadata
	if protocolType != "consumer" || metadata.ReadFrom(data) != nil {
		return nil
	}
	slices.Sort(metadata.Topics)
	return slices.Compact(metadata.Topics)
}

// classicMemberType marks a member with the classic protocol in a ConsumerGroupDescribe response (KIP-1099).
const classicMemberType = 0

func describeConsumer(names []string) (kmsg.Request, func(kmsg.Response) []describedGroup) {
	req := kmsg.NewPtrConsumerGroupDescribeRequest()
	req.Groups = names
	partitions := func(a kmsg.Assignment) map[string][]int32 {
		topics := map[string][]int32{}
		for _, t := range a.TopicPartitions {
			topics[t.Topic] = slices.Sorted(slices.Values(t.Partitions))
		}
		return topics
	}
	return req, func(resp kmsg.Response) (all []describedGroup) {
		for _, g := range resp.(*kmsg.ConsumerGroupDescribeResponse).Groups {
			d := newDescribedGroup(g.Group, g.State, g.AssignorName, g.ErrorCode, g.ErrorMessage)
			d.Epoch, d.AssignmentEpoch = g.Epoch, g.AssignmentEpoch
			for _, m := range g.Members {
				d.Members = append(d.Members, admin.Member{
					ID: m.MemberID, ClientID: m.ClientID, Host: m.ClientHost, InstanceID: orEmpty(m.InstanceID), Epoch: m.MemberEpoch,
					Assigned: partitions(m.Assignment), Target: partitions(m.TargetAssignment),
					IsClassic: m.MemberType == classicMemberType,
				})
			}
			all = append(all, d)
		}
		return all
	}
}

func describeShare(names []string) (kmsg.Request, func(kmsg.Response) []describedGroup) {
	req := kmsg.NewPtrShareGroupDescribeRequest()
	req.GroupIDs = names
	return req, func(resp kmsg.Response) (all []describedGroup) {
		for _, g := range resp.(*kmsg.ShareGroupDescribeResponse).Groups {
			d := newDescribedGroup(g.GroupID, g.GroupState, g.Assignor, g.ErrorCode, g.ErrorMessage)
			d.Epoch, d.AssignmentEpoch = g.GroupEpoch, g.AssignmentEpoch
			for _, m := range g.Members {
				topics := map[string][]int32{}
				for _, t := range m.Assignment.TopicPartitions {
					topics[t.Topic] = slices.Sorted(slices.Values(t.Partitions))
				}
				d.Members = append(d.Members, admin.Member{ID: m.MemberID, ClientID: m.ClientID, Host: m.ClientHost, Epoch: m.MemberEpoch, Assigned: topics})
			}
			all = append(all, d)
		}
		return all
	}
}

func describeStreams(names []string) (kmsg.Request, func(kmsg.Response) []describedGroup) {
	req := kmsg.NewPtrStreamsGroupDescribeRequest()
	req.Groups = names
	return req, func(resp kmsg.Response) (all []describedGroup) {
		for _, g := range resp.(*kmsg.StreamsGroupDescribeResponse).Groups {
			d := newDescribedGroup(g.Group, g.State, orEmpty(g.AssignorName), g.ErrorCode, g.ErrorMessage)
			d.Epoch, d.AssignmentEpoch = g.Epoch, g.AssignmentEpoch
			sources := map[string][]string{} // topics by subtopology
			if g.Topology != nil {
				for _, s := range g.Topology.Subtopologies {
					sources[s.SubtopologyID] = slices.Clone(s.SourceTopics)
					for _, t := range s.RepartitionSourceTopics {
						sources[s.SubtopologyID] = append(sources[s.SubtopologyID], t.Topic)
					}
				}
			}
			for _, m := range g.Members {
				d.Members = append(d.Members, admin.Member{
					ID: m.MemberID, ClientID: m.ClientID, Host: m.ClientHost, InstanceID: orEmpty(m.InstanceID), Epoch: m.MemberEpoch,
					Assigned: read(m.Assignment.ActiveTasks, sources), Target: read(m.TargetAssignment.ActiveTasks, sources),
					Standby: taskNames(m.Assignment.StandbyTasks),
				})
			}
			all = append(all, d)
		}
		return all
	}
}

// read returns the partitions that tasks read: task 3 of a subtopology reads partition 3 of each of its topics.
func read(tasks []kmsg.TaskIDs, sources map[string][]string) map[string][]int32 {
	topics := map[string][]int32{}
	for _, t := range tasks {
		for _, topic := range sources[t.SubtopologyID] {
			topics[topic] = slices.Sorted(slices.Values(append(topics[topic], t.Partitions...)))
		}
	}
	return topics
}

func taskNames(tasks []kmsg.TaskIDs) (names []string) {
	for _, t := range tasks {
		for _, p := range t.Partitions {
			names = append(names, t.SubtopologyID+"_"+strconv.Itoa(int(p)))
		}
	}
	return names
}
