package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/wire"
)

// describeGroups serves DescribeGroups, versions 0 to 6, including the operations that the sender may perform on each
// group.
func (b *Broker) describeGroups(ctx context.Context, r *wire.Request, req *kmsg.DescribeGroupsRequest) *kmsg.DescribeGroupsResponse {
	resp := b.Groups.DescribeGroups(ctx, r.ClientID, r.Conn.Host(), req)
	if req.IncludeAuthorizedOperations {
		a := b.requester(r)
		for i := range resp.Groups {
			if g := &resp.Groups[i]; g.ErrorCode == 0 {
				g.AuthorizedOperations = a.GroupOperations(g.Group)
			}
		}
	}
	return resp
}

func guardDescribeGroups(a guard.Requester, req *kmsg.DescribeGroupsRequest, serve func() *kmsg.DescribeGroupsResponse) *kmsg.DescribeGroupsResponse {
	no := guard.Keep(&req.Groups, func(g *string) bool { return a.MayGroup(toDescribe, *g) })
	resp := serve()
	for _, g := range no {
		answer := kmsg.NewDescribeGroupsResponseGroup()
		answer.Group, answer.ErrorCode = g, groupDenied
		resp.Groups = append(resp.Groups, answer)
	}
	return resp
}
