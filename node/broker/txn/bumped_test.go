package txn

import (
	"errors"
	"math"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

// A producer with a higher epoch for each transaction may repeat a request with the old epoch, and nothing else.
func TestHowATransactionEndsWithABump(t *testing.T) {
	rotated := in(completeCommit, 0)
	rotated.id, rotated.last = 9, producer{7, math.MaxInt16 - 1}
	for _, c := range []struct {
		what   string
		m      metadata
		by     producer
		commit bool
		want   state // 0: unchanged
		err    error
	}{
		{"commit", in(ongoing, 3), producer{7, 3}, true, prepareCommit, nil},
		{"abort", in(ongoing, 3), producer{7, 3}, false, prepareAbort, nil},
		{"an older epoch", in(ongoing, 3), producer{7, 2}, true, 0, kerr.ProducerFenced},
		{"another producer", in(ongoing, 3), producer{8, 3}, true, 0, kerr.InvalidProducerIDMapping},
		{"repeated too early", in(prepareCommit, 4), producer{7, 3}, true, 0, kerr.ConcurrentTransactions},
		{"repeated with another outcome", in(prepareCommit, 4), producer{7, 3}, false, 0, kerr.InvalidTxnState},
		{"the next one too early", in(prepareCommit, 4), producer{7, 4}, true, 0, kerr.ProducerFenced},
		{"repeated", in(completeCommit, 4), producer{7, 3}, true, 0, nil},
		{"repeated after a change of the id", rotated, producer{7, math.MaxInt16 - 1}, true, 0, nil},
		{"a commit of nothing", in(completeCommit, 4), producer{7, 4}, true, 0, kerr.InvalidTxnState},
		{"an abort of nothing", in(completeCommit, 4), producer{7, 4}, false, prepareAbort, nil},
		{"an abort before the first transaction", in(empty, 0), producer{7, 0}, false, prepareAbort, nil},
	} {
		next, changed, err := c.m.endBumped(c.by, c.commit, at)
		if !errors.Is(err, c.err) || changed != (c.want != 0) {
			t.Errorf("%s: changed %t, %v", c.what, changed, err)
			continue
		}
		if changed && (next.state != c.want || next.epoch != c.m.epoch+1) {
			t.Errorf("%s: state %d, epoch %d", c.what, next.state, next.epoch)
		}
	}
}

// The last epoch of an id marks the partitions, and the next transaction has another id.
func TestExhaustedEpoch(t *testing.T) {
	m, _, err := in(ongoing, math.MaxInt16-1).endBumped(producer{7, math.MaxInt16 - 1}, true, at)
	if err != nil || m.epoch != math.MaxInt16 {
		t.Fatal(m, err)
	}
	m.successor = 9
	if m.client() != (producer{9, 0}) {
		t.Errorf("the client gets %v", m.client())
	}
	read, err := decode(m.record("id").Value)
	if err != nil || read.successor != 9 || read.producer != (producer{7, math.MaxInt16}) {
		t.Errorf("the next coordinator reads %+v, %v", read, err)
	}
	if done := read.complete(at); done.producer != (producer{9, 0}) || done.successor != 0 {
		t.Errorf("after the markers: %+v", done)
	}
}

func TestANewEpochDuringAnOpenTransaction(t *testing.T) {
	me := producer{7, 3}
	if _, _, err := in(ongoing, 3).abort(at, false).complete(at).initiate(me, time.Minute, at); !errors.Is(err, kerr.ProducerFenced) {
		t.Errorf("transaction.version 1: got %v, want that it is fenced", err)
	}

	aborted := in(ongoing, 3).abort(at, true).complete(at)
	m := aborted
	for _, attempt := range []string{"first", "repeated"} {
		var err error
		if m, _, err = m.initiate(me, time.Minute, at); err != nil || m.producer != (producer{7, 4}) || m.state != empty {
			t.Errorf("%s request: got %+v, %v, want epoch 4", attempt, m, err)
		}
	}

	replaced, _, err := aborted.initiate(nobody, time.Minute, at)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := replaced.initiate(me, time.Minute, at); !errors.Is(err, kerr.ProducerFenced) {
		t.Errorf("a replaced producer: got %v, want that it is fenced", err)
	}
}

func TestAProducerWithItsPreviousEpochGetsNeitherAnOpenTransactionNorTheLastEpoch(t *testing.T) {
	for want, m := range map[initiation]metadata{fence: in(ongoing, 4), rotate: in(completeAbort, math.MaxInt16-1)} {
		m.last = producer{m.id, m.epoch - 1}
		if _, got, err := m.initiate(m.last, time.Minute, at); err != nil || got != want {
			t.Errorf("%+v: got %v, want %v: %v", m, got, want, err)
		}
	}
}
