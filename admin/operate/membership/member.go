// Package membership takes part in a consumer group: it joins, sends heartbeats, commits and leaves. It reads no records, so that a
// member and a tail have one reader.
//
// It speaks the classic protocol, which groups of KIP-848 accept, too. It gives up all partitions in each rebalance.
//
// A [Member] belongs to one goroutine.
package membership

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/groupoffsets"
	"kdrill/internal/sleep"
)

const (
	// SessionTimeout is how long a killed kdrill stays a member. Brokers accept 6 s or more by default.
	SessionTimeout = 10 * time.Second
	// rebalanceTimeout is how long the other members wait for kdrill while its output is blocked.
	rebalanceTimeout = 30 * time.Second
	// joinTimeout is how long kdrill waits for the other members: Java's default of max.poll.interval.ms, and a margin.
	joinTimeout = 6 * time.Minute

	retryPause       = 200 * time.Millisecond
	metadataInterval = 10 * time.Second
)

var (
	// ErrRebalance asks the member to commit, and to join again.
	ErrRebalance = errors.New("the group rebalances")
	// ErrEvicted reports that the member cannot commit until it has joined again.
	ErrEvicted = errors.New("the group has removed kdrill from its members")
)

// balancers returns the assignors that the common clients use. A group chooses one that all its members have.
func balancers() []kgo.GroupBalancer {
	return []kgo.GroupBalancer{kgo.RangeBalancer(), kgo.RoundRobinBalancer(), kgo.StickyBalancer(), kgo.CooperativeStickyBalancer()}
}

// Member is a member of a consumer group.
type Member struct {
	client *kclient.Client
	send   kclient.Sender
	group  string
	topics []string

	id         string
	generation int32
	answeredAt time.Time // by the coordinator
	metadata   map[admin.TopicPartition]string
	counts     map[string]int32 // of the partitions of its topics, when it joined
	countedAt  time.Time
}

// New returns a member that has not joined yet.
func New(c *kclient.Client, group string, topics []string) *Member {
	return &Member{client: c, send: c.ToGroup(group), group: group, topics: topics, answeredAt: time.Now()}
}

// Assignment is the share of a member.
type Assignment struct {
	Partitions map[string][]int32             // by topic; never nil
	Commits    map[admin.TopicPartition]int64 // of the whole group
	Count, Of  int                            // the number of its partitions, and of all partitions of its topics
}

// Position is an offset to commit.
type Position struct {
	Offset      int64
	LeaderEpoch int32 // of the record before Offset, or -1
}

// Join joins the group, and waits for its rebalance. A patient member also waits for a coordinator that stays unavailable.
func (m *Member) Join(ctx context.Context, isPatient bool) (Assignment, error) {
	for begun := time.Now(); ; {
		assigned, err := m.join(ctx)
		waited := time.Since(begun)
		switch {
		case err == nil:
			return assigned, nil
		case errors.Is(err, kerr.MemberIDRequired): // KIP-394
			continue
		case errors.Is(err, kerr.InconsistentGroupProtocol):
			return assigned, fmt.Errorf("could not join group %s: its members use a protocol or an assignor that kdrill lacks", m.group)
		case (errors.Is(err, ErrRebalance) || errors.Is(err, ErrEvicted) || kclient.TimedOut(err)) && waited < joinTimeout:
		case isTransient(err) && (isPatient || waited < rebalanceTimeout):
		default:
			return assigned, fmt.Errorf("could not join group %s: %w", m.group, err)
		}
		if err := sleep.For(ctx, retryPause); err != nil {
			return assigned, err
		}
	}
}

func (m *Member) join(ctx context.Context) (a Assignment, err error) {
	req := kmsg.NewPtrJoinGroupRequest()
	req.Group, req.MemberID, req.ProtocolType = m.group, m.id, "consumer"
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = int32(SessionTimeout.Milliseconds()), int32(rebalanceTimeout.Milliseconds())
	for _, b := range balancers() {
		subscription := b.JoinGroupMetadata(m.topics, nil, -1)
		req.Protocols = append(req.Protocols, kmsg.JoinGroupRequestProtocol{Name: b.ProtocolName(), Metadata: subscription})
	}
	resp, err := m.request(ctx, req)
	joined, hasResponse := resp.(*kmsg.JoinGroupResponse)
	if hasResponse {
		m.id = cmp.Or(joined.MemberID, m.id)
	}
	if errors.Is(err, kerr.UnknownMemberID) {
		m.id = ""
	}
	if err != nil {
		return a, err
	}
	m.generation = joined.Generation

	if a.Partitions, err = m.sync(ctx, joined); err != nil {
		return a, err
	}
	for topic, count := range m.counts {
		a.Count, a.Of = a.Count+len(a.Partitions[topic]), a.Of+int(count)
	}
	commits, err := groupoffsets.FetchAtCoordinator(ctx, m.client, m.group) // the former owners have committed by now
	a.Commits, m.metadata = commits.Offsets, commits.Metadata
	return a, err
}

// sync returns the partitions of the member. The leader of the group first assigns those of all members.
func (m *Member) sync(ctx context.Context, joined *kmsg.JoinGroupResponse) (_ map[string][]int32, err error) {
	if m.counts, err = m.countPartitions(ctx, m.topics); err != nil {
		return nil, err
	}
	m.countedAt = time.Now()

	req := kmsg.NewPtrSyncGroupRequest()
	req.Group, req.MemberID, req.Generation = m.group, m.id, m.generation
	req.ProtocolType, req.Protocol = new("consumer"), joined.Protocol
	if joined.LeaderID == m.id {
		if req.GroupAssignment, err = m.assign(ctx, joined); err != nil {
			return nil, err
		}
	}
	resp, err := m.request(ctx, req)
	if err != nil {
		return nil, err
	}
	if assignment := resp.(*kmsg.SyncGroupResponse).MemberAssignment; len(assignment) > 0 {
		return kgo.ParseConsumerSyncAssignment(assignment)
	}
	return map[string][]int32{}, nil
}

