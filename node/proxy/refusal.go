package proxy

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps/waits"
	"kdrill/node/kafka/wire"
)

// refusal returns the response of a broker that refuses a request with an error. fetched contains the partitions that a
// consumer reads on the connection. It returns nil for requests without such a response.
func (p *Proxy) refusal(h wire.Header, request kmsg.Request, name string, fetched []waits.Partition) kmsg.Response {
	asked := kmsg.RequestForKey(h.Key)
	if asked == nil || h.Version > asked.MaxVersion() {
		return nil
	}
	asked.SetVersion(h.Version)
	response := asked.ResponseKind()
	response.SetVersion(h.Version)
	code := codeOf(forVersion(name, h))
	switch r := response.(type) {
	case *kmsg.ProduceResponse:
		request, ok := request.(*kmsg.ProduceRequest)
		if !ok {
			return nil
		}
		for _, t := range request.Topics {
			topic := kmsg.NewProduceResponseTopic()
			topic.Topic, topic.TopicID = t.Topic, t.TopicID
			for _, q := range t.Partitions {
				refused := kmsg.NewProduceResponseTopicPartition()
				refused.Partition, refused.ErrorCode, refused.BaseOffset = q.Partition, code, -1
				topic.Partitions = append(topic.Partitions, refused)
			}
			r.Topics = append(r.Topics, topic)
		}
	case *kmsg.FetchResponse:
		for name, numbers := range byTopic(fetched) { // some clients keep only the last entry of a topic
			topic := kmsg.NewFetchResponseTopic()
			topic.Topic, topic.TopicID = name, p.idOf(name)
			for _, number := range numbers {
				refused := kmsg.NewFetchResponseTopicPartition()
				refused.Partition, refused.ErrorCode, refused.HighWatermark = number, code, -1
				refused.RecordBatches = []byte{} // librdkafka cannot read null
				topic.Partitions = append(topic.Partitions, refused)
			}
			r.Topics = append(r.Topics, topic)
		}
	case *kmsg.ShareFetchResponse:
		for _, at := range fetched {
			sharePartition(r, p.idOf(at.Topic), at.Number).ErrorCode = code
		}
	case *kmsg.OffsetCommitResponse:
		request, ok := request.(*kmsg.OffsetCommitRequest)
		if !ok {
			return nil
		}
		for _, t := range request.Topics {
			topic := kmsg.NewOffsetCommitResponseTopic()
			topic.Topic, topic.TopicID = t.Topic, t.TopicID
			for _, q := range t.Partitions {
				refused := kmsg.NewOffsetCommitResponseTopicPartition()
				refused.Partition, refused.ErrorCode = q.Partition, code
				topic.Partitions = append(topic.Partitions, refused)
			}
			r.Topics = append(r.Topics, topic)
		}
	case *kmsg.AddPartitionsToTxnResponse:
		request, ok := request.(*kmsg.AddPartitionsToTxnRequest)
		if !ok {
			return nil
		}
		r.ErrorCode = code // from version 4 on, which only brokers send
		for _, t := range request.Topics {
			topic := kmsg.AddPartitionsToTxnResponseTopic{Topic: t.Topic}
			for _, q := range t.Partitions {
				topic.Partitions = append(topic.Partitions, kmsg.AddPartitionsToTxnResponseTopicPartition{Partition: q, ErrorCode: code})
			}
			r.Topics = append(r.Topics, topic)
		}
	case *kmsg.JoinGroupResponse:
		r.ErrorCode, r.Generation = code, -1
		if request, ok := request.(*kmsg.JoinGroupRequest); ok {
			r.MemberID = request.MemberID
		}
	case *kmsg.ShareGroupHeartbeatResponse:
		r.ErrorCode = code
	case *kmsg.HeartbeatResponse:
		r.ErrorCode = code
	case *kmsg.SyncGroupResponse:
		r.ErrorCode = code
	case *kmsg.ConsumerGroupHeartbeatResponse:
		r.ErrorCode = code
	case *kmsg.InitProducerIDResponse:
		r.ErrorCode, r.ProducerID, r.ProducerEpoch = code, -1, -1
	case *kmsg.EndTxnResponse:
		r.ErrorCode = code
	default:
		return nil
	}
	return response
}

// byTopic returns the numbers of partitions for each topic.
func byTopic(all []waits.Partition) map[string][]int32 {
	topics := map[string][]int32{}
	for _, at := range all {
		topics[at.Topic] = append(topics[at.Topic], at.Number)
	}
	return topics
}

// askForNothing changes an encoded fetch request so that the broker responds at once, and locks no records for a share group. It reports whether the broker
// can get the request.
func askForNothing(a *asked, rest []byte) bool {
	request, _ := wire.ParseRequest(a.Header, rest)
	switch r := request.(type) {
	case *kmsg.FetchRequest:
		edit(r, rest, func() { r.MaxWaitMillis = 0 })
		return r.SessionEpoch >= 0 && r.Version >= 7 // otherwise it has no session
	case *kmsg.ShareFetchRequest:
		edit(r, rest, func() { r.MaxWaitMillis, r.MinBytes, r.MaxRecords = 0, 0, 0 })
		return true
	}
	return false
}

