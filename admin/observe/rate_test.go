package observe

import (
	"context"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/observe/history"
)

func TestARateIsUnknownWhileTheEndCannotBeRead(t *testing.T) {
	at := admin.TopicPartition{Topic: ledger}
	for name, fail := range map[string]func(*shift){
		"a new leader is below min ISR": func(s *shift) {
			s.w.applyListed(listoffsets.Result{TopicPartition: at, ErrorCode: kerr.OffsetNotAvailable.Code}, latest, s.now)
		},
		"the leader hangs": func(s *shift) {
			hang := func(context.Context, *kclient.Client) (func(*world), error) { return nil, context.DeadlineExceeded }
			r := round{broker: 1, offsets: history.PartitionList{}.With(at)}
			r.take(t.Context(), nil, func(apply func(*world)) { apply(s.w) }, step{ask: hang})
		},
	} {
		s := newShift()
		rateAfterWriting := func() float64 {
			s.logs[0].end += 50
			s.wait(1)
			return s.w.Partition(at).PerSecond
		}
		before := rateAfterWriting()
		fail(s)
		during := s.w.Partition(at).PerSecond
		if after := rateAfterWriting(); before <= 0 || during != -1 || after != 50 {
			t.Errorf("%s: the rates are %v, %v and %v", name, before, during, after)
		}
	}
}
