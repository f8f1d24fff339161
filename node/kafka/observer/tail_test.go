package observer

import (
	"errors"
	"testing"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/record"
)

// batch encodes one batch of the log.
func batch(offset int64, epoch int32, records ...record.Record) []byte {
	var all []log.Record
	for _, r := range records {
		all = append(all, log.Record{Value: record.Append(nil, r, 0)})
	}
	b := log.EncodeBatch(all...)
	b.Place(offset, epoch)
	return b
}

func level(n int16) record.Record { return &record.FeatureLevel{Name: image.MetadataVersion, Level: n} }

func newTail(t *testing.T) (*tail, func(records []byte, committed int64) int16) {
	var l tail
	l.reset()
	return &l, func(records []byte, committed int64) int16 {
		t.Helper()
		if err := l.append(records, committed, func(err error) { t.Error(err) }); err != nil {
			t.Fatal(err)
		}
		return l.image().Version()
	}
}

// Only committed records are applied, and others can be replaced.
func TestOnlyCommittedRecordsAreApplied(t *testing.T) {
	l, add := newTail(t)
	if got := add(append(batch(0, 1, level(1), level(2)), batch(2, 1, level(3))...), 2); got != 2 || l.next != 3 || !l.complete() {
		t.Errorf("version %d, next %d", got, l.next)
	}
	if err := l.diverged(); err != nil || l.next != 2 || l.lastEpoch != 1 { // the leader of epoch 1 is gone, and its last record with it
		t.Errorf("%v, next %d after epoch %d", err, l.next, l.lastEpoch)
	}
	if got := add(batch(2, 2, level(4)), 2); got != 2 {
		t.Errorf("version %d before the commit", got)
	}
	if got := add(nil, 3); got != 4 || l.image().Offset != 2 || l.image().Epoch != 2 {
		t.Errorf("version %d after the commit, offset %d", got, l.image().Offset)
	}
	if err := l.diverged(); !errors.Is(err, errOtherLog) || l.image().Version() != 4 {
		t.Errorf("a log without committed records: %v, version %d", err, l.image().Version())
	}
}

// A batch that does not follow the last one, or a damaged one, is refused. One that is cut off is fetched again.
func TestWrongBatches(t *testing.T) {
	l, add := newTail(t)
	whole := batch(0, 1, level(1))
	if add(whole[:len(whole)-1], 0); l.next != 0 {
		t.Error("part of a batch is accepted")
	}
	damaged := append([]byte(nil), whole...)
	damaged[len(damaged)-1] ^= 1
	for _, wrong := range [][]byte{batch(5, 1, level(1)), damaged} {
		if err := l.append(wrong, 9, nil); err == nil || l.next != 0 {
			t.Errorf("accepted: next %d, %v", l.next, err)
		}
	}
}
