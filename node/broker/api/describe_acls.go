package api

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/respond"
)

func (b *Broker) describeACLs(_ context.Context, req *kmsg.DescribeACLsRequest) *kmsg.DescribeACLsResponse {
	return respond.DescribeACLs(b.ACLs.Current(), req)
}
