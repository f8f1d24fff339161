package kclient

import (
	"net"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// All requests to brokers pass through this gate, whichever client sends them. If a cluster must not be changed, it
// only lets read-only requests through. Callers can check earlier with [Config.Allowed].

// readOnlyRequests are allowed on every cluster.
var readOnlyRequests = []kmsg.Key{
	kmsg.Fetch, kmsg.ListOffsets, kmsg.Metadata, kmsg.OffsetFetch, kmsg.FindCoordinator, kmsg.DescribeGroups, kmsg.ListGroups,
	kmsg.SASLHandshake, kmsg.ApiVersions, kmsg.OffsetForLeaderEpoch, kmsg.DescribeACLs, kmsg.DescribeConfigs, kmsg.DescribeLogDirs,
	kmsg.SASLAuthenticate, kmsg.DescribeDelegationToken, kmsg.ListPartitionReassignments, kmsg.DescribeClientQuotas,
	kmsg.DescribeUserSCRAMCredentials, kmsg.DescribeQuorum, kmsg.DescribeCluster, kmsg.DescribeProducers, kmsg.DescribeTransactions,
	kmsg.ListTransactions, kmsg.ConsumerGroupDescribe, listConfigResources, describeTopicPartitions, shareGroupDescribe,
	streamsGroupDescribe, describeShareGroupOffsets,
}

// API keys that are newer than the library.
const (
	listConfigResources       kmsg.Key = 74
	describeTopicPartitions   kmsg.Key = 75
	shareGroupDescribe        kmsg.Key = 77
	streamsGroupDescribe      kmsg.Key = 89
	describeShareGroupOffsets kmsg.Key = 90
)

// forbiddenError is the reason why a cluster must not be changed.
type forbiddenError struct{ error }

func (e forbiddenError) Unwrap() error { return e.error }

// Allowed returns an error if the cluster must not be changed. It may ask the user.
func (c Config) Allowed() error {
	if c.MayChange == nil {
		return nil
	}
	if err := c.MayChange(); err != nil {
		return forbiddenError{err}
	}
	return nil
}

// allowedTo is [Config.Allowed] for a request. No permission is needed to ask whether the brokers would accept a change.
func (c Config) allowedTo(req kmsg.Request) error {
	if onlyChecks(req) {
		return nil
	}
	return c.Allowed()
}

// onlyChecks reports whether the brokers check the change in a request without making it.
func onlyChecks(req kmsg.Request) bool {
	switch r := req.(type) {
	case *kmsg.CreateTopicsRequest:
		return r.ValidateOnly
	case *kmsg.CreatePartitionsRequest:
		return r.ValidateOnly
	case *kmsg.IncrementalAlterConfigsRequest:
		return r.ValidateOnly
	case *kmsg.UpdateFeaturesRequest:
		return r.ValidateOnly
	}
	return false
}

// gate is a connection that only passes requests that are read-only or allowed.
type gate struct {
	net.Conn
	allowed func() error
}

// Write handles one request. A client writes a whole request, beginning with its length, in one call.
func (g gate) Write(request []byte) (int, error) {
	if !readOnly(request) {
		if err := g.allowed(); err != nil {
			return 0, err
		}
	}
	return g.Conn.Write(request)
}

// readOnly reports whether a request leaves the cluster as it is. It reads the request as the broker will: a version may
// lack the field that turns a change into a check.
func readOnly(request []byte) bool {
	r := kbin.Reader{Src: request}
	r.Int32() // the length
	key, version := r.Int16(), r.Int16()
	if !r.Ok() {
		return false
	}
	if slices.Contains(readOnlyRequests, kmsg.Key(key)) {
		return true
	}
	req := kmsg.RequestForKey(key)
	if req == nil {
		return false
	}
	req.SetVersion(version)
	r.Int32() // the correlation ID
	r.NullableString()
	if req.IsFlexible() {
		kmsg.SkipTags(&r)
	}
	return r.Ok() && req.ReadFrom(r.Src) == nil && onlyChecks(req)
}
