package api

import (
	"context"
	"maps"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/guard"
	"kdrill/node/kafka/wire"
)

// handler answers the requests with one key.
type handler func(context.Context, *wire.Request) kmsg.Response

// api is a row of the table of requests.
type api struct {
	answer handler
	guard  guard.Guard // nil if the handler checks the rules itself, or nothing needs a check
}

// apis returns the table of all supported requests; requests without a row are not advertised. Handlers that use
// several parts of the broker, and guards that need more than a row, are in the file with the request's name.
func (b *Broker) apis() map[kmsg.Key]api {
	all := map[kmsg.Key]api{
		kmsg.ApiVersions:      {nil, nil}, // package wire answers it
		kmsg.SASLHandshake:    {on(saslHandshake), nil},
		kmsg.SASLAuthenticate: {on(saslAuthenticate), nil},

		// records
		kmsg.Produce:              {b.produce, guardProduce},
		kmsg.Fetch:                {b.fetch, nil},
		kmsg.ListOffsets:          {on(b.Replicas.ListOffsets), guard.Typed(guardListOffsets)},
		kmsg.DeleteRecords:        {on(b.deleteRecords), guard.Typed(guardDeleteRecords)},
		kmsg.OffsetForLeaderEpoch: {on(b.Replicas.OffsetForLeaderEpoch), guard.Typed(guardOffsetForLeaderEpoch)},
		kmsg.DescribeProducers:    {on(b.Replicas.DescribeProducers), guard.Typed(guardDescribeProducers)},

		// the cluster and its topics
		kmsg.Metadata:                   {onFrom(b.metadata), nil},
		kmsg.DescribeCluster:            {onFrom(b.describeCluster), nil},
		kmsg.CreateTopics:               {on(b.createTopics), guard.CreateTopics},
		kmsg.DeleteTopics:               {onFrom(b.deleteTopics), nil},
		kmsg.CreatePartitions:           {on(b.createPartitions), guard.CreatePartitions},
		kmsg.ElectLeaders:               {on(b.Controller.ElectLeaders), guard.Cluster(toAlter)},
		kmsg.AlterPartitionAssignments:  {on(b.Controller.AlterPartitionAssignments), guard.Cluster(toAlter)},
		kmsg.ListPartitionReassignments: {on(b.Controller.ListPartitionReassignments), guard.Cluster(toDescribe)},
		kmsg.AlterReplicaLogDirs:        {on(b.Replicas.AlterReplicaLogDirs), guard.ClusterEach(toAlter, refuseAlterReplicaLogDirs)},
		kmsg.DescribeLogDirs:            {on(b.Replicas.DescribeLogDirs), guard.Cluster(toDescribe)},
		kmsg.UpdateFeatures:             {on(b.updateFeatures), guard.Cluster(toAlter)},

		// configurations
		kmsg.DescribeConfigs:         {on(b.describeConfigs), guard.DescribeConfigs},
		kmsg.AlterConfigs:            {b.thenRetire(on(b.alterConfigs)), guard.AlterConfigs},
		kmsg.IncrementalAlterConfigs: {b.thenRetire(on(b.incrementalAlterConfigs)), guard.IncrementalAlterConfigs},

		// users and permissions
		kmsg.DescribeACLs:                 {on(b.describeACLs), guard.Cluster(toDescribe)},
		kmsg.CreateACLs:                   {on(b.createACLs), guard.CreateACLs},
		kmsg.DeleteACLs:                   {on(b.deleteACLs), guard.DeleteACLs},
		kmsg.DescribeClientQuotas:         {on(b.describeQuotas), guard.Cluster(toDescribeConfigs)},
		kmsg.AlterClientQuotas:            {on(b.alterQuotas), guard.AlterQuotas},
		kmsg.DescribeUserSCRAMCredentials: {on(b.describeScram), guard.Cluster(toDescribe)},
		kmsg.AlterUserSCRAMCredentials:    {on(b.alterScram), guard.AlterSCRAM},
		kmsg.CreateDelegationToken:        {onFrom(b.createToken), nil},
		kmsg.RenewDelegationToken:         {onFrom(b.renewToken), nil},
		kmsg.ExpireDelegationToken:        {onFrom(b.expireToken), nil},
		kmsg.DescribeDelegationToken:      {onFrom(b.describeTokens), nil},

		// groups
		kmsg.FindCoordinator:        {onFrom(b.findCoordinator), guard.Typed(guardFindCoordinator)},
		kmsg.JoinGroup:              {onGroup(b.Groups.JoinGroup), guard.Typed(guardJoinGroup)},
		kmsg.SyncGroup:              {onGroup(b.Groups.SyncGroup), guard.Typed(guardSyncGroup)},
		kmsg.Heartbeat:              {onGroup(b.Groups.Heartbeat), guard.Typed(guardHeartbeat)},
		kmsg.LeaveGroup:             {onGroup(b.Groups.LeaveGroup), guard.Typed(guardLeaveGroup)},
		kmsg.OffsetCommit:           {onGroup(b.Groups.OffsetCommit), guard.Typed(guardOffsetCommit)},
		kmsg.OffsetFetch:            {onGroup(b.Groups.OffsetFetch), guard.Typed(guardOffsetFetch)},
		kmsg.OffsetDelete:           {onGroup(b.Groups.OffsetDelete), guard.Typed(guardOffsetDelete)},
		kmsg.DescribeGroups:         {onFrom(b.describeGroups), guard.Typed(guardDescribeGroups)},
		kmsg.ListGroups:             {onGroup(b.Groups.ListGroups), guard.Typed(guardListGroups)},
		kmsg.DeleteGroups:           {onGroup(b.Groups.DeleteGroups), guard.Typed(guardDeleteGroups)},
		kmsg.ConsumerGroupHeartbeat: {onFrom(b.consumerGroupHeartbeat), guard.Typed(guardConsumerGroupHeartbeat)},
		kmsg.ConsumerGroupDescribe:  {onFrom(b.consumerGroupDescribe), guard.Typed(guardConsumerGroupDescribe)},

		// transactions
		kmsg.InitProducerID:       {on(b.Transactions.InitProducerID), guard.Typed(guardInitProducerID)},
		kmsg.AddPartitionsToTxn:   {on(b.Transactions.AddPartitionsToTxn), guard.Typed(guardAddPartitions)},
		kmsg.AddOffsetsToTxn:      {on(b.addOffsetsToTxn), guard.Typed(guardAddOffsets)},
		kmsg.TxnOffsetCommit:      {onGroup(b.Groups.TxnOffsetCommit), guard.Typed(guardTxnOffsetCommit)},
		kmsg.EndTxn:               {on(b.Transactions.EndTxn), guard.Typed(guardEndTxn)},
		kmsg.DescribeTransactions: {on(b.Transactions.DescribeTransactions), guard.Typed(guardDescribeTransactions)},
		kmsg.ListTransactions:     {on(b.Transactions.ListTransactions), guard.Typed(guardListTransactions)},

		// between brokers
		kmsg.LeaderAndISR:        {on(b.leaderAndISR), guard.Cluster(toActForCluster)},
		kmsg.StopReplica:         {on(b.Replicas.StopReplica), guard.Cluster(toActForCluster)},
		kmsg.UpdateMetadata:      {on(b.updateMetadata), guard.Cluster(toActForCluster)},
		kmsg.ControlledShutdown:  {on(b.Controller.ControlledShutdown), guard.Cluster(toActForCluster)},
		kmsg.WriteTxnMarkers:     {on(b.Replicas.WriteTxnMarkers), guard.Typed(guardMarkers)},
		kmsg.AlterPartition:      {on(b.Controller.AlterPartition), guard.Cluster(toActForCluster)},
		kmsg.AllocateProducerIDs: {on(b.allocateProducerIDs), guard.Cluster(toActForCluster)},
	}
	if b.Image != nil {
		maps.Copy(all, b.shareAPIs())
		all[kmsg.ListConfigResources] = api{on(b.listConfigResources), guard.Cluster(toDescribeConfigs)}
		all[kmsg.DescribeTopicPartitions] = api{onFrom(b.describeTopicPartitions), nil}
	}
	return all
}

