package server

import (
	"context"
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/wire"
)

// describeCluster serves DescribeCluster, versions 0 to 2. A controller only describes the controllers (KIP-919).
// As in Kafka, this needs the permission to alter the cluster, but other nodes may do it, too.
func (s *server) describeCluster(_ context.Context, r *wire.Request) (kmsg.Response, error) {
	const controllers = 2
	req := r.Body.(*kmsg.DescribeClusterRequest)
	if req.Version < 1 || req.EndpointType != controllers {
		return nil, refusal.New(kerr.MismatchedEndpointType, "The request was sent to an endpoint of type CONTROLLER, but we wanted an endpoint of type BROKER")
	}
	im := s.controller.Image()
	if who := sender(r.Conn); s.access != nil && !s.access.mayActForCluster(im, who) &&
		!s.access.current(im).Allowed(who, kmsg.ACLOperationAlter, kmsg.ACLResourceTypeCluster, authorizer.ClusterName) {
		return nil, kerr.ClusterAuthorizationFailed
	}
	resp := req.ResponseKind().(*kmsg.DescribeClusterResponse)
	resp.ClusterID, resp.EndpointType, resp.ControllerID = s.settings.ClusterID, controllers, s.quorum.Leader().ID
	resp.ClusterAuthorizedOperations = math.MinInt32 // not asked for
	if who := sender(r.Conn); req.IncludeClusterAuthorizedOperations && s.access != nil {
		resp.ClusterAuthorizedOperations = s.access.current(im).Operations(who, kmsg.ACLResourceTypeCluster, authorizer.ClusterName)
	}
	for id, c := range im.Controllers.All() {
		for _, e := range c.EndPoints {
			if e.Name == r.Conn.Listener {
				node := kmsg.NewDescribeClusterResponseBroker()
				node.NodeID, node.Host, node.Port = id, e.Host, int32(e.Port)
				resp.Brokers = append(resp.Brokers, node)
			}
		}
	}
	return resp, nil
}