// inSession returns the response that a client gets for a refusal, after the broker has sent its own. It keeps what the broker says about the session. With
// lose, records that are locked for a member of a share group do not reach it.
func inSession(refusal, sent kmsg.Response, lose bool) kmsg.Response {
	switch sent := sent.(type) {
	case *kmsg.FetchResponse:
		if sent.ErrorCode != 0 {
			return sent
		}
		r := refusal.(*kmsg.FetchResponse)
		r.SessionID, r.ThrottleMillis = sent.SessionID, sent.ThrottleMillis
	case *kmsg.ShareFetchResponse:
		if sent.ErrorCode != 0 {
			return sent
		}
		r := refusal.(*kmsg.ShareFetchResponse)
		r.ThrottleMillis, r.AcquisitionLockTimeoutMillis = sent.ThrottleMillis, sent.AcquisitionLockTimeoutMillis
		for _, t := range sent.Topics {
			for _, q := range t.Partitions {
				refused := sharePartition(r, t.TopicID, q.Partition)
				if refused.ErrorCode == 0 || len(q.AcquiredRecords) > 0 && !lose {
					*refused = q
				}
				refused.AcknowledgeErrorCode, refused.AcknowledgeErrorMessage = q.AcknowledgeErrorCode, q.AcknowledgeErrorMessage
			}
		}
	}
	return refusal
}

// sharePartition returns a partition of a response, and adds it if necessary.
func sharePartition(r *kmsg.ShareFetchResponse, topic [16]byte, number int32) *kmsg.ShareFetchResponseTopicPartition {
	i := slices.IndexFunc(r.Topics, func(t kmsg.ShareFetchResponseTopic) bool { return t.TopicID == topic })
	if i < 0 {
		i, r.Topics = len(r.Topics), append(r.Topics, kmsg.ShareFetchResponseTopic{TopicID: topic})
	}
	t := &r.Topics[i]
	j := slices.IndexFunc(t.Partitions, func(q kmsg.ShareFetchResponseTopicPartition) bool { return q.Partition == number })
	if j < 0 {
		added := kmsg.ShareFetchResponseTopicPartition{Partition: number, Records: []byte{}}
		added.CurrentLeader.LeaderID, added.CurrentLeader.LeaderEpoch = -1, -1
		j, t.Partitions = len(t.Partitions), append(t.Partitions, added)
	}
	return &t.Partitions[j]
}

// newErrors are errors that clients know only from a version of a request on. Older clients get another one.
var newErrors = []struct {
	err     *kerr.Error
	since   map[kmsg.Key]int16
	instead *kerr.Error
}{
	{kerr.KafkaStorageError, map[kmsg.Key]int16{kmsg.Produce: 4, kmsg.Fetch: 6}, kerr.NotLeaderForPartition},
	{kerr.FencedLeaderEpoch, map[kmsg.Key]int16{kmsg.Fetch: 9}, kerr.NotLeaderForPartition},
	{kerr.UnknownLeaderEpoch, map[kmsg.Key]int16{kmsg.Fetch: 9}, kerr.NotLeaderForPartition},
	{kerr.UnknownTopicID, map[kmsg.Key]int16{kmsg.Produce: 13, kmsg.Fetch: 13, kmsg.OffsetCommit: 10}, kerr.UnknownTopicOrPartition},
	{kerr.InconsistentTopicID, map[kmsg.Key]int16{kmsg.Fetch: 13}, kerr.UnknownTopicOrPartition},
	{kerr.TransactionAbortable, map[kmsg.Key]int16{kmsg.Produce: 11, kmsg.EndTxn: 4}, kerr.InvalidTxnState},
	{kerr.ConcurrentTransactions, map[kmsg.Key]int16{kmsg.Produce: 12}, kerr.NotEnoughReplicas},
	{kerr.ProducerFenced, map[kmsg.Key]int16{kmsg.InitProducerID: 4, kmsg.AddPartitionsToTxn: 2, kmsg.EndTxn: 2}, kerr.InvalidProducerEpoch},
	{kerr.FencedInstanceID, map[kmsg.Key]int16{kmsg.JoinGroup: 5, kmsg.SyncGroup: 3, kmsg.Heartbeat: 3, kmsg.OffsetCommit: 7}, kerr.UnknownMemberID},
}

// forVersion returns the error that a broker uses for the version of a request.
func forVersion(name string, h wire.Header) string {
	for _, e := range newErrors {
		if e.err.Message == name && h.Version < e.since[kmsg.Key(h.Key)] {
			return e.instead.Message
		}
	}
	return name
}

// forMember returns the error that a broker uses for a commit: members have an epoch in the groups of KIP-848, and a generation in classic groups.
func forMember(name string, hasEpoch bool) string {
	switch {
	case hasEpoch && (name == kerr.IllegalGeneration.Message || name == kerr.RebalanceInProgress.Message):
		return kerr.StaleMemberEpoch.Message
	case hasEpoch && name == kerr.FencedInstanceID.Message:
		return kerr.UnknownMemberID.Message
	case !hasEpoch && name == kerr.StaleMemberEpoch.Message:
		return kerr.IllegalGeneration.Message
	}
	return name
}

// codeOf returns the code of an error.
func codeOf(name string) int16 {
	const last = 200 // Kafka has fewer errors
	for code := range int16(last) {
		if e := kerr.TypedErrorForCode(code); e != nil && e.Code == code && e.Message == name {
			return code
		}
	}
	return kerr.UnknownServerError.Code
}
