package api

import (
	"context"
	"maps"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/wire"
)

// handler answers the requests with one key.
type handler func(context.Context, *wire.Request) kmsg.Response

// api is a row of the table of requests.
type api struct {
	answer handler
	guard  guard // nil if the handler checks the rules itself, or nothing needs a check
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
		kmsg.ListOffsets:          {on(b.Replicas.ListOffsets), guarded(guardListOffsets)},
		kmsg.DeleteRecords:        {on(b.deleteRecords), guarded(guardDeleteRecords)},
		kmsg.OffsetForLeaderEpoch: {on(b.Replicas.OffsetForLeaderEpoch), guarded(guardOffsetForLeaderEpoch)},
		kmsg.DescribeProducers:    {on(b.Replicas.DescribeProducers), guarded(guardDescribeProducers)},

		// the cluster and its topics
		kmsg.Metadata:                   {onFrom(b.metadata), nil},
		kmsg.DescribeCluster:            {onFrom(b.describeCluster), nil},
		kmsg.CreateTopics:               {on(b.createTopics), guarded(guardCreateTopics)},
		kmsg.DeleteTopics:               {onFrom(b.deleteTopics), nil},
		kmsg.CreatePartitions:           {on(b.createPartitions), guarded(guardCreatePartitions)},
		kmsg.ElectLeaders:               {on(b.Controller.ElectLeaders), forCluster(toAlter)},
		kmsg.AlterPartitionAssignments:  {on(b.Controller.AlterPartitionAssignments), forCluster(toAlter)},
		kmsg.ListPartitionReassignments: {on(b.Controller.ListPartitionReassignments), forCluster(toDescribe)},
		kmsg.AlterReplicaLogDirs:        {on(b.Replicas.AlterReplicaLogDirs), forClusterEach(toAlter, refuseAlterReplicaLogDirs)},
		kmsg.DescribeLogDirs:            {on(b.Replicas.DescribeLogDirs), forCluster(toDescribe)},
		kmsg.UpdateFeatures:             {on(b.updateFeatures), forCluster(toAlter)},

		// configurations
		kmsg.DescribeConfigs:         {on(b.describeConfigs), guarded(guardDescribeConfigs)},
		kmsg.AlterConfigs:            {b.thenRetire(on(b.alterConfigs)), guarded(guardAlterConfigs)},
		kmsg.IncrementalAlterConfigs: {b.thenRetire(on(b.incrementalAlterConfigs)), guarded(guardIncrementalAlterConfigs)},

		// users and permissions
		kmsg.DescribeACLs:                 {on(b.describeACLs), forCluster(toDescribe)},
		kmsg.CreateACLs:                   {on(b.createACLs), forClusterEach(toAlter, refuseCreateACLs)},
		kmsg.DeleteACLs:                   {on(b.deleteACLs), forClusterEach(toAlter, refuseDeleteACLs)},
		kmsg.DescribeClientQuotas:         {on(b.describeQuotas), forCluster(toDescribeConfigs)},
		kmsg.AlterClientQuotas:            {on(b.alterQuotas), forClusterEach(toAlterConfigs, refuseAlterQuotas)},
		kmsg.DescribeUserSCRAMCredentials: {on(b.describeScram), forCluster(toDescribe)},
		kmsg.AlterUserSCRAMCredentials:    {on(b.alterScram), forClusterEach(toAlter, refuseAlterScram)},
		kmsg.CreateDelegationToken:        {onFrom(b.createToken), nil},
		kmsg.RenewDelegationToken:         {onFrom(b.renewToken), nil},
		kmsg.ExpireDelegationToken:        {onFrom(b.expireToken), nil},
		kmsg.DescribeDelegationToken:      {onFrom(b.describeTokens), nil},

		// groups
		kmsg.FindCoordinator:        {onFrom(b.findCoordinator), guarded(guardFindCoordinator)},
		kmsg.JoinGroup:              {onGroup(b.Groups.JoinGroup), guarded(guardJoinGroup)},
		kmsg.SyncGroup:              {onGroup(b.Groups.SyncGroup), guarded(guardSyncGroup)},
		kmsg.Heartbeat:              {onGroup(b.Groups.Heartbeat), guarded(guardHeartbeat)},
		kmsg.LeaveGroup:             {onGroup(b.Groups.LeaveGroup), guarded(guardLeaveGroup)},
		kmsg.OffsetCommit:           {onGroup(b.Groups.OffsetCommit), guarded(guardOffsetCommit)},
		kmsg.OffsetFetch:            {onGroup(b.Groups.OffsetFetch), guarded(guardOffsetFetch)},
		kmsg.OffsetDelete:           {onGroup(b.Groups.OffsetDelete), guarded(guardOffsetDelete)},
		kmsg.DescribeGroups:         {onFrom(b.describeGroups), guarded(guardDescribeGroups)},
		kmsg.ListGroups:             {onGroup(b.Groups.ListGroups), guarded(guardListGroups)},
		kmsg.DeleteGroups:           {onGroup(b.Groups.DeleteGroups), guarded(guardDeleteGroups)},
		kmsg.ConsumerGroupHeartbeat: {onFrom(b.consumerGroupHeartbeat), guarded(guardConsumerGroupHeartbeat)},
		kmsg.ConsumerGroupDescribe:  {onFrom(b.consumerGroupDescribe), guarded(guardConsumerGroupDescribe)},

		// transactions
		kmsg.InitProducerID:       {on(b.Transactions.InitProducerID), guarded(guardInitProducerID)},
		kmsg.AddPartitionsToTxn:   {on(b.Transactions.AddPartitionsToTxn), guarded(guardAddPartitions)},
		kmsg.AddOffsetsToTxn:      {on(b.addOffsetsToTxn), guarded(guardAddOffsets)},
		kmsg.TxnOffsetCommit:      {onGroup(b.Groups.TxnOffsetCommit), guarded(guardTxnOffsetCommit)},
		kmsg.EndTxn:               {on(b.Transactions.EndTxn), guarded(guardEndTxn)},
		kmsg.DescribeTransactions: {on(b.Transactions.DescribeTransactions), guarded(guardDescribeTransactions)},
		kmsg.ListTransactions:     {on(b.Transactions.ListTransactions), guarded(guardListTransactions)},

		// between brokers
		kmsg.LeaderAndISR:        {on(b.leaderAndISR), forCluster(toActForCluster)},
		kmsg.StopReplica:         {on(b.Replicas.StopReplica), forCluster(toActForCluster)},
		kmsg.UpdateMetadata:      {on(b.updateMetadata), forCluster(toActForCluster)},
		kmsg.ControlledShutdown:  {on(b.Controller.ControlledShutdown), forCluster(toActForCluster)},
		kmsg.WriteTxnMarkers:     {on(b.Replicas.WriteTxnMarkers), guarded(guardMarkers)},
		kmsg.AlterPartition:      {on(b.Controller.AlterPartition), forCluster(toActForCluster)},
		kmsg.AllocateProducerIDs: {on(b.allocateProducerIDs), forCluster(toActForCluster)},
	}
	if b.Image != nil {
		maps.Copy(all, b.shareAPIs())
		all[kmsg.ListConfigResources] = api{on(b.listConfigResources), forCluster(toDescribeConfigs)}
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
		if api.guard != nil && (b.ACLs != nil || betweenBrokers[key]) {
			api.answer = api.guard(b, api.answer)
		}
		handlers[int16(key)] = api.answer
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
