package kclient

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient/listoffsets"
)

// effect is what a request does to the cluster.
type effect int

const (
	reads effect = iota + 1
	changes
)

// cost is what a broker needs for a request. No timeout of the client cancels that work.
type cost int

const (
	nothing   cost = iota + 1 // the request is a ping
	memory                    // the broker collects the answer from its memory
	storage                   // it reads a disk or an object store
	otherNode                 // it waits for a controller or for followers, without keeping a thread
	thread                    // with ZooKeeper, it keeps a request thread until ZooKeeper answers; see [Client.withThread]
)

// deadlines has the time that a request may take while its broker answers pings. A broker that answers nothing has [Config.Deadline].
var deadlines = map[cost]time.Duration{
	nothing:   0,
	memory:    10 * time.Second,
	storage:   30 * time.Second,
	otherNode: 0, // a ping shows nothing about the other node
	thread:    10 * time.Second,
}

// row describes one kind of request.
type row struct {
	effect effect
	cost   cost
	need   need
}

// need is what a request does, and the operation that an ACL must allow, from the authorization table in Kafka's documentation.
type need struct{ what, operation string }

// requests has every request that kdrill sends to a broker. The [gate] passes no other.
var requests = map[kmsg.Key]row{
	kmsg.ApiVersions:               {reads, nothing, need{}},
	kmsg.SASLHandshake:             {reads, memory, need{}},
	kmsg.SASLAuthenticate:          {reads, memory, need{}},
	kmsg.Metadata:                  {reads, memory, need{"see the topic", "Describe"}},
	kmsg.DescribeCluster:           {reads, memory, need{}},
	kmsg.ListOffsets:               {reads, memory, need{"see the offsets of the topic", "Describe"}},
	kmsg.OffsetForLeaderEpoch:      {reads, memory, need{}},
	kmsg.ListGroups:                {reads, memory, need{}},
	kmsg.DescribeGroups:            {reads, memory, need{"see the group", "Describe"}},
	kmsg.ConsumerGroupDescribe:     {reads, memory, need{"see the group", "Describe"}},
	kmsg.ShareGroupDescribe:        {reads, memory, need{"see the group", "Describe"}},
	kmsg.StreamsGroupDescribe:      {reads, memory, need{"see the group", "Describe"}},
	kmsg.OffsetFetch:               {reads, memory, need{"see the offsets", "Describe"}},
	kmsg.DescribeShareGroupOffsets: {reads, memory, need{}},
	kmsg.DescribeACLs:              {reads, memory, need{"list the access rules", "Describe"}},
	kmsg.DescribeDelegationToken:   {reads, memory, need{}},
	kmsg.DescribeProducers:         {reads, memory, need{"see the producers", "Read"}},
	kmsg.DescribeTransactions:      {reads, memory, need{"see the transaction", "Describe"}},
	kmsg.ListTransactions:          {reads, memory, need{}},
	kmsg.ListConfigResources:       {reads, memory, need{"list configs", "DescribeConfigs"}},
	kmsg.DescribeTopicPartitions:   {reads, memory, need{}},

	kmsg.Fetch:           {reads, storage, need{"read records", "Read"}},
	kmsg.DescribeLogDirs: {reads, storage, need{"see the log directories", "Describe"}},

	kmsg.DescribeQuorum:             {reads, otherNode, need{"see the controllers", "Describe"}},
	kmsg.ListPartitionReassignments: {reads, otherNode, need{"see the current moves", "Describe"}},

	kmsg.DescribeConfigs:              {reads, thread, need{"read the configs", "DescribeConfigs"}},
	kmsg.DescribeClientQuotas:         {reads, thread, need{"list the quotas", "DescribeConfigs"}},
	kmsg.DescribeUserSCRAMCredentials: {reads, thread, need{"list the users", "Describe"}},
	kmsg.FindCoordinator:              {reads, thread, need{"find the coordinator", "Describe"}},

	kmsg.Produce:                 {changes, otherNode, need{"write records", "Write"}},
	kmsg.InitProducerID:          {changes, otherNode, need{"start a producer", "Write"}},
	kmsg.OffsetCommit:            {changes, otherNode, need{"change offsets", "Read"}},
	kmsg.OffsetDelete:            {changes, otherNode, need{"delete offsets", "Delete"}},
	kmsg.JoinGroup:               {changes, otherNode, need{"join the group", "Read"}},
	kmsg.SyncGroup:               {changes, otherNode, need{"join the group", "Read"}},
	kmsg.Heartbeat:               {changes, otherNode, need{"stay in the group", "Read"}},
	kmsg.LeaveGroup:              {changes, otherNode, need{"remove members", "Read"}},
	kmsg.ConsumerGroupHeartbeat:  {changes, otherNode, need{}},
	kmsg.DeleteGroups:            {changes, otherNode, need{"delete the group", "Delete"}},
	kmsg.AlterShareGroupOffsets:  {changes, otherNode, need{}},
	kmsg.DeleteShareGroupOffsets: {changes, otherNode, need{}},
	kmsg.DeleteRecords:           {changes, otherNode, need{"delete records", "Delete"}},
	kmsg.WriteTxnMarkers:         {changes, otherNode, need{"abort transactions", "ClusterAction"}},
	kmsg.UnregisterBroker:        {changes, otherNode, need{"unregister brokers", "Alter"}},

	kmsg.CreateTopics:              {changes, thread, need{"create topics", "Create"}},
	kmsg.DeleteTopics:              {changes, thread, need{"delete the topic", "Delete"}},
	kmsg.CreatePartitions:          {changes, thread, need{"add partitions", "Alter"}},
	kmsg.AlterConfigs:              {changes, thread, need{}},
	kmsg.IncrementalAlterConfigs:   {changes, thread, need{"change configs", "AlterConfigs"}},
	kmsg.CreateACLs:                {changes, thread, need{"add access rules", "Alter"}},
	kmsg.DeleteACLs:                {changes, thread, need{"delete access rules", "Alter"}},
	kmsg.AlterClientQuotas:         {changes, thread, need{"change quotas", "AlterConfigs"}},
	kmsg.AlterUserSCRAMCredentials: {changes, thread, need{"change users", "Alter"}},
	kmsg.ElectLeaders:              {changes, thread, need{"elect leaders", "Alter"}},
	kmsg.AlterReplicaLogDirs:       {changes, thread, need{"move replicas between log directories", "Alter"}},
	kmsg.AlterPartitionAssignments: {changes, thread, need{"move replicas", "Alter"}},
	kmsg.UpdateFeatures:            {changes, thread, need{"change features", "Alter"}},
}

// costOf returns the cost of a request. For a few kinds, it depends on the content.
func costOf(req kmsg.Request) cost {
	switch r := req.(type) {
	case *kmsg.DescribeConfigsRequest:
		if !slices.ContainsFunc(r.Resources, isTopic) {
			return memory
		}
	case *kmsg.MetadataRequest:
		if r.Topics != nil && len(r.Topics) == 0 {
			return nothing
		}
	case *kmsg.ListOffsetsRequest:
		if slices.ContainsFunc(r.Topics, searchesByTime) {
			return storage
		}
	case *kmsg.FetchRequest:
		if r.MaxWaitMillis > 0 {
			return otherNode
		}
	}
	return requests[kmsg.Key(req.Key())].cost
}

func isTopic(r kmsg.DescribeConfigsRequestResource) bool {
	return r.ResourceType == kmsg.ConfigResourceTypeTopic
}

func searchesByTime(t kmsg.ListOffsetsRequestTopic) bool {
	return slices.ContainsFunc(t.Partitions, func(p kmsg.ListOffsetsRequestTopicPartition) bool {
		return p.Timestamp >= 0 || p.Timestamp == listoffsets.Newest
	})
}
