package apps

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/human"
)

// Injection is a fault that the proxy applies to requests of applications. The cluster and its other clients are not
// affected. Empty fields match every request.
type Injection struct {
	ID    int       `json:"id"`
	Began time.Time `json:"began,omitzero"`

	Request string `json:"request,omitempty"` // for example produce, see Requests; or Consumer
	Broker  *int32 `json:"broker,omitempty"`
	Client  string `json:"client,omitempty"` // client.id, or the name of an [Application]
	Group   string `json:"group,omitempty"`
	Topic   string `json:"topic,omitempty"`
	Share   int    `json:"share,omitempty"` // of the matching requests, in percent; 0 for all

	// The effect on a request. At most one of these is set; if none is, the connection is closed.
	Error         string `json:"error,omitempty"`          // the response, instead of the broker's
	Silent        bool   `json:"silent,omitempty"`         // no response, and the connection stays open
	Delay         int    `json:"delay_ms,omitempty"`       // before the broker gets the request
	Rate          int64  `json:"rate,omitempty"`           // bytes per second of each client, for produce and fetch requests
	Corrupt       bool   `json:"corrupt,omitempty"`        // a byte of the fetched records changes, but not their checksum
	UnknownSchema bool   `json:"unknown_schema,omitempty"` // the values of fetched records name a schema that does not exist

	// Failover is the time in milliseconds after which the partitions of a broker that seems dead get other leaders, as far as the clients can see.
	Failover int `json:"failover_ms,omitempty"`

	After     bool `json:"after,omitempty"`     // the broker handles the request before the fault
	Redeliver bool `json:"redeliver,omitempty"` // a consumer is removed when it commits, and not at its next heartbeat

	Times int `json:"times,omitempty"`  // maximum number of requests; 0 for no limit
	For   int `json:"for_ms,omitempty"` // duration; 0 until it is healed
	Hits  int `json:"hits"`             // number of requests so far
}

// Consumer is a value of Injection.Request. It stands for the members of groups. The group removes them, as if it had not
// heard of them for too long.
const Consumer = "consumer"

// Brokers is the word for a fault that affects all requests.
const Brokers = "brokers"

// kind is a type of request for which faults can be injected.
type kind struct {
	key    kmsg.Key
	errors []*kerr.Error // that Apache's brokers return for it; nil if the proxy cannot create a response
}

// A coordinator that loads its groups accepts heartbeats of classic groups, and lets their members join again instead of synchronizing. So only some
// requests get COORDINATOR_LOAD_IN_PROGRESS.
var (
	ofMembers = []*kerr.Error{kerr.NotCoordinator, kerr.CoordinatorNotAvailable, kerr.UnknownMemberID, kerr.GroupAuthorizationFailed}
	ofClassic = with(ofMembers, kerr.RebalanceInProgress, kerr.FencedInstanceID)
	ofEpochs  = with(ofMembers, kerr.CoordinatorLoadInProgress, kerr.FencedMemberEpoch, kerr.GroupMaxSizeReached)

	ofTransactions = []*kerr.Error{
		kerr.NotCoordinator, kerr.CoordinatorNotAvailable, kerr.CoordinatorLoadInProgress, kerr.ConcurrentTransactions,
		kerr.TransactionalIDAuthorizationFailed, kerr.InvalidProducerEpoch, kerr.ProducerFenced,
	}
	// ofShareFetches are the errors that members of share groups get, too. They request neither an offset nor a leader epoch.
	ofShareFetches = []*kerr.Error{
		kerr.NotLeaderForPartition, kerr.UnknownTopicOrPartition, kerr.UnknownTopicID, kerr.TopicAuthorizationFailed, kerr.CorruptMessage,
		kerr.KafkaStorageError, kerr.UnknownServerError,
	}
)

func with(common []*kerr.Error, more ...*kerr.Error) []*kerr.Error {
	return slices.Concat(common, more)
}

