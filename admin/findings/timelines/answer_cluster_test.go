package timelines

import (
	"encoding/binary"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// versions has the newest version of each request that the brokers offer.
var versions = map[kmsg.Key]int16{
	kmsg.ApiVersions: 3, kmsg.Produce: 11, kmsg.Metadata: 12, kmsg.DescribeConfigs: 4, kmsg.DescribeLogDirs: 4, kmsg.DescribeQuorum: 1,
	kmsg.ListPartitionReassignments: 0, kmsg.ListOffsets: 7, kmsg.Fetch: 12, kmsg.OffsetForLeaderEpoch: 4, kmsg.DescribeProducers: 0,
	kmsg.ListTransactions: 0, kmsg.DescribeTransactions: 0, kmsg.ListGroups: 4, kmsg.DescribeGroups: 5, kmsg.OffsetFetch: 8,
	kmsg.DescribeCluster: 0, kmsg.DescribeACLs: 3, kmsg.DescribeClientQuotas: 1,
}

func (m *model) answer(b *broker, req kmsg.Request) kmsg.Response {
	resp := req.ResponseKind()
	switch resp := resp.(type) {
	case *kmsg.ApiVersionsResponse:
		m.listVersions(resp)
	case *kmsg.MetadataResponse:
		m.describeCluster(req.(*kmsg.MetadataRequest), resp)
	case *kmsg.DescribeClusterResponse:
		resp.ClusterAuthorizedOperations = 1 << kmsg.ACLOperationAlter
		if m.hidesRecords {
			resp.ClusterAuthorizedOperations = 1 << kmsg.ACLOperationDescribe
		}
	case *kmsg.DescribeConfigsResponse:
		m.describeConfigs(b, req.(*kmsg.DescribeConfigsRequest), resp)
	case *kmsg.DescribeLogDirsResponse:
		m.describeLogDirs(b, resp)
	case *kmsg.DescribeQuorumResponse:
		describeQuorum(resp)
	case *kmsg.ListPartitionReassignmentsResponse:
		m.listMoves(resp)
	case *kmsg.ListOffsetsResponse:
		m.listOffsets(b, req.(*kmsg.ListOffsetsRequest), resp)
	case *kmsg.FetchResponse:
		m.fetch(b, req.(*kmsg.FetchRequest), resp)
	case *kmsg.OffsetForLeaderEpochResponse:
		m.listEpochEnds(b, req.(*kmsg.OffsetForLeaderEpochRequest), resp)
	case *kmsg.DescribeProducersResponse:
		m.describeProducers(b, req.(*kmsg.DescribeProducersRequest), resp)
	case *kmsg.ListTransactionsResponse:
		m.listTransactions(resp)
	case *kmsg.DescribeTransactionsResponse:
		resp.TransactionStates = m.describeTransactions()
	case *kmsg.ListGroupsResponse:
		m.listGroups(b, resp)
	case *kmsg.DescribeGroupsResponse:
		m.describeGroups(req.(*kmsg.DescribeGroupsRequest), resp)
	case *kmsg.OffsetFetchResponse:
		m.fetchCommits(b, req.(*kmsg.OffsetFetchRequest), resp)
	case *kmsg.DescribeACLsResponse:
		m.describeACLs(req.(*kmsg.DescribeACLsRequest), resp)
	case *kmsg.DescribeClientQuotasResponse:
		m.describeQuotas(resp)
	default:
		m.t.Errorf("the model has no response to %s", kmsg.NameForKey(req.Key()))
	}
	return resp
}

func (m *model) needsQuorum(req kmsg.Request) bool {
	switch req := req.(type) {
	case *kmsg.DescribeQuorumRequest, *kmsg.ListPartitionReassignmentsRequest:
		return true
	case *kmsg.DescribeClientQuotasRequest:
		return m.hasZooKeeper
	case *kmsg.DescribeConfigsRequest:
		return m.hasZooKeeper && req.Resources[0].ResourceType == kmsg.ConfigResourceTypeTopic
	}
	return false
}

func (m *model) listVersions(resp *kmsg.ApiVersionsResponse) {
	offered := maps.Clone(versions)
	if m.hasZooKeeper {
		offered[kmsg.LeaderAndISR] = 7
		delete(offered, kmsg.DescribeQuorum)
	}
	if m.isOld {
		offered[kmsg.Produce] = 9
	}
	for key, newest := range offered {
		resp.ApiKeys = append(resp.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: int16(key), MaxVersion: newest})
	}
}

func (m *model) describeCluster(req *kmsg.MetadataRequest, resp *kmsg.MetadataResponse) {
	resp.ClusterID = new("timelines")
	for _, b := range m.brokers {
		if !b.isDown {
			resp.ControllerID = b.id
			described := kmsg.MetadataResponseBroker{NodeID: b.id, Host: host, Port: int32(b.advertisedPort), Rack: new(b.rack)}
			resp.Brokers = append(resp.Brokers, described)
		}
	}
	for name, t := range m.topics {
		isNamed := func(asked kmsg.MetadataRequestTopic) bool { return *asked.Topic == name }
		if req.Topics == nil || slices.ContainsFunc(req.Topics, isNamed) {
			resp.Topics = append(resp.Topics, t.describe())
		}
	}
}

