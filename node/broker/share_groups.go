package broker

import (
	"context"
	"fmt"
	"iter"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/group"
	"kdrill/node/broker/internaltopic"
	"kdrill/node/broker/replica"
	"kdrill/node/broker/share"
	"kdrill/node/broker/share/coordinator"
	"kdrill/node/broker/share/delivery"
	"kdrill/node/kafka/loggers"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/wire"
)

// Share groups need topics with ids and a share.version, and so a KRaft cluster. Their states are stored in the partitions
// of __share_group_state that this broker leads.

// shareVersions lists the requests for share groups, in the versions of Kafka 4.4.
var shareVersions = []wire.API{
	{Key: int16(kmsg.ShareGroupHeartbeat), Min: 1, Max: 1},
	{Key: int16(kmsg.ShareGroupDescribe), Min: 1, Max: 1},
	{Key: int16(kmsg.ShareFetch), Min: 1, Max: 2},
	{Key: int16(kmsg.ShareAcknowledge), Min: 1, Max: 2},
	{Key: int16(kmsg.InitializeShareGroupState)},
	{Key: int16(kmsg.ReadShareGroupState)},
	{Key: int16(kmsg.WriteShareGroupState), Max: 1},
	{Key: int16(kmsg.DeleteShareGroupState)},
	{Key: int16(kmsg.ReadShareGroupStateSummary), Max: 1},
	{Key: int16(kmsg.DescribeShareGroupOffsets), Max: 1},
	{Key: int16(kmsg.AlterShareGroupOffsets)},
	{Key: int16(kmsg.DeleteShareGroupOffsets)},
}

// newShares creates the parts for share groups.
func (m *kraftMember) newShares() {
	b, s := m.Broker, m.settings
	m.sharePeers = newPeers(s.Dialer, fmt.Sprintf("broker-%d-shares", s.BrokerID))
	b.shareStates = coordinator.New(coordinator.Config{
		PartitionFor: func(id string) int32 { return b.internals.PartitionFor(internaltopic.ShareGroups, id) },
		Store:        shareStore{b.replicas},
		Known: func(topic [16]byte, partition int32) bool {
			name, ok := b.cache.Current().TopicName(topic)
			if ok {
				_, ok = b.cache.Current().Partition(name, partition)
			}
			return ok
		},
		Settings: coordinator.Settings{
			UpdatesPerSnapshot: int(s.Int("share.coordinator.snapshot.update.records.per.snapshot")),
			WriteTimeout:       s.Millis("share.coordinator.write.timeout.ms"), PruneInterval: s.Millis("share.coordinator.state.topic.prune.interval.ms"),
		},
		Log: b.loggers.Named(loggers.Share),
	})
	b.shares = share.New(share.Config{
		Records: b.replicas, States: m.shareClient(), Topic: func(id [16]byte) (string, bool) { return b.cache.Current().TopicName(id) },
		Settings: m.shareSettings, MaxSessions: int(s.Int("group.share.max.share.sessions")), Log: b.loggers.Named(loggers.Share),
	})
	b.groupShares = shareGroups{m.shareClient(), m}
}

// shareStore stores the records of share coordinators.
type shareStore struct{ replicas *replica.Replicas }

func (s shareStore) Append(ctx context.Context, partition, epoch int32, batch []byte) (int64, error) {
	return s.replicas.AppendInternal(ctx, internaltopic.ShareGroups, partition, epoch, batch, nil)
}

func (s shareStore) Read(partition int32) iter.Seq2[[]byte, error] {
	return s.replicas.ReadInternal(internaltopic.ShareGroups, partition)
}

func (s shareStore) Prune(ctx context.Context, partition int32, before int64) error {
	req := kmsg.NewPtrDeleteRecordsRequest()
	req.TimeoutMillis = 10_000
	req.Topics = []kmsg.DeleteRecordsRequestTopic{{Topic: internaltopic.ShareGroups, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Partition: partition, Offset: before}}}}
	return kerr.ErrorForCode(s.replicas.DeleteRecords(ctx, req).Topics[0].Partitions[0].ErrorCode)
}

// shareClient asks the share coordinators, of which this broker may be one.
func (m *kraftMember) shareClient() coordinator.Client {
	return coordinator.Client{Ask: func(ctx context.Context, k coordinator.Key, req kmsg.Request) (kmsg.Response, error) {
		id, err := m.api.ShareCoordinator(ctx, k.String())
		switch {
		case err != nil:
			return nil, err
		case id == m.settings.BrokerID:
			return m.api.ShareState(ctx, req), nil
		}
		return m.askBroker(ctx, m.sharePeers, id, req)
	}}
}

func (m *kraftMember) groupConfig(group string) map[string]string {
	return m.controllers.Images.Newest().Config(record.ResourceGroup, group)
}

// shareSettings returns the settings of a group: its own ones, or else those of the broker.
func (m *kraftMember) shareSettings(group string) share.Settings {
	g := m.settings.Group(m.groupConfig(group))
	return share.Settings{
		Limits: delivery.Limits{Deliveries: int16(g.Int("share.delivery.count.limit")), Records: g.Int("share.partition.max.record.locks")},
		Lock:   g.Millis("share.record.lock.duration.ms"),
		Reset:  g.Text("share.auto.offset.reset"), Committed: g.Text("share.isolation.level") == "read_committed",
		Renewals: strings.EqualFold(g.Text("share.renew.acknowledge.enable"), "true"),
	}
}

// shareGroups connects the group coordinator to the share coordinators.
type shareGroups struct {
	coordinator.Client
	*kraftMember
}

var _ group.Shares = shareGroups{}

func (g shareGroups) Settings(id string) group.ShareSettings {
	v := g.settings.Group(g.groupConfig(id))
	return group.ShareSettings{
		SessionTimeout:    v.Millis("share.session.timeout.ms"),
		HeartbeatInterval: v.Millis("share.heartbeat.interval.ms"),
		MaxSize:           int(g.settings.Int("group.share.max.size")),
	}
}

func (g shareGroups) End(ctx context.Context, topic string, partition int32) (int64, error) {
	p, ok := g.cache.Current().Partition(topic, partition)
	if !ok {
		return -1, kerr.UnknownTopicOrPartition
	}
	want := kmsg.NewListOffsetsRequestTopicPartition()
	want.Partition, want.Timestamp = partition, -1
	req := kmsg.NewPtrListOffsetsRequest()
	req.Version, req.ReplicaID, req.Topics = 7, -1, []kmsg.ListOffsetsRequestTopic{{Topic: topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{want}}}
	resp := g.replicas.ListOffsets(ctx, req)
	if p.Leader != g.settings.BrokerID {
		answer, err := g.askBroker(ctx, g.sharePeers, p.Leader, req)
		if err != nil {
			return -1, kerr.LeaderNotAvailable
		}
		resp = answer.(*kmsg.ListOffsetsResponse)
	}
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return -1, kerr.UnknownServerError
	}
	return resp.Topics[0].Partitions[0].Offset, kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

// sharesOn reports whether the cluster allows share groups.
func (m *kraftMember) sharesOn() bool {
	return m.controllers.Images.Newest().Features.Get("share.version") > 0
}
