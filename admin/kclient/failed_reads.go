package kclient

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// failedReads has the latest error in a part of each kind of response. Most readers skip such a part, so that a rule would take the
// missing fact for a calm one.
type failedReads struct {
	mu     sync.Mutex
	latest map[kmsg.Key]failedRead
}

type failedRead struct {
	code int16
	at   time.Time
}

// meaningfulErrors are facts about the cluster or the user, which readers handle. Every other error leaves a fact unknown.
var meaningfulErrors = []*kerr.Error{
	kerr.UnknownTopicOrPartition, kerr.UnknownTopicID, kerr.GroupIDNotFound, kerr.TransactionalIDNotFound, kerr.OffsetOutOfRange,
	kerr.NotLeaderForPartition, kerr.ReplicaNotAvailable, kerr.FencedLeaderEpoch, kerr.NotCoordinator, kerr.KafkaStorageError,
	kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed, kerr.ClusterAuthorizationFailed, kerr.TransactionalIDAuthorizationFailed,
	kerr.UnsupportedVersion, kerr.UnsupportedForMessageFormat, kerr.InvalidRequest, kerr.NotController,
}

// failedReadsKept is longer than a command takes.
const failedReadsKept = 30 * time.Second

// FailedReads returns a line for each request whose responses have lately had a gap.
func (c *Client) FailedReads() (lines []string) {
	f := &c.failedReads
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, key := range slices.Sorted(maps.Keys(f.latest)) {
		if failed := f.latest[key]; time.Since(failed.at) < failedReadsKept {
			name := kerr.TypedErrorForCode(failed.code).Message
			lines = append(lines, "findings that need "+key.Name()+": a broker has answered with "+name)
		}
	}
	return lines
}

// note looks for errors in a response, which may be nil.
func (f *failedReads) note(resp kmsg.Response) {
	eachErrorCode(resp, func(code int16) {
		if code == 0 || slices.Contains(meaningfulErrors, kerr.TypedErrorForCode(code)) {
			return
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		if f.latest == nil {
			f.latest = map[kmsg.Key]failedRead{}
		}
		f.latest[kmsg.Key(resp.Key())] = failedRead{code, time.Now()}
	})
}

// eachErrorCode visits the responses that only findings may need. Reflection would be too slow for the offsets of a large cluster.
func eachErrorCode(resp kmsg.Response, visit func(int16)) {
	switch r := resp.(type) {
	case *kmsg.ListOffsetsResponse:
		for _, t := range r.Topics {
			visitCodes(t.Partitions, visit, func(p *kmsg.ListOffsetsResponseTopicPartition) int16 { return p.ErrorCode })
		}
	case *kmsg.FetchResponse:
		for _, t := range r.Topics {
			visitCodes(t.Partitions, visit, func(p *kmsg.FetchResponseTopicPartition) int16 { return p.ErrorCode })
		}
	case *kmsg.OffsetForLeaderEpochResponse:
		for _, t := range r.Topics {
			visitCodes(t.Partitions, visit, func(p *kmsg.OffsetForLeaderEpochResponseTopicPartition) int16 { return p.ErrorCode })
		}
	case *kmsg.DescribeProducersResponse:
		for _, t := range r.Topics {
			visitCodes(t.Partitions, visit, func(p *kmsg.DescribeProducersResponseTopicPartition) int16 { return p.ErrorCode })
		}
	case *kmsg.DescribeConfigsResponse:
		visitCodes(r.Resources, visit, func(resource *kmsg.DescribeConfigsResponseResource) int16 { return resource.ErrorCode })
	case *kmsg.DescribeLogDirsResponse:
		visitCodes(r.Dirs, visit, func(dir *kmsg.DescribeLogDirsResponseDir) int16 { return dir.ErrorCode })
	case *kmsg.ListTransactionsResponse:
		visit(r.ErrorCode)
	case *kmsg.ListPartitionReassignmentsResponse:
		visit(r.ErrorCode)
	}
}

func visitCodes[T any](parts []T, visit func(int16), codeOf func(*T) int16) {
	for i := range parts {
		visit(codeOf(&parts[i]))
	}
}
