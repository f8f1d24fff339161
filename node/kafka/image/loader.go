package image

import (
	"errors"

	"kdrill/node/kafka/record"
)

// Loader creates images of the committed records of a log. Records of a transaction show only after its end.
type Loader struct {
	latest *Image
	before *Image // while a transaction is open: the image without its records
}

// NewLoader returns a loader that continues from an image.
func NewLoader(from *Image) *Loader { return &Loader{latest: from} }

// Image returns the newest image outside of transactions.
func (l *Loader) Image() *Image {
	if l.before != nil {
		return l.before
	}
	return l.latest
}

// Load applies a batch. Last is the offset of its last record. The errors are those of [Image.Apply].
func (l *Loader) Load(last int64, epoch int32, records ...record.Record) error {
	var errs []error
	start := 0
	flush := func(end int) {
		if start < end {
			next, err := l.latest.Apply(records[start:end]...)
			l.latest = next
			errs = append(errs, err)
		}
		start = end + 1 // without the marker
	}
	for i, r := range records {
		switch r.(type) {
		case *record.BeginTransaction:
			flush(i)
			l.before = l.latest
		case *record.EndTransaction:
			flush(i)
			l.before = nil
		case *record.AbortTransaction:
			flush(i)
			if l.before != nil {
				l.latest, l.before = l.before, nil
			}
		}
	}
	flush(len(records))
	next := *l.latest
	next.Offset, next.Epoch = last, epoch
	l.latest = &next
	return errors.Join(errs...)
}