func (m *Member) assign(ctx context.Context, joined *kmsg.JoinGroupResponse) ([]kmsg.SyncGroupRequestGroupAssignment, error) {
	all := balancers()
	i := slices.IndexFunc(all, func(b kgo.GroupBalancer) bool { return joined.Protocol != nil && b.ProtocolName() == *joined.Protocol })
	if i < 0 {
		return nil, kerr.InconsistentGroupProtocol
	}
	slices.SortFunc(joined.Members, func(a, b kmsg.JoinGroupResponseMember) int { return cmp.Compare(a.MemberID, b.MemberID) })
	balancer, topics, err := all[i].MemberBalancer(joined.Members)
	if err != nil {
		return nil, err
	}
	counts := m.counts
	if len(topics) > len(m.topics) {
		if counts, err = m.countPartitions(ctx, slices.Collect(maps.Keys(topics))); err != nil {
			return nil, err
		}
	}
	plan, err := balancer.(kgo.GroupMemberBalancerOrError).BalanceOrError(counts) // all balancers of franz-go have this method
	if err != nil {
		return nil, err
	}
	return plan.IntoSyncAssignment(), nil
}

// countPartitions fails for a topic that the login may not see. As the leader, kdrill would take that topic from the other members.
func (m *Member) countPartitions(ctx context.Context, topics []string) (map[string]int32, error) {
	metadata, err := m.client.Metadata(ctx, topics...)
	if err != nil {
		return nil, err
	}
	counts := map[string]int32{}
	for _, t := range metadata.Topics {
		switch err := kerr.ErrorForCode(t.ErrorCode); {
		case t.Topic == nil || errors.Is(err, kerr.UnknownTopicOrPartition):
		case err != nil:
			return nil, kclient.Permission(err, int16(kmsg.Metadata), *t.Topic)
		default:
			counts[*t.Topic] = int32(len(t.Partitions))
		}
	}
	return counts, nil
}

// Heartbeat keeps the membership, and returns [ErrRebalance] or [ErrEvicted] at its end. Call it about once a second.
func (m *Member) Heartbeat(ctx context.Context) error {
	req := kmsg.NewPtrHeartbeatRequest()
	req.Group, req.MemberID, req.Generation = m.group, m.id, m.generation
	if err := m.insist(ctx, req); err != nil || time.Since(m.countedAt) < metadataInterval {
		return err
	}
	m.countedAt = time.Now()
	if counts, err := m.countPartitions(ctx, m.topics); err == nil && !maps.Equal(counts, m.counts) {
		return ErrRebalance // classic members notice new partitions themselves
	}
	return nil
}

// Commit stores offsets. It keeps the texts of the earlier commits, in which Kafka Streams has the time of each partition.
func (m *Member) Commit(ctx context.Context, positions map[admin.TopicPartition]Position) error {
	if len(positions) == 0 {
		return nil
	}
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Group, req.MemberID, req.Generation = m.group, m.id, m.generation
	for _, at := range slices.SortedFunc(maps.Keys(positions), admin.TopicPartition.Compare) {
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != at.Topic {
			req.Topics = append(req.Topics, kmsg.OffsetCommitRequestTopic{Topic: at.Topic})
		}
		p := kmsg.NewOffsetCommitRequestTopicPartition()
		p.Partition, p.Offset, p.LeaderEpoch = at.Partition, positions[at].Offset, positions[at].LeaderEpoch
		p.Metadata = new(m.metadata[at])
		t := &req.Topics[len(req.Topics)-1]
		t.Partitions = append(t.Partitions, p)
	}
	return m.insist(ctx, req)
}

// Leave ends the membership, so that the group need not wait for the session timeout. Further calls do nothing.
func (m *Member) Leave(ctx context.Context) error {
	if m.id == "" {
		return nil
	}
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Group, req.MemberID, req.Members = m.group, m.id, []kmsg.LeaveGroupRequestMember{{MemberID: m.id}}
	m.id = ""
	if _, err := m.request(ctx, req); err != nil && !errors.Is(err, ErrEvicted) {
		return fmt.Errorf("could not leave group %s, so kdrill stays a member for up to %s: %w", m.group, SessionTimeout, err)
	}
	return nil
}

// insist repeats a request until the coordinator answers, or the session must have ended.
func (m *Member) insist(ctx context.Context, req kmsg.Request) error {
	for {
		_, err := m.request(ctx, req)
		if !isTransient(err) {
			return err
		}
		if time.Since(m.answeredAt) > rebalanceTimeout {
			return fmt.Errorf("%w: %w", ErrEvicted, err)
		}
		if err := sleep.For(ctx, retryPause); err != nil {
			return err
		}
	}
}

func (m *Member) request(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	resp, err := m.send(ctx, req)
	switch {
	case err == nil:
		m.answeredAt = time.Now()
	case errors.Is(err, kerr.RebalanceInProgress):
		m.answeredAt, err = time.Now(), ErrRebalance
	case errors.Is(err, kerr.UnknownMemberID), errors.Is(err, kerr.IllegalGeneration):
		err = evicted{err}
	}
	return resp, err
}

// evicted is [ErrEvicted] with the broker's error.
type evicted struct{ cause error }

func (e evicted) Error() string   { return ErrEvicted.Error() }
func (e evicted) Unwrap() []error { return []error{ErrEvicted, e.cause} }

func isTransient(err error) bool { return kerr.IsRetriable(err) || kclient.IsUnanswered(err) }
