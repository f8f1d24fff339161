package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
)

func guardDeleteGroups(a guard.Requester, req *kmsg.DeleteGroupsRequest, serve func() *kmsg.DeleteGroupsResponse) *kmsg.DeleteGroupsResponse {
	no := guard.Keep(&req.Groups, func(g *string) bool { return a.MayGroup(toDelete, *g) })
	resp := serve()
	for _, g := range no {
		resp.Groups = append(resp.Groups, kmsg.DeleteGroupsResponseGroup{Group: g, ErrorCode: groupDenied})
	}
	return resp
}
