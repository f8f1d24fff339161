// Package checkpoint reads and writes the files that contain a snapshot of KRaft's metadata.
//
// Such a file is a row of record batches with offsets from 0:
//
//	control batch  SnapshotHeader, and with dynamic voters KRaftVersion and KRaftVoters
//	batches        the records of an image
//	control batch  SnapshotFooter
//
// All functions are safe for concurrent use.
package checkpoint

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"time"

	"kdrill/node/kafka/log"
	"kdrill/node/kafka/record"
)

// Batch is a batch of the metadata log, or of a snapshot. It has control records or others, never both.
type Batch struct {
	Offset  int64 // of the first record
	Epoch   int32
	Time    time.Time // of the first record
	Control []record.Control
	Records [][]byte // encoded by package record
}

// Last returns the offset of the last record.
func (b Batch) Last() int64 { return b.Offset + int64(max(len(b.Control), len(b.Records))) - 1 }

// ErrIncomplete is the error of a snapshot that lacks its beginning or its end.
var ErrIncomplete = errors.New("incomplete snapshot")

// batchSize is the size of a batch in a snapshot. Readers need memory for a whole one.
const batchSize = 512 << 10

// Write writes a snapshot. Epoch is that of its last record in the log, and last the time. Voters contains the records
// of the quorum besides the header and the footer.
func Write(w io.Writer, epoch int32, last time.Time, voters []record.Control, records iter.Seq[[]byte]) error {
	out := writer{w: w, epoch: epoch, millis: last.UnixMilli()}
	err := out.control(append([]record.Control{&record.SnapshotHeader{LastContainedLogTimestamp: out.millis}}, voters...)...)
	var batch []log.Record
	size := 0
	for r := range records {
		if err != nil {
			return err
		}
		batch = append(batch, log.Record{Timestamp: out.millis, Value: r})
		if size += len(r); size >= batchSize {
			err = out.write(log.EncodeBatch(batch...), len(batch))
			batch, size = nil, 0
		}
	}
	if err == nil && len(batch) > 0 {
		err = out.write(log.EncodeBatch(batch...), len(batch))
	}
	if err != nil {
		return err
	}
	return out.control(&record.SnapshotFooter{})
}

type writer struct {
	w      io.Writer
	epoch  int32
	millis int64
	next   int64 // offset
}

func (w *writer) control(all ...record.Control) error {
	batch := make([]log.Record, len(all))
	for i, r := range all {
		batch[i] = log.Record{Timestamp: w.millis, Key: record.ControlKey(r), Value: record.AppendControl(nil, r, 0)}
	}
	b := log.EncodeBatch(batch...)
	b.SetControl()
	return w.write(b, len(batch))
}

func (w *writer) write(b log.Batch, records int) error {
	b.Place(w.next, w.epoch)
	w.next += int64(records)
	_, err := w.w.Write(b)
	return err
}

// Read yields the batches of a snapshot. It ends with an error if the file is damaged or incomplete.
func Read(file []byte) iter.Seq2[Batch, error] {
	return func(yield func(Batch, error) bool) {
		var latest record.Control
		first := true
		for b, err := range log.Batches(file) {
			var batch Batch
			if err == nil {
				batch, err = Decode(b)
			}
			if err == nil && first && !begins(batch) {
				err = ErrIncomplete
			}
			first = false
			if !yield(batch, err) || err != nil {
				return
			}
			latest = nil
			if n := len(batch.Control); n > 0 {
				latest = batch.Control[n-1]
			}
		}
		if _, complete := latest.(*record.SnapshotFooter); !complete {
			yield(Batch{}, ErrIncomplete)
		}
	}
}

func begins(b Batch) bool {
	if len(b.Control) == 0 {
		return false
	}
	_, ok := b.Control[0].(*record.SnapshotHeader)
	return ok
}

// Decode decodes a batch of a snapshot or of the metadata log.
func Decode(b log.Batch) (Batch, error) {
	out := Batch{Offset: b.BaseOffset(), Epoch: b.LeaderEpoch(), Time: time.UnixMilli(b.BaseTimestamp())}
	if err := b.Check(); err != nil {
		return out, err
	}
	for r, err := range b.Records() {
		switch {
		case err != nil:
			return out, err
		case b.Control():
			c, err := record.DecodeControl(r.Key, r.Value)
			if err != nil {
				return out, fmt.Errorf("offset %d: %w", r.Offset, err)
			}
			out.Control = append(out.Control, c)
		default:
			out.Records = append(out.Records, append([]byte(nil), r.Value...)) // the batch's memory may be used again
		}
	}
	return out, nil
}
