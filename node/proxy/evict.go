package proxy

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/wire"
)

// removeMember removes the sender of a request from its consumer group, before the broker gets the request. So the
// broker refuses the request, and the client learns that it is no longer a member, as after a session timeout. It
// returns false if the sender is no member.
func (e *exchange) removeMember(a *asked, rest []byte) bool {
	request, err := wire.ParseRequest(a.Header, rest)
	if err != nil || e.app == nil {
		return false // the broker rejects it
	}
	leave := e.app.leaving(request)
	if leave == nil {
		return false
	}
	h := wire.Header{Key: leave.Key(), Version: leave.GetVersion(), CorrelationID: a.CorrelationID, ClientID: a.ClientID}
	e.push(&asked{Header: h, at: a.at, own: true})
	return e.enqueue(a, kmsg.NewRequestFormatter(kmsg.FormatterClientID(a.ClientID)).AppendRequest(nil, leave, a.CorrelationID)) == nil
}

// leaving returns the request with which the sender of a request would leave its group, or nil if it is in none.
func (c *client) leaving(request kmsg.Request) kmsg.Request {
	switch r := request.(type) {
	case *kmsg.HeartbeatRequest:
		return leaveGroup(wire.Header{}, r.Group, r.MemberID)
	case *kmsg.OffsetCommitRequest:
		c.mu.Lock()
		defer c.mu.Unlock()
		return leaveGroup(c.groups[r.Group], r.Group, r.MemberID)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if r.MemberEpoch > 0 { // otherwise it joins or leaves
			return leaveGroup(wire.Header{Key: r.Key(), Version: r.Version}, r.Group, r.MemberID)
		}
	case *kmsg.ShareGroupHeartbeatRequest:
		if r.MemberEpoch > 0 {
			return leaveGroup(wire.Header{Key: r.Key(), Version: r.Version}, r.GroupID, r.MemberID)
		}
	}
	return nil
}

// leaveGroup returns the request of a member that leaves its group. In newer groups it is a heartbeat with a special
// epoch; the version is the one of the member's own heartbeats.
func leaveGroup(heartbeat wire.Header, group, member string) kmsg.Request {
	const epoch = -1
	switch {
	case member == "": // a consumer without a group
		return nil
	case heartbeat.Key == int16(kmsg.ConsumerGroupHeartbeat):
		leave := kmsg.NewPtrConsumerGroupHeartbeatRequest()
		leave.Version, leave.Group, leave.MemberID, leave.MemberEpoch = heartbeat.Version, group, member, epoch
		return leave
	case heartbeat.Key == int16(kmsg.ShareGroupHeartbeat):
		leave := kmsg.NewPtrShareGroupHeartbeatRequest()
		leave.Version, leave.GroupID, leave.MemberID, leave.MemberEpoch = heartbeat.Version, group, member, epoch
		return leave
	}
	leave := kmsg.NewPtrLeaveGroupRequest() // version 0, which every broker accepts
	leave.Group, leave.MemberID = group, member
	return leave
}
