package records

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/security"
)

// Epochs has the leader epochs that a tail has read. With them, the tail that continues it detects the losses in between.
type Epochs struct {
	topicID    [16]byte
	partitions map[int32]epochHistory
}

// IsOfOtherTopic reports whether the topic was deleted and created again since another tail has read it.
func (e Epochs) IsOfOtherTopic(before Epochs) bool { return areOtherTopics(e.topicID, before.topicID) }

// epochStart is the first offset that is known to have a leader epoch.
type epochStart struct {
	epoch  int32
	offset int64
}

// epochHistory has the latest epochs of a partition, the oldest first. It is immutable.
type epochHistory []epochStart

const (
	maxEpochs = 32
	noEpoch   = -1
)

func (h epochHistory) last() int32 {
	if len(h) == 0 {
		return noEpoch
	}
	return h[len(h)-1].epoch
}

// with returns the history with the epoch of an offset.
func (h epochHistory) with(epoch int32, offset int64) epochHistory {
	i, isKnown := slices.BinarySearchFunc(h, epoch, func(s epochStart, epoch int32) int { return cmp.Compare(s.epoch, epoch) })
	if epoch < 0 || (isKnown && h[i].offset <= offset) {
		return h
	}

	later := h[i:]
	if isKnown {
		later = later[1:]
	}
	h = slices.Concat(h[:i], epochHistory{{epoch, offset}}, later)
	return h[max(len(h)-maxEpochs, 0):]
}

// upTo returns the history without the epochs that begin after an offset.
func (h epochHistory) upTo(offset int64) epochHistory {
	for len(h) > 0 && h[len(h)-1].offset > offset {
		h = h[:len(h)-1]
	}
	return h
}

func firstEpoch(batches []byte) int32 {
	if len(batches) <= formatAt || batches[formatAt] < 2 {
		return noEpoch
	}
	return int32(binary.BigEndian.Uint32(batches[lengthEnd:]))
}

// epochCheck finds the offset at which a leader's log diverges from the records that were read (KIP-320).
//
// Two logs are equal up to the end of their last common epoch. The leader returns its latest epoch up to the requested one, with its end.
// Records after that end are lost, and so are those of later epochs. If the history lacks the returned epoch, the check is repeated with
// an earlier one (KIP-279). Retention, compaction and deleted records never lower the end of an epoch.
type epochCheck struct {
	partitionName
	history   epochHistory // becomes the common history
	next      int64        // becomes the offset of the divergence
	wasAbsent bool         // a request has failed since the last check, so the leader may be new
	isDone    bool
	err       error
}

// maxFailedChecks limits the attempts of one check, so that a service without OffsetForLeaderEpoch can still be read.
const maxFailedChecks = 3

// isDue reports whether a fetched partition may come from another log. A calm partition needs no request.
func (c *epochCheck) isDue(sent *kmsg.FetchResponseTopicPartition) bool {
	if len(c.history) == 0 {
		return false
	}
	if sent.ErrorCode != 0 {
		return sent.ErrorCode == kerr.OffsetOutOfRange.Code
	}
	epoch := firstEpoch(sent.RecordBatches)
	return c.wasAbsent || (epoch >= 0 && epoch != c.history.last())
}

// checkEpochs completes the checks of one leader.
func checkEpochs(ctx context.Context, leader kmsg.Requestor, checks []*epochCheck) {
	// Only a later leader can lose records. A shorter log without one is a topic that was created again.
	askEpochEnds(ctx, leader, checks, 1, func(*epochCheck, int32, int64) {})

	for slices.ContainsFunc(checks, func(c *epochCheck) bool { return !c.isDone }) {
		askEpochEnds(ctx, leader, checks, 0, (*epochCheck).truncate)
	}
}

func (c *epochCheck) truncate(epoch int32, end int64) {
	c.isDone = epoch < 0 || epoch >= c.history.last() // brokers before Kafka 2.0 return no epoch
	for !c.isDone && c.history.last() > epoch {
		end = min(end, c.history[len(c.history)-1].offset)
		c.history = c.history[:len(c.history)-1]
	}

	c.next = min(c.next, end)
	c.history = c.history.upTo(c.next)
	if len(c.history) == 0 {
		c.history = c.history.with(epoch, c.next)
		c.isDone = true
	}
}

// askEpochEnds requests the end of each open check's last epoch plus ahead. A check is done if the leader returns none.
func askEpochEnds(ctx context.Context, leader kmsg.Requestor, checks []*epochCheck, ahead int32, take func(*epochCheck, int32, int64)) {
	request := kmsg.NewPtrOffsetForLeaderEpochRequest()
	request.ReplicaID = -1
	asked := map[partitionName]*epochCheck{}
	for _, c := range checks {
		if c.isDone {
			continue
		}
		if n := len(request.Topics); n == 0 || request.Topics[n-1].Topic != c.topic {
			request.Topics = append(request.Topics, kmsg.OffsetForLeaderEpochRequestTopic{Topic: c.topic})
		}
		wanted := kmsg.NewOffsetForLeaderEpochRequestTopicPartition()
		wanted.Partition = c.partition
		wanted.LeaderEpoch = c.history.last() + ahead
		topic := &request.Topics[len(request.Topics)-1]
		topic.Partitions = append(topic.Partitions, wanted)
		asked[c.partitionName] = c
	}
	if len(asked) == 0 {
		return
	}

	ends, err := requestEpochEnds(ctx, leader, request)
	for name, c := range asked {
		end, isAnswered := ends[name]
		c.err = kerr.ErrorForCode(end.ErrorCode)
		if !isAnswered {
			c.err = cmp.Or(err, errNoOffset)
		}
		if c.isDone = c.err != nil || end.EndOffset < 0; !c.isDone {
			take(c, end.LeaderEpoch, end.EndOffset)
		}
	}
}

var errNoOffset = errors.New("its leader returned no offset")

type epochEnds map[partitionName]kmsg.OffsetForLeaderEpochResponseTopicPartition

func requestEpochEnds(ctx context.Context, leader kmsg.Requestor, request *kmsg.OffsetForLeaderEpochRequest) (epochEnds, error) {
	ctx, cancel := security.WithTimeout(ctx, answerWithin)
	defer cancel()
	response, err := request.RequestWith(ctx, leader)
	if err != nil {
		return nil, err
	}

	ends := epochEnds{}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			ends[partitionName{t.Topic, p.Partition}] = p
		}
	}
	return ends, nil
}
