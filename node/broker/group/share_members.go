package group

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/group/consumer"
	"kdrill/node/broker/group/shared"
	"kdrill/node/broker/share/coordinator"
	"kdrill/node/kafka/refusal"
)

// Shares connects share groups to the coordinators of their states.
type Shares interface {
	// Settings returns the settings for the members of a group.
	Settings(group string) ShareSettings
	Initialize(ctx context.Context, k coordinator.Key, stateEpoch int32, start int64) error
	Summarize(ctx context.Context, k coordinator.Key) (coordinator.Summary, error)
	Delete(ctx context.Context, k coordinator.Key) error
	// End returns the end of a partition for consumers.
	End(ctx context.Context, topic string, partition int32) (int64, error)
}

// ShareSettings are the settings for the members of a share group.
type ShareSettings struct {
	SessionTimeout    time.Duration // group.share.session.timeout.ms, share.session.timeout.ms
	HeartbeatInterval time.Duration // group.share.heartbeat.interval.ms, share.heartbeat.interval.ms
	MaxSize           int           // group.share.max.size
}

// ShareGroupHeartbeat (key 76, version 1) joins, keeps and ends the membership in a share group.
func (c *Coordinator) ShareGroupHeartbeat(clientID, clientHost string, req *kmsg.ShareGroupHeartbeatRequest) *kmsg.ShareGroupHeartbeatResponse {
	resp := req.ResponseKind().(*kmsg.ShareGroupHeartbeatResponse)
	a, err := c.shareHeartbeat(clientID, clientHost, req)
	if err != nil {
		resp.ErrorCode, resp.ErrorMessage = refusal.Code(err), text(err)
		return resp
	}
	resp.MemberID, resp.MemberEpoch = &req.MemberID, a.Epoch
	if a.Epoch >= 0 {
		resp.HeartbeatIntervalMillis = int32(c.cfg.Shares.Settings(req.GroupID).HeartbeatInterval.Milliseconds())
	}
	if a.Changed {
		assignment := kmsg.NewShareGroupHeartbeatResponseAssignment()
		for _, t := range a.Assigned {
			assignment.TopicPartitions = append(assignment.TopicPartitions, kmsg.ShareGroupHeartbeatResponseAssignmentTopicPartition{TopicID: t.Topic, Partitions: t.Numbers})
		}
		resp.Assignment = &assignment
	}
	return resp
}

func (c *Coordinator) shareHeartbeat(clientID, clientHost string, req *kmsg.ShareGroupHeartbeatRequest) (a shared.Answer, err error) {
	invalid := func(text string) error { return &consumer.Refusal{Code: kerr.InvalidRequest, Text: text} }
	switch {
	case req.MemberID == "":
		return a, invalid("MemberId can't be empty.")
	case req.GroupID == "":
		return a, invalid("GroupId can't be empty.")
	case req.RackID != nil && *req.RackID == "":
		return a, invalid("RackId can't be empty.")
	case req.MemberEpoch == 0 && len(req.SubscribedTopicNames) == 0:
		return a, invalid("SubscribedTopicNames must be set in first request.")
	case req.MemberEpoch < -1:
		return a, invalid("MemberEpoch is invalid.")
	}
	g, err := c.findAny(req.GroupID, req.MemberEpoch == 0)
	if err != nil {
		return a, err
	}
	if g == nil {
		return a, &consumer.Refusal{Code: kerr.GroupIDNotFound, Text: "Share group " + req.GroupID + " not found."}
	}
	if req.MemberEpoch < 0 {
		err := c.updateShared(g, false, func(m *shared.Group) ([]shared.Change, error) { return m.Depart(req.MemberID) })
		return shared.Answer{Epoch: req.MemberEpoch}, err
	}
	h := shared.Heartbeat{Member: req.MemberID, Epoch: req.MemberEpoch, Rack: req.RackID, ClientID: clientID, ClientHost: clientHost}
	var ok bool
	if h.Topics, ok = c.held.ownTexts(req.SubscribedTopicNames); !ok {
		return a, kerr.CoordinatorNotAvailable
	}
	if a, err = c.beatShared(g, h); err != nil || !c.initialize(g) {
		return a, err
	}
	if h.Epoch == 0 { // the member has joined meanwhile
		h.Epoch = a.Epoch
	}
	next, err := c.beatShared(g, h)
	next.Changed = next.Changed || a.Changed
	return next, err
}

