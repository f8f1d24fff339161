package kclient

import (
	"cmp"
	"context"
	"errors"
	"math"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
)

// ErrNoTopicShown is the reason why a list of topics may be empty: a cluster omits topics that the user may not
// describe.
var ErrNoTopicShown = errors.New("you may not list them: " + Grant("Describe", "--topic", "*") + " grants this")

// Hidden returns the kinds of resources of which the user may see only a part. Users that may describe the cluster see
// all groups. For topics it is a guess, which [Client.CheckHidden] replaces.
func (c *Client) Hidden(ctx context.Context) []string {
	resp, err := c.AskAny(ctx, describeRights, Answered)
	if err != nil { // brokers before 2.8 do not support the request
		return nil
	}
	switch may := resp.(*kmsg.DescribeClusterResponse).ClusterAuthorizedOperations; {
	case may == 0:
		return []string{admin.HiddenGroups, admin.HiddenTopics}
	case may != math.MinInt32 && may&(1<<kmsg.ACLOperationAlter) == 0: // the lowest number means that there is no answer
		return []string{admin.HiddenTopics}
	}
	return nil
}

func describeRights() kmsg.Request {
	req := kmsg.NewPtrDescribeClusterRequest()
	req.IncludeClusterAuthorizedOperations = true
	return req
}

// Fenced returns the brokers that are registered but do not serve now, and whether they are known. Brokers report them since Kafka 4.0.
func (c *Client) Fenced(ctx context.Context) (fenced []admin.Broker, isKnown bool) {
	const fencedVersion = 2
	resp, err := c.AskAny(ctx, func() kmsg.Request {
		req := kmsg.NewPtrDescribeClusterRequest()
		req.IncludeFencedBrokers = true
		return req
	}, Answered)
	if err != nil {
		return nil, false
	}
	for _, b := range resp.(*kmsg.DescribeClusterResponse).Brokers {
		if b.IsFenced {
			fenced = append(fenced, admin.Broker{ID: b.NodeID, Host: b.Host, Port: b.Port, Rack: *cmp.Or(b.Rack, new(""))})
		}
	}
	return fenced, resp.GetVersion() >= fencedVersion
}
