package api

import (
	"cmp"
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/wire"
)

// describeCluster serves DescribeCluster, versions 0 to 2.
func (b *Broker) describeCluster(_ context.Context, r *wire.Request, req *kmsg.DescribeClusterRequest) *kmsg.DescribeClusterResponse {
	const brokers, controllers = 1, 2
	response := kmsg.NewPtrDescribeClusterResponse()
	response.ClusterAuthorizedOperations = operationsNotRequested
	if req.Version >= 1 && req.EndpointType != brokers {
		err := refusal.New(kerr.UnsupportedEndpointType, "Unsupported endpoint type %d", req.EndpointType)
		if req.EndpointType == controllers {
			err = refusal.New(kerr.MismatchedEndpointType, "The request was sent to an endpoint of type BROKER, but we wanted an endpoint of type CONTROLLER")
		}
		response.ErrorCode, response.ErrorMessage = refusal.Code(err), refusal.Text(err)
		return response
	}
	cluster := b.Cache.Current()
	response.ClusterID, response.ControllerID, response.EndpointType = b.ClusterID, controllerOf(cluster), brokers
	if req.IncludeClusterAuthorizedOperations {
		response.ClusterAuthorizedOperations = b.requester(r).ClusterOperations()
	}
	for id, broker := range cluster.Brokers {
		if e, ok := cluster.Endpoint(id, r.Conn.Listener); ok {
			answer := kmsg.NewDescribeClusterResponseBroker()
			answer.NodeID, answer.Host, answer.Port, answer.Rack = id, e.Host, e.Port, broker.Rack
			response.Brokers = append(response.Brokers, answer)
		}
	}
	if req.IncludeFencedBrokers {
		for id, broker := range b.Image().Brokers.All() {
			if e, ok := broker.Endpoint(r.Conn.Listener); ok && broker.Fenced && !cluster.Alive(id) {
				answer := kmsg.NewDescribeClusterResponseBroker()
				answer.NodeID, answer.Host, answer.Port, answer.Rack, answer.IsFenced = id, e.Host, int32(e.Port), broker.Rack, true
				response.Brokers = append(response.Brokers, answer)
			}
		}
	}
	slices.SortFunc(response.Brokers, func(a, b kmsg.DescribeClusterResponseBroker) int { return cmp.Compare(a.NodeID, b.NodeID) })
	return response
}