// beatShared handles a heartbeat. Most heartbeats change nothing.
func (c *Coordinator) beatShared(g *group, h shared.Heartbeat) (a shared.Answer, err error) {
	settings := c.cfg.Shares.Settings(g.fsm.id)
	err = c.updateShared(g, h.Epoch == 0, func(m *shared.Group) (changes []shared.Change, err error) {
		m.Session = settings.SessionTimeout
		a, changes, err = m.Heartbeat(h, c.cfg.Topics(), settings.MaxSize)
		return changes, err
	})
	if err != nil {
		return a, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.shared != nil {
		g.shared.Renew(h.Member, time.Now())
		c.arm(g)
	}
	return a, nil
}

// unused reports whether a group exists only because a request asked for it. The caller holds the group's lock.
func (g *group) unused() bool {
	return g.modern == nil && g.fsm.generation == 0 && g.idle() && len(g.offsets) == 0 && len(g.undecided) == 0
}

// updateShared changes a share group: first the log, then the memory. With create, an unused group becomes a share group.
func (c *Coordinator) updateShared(g *group, create bool, change func(*shared.Group) ([]shared.Change, error)) error {
	g.turn.Lock()
	defer g.turn.Unlock()
	g.mu.Lock()
	created := g.shared == nil
	switch {
	case g.fsm.state == dead:
		g.mu.Unlock()
		return kerr.CoordinatorNotAvailable
	case created && !(create && g.unused()):
		g.mu.Unlock()
		return refuseKind(g.fsm.id, "share")
	case created:
		g.shared = shared.New(g.fsm.id)
	}
	changes, err := change(g.shared)
	records := encode(g.fsm.id, changes, time.Now())
	g.mu.Unlock()
	if err == nil && len(records) > 0 {
		err = c.append(g, records...)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case err == nil || inLog(err):
		g.shared.Apply(changes, time.Now())
	case created:
		g.shared = nil
	}
	if g.fsm.state != dead {
		c.arm(g)
	}
	if errors.Is(err, kerr.MessageTooLarge) || errors.Is(err, kerr.RecordListTooLarge) {
		return kerr.UnknownServerError
	}
	return commitError(err)
}

func (c *Coordinator) installShared(g *group, members *shared.Group, now time.Time) {
	members.Session = c.cfg.Shares.Settings(g.fsm.id).SessionTimeout
	members.Loaded(now)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.shared = members
	c.arm(g)
}

// fenceShared removes members whose sessions have ended.
func (c *Coordinator) fenceShared(g *group) {
	err := c.updateShared(g, false, func(m *shared.Group) ([]shared.Change, error) {
		late := m.Overdue(time.Now())
		if len(late) == 0 {
			return nil, nil
		}
		c.cfg.Log.Info("members removed, they were silent", "group", m.ID, "members", late)
		return m.Leave(late...), nil
	})
	c.fenceAgainIfFailed(g, err)
}

// ShareGroupDescribe (key 77, version 1) describes share groups.
func (c *Coordinator) ShareGroupDescribe(req *kmsg.ShareGroupDescribeRequest) *kmsg.ShareGroupDescribeResponse {
	resp := req.ResponseKind().(*kmsg.ShareGroupDescribeResponse)
	for _, id := range req.GroupIDs {
		d := kmsg.NewShareGroupDescribeResponseGroup()
		d.GroupID = id
		if err := c.describeShared(&d); err != nil {
			d.ErrorCode, d.ErrorMessage = refusal.Code(err), text(err)
		}
		resp.Groups = append(resp.Groups, d)
	}
	return resp
}

func (c *Coordinator) describeShared(d *kmsg.ShareGroupDescribeResponseGroup) error {
	g, err := c.findShared(d.GroupID)
	if err != nil {
		return err
	}
	defer g.mu.Unlock()
	topics := c.cfg.Topics()
	d.GroupState, d.GroupEpoch, d.AssignmentEpoch, d.Assignor = g.shared.State(), g.shared.Epoch, g.shared.TargetEpoch, shared.Assignor
	for _, m := range g.shared.Members() {
		dm := kmsg.NewShareGroupDescribeResponseGroupMember()
		dm.MemberID, dm.RackID, dm.MemberEpoch, dm.ClientID, dm.ClientHost, dm.SubscribedTopicNames = m.ID, m.Rack, m.Epoch, m.ClientID, m.ClientHost, m.Topics
		for _, t := range m.Assigned {
			if name, ok := topics.Name(t.Topic); ok {
				dm.Assignment.TopicPartitions = append(dm.Assignment.TopicPartitions,
					kmsg.ShareGroupDescribeResponseGroupMemberAssignmentTopicPartition{TopicID: t.Topic, Topic: name, Partitions: t.Numbers})
			}
		}
		d.Members = append(d.Members, dm)
	}
	return nil
}

// findShared returns a share group with its lock held.
func (c *Coordinator) findShared(id string) (*group, error) {
	g, err := c.findAny(id, false)
	if err != nil {
		return nil, err
	}
	if g == nil {
		return nil, &consumer.Refusal{Code: kerr.GroupIDNotFound, Text: "Group " + id + " not found."}
	}
	g.mu.Lock()
	if g.shared == nil || g.fsm.state == dead {
		g.mu.Unlock()
		return nil, refuseKind(id, "share")
	}
	return g, nil
}
