package records

import (
	"context"
	"errors"
	"fmt"
	"io"
)

// Value writes the value of the record at spec.Start.Offset of the only partition to w. It writes while it
// decompresses, so even a very large value is never held in memory.
func (t *Tail) Value(ctx context.Context, w io.Writer) (bytes int64, err error) {
	t.spec.needsAll = true
	r, err := t.open(ctx)
	if err != nil {
		return 0, err
	}
	defer r.close()
	wanted := t.spec.Start.Offset
	r.batches.whole, r.batches.wanted = w, wanted
	there := false
	err = r.run(ctx, func(record Record) error {
		there, bytes = record.Offset == wanted, record.Cut.Value
		return errEnough
	})
	switch {
	case err != nil && err != errEnough:
		return 0, err
	case r.gone != "":
		return 0, errors.New(r.gone)
	case !there:
		return 0, fmt.Errorf("%s has no record at offset %d any more: it was compacted or deleted", t.spec.Topic, wanted)
	}
	return bytes, nil
}