var kinds = map[string]kind{
	"produce": {kmsg.Produce, []*kerr.Error{
		kerr.NotLeaderForPartition, kerr.UnknownTopicOrPartition, kerr.UnknownTopicID, kerr.NotEnoughReplicas, kerr.NotEnoughReplicasAfterAppend,
		kerr.RequestTimedOut, kerr.MessageTooLarge, kerr.RecordListTooLarge, kerr.CorruptMessage, kerr.InvalidRecord, kerr.InvalidTimestamp,
		kerr.TopicAuthorizationFailed, kerr.ClusterAuthorizationFailed, kerr.TransactionalIDAuthorizationFailed, kerr.InvalidProducerEpoch,
		kerr.OutOfOrderSequenceNumber, kerr.UnknownProducerID, kerr.InvalidProducerIDMapping, kerr.InvalidTxnState, kerr.TransactionAbortable,
		kerr.ConcurrentTransactions, kerr.KafkaStorageError, kerr.UnknownServerError,
	}},
	"fetch":            {kmsg.Fetch, with(ofShareFetches, kerr.OffsetOutOfRange, kerr.FencedLeaderEpoch, kerr.UnknownLeaderEpoch, kerr.InconsistentTopicID, kerr.ReplicaNotAvailable)},
	"metadata":         {key: kmsg.Metadata},
	"find-coordinator": {key: kmsg.FindCoordinator},
	"offset-commit": {kmsg.OffsetCommit, with(ofClassic, kerr.CoordinatorLoadInProgress, kerr.IllegalGeneration, kerr.StaleMemberEpoch, kerr.RequestTimedOut,
		kerr.UnknownTopicOrPartition, kerr.UnknownTopicID, kerr.TopicAuthorizationFailed, kerr.OffsetMetadataTooLarge, kerr.InvalidCommitOffsetSize)},
	"join-group":               {kmsg.JoinGroup, with(ofClassic, kerr.CoordinatorLoadInProgress, kerr.GroupMaxSizeReached, kerr.InconsistentGroupProtocol, kerr.InvalidSessionTimeout)},
	"heartbeat":                {kmsg.Heartbeat, with(ofClassic, kerr.IllegalGeneration)},
	"sync-group":               {kmsg.SyncGroup, with(ofClassic, kerr.IllegalGeneration)},
	"consumer-group-heartbeat": {kmsg.ConsumerGroupHeartbeat, with(ofEpochs, kerr.FencedInstanceID, kerr.UnreleasedInstanceID, kerr.UnsupportedAssignor)},
	"share-group-heartbeat":    {kmsg.ShareGroupHeartbeat, ofEpochs},
	"share-acknowledge":        {key: kmsg.ShareAcknowledge},
	"init-producer-id":         {kmsg.InitProducerID, with(ofTransactions, kerr.ClusterAuthorizationFailed)},
	"add-partitions-to-txn": {kmsg.AddPartitionsToTxn, with(ofTransactions, kerr.InvalidTxnState, kerr.InvalidProducerIDMapping, kerr.TopicAuthorizationFailed,
		kerr.UnknownTopicOrPartition)},
	"end-txn": {kmsg.EndTxn, with(ofTransactions, kerr.InvalidTxnState, kerr.InvalidProducerIDMapping, kerr.TransactionAbortable)},
}

// Requests returns the names of the requests for which faults can be injected.
func Requests() []string { return slices.Sorted(maps.Keys(kinds)) }

// KeyOf returns the number of a request in Kafka's protocol.
func KeyOf(request string) int16 { return int16(kinds[request].key) }

// heartbeats are the requests by which members of classic, consumer and share groups report that they are alive.
var heartbeats = []int16{int16(kmsg.Heartbeat), int16(kmsg.ConsumerGroupHeartbeat), int16(kmsg.ShareGroupHeartbeat)}

// Affects reports whether the fault is for requests with a number.
func (f *Injection) Affects(key int16) bool {
	switch {
	case f.Request == "":
		return true
	case f.Request == Consumer && f.Redeliver:
		return key == int16(kmsg.OffsetCommit)
	case f.Request == Consumer:
		return slices.Contains(heartbeats, key)
	case f.Request == "fetch" && key == int16(kmsg.ShareFetch):
		return f.Error == "" || slices.ContainsFunc(ofShareFetches, func(e *kerr.Error) bool { return e.Message == f.Error })
	}
	return KeyOf(f.Request) == key
}

// Kills reports whether a broker seems dead or hung to the clients. Then the cluster seems to elect other leaders.
func (f *Injection) Kills() bool {
	return f.Broker != nil && f.Request == "" && f.Topic == "" && !f.After && f.Share == 0 && f.Times == 0 && (f.Silent || len(f.effects()) == 0)
}

// Errors returns the names of the errors that a broker may return for a request.
func Errors(request string) (names []string) {
	for _, e := range kinds[request].errors {
		names = append(names, e.Message)
	}
	slices.Sort(names)
	return names
}

// String describes the fault in a sentence.
func (f Injection) String() string {
	var b strings.Builder
	if f.Request == Consumer {
		b.WriteString("consumers")
	} else {
		b.WriteString(cmp.Or(f.Request, "all") + " requests")
	}
	for _, part := range []struct{ before, name string }{{" of client ", f.Client}, {" of group ", f.Group}, {" for topic ", f.Topic}} {
		if part.name != "" {
			b.WriteString(part.before + part.name)
		}
	}
	if f.Broker != nil {
		fmt.Fprintf(&b, " to broker-%d", *f.Broker)
	}
	switch {
	case f.Redeliver:
		b.WriteString(" are removed from their group when they commit, and get the same records again")
	case f.Request == Consumer:
		b.WriteString(" are removed from their group")
	case f.Error != "":
		b.WriteString(" get " + f.Error)
	case f.Silent:
		b.WriteString(" get no response")
	case f.Delay > 0:
		fmt.Fprintf(&b, " wait %s", time.Duration(f.Delay)*time.Millisecond)
	case f.Rate > 0:
		fmt.Fprintf(&b, " transfer at most %s a second for each client", human.Bytes(f.Rate))
	case f.Corrupt:
		b.WriteString(" get corrupt records")
	case f.UnknownSchema:
		b.WriteString(" get records with an unknown schema id")
	default:
		b.WriteString(" lose their connection")
	}
	if f.After {
		b.WriteString(" after the broker has done its work")
	}
	if f.Kills() && f.Failover > 0 {
		fmt.Fprintf(&b, "; after %s, its partitions get other leaders", time.Duration(f.Failover)*time.Millisecond)
	}
	if f.Share > 0 {
		fmt.Fprintf(&b, ", %d%% of them", f.Share)
	}
	if f.Times > 0 {
		fmt.Fprintf(&b, ", at most %d", f.Times)
	}
	if f.For > 0 {
		fmt.Fprintf(&b, ", for %s", time.Duration(f.For)*time.Millisecond)
	}
	return b.String()
}
