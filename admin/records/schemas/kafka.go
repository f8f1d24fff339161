package schemas

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/records"
)

// form is the encoding of one kind of Kafka's own records.
type form struct {
	name       string
	key, value func(data []byte) (any, error)
}

// formOf returns the form of a record, by the version at the beginning of its key.
func formOf(topic string, version int16) (form, bool) {
	switch {
	case topic == "__transaction_state" && version == 0:
		return form{"transaction", transactionKey, transaction}, true
	case topic != "__consumer_offsets" || version < 0:
		return form{}, false
	case version <= 1:
		return form{"committed offset", offsetKey, offset}, true
	case version == 2:
		return form{"group", groupKey, group}, true
	}
	// All other keys also begin with the group. They belong to groups whose assignment is made by the coordinator.
	return form{fmt.Sprintf("type %d of a group's records", version), groupKey, func([]byte) (any, error) {
		return nil, errors.New("kdrill does not know how Kafka encodes this")
	}}, true
}

// internal decodes Kafka's own records. It returns false for other records.
func internal(r *records.Record) bool {
	if len(r.Key) < 2 {
		return false
	}
	f, ok := formOf(r.Topic, int16(binary.BigEndian.Uint16(r.Key)))
	if ok {
		r.KeyAs, r.ValueAs = f.decode(f.key, r.Key), f.decode(f.value, r.Value)
	}
	return ok
}

func (f form) decode(how func([]byte) (any, error), data []byte) (as records.Decoded) {
	if data == nil {
		return as
	}
	as.Schema = f.name
	value, err := how(data)
	if err == nil {
		as.JSON, err = json.Marshal(value)
	}
	if err != nil {
		as.Problem = err.Error()
	}
	return as
}

func at(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339Nano) }

func offsetKey(data []byte) (any, error) {
	var k kmsg.OffsetCommitKey
	err := k.ReadFrom(data)
	return map[string]any{"group": k.Group, "topic": k.Topic, "partition": k.Partition}, err
}

func offset(data []byte) (any, error) {
	v := kmsg.NewOffsetCommitValue()
	err := v.ReadFrom(data)
	return map[string]any{"offset": v.Offset, "leader_epoch": v.LeaderEpoch, "metadata": v.Metadata, "committed": at(v.CommitTimestamp)}, err
}

func groupKey(data []byte) (any, error) {
	var k kmsg.GroupMetadataKey
	err := k.ReadFrom(data)
	return map[string]any{"group": k.Group}, err
}

func group(data []byte) (any, error) {
	var v kmsg.GroupMetadataValue
	err := v.ReadFrom(data)
	members := []any{}
	for _, m := range v.Members {
		member := map[string]any{"member": m.MemberID, "client": m.ClientID, "host": m.ClientHost, "instance": m.InstanceID, "session_timeout_ms": m.SessionTimeoutMillis}
		var subscription kmsg.ConsumerMemberMetadata
		var assignment kmsg.ConsumerMemberAssignment
		if v.ProtocolType == "consumer" && subscription.ReadFrom(m.Subscription) == nil {
			member["topics"] = subscription.Topics
		}
		if v.ProtocolType == "consumer" && assignment.ReadFrom(m.Assignment) == nil {
			assigned := map[string][]int32{}
			for _, t := range assignment.Topics {
				assigned[t.Topic] = t.Partitions
			}
			member["assigned"] = assigned
		}
		members = append(members, member)
	}
	return map[string]any{"protocol_type": v.ProtocolType, "protocol": v.Protocol, "generation": v.Generation, "leader": v.Leader, "members": members}, err
}

func transactionKey(data []byte) (any, error) {
	var k kmsg.TxnMetadataKey
	err := k.ReadFrom(data)
	return map[string]any{"transactional_id": k.TransactionalID}, err
}

func transaction(data []byte) (any, error) {
	var v kmsg.TxnMetadataValue
	err := v.ReadFrom(data)
	partitions := map[string][]int32{}
	for _, t := range v.Topics {
		partitions[t.Topic] = t.Partitions
	}
	return map[string]any{
		"state": v.State.String(), "producer_id": v.ProducerID, "producer_epoch": v.ProducerEpoch, "timeout_ms": v.TimeoutMillis,
		"partitions": partitions, "updated": at(v.LastUpdateTimestamp),
	}, err
}
