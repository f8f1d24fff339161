package records

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// epochLeader has a log for each partition, in the notation of [epochLog]. An empty log is on another broker.
type epochLeader map[partitionName]string

func (l epochLeader) Request(_ context.Context, request kmsg.Request) (kmsg.Response, error) {
	response := kmsg.NewPtrOffsetForLeaderEpochResponse()
	for _, topic := range request.(*kmsg.OffsetForLeaderEpochRequest).Topics {
		sent := kmsg.OffsetForLeaderEpochResponseTopic{Topic: topic.Topic}
		for _, wanted := range topic.Partitions {
			epochs, exists := l[partitionName{topic.Topic, wanted.Partition}]
			p := kmsg.OffsetForLeaderEpochResponseTopicPartition{ErrorCode: kerr.NotLeaderForPartition.Code}
			if epochs != "" {
				one := kmsg.OffsetForLeaderEpochRequest{Topics: make([]kmsg.OffsetForLeaderEpochRequestTopic, 1)}
				one.Topics[0].Partitions = append(one.Topics[0].Partitions, wanted)
				p = (&epochLog{epochs: epochs}).endOfEpoch(&one).(*kmsg.OffsetForLeaderEpochResponse).Topics[0].Partitions[0]
			}
			if p.Partition = wanted.Partition; exists {
				sent.Partitions = append(sent.Partitions, p)
			}
		}
		response.Topics = append(response.Topics, sent)
	}
	return response, nil
}

func TestEachPartitionOfOneLeaderDivergesAtItsOwnOffset(t *testing.T) {
	tests := []struct {
		name      partitionName
		read, log string
		want      int64
		err       error
	}{
		{partitionName{"orders", 0}, "1111", "111122", 4, nil},
		{partitionName{"orders", 1}, "1111", "11222", 2, nil},
		{partitionName{"orders", 2}, "1133", "11124", 2, nil},
		{partitionName{"orders", 3}, "1111", "", 4, kerr.NotLeaderForPartition},
		{partitionName{"pay", 0}, "1113", "12224", 1, nil},
		{partitionName{"pay", 1}, "1111", "11", 4, nil}, // no later leader, so the topic was created again
		{partitionName{"pay", 2}, "2222", "1113", 0, nil},
		{partitionName{"unanswered", 0}, "1111", "", 4, errNoOffset},
	}
	leader := epochLeader{}
	var checks []*epochCheck
	for _, tt := range tests {
		check := &epochCheck{partitionName: tt.name, next: int64(len(tt.read))}
		for offset, digit := range tt.read {
			check.history = check.history.with(digit-'0', int64(offset))
		}
		checks = append(checks, check)
		if tt.name.topic != "unanswered" {
			leader[tt.name] = tt.log
		}
	}

	checkEpochs(t.Context(), leader, checks)
	for i, tt := range tests {
		if got := checks[i]; got.next != tt.want || !errors.Is(got.err, tt.err) {
			t.Errorf("%s: continues at %d with the error %v, want %d and %v", tt.name, got.next, got.err, tt.want, tt.err)
		}
	}
}

func TestEpochsThatAreReadBackwardsKeepTheirFirstOffsets(t *testing.T) {
	var h epochHistory
	for _, s := range []epochStart{{5, 120}, {5, 110}, {noEpoch, 90}, {2, 100}, {5, 130}, {3, 105}} {
		h = h.with(s.epoch, s.offset)
	}
	if want := (epochHistory{{2, 100}, {3, 105}, {5, 110}}); !slices.Equal(h, want) {
		t.Errorf("got %v, want %v", h, want)
	}
}

func TestAFullHistoryForgetsItsOldestEpoch(t *testing.T) {
	var h epochHistory
	for epoch := range int32(maxEpochs + 1) {
		h = h.with(epoch, int64(epoch))
	}
	if len(h) != maxEpochs || h[0].epoch != 1 || h.last() != maxEpochs {
		t.Errorf("got %v", h)
	}
}

func TestALossBeforeTheFirstDeliveredRecordMovesTheBeginningOfATail(t *testing.T) {
	for divergence, wantFirst := range map[int64]int64{95: 95, 105: 100} {
		r := reading{tell: func(string) {}}
		c := cursor{partitionName: partitionName{"orders", 2}, first: 100, next: 110, epochs: epochHistory{{1, 90}, {3, 105}}}
		common := epochHistory{{1, 90}}
		follows := r.applyCheck(&c, &epochCheck{history: common, next: divergence, isDone: true})
		if follows || c.next != divergence || c.first != wantFirst || !slices.Equal(c.epochs, common) || len(r.counts.Losses) != 1 {
			t.Fatalf("at %d: got the cursor %+v and the losses %v", divergence, c, r.counts.Losses)
		}
		got := r.counts.Losses[0]
		if want := (Loss{Topic: "orders", Partition: 2, From: divergence, To: 110, Epoch: 3, At: got.At}); got != want {
			t.Errorf("got %#v, want %#v", got, want)
		}
	}
}

func TestAHiddenEndIsNeverAssumedBeforeTheStartOfATail(t *testing.T) {
	const refused = -1
	place := func(offset int64, isStrict bool) Start {
		return Start{Kind: StartPlace, Place: Place{0: 999, 1: offset}, Strict: isStrict}
	}
	for name, tt := range map[string]struct {
		start           Start
		watermark, want int64
	}{
		"the last records":            {Start{Kind: StartLast, Last: 5}, 50, 50},
		"below the start of the log":  {Start{Kind: StartLast, Last: 5}, 30, 40},
		"an offset at the watermark":  {Start{Kind: StartOffset, Offset: 50}, 50, 50},
		"an offset above it":          {Start{Kind: StartOffset, Offset: 51}, 50, refused},
		"a place below it":            {place(45, false), 50, 50},
		"a place above it":            {place(60, false), 50, 60},
		"a strict place at the limit": {place(50, true), 50, 50},
		"a strict place above it":     {place(51, true), 50, refused},
	} {
		p := surveyed{partitionName: partitionName{"orders", 1}, start: 40, end: refused, since: refused, until: refused}
		p.err = kerr.OffsetNotAvailable
		surveyor{start: tt.start}.assumeEnd(&p, tt.watermark)
		isAssumed := tt.want != refused
		if p.end != tt.want || p.since != tt.want || p.until != tt.want || p.isEndAssumed != isAssumed || (p.err == nil) != isAssumed {
			t.Errorf("%s: got %+v, want the end %d", name, p, tt.want)
		}
	}
}
