package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
)

func guardListGroups(a guard.Requester, _ *kmsg.ListGroupsRequest, serve func() *kmsg.ListGroupsResponse) *kmsg.ListGroupsResponse {
	resp := serve()
	if a = a.WithoutLog(); !a.MayCluster(toDescribe) {
		resp.Groups, _ = guard.Split(resp.Groups, func(g *kmsg.ListGroupsResponseGroup) bool { return a.MayGroup(toDescribe, g.Group) })
	}
	return resp
}
