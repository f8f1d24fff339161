package check

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sleep"
)

// member is a member of a consumer group.
type member struct {
	group, id string
	epochs    bool // the group has the protocol of Kafka 4
}

// memberOf returns the member that has sent a request.
func memberOf(request kmsg.Request) (member, bool) {
	switch r := request.(type) {
	case *kmsg.JoinGroupRequest:
		return member{group: r.Group, id: r.MemberID}, r.ProtocolType == "consumer"
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return member{r.Group, r.MemberID, true}, true
	}
	return member{}, false
}

// settle handles the end of a process. It notes an exit that kdrill has not caused. Then it does what the brokers would do after their timeouts, which
// take up to a minute: it removes the members of the process from their groups, and aborts its open transactions. An error only means that the timeout applies.
func (s *Session) settle(ctx context.Context, in *instance) {
	var members []member
	var producers, groups []string
	s.update(func() {
		p := in.process
		if p == nil || p.runs() || p.settled {
			return
		}
		if p.settled = true; !p.signalled {
			s.now.crashed = true
			s.now.exits++
			s.note(event{text: s.title(in) + " exited with " + p.exit})
		}
		members, producers = slices.Collect(maps.Keys(p.members)), slices.Collect(maps.Keys(p.producers))
		if !s.instances[0].process.runs() && !s.instances[1].process.runs() {
			groups = slices.Clone(s.wire.groups)
		}
	})
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	if len(groups) > 0 { // a member that was joining has not learned its id
		described, _ := s.admin.DescribeGroups(ctx, groups...)
		for _, g := range described {
			for _, m := range g.Members {
				if m := (member{group: g.Group, id: m.MemberID}); !slices.Contains(members, m) {
					members = append(members, m)
				}
			}
		}
	}
	for _, m := range members {
		_, _ = s.client.Request(ctx, m.leave())
	}
	for _, id := range producers {
		fence := kmsg.NewPtrInitProducerIDRequest()
		fence.TransactionalID, fence.TransactionTimeoutMillis = &id, int32(time.Minute.Milliseconds())
		_, _ = s.client.Request(ctx, fence)
	}
}

func (m member) leave() kmsg.Request {
	if m.epochs {
		r := kmsg.NewPtrConsumerGroupHeartbeatRequest()
		r.Group, r.MemberID, r.MemberEpoch = m.group, m.id, -1
		return r
	}
	r := kmsg.NewPtrLeaveGroupRequest()
	r.Group, r.MemberID, r.Members = m.group, m.id, []kmsg.LeaveGroupRequestMember{{MemberID: m.id}}
	return r
}

// restoreLeaders returns the leadership to brokers that have restarted. The controller would do this during a later case, whose result would then
// include the move of a leader or of the group's coordinator.
func (s *Session) restoreLeaders(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	elected, err := s.admin.ElectLeaders(ctx, kadm.ElectPreferredReplica, nil)
	for err != nil && sleep.For(ctx, 5*poll) == nil { // the killed broker may have been the controller
		s.client.ForceMetadataRefresh()
		elected, err = s.admin.ElectLeaders(ctx, kadm.ElectPreferredReplica, nil)
	}
	for topic, partitions := range elected {
		err = cmp.Or(err, s.awaitLeaders(ctx, topic, 0, func(p kmsg.MetadataResponseTopicPartition) bool {
			result, asked := partitions[p.Partition]
			return !asked || result.Err != nil || slices.Index(p.Replicas, p.Leader) == 0
		}))
	}
	if err != nil {
		return fmt.Errorf("kdrill could not elect the preferred leaders: %w", err)
	}
	return nil
}

// awaitPartitions waits until all brokers know the leaders of at least count partitions of a topic.
func (s *Session) awaitPartitions(ctx context.Context, topic string, count int) error {
	return s.awaitLeaders(ctx, topic, count, func(p kmsg.MetadataResponseTopicPartition) bool { return p.Leader >= 0 })
}

// awaitLeaders waits until all brokers know at least count partitions of a topic, and the right leader of each.
func (s *Session) awaitLeaders(ctx context.Context, topic string, count int, right func(kmsg.MetadataResponseTopicPartition) bool) error {
	for _, broker := range s.client.SeedBrokers() {
		for {
			request := kmsg.NewPtrMetadataRequest()
			request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
			m, err := request.RequestWith(ctx, broker)
			if err != nil || len(m.Topics) == 1 && len(m.Topics[0].Partitions) >= count && // a broker that is down learns it when it starts
				!slices.ContainsFunc(m.Topics[0].Partitions, func(p kmsg.MetadataResponseTopicPartition) bool { return !right(p) }) {
				break
			}
			if err := sleep.For(ctx, poll); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}
