package server

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sameuser"
	"kdrill/node/kafka/authorizer"
	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/wire"
	"kdrill/node/kraft/controller"
	"kdrill/node/kraft/quorum"
)

// versions returns the requests that this controller serves, with the versions of Apache 4.4.
func versions() wire.Table {
	table := append(wire.Table{
		{Key: 17, Min: 0, Max: 1}, // SaslHandshake
		{Key: 18, Min: 0, Max: 4}, // ApiVersions
		{Key: 19, Min: 2, Max: 7}, // CreateTopics
		{Key: 20, Min: 1, Max: 6}, // DeleteTopics
		{Key: 29, Min: 1, Max: 3}, // DescribeAcls
		{Key: 32, Min: 1, Max: 4}, // DescribeConfigs
		{Key: 33, Min: 0, Max: 2}, // AlterConfigs
		{Key: 36, Min: 0, Max: 2}, // SaslAuthenticate
		{Key: 37, Min: 0, Max: 3}, // CreatePartitions
		{Key: 38, Min: 1, Max: 3}, // CreateDelegationToken
		{Key: 39, Min: 1, Max: 2}, // RenewDelegationToken
		{Key: 40, Min: 1, Max: 2}, // ExpireDelegationToken
		{Key: 43, Min: 0, Max: 2}, // ElectLeaders
		{Key: 44, Min: 0, Max: 1}, // IncrementalAlterConfigs
		{Key: 30, Min: 1, Max: 3}, // CreateAcls
		{Key: 31, Min: 1, Max: 3}, // DeleteAcls
		{Key: 45, Min: 0, Max: 1}, // AlterPartitionReassignments
		{Key: 46, Min: 0, Max: 0}, // ListPartitionReassignments
		{Key: 49, Min: 0, Max: 1}, // AlterClientQuotas
		{Key: 51, Min: 0, Max: 0}, // AlterUserScramCredentials
		{Key: 57, Min: 0, Max: 2}, // UpdateFeatures
		{Key: 56, Min: 2, Max: 3}, // AlterPartition
		{Key: 58, Min: 0, Max: 0}, // Envelope
		{Key: 60, Min: 0, Max: 2}, // DescribeCluster
		{Key: 62, Min: 0, Max: 4}, // BrokerRegistration
		{Key: 63, Min: 0, Max: 2}, // BrokerHeartbeat
		{Key: 64, Min: 0, Max: 0}, // UnregisterBroker
		{Key: 67, Min: 0, Max: 0}, // AllocateProducerIds
		{Key: 70, Min: 0, Max: 0}, // ControllerRegistration
		{Key: 73, Min: 0, Max: 0}, // AssignReplicasToDirs
		{Key: 94, Min: 0, Max: 0}, // UnregisterController
	}, quorum.APIs()...)
	slices.SortFunc(table, func(a, b wire.API) int { return int(a.Key) - int(b.Key) })
	return table
}

// ofQuorum reports whether a request is about the metadata log itself.
func ofQuorum(key int16) bool {
	return slices.ContainsFunc(quorum.APIs(), func(a wire.API) bool { return a.Key == key })
}

// betweenNodes has the requests that only brokers and controllers send.
var betweenNodes = map[kmsg.Key]bool{
	kmsg.AlterPartition: true, kmsg.Envelope: true, kmsg.BrokerRegistration: true, kmsg.BrokerHeartbeat: true,
	kmsg.AllocateProducerIDs: true, kmsg.ControllerRegistration: true, kmsg.AssignReplicasToDirs: true,
	kmsg.Fetch: true, kmsg.FetchSnapshot: true, kmsg.Vote: true, kmsg.BeginQuorumEpoch: true, kmsg.EndQuorumEpoch: true,
	kmsg.UpdateRaftVoter: true,
}

// Serve implements [wire.Handler].
func (s *server) Serve(ctx context.Context, r *wire.Request) kmsg.Response {
	key := kmsg.Key(r.Key)
	if betweenNodes[key] {
		switch err := s.fromNode(r.Conn); {
		case errors.Is(err, sameuser.ErrClosed):
			return nil
		case errors.Is(err, errNotReady):
			r.HangUp(err) // the node tries again
			return nil
		case err != nil:
			s.log.Warn("denied: only nodes of the cluster may send this request", "request", key, "client", r.Conn.Remote, "err", err)
			return controller.Refuse(r.Body, kerr.ClusterAuthorizationFailed)
		}
	}
	switch key {
	case kmsg.Envelope:
		return s.open(ctx, r)
	case kmsg.SASLHandshake, kmsg.SASLAuthenticate: // the listener requires no login
		return controller.Refuse(r.Body, kerr.IllegalSaslState)
	}
	resp, err := s.answer(ctx, r)
	if err != nil {
		return controller.Refuse(r.Body, err)
	}
	return resp
}

func sender(c *wire.ConnInfo) authorizer.Who {
	return authorizer.Who{Principal: c.Principal, Host: c.Host()}
}

// fromNode returns an error if the client of a connection cannot be a node of the cluster.
func (s *server) fromNode(from *wire.ConnInfo) error {
	if s.access == nil {
		return from.SameUser()
	}
	if err := s.ready(from); err != nil {
		return err
	}
	if !s.access.mayActForCluster(s.controller.Image(), sender(from)) {
		return fmt.Errorf("%s may not perform CLUSTER_ACTION", from.Principal)
	}
	return nil
}

// answer answers a request as far as its sender is allowed to make it.
func (s *server) answer(ctx context.Context, r *wire.Request) (resp kmsg.Response, err error) {
	if s.access == nil || betweenNodes[kmsg.Key(r.Key)] {
		return s.dispatch(ctx, r)
	}
	if s.ready(r.Conn) != nil {
		return nil, kerr.NotController // the client tries again
	}
	im := s.controller.Image()
	resp = guardOf(kmsg.Key(r.Key), im)(guard.Sender(r.Conn, s.access.current(im), s.log), r, func() kmsg.Response {
		var answer kmsg.Response
		if answer, err = s.dispatch(ctx, r); err != nil {
			answer = controller.Refuse(r.Body, err)
		}
		return answer
	})
	if resp != nil {
		resp.SetVersion(r.Version)
	}
	return resp, err
}

func (s *server) dispatch(ctx context.Context, r *wire.Request) (kmsg.Response, error) {
	if ofQuorum(r.Key) {
		return s.quorum.Serve(ctx, r), nil
	}
	switch kmsg.Key(r.Key) {
	case kmsg.DescribeCluster:
		return s.describeCluster(ctx, r)
	case kmsg.DescribeConfigs:
		return s.describeConfigs(r.Body.(*kmsg.DescribeConfigsRequest)), nil
	case kmsg.DescribeACLs:
		return s.describeACLs(r.Body.(*kmsg.DescribeACLsRequest)), nil
	case kmsg.CreateDelegationToken, kmsg.RenewDelegationToken, kmsg.ExpireDelegationToken:
		return s.changeToken(ctx, r)
	case kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions:
		return s.changeTopics(ctx, r)
	}
	return s.controller.Answer(ctx, r.Body)
}

func (s *server) features(resp *kmsg.ApiVersionsResponse) {
	s.controller.Features(resp)
	if v := s.quorum.Version(); v > 0 {
		resp.FinalizedFeatures = append(resp.FinalizedFeatures, kmsg.ApiVersionsResponseFinalizedFeature{Name: "kraft.version", MinVersionLevel: v, MaxVersionLevel: v})
	}
}
