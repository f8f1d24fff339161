package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/refusal"
)

// Members need the permission to read their group for JoinGroup, SyncGroup, Heartbeat and LeaveGroup.

func guardJoinGroup(a guard.Requester, req *kmsg.JoinGroupRequest, serve func() *kmsg.JoinGroupResponse) *kmsg.JoinGroupResponse {
	if a.MayGroup(toRead, req.Group) {
		return serve()
	}
	resp := refusal.Response[*kmsg.JoinGroupResponse](req, groupDenied)
	resp.Generation, resp.Protocol = -1, new(string)
	return resp
}

func guardSyncGroup(a guard.Requester, req *kmsg.SyncGroupRequest, serve func() *kmsg.SyncGroupResponse) *kmsg.SyncGroupResponse {
	if a.MayGroup(toRead, req.Group) {
		return serve()
	}
	resp := refusal.Response[*kmsg.SyncGroupResponse](req, groupDenied)
	resp.MemberAssignment = []byte{}
	return resp
}

func guardHeartbeat(a guard.Requester, req *kmsg.HeartbeatRequest, serve func() *kmsg.HeartbeatResponse) *kmsg.HeartbeatResponse {
	if a.MayGroup(toRead, req.Group) {
		return serve()
	}
	return refusal.Response[*kmsg.HeartbeatResponse](req, groupDenied)
}

func guardLeaveGroup(a guard.Requester, req *kmsg.LeaveGroupRequest, serve func() *kmsg.LeaveGroupResponse) *kmsg.LeaveGroupResponse {
	if a.MayGroup(toRead, req.Group) {
		return serve()
	}
	return refusal.Response[*kmsg.LeaveGroupResponse](req, groupDenied)
}
