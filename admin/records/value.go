package records

import (
	"context"
	"errors"
	"fmt"
	"io"
)

// Value writes the value of the record at spec.Start.Offset of the only partition to w. It writes while it
// decompresses, so even a very large value is never held in memory. It returns the rest of the record.
func (t *Tail) Value(ctx context.Context, w io.Writer) (Record, error) { return t.one(ctx, w) }

// One returns the record at spec.Start.Offset of the only partition.
func (t *Tail) One(ctx context.Context) (Record, error) { return t.one(ctx, nil) }

// one writes the value to w instead of returning it, unless w is nil.
func (t *Tail) one(ctx context.Context, w io.Writer) (found Record, err error) {
	t.spec.needsAll = true
	r, err := t.open(ctx)
	if err != nil {
		return Record{}, err
	}
	defer r.close()
	wanted := t.spec.Start.Offset
	r.batches.whole, r.batches.wanted = w, wanted
	there := false
	err = r.run(ctx, func(record *Record) error {
		there, found = record.Offset == wanted, *record
		return errEnough
	})
	switch {
	case err != nil && err != errEnough:
		return Record{}, err
	case r.gone != "":
		return Record{}, errors.New(r.gone)
	case !there:
		return Record{}, t.missingRecord()
	}
	return found, nil
}

// missingRecord returns the error for an offset that the reader has skipped, with all possible reasons.
func (t *Tail) missingRecord() error {
	reasons := "it was compacted or deleted, or the offset is a transaction marker"
	if t.spec.Committed {
		reasons += ". If its transaction is aborted or open, leave out --committed"
	}
	return fmt.Errorf("%s has no record at offset %d: %s", t.spec.Topic, t.spec.Start.Offset, reasons)
}
