package observer

import (
	"errors"
	"fmt"

	"kdrill/node/kafka/checkpoint"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/record"
)

// tail is the end of the log: the state after all committed records, and the batches that are not committed yet.
type tail struct {
	loader    *image.Loader
	applied   int64              // offset after the applied records
	epoch     int32              // of the last applied record
	waiting   []checkpoint.Batch // behind applied
	next      int64              // offset to fetch
	lastEpoch int32              // of the last fetched record
	committed int64              // high watermark, -1 while unknown
}

// reset begins with an empty log.
func (t *tail) reset() { *t = tail{loader: image.NewLoader(image.New()), committed: -1} }

func (t *tail) image() *image.Image { return t.loader.Image() }

// complete reports whether all records are applied that are known to be committed.
func (t *tail) complete() bool { return t.committed >= 0 && t.applied >= t.committed }

// restore continues after a snapshot.
func (t *tail) restore(im *image.Image, end int64, epoch int32) {
	*t = tail{loader: image.NewLoader(im), applied: end, epoch: epoch, next: end, lastEpoch: epoch, committed: -1}
}

// errOtherLog reports that the controllers have lost committed records, for example because their disks were emptied. The
// observer then keeps its image: brokers would delete the partitions that a shorter log lacks.
var errOtherLog = errors.New("the controllers' log lacks records that were committed")

// diverged forgets records that the leader does not have. Only those that are not committed can be among them.
func (t *tail) diverged() error {
	if len(t.waiting) == 0 && t.applied > 0 {
		return errOtherLog
	}
	t.waiting, t.next, t.lastEpoch = nil, t.applied, t.epoch
	return nil
}

// append adds fetched records and applies the committed ones. Report gets an error for each batch whose records do not
// fit.
func (t *tail) append(records []byte, committed int64, report func(error)) error {
	for b, err := range log.Batches(records) {
		if err != nil {
			break // the last one may be cut off
		}
		batch, err := checkpoint.Decode(b)
		if err != nil {
			return err
		}
		if batch.Offset != t.next || batch.Last() < batch.Offset {
			return fmt.Errorf("records %d to %d instead of those from %d on", batch.Offset, batch.Last(), t.next)
		}
		t.waiting = append(t.waiting, batch)
		t.next, t.lastEpoch = batch.Last()+1, batch.Epoch
	}
	t.committed = max(t.committed, committed)
	for len(t.waiting) > 0 && t.waiting[0].Last() < t.committed {
		b := t.waiting[0]
		t.waiting = t.waiting[1:]
		if err := load(t.loader, b.Last(), b.Epoch, b); err != nil {
			report(err)
		}
		t.applied, t.epoch = b.Last()+1, b.Epoch
	}
	return nil
}

// load decodes and applies a batch of the log, or of a snapshot. The image has the records up to last then.
func load(to *image.Loader, last int64, epoch int32, b checkpoint.Batch) error {
	records := make([]record.Record, 0, len(b.Records))
	var unknown error
	for _, c := range b.Control {
		if v, ok := c.(*record.KRaftVersion); ok { // clients see it as the level of a feature
			records = append(records, &record.FeatureLevel{Name: "kraft.version", Level: v.KRaftVersion})
		}
	}
	for _, e := range b.Records {
		r, err := record.Decode(e)
		if err != nil {
			unknown = err
			continue
		}
		records = append(records, r)
	}
	if err := to.Load(last, epoch, records...); err != nil {
		return fmt.Errorf("before offset %d: %w", last+1, err)
	}
	return unknown
}