func (t *topic) describe() kmsg.MetadataResponseTopic {
	described := kmsg.MetadataResponseTopic{Topic: &t.name, IsInternal: t.name == offsetsTopic}
	if t.model.hidesRecords {
		described.AuthorizedOperations = 1<<kmsg.ACLOperationDescribe | 1<<kmsg.ACLOperationDescribeConfigs
	}
	if t.name == offsetsTopic && t.model.hidesCommits {
		described.AuthorizedOperations = 1 << kmsg.ACLOperationDescribe
	}
	binary.BigEndian.PutUint64(described.TopicID[:], uint64(t.id))
	for _, p := range t.partitions {
		one := kmsg.MetadataResponseTopicPartition{
			Partition: p.id, Leader: p.leader, LeaderEpoch: p.epoch(), Replicas: slices.Clone(p.replicas), ISR: slices.Clone(p.isr),
			OfflineReplicas: slices.DeleteFunc(slices.Clone(p.replicas), p.isOnline),
		}
		if p.leader < 0 {
			one.ErrorCode = kerr.LeaderNotAvailable.Code
		}
		described.Partitions = append(described.Partitions, one)
	}
	return described
}

func (m *model) describeConfigs(b *broker, req *kmsg.DescribeConfigsRequest, resp *kmsg.DescribeConfigsResponse) {
	for _, asked := range req.Resources {
		r := kmsg.DescribeConfigsResponseResource{ResourceType: asked.ResourceType, ResourceName: asked.ResourceName}
		switch t := m.topics[asked.ResourceName]; {
		case t != nil:
			addConfigs(&r, asked.ConfigNames, t.configs, kmsg.ConfigSourceDynamicTopicConfig)
			addConfigs(&r, asked.ConfigNames, topicDefaults, kmsg.ConfigSourceDefaultConfig)
		case asked.ResourceType == kmsg.ConfigResourceTypeTopic:
			r.ErrorCode = kerr.UnknownTopicOrPartition.Code
		case asked.ResourceName == strconv.Itoa(int(b.id)):
			addConfigs(&r, asked.ConfigNames, b.configs, kmsg.ConfigSourceDynamicBrokerConfig)
			addConfigs(&r, asked.ConfigNames, m.configs, kmsg.ConfigSourceStaticBrokerConfig)
		case asked.ResourceName != "":
			r.ErrorCode = kerr.InvalidRequest.Code
		}
		resp.Resources = append(resp.Resources, r)
	}
}

// addConfigs adds the requested values that no earlier source has set.
func addConfigs(r *kmsg.DescribeConfigsResponseResource, names []string, values configs, source kmsg.ConfigSource) {
	for name, value := range values {
		isSet := slices.ContainsFunc(r.Configs, func(c kmsg.DescribeConfigsResponseResourceConfig) bool { return c.Name == name })
		if !isSet && (names == nil || slices.Contains(names, name)) {
			r.Configs = append(r.Configs, kmsg.DescribeConfigsResponseResourceConfig{Name: name, Value: new(value), Source: source})
		}
	}
}

func (m *model) describeLogDirs(b *broker, resp *kmsg.DescribeLogDirsResponse) {
	dir := kmsg.DescribeLogDirsResponseDir{Dir: "/disk-a", TotalBytes: b.diskBytes, UsableBytes: b.diskBytes - b.otherBytes}
	for name, t := range m.topics {
		sizes := kmsg.DescribeLogDirsResponseDirTopic{Topic: name}
		for _, p := range t.partitions {
			if slices.Contains(p.replicas, b.id) && p.isOnline(b.id) {
				replica := kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: p.id, Size: p.sizeOn(b)}
				sizes.Partitions = append(sizes.Partitions, replica)
				dir.UsableBytes = max(0, dir.UsableBytes-replica.Size)
			}
		}
		dir.Topics = append(dir.Topics, sizes)
	}
	resp.Dirs = append(resp.Dirs, dir)
	if len(b.failedTopics) > 0 {
		failed := kmsg.DescribeLogDirsResponseDir{Dir: "/disk-b", ErrorCode: kerr.KafkaStorageError.Code, TotalBytes: -1, UsableBytes: -1}
		resp.Dirs = append(resp.Dirs, failed)
	}
}

func describeQuorum(resp *kmsg.DescribeQuorumResponse) {
	voters := []kmsg.DescribeQuorumResponseTopicPartitionReplicaState{{ReplicaID: 101}, {ReplicaID: 102}, {ReplicaID: 103}}
	resp.Topics = []kmsg.DescribeQuorumResponseTopic{
		{Topic: "__cluster_metadata", Partitions: []kmsg.DescribeQuorumResponseTopicPartition{{LeaderID: 101, CurrentVoters: voters}}},
	}
}

func (m *model) listMoves(resp *kmsg.ListPartitionReassignmentsResponse) {
	for name, t := range m.topics {
		if t.movesTo == 0 {
			continue
		}
		moves := kmsg.ListPartitionReassignmentsResponseTopic{Topic: name}
		for _, p := range t.partitions {
			moves.Partitions = append(moves.Partitions, kmsg.ListPartitionReassignmentsResponseTopicPartition{
				Partition: p.id, Replicas: p.replicas, AddingReplicas: []int32{t.movesTo},
			})
		}
		resp.Topics = append(resp.Topics, moves)
	}
}