// betweenBrokers lists the requests that brokers send each other. They are guarded even without an authorizer, and are
// never throttled.
var betweenBrokers = map[kmsg.Key]bool{
	kmsg.LeaderAndISR: true, kmsg.StopReplica: true, kmsg.UpdateMetadata: true, kmsg.ControlledShutdown: true,
	kmsg.WriteTxnMarkers: true, kmsg.AlterPartition: true, kmsg.AllocateProducerIDs: true,
	kmsg.InitializeShareGroupState: true, kmsg.ReadShareGroupState: true, kmsg.WriteShareGroupState: true, kmsg.DeleteShareGroupState: true,
	kmsg.ReadShareGroupStateSummary: true,
}

// handle combines the handlers with their guards.
func (b *Broker) handle() map[int16]handler {
	handlers := map[int16]handler{}
	for key, api := range b.apis() {
		handlers[int16(key)] = api.answer
		if api.guard != nil && (b.ACLs != nil || betweenBrokers[key]) {
			handlers[int16(key)] = func(ctx context.Context, r *wire.Request) kmsg.Response {
				return api.guard(b.requester(r), r, func() kmsg.Response { return api.answer(ctx, r) })
			}
		}
	}
	if b.Forward != nil {
		b.forward(handlers)
	}
	return handlers
}

// on converts a function with a typed request into a handler.
func on[Q kmsg.Request, R kmsg.Response](answer func(context.Context, Q) R) handler {
	return func(ctx context.Context, r *wire.Request) kmsg.Response { return answer(ctx, r.Body.(Q)) }
}

// onFrom is [on] for functions that need the whole request.
func onFrom[Q kmsg.Request, R kmsg.Response](answer func(context.Context, *wire.Request, Q) R) handler {
	return func(ctx context.Context, r *wire.Request) kmsg.Response { return answer(ctx, r, r.Body.(Q)) }
}

// onGroup is [on] for functions that record the client that asked.
func onGroup[Q kmsg.Request, R kmsg.Response](answer func(ctx context.Context, clientID, clientHost string, req Q) R) handler {
	return func(ctx context.Context, r *wire.Request) kmsg.Response {
		return answer(ctx, r.ClientID, "/"+r.Conn.Host(), r.Body.(Q))
	}
}
