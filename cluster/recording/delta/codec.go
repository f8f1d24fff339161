package delta

import (
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
	"slices"
)

// Codec encodes values of type T.
type Codec[T any] struct {
	root  field
	names []string // of the columns
}

// New returns a codec for a struct type. It ignores unexported fields and those in without, which are named like columns. New panics if another field
// has a type that has no encoding.
func New[T any](without ...string) *Codec[T] {
	p := &planner{without: without}
	return &Codec[T]{root: p.structure(reflect.TypeFor[T](), ""), names: p.names}
}

// Columns returns the names of the columns. A [Decoder] needs them.
func (c *Codec[T]) Columns() []string { return slices.Clone(c.names) }

// Diff returns the changes from one value to another.
func (c *Codec[T]) Diff(before, now *T) []byte {
	w := &writer{columns: make([][]byte, len(c.names))}
	c.root.write(w, reflect.ValueOf(before).Elem(), reflect.ValueOf(now).Elem())
	return w.bytes()
}

// Decoder applies changes that another release may have written.
type Decoder[T any] struct {
	codec   *Codec[T]
	columns []int // the columns of the codec, by those of the file; -1 for unknown ones
}

// Decoder returns a decoder for a file with these columns.
func (c *Codec[T]) Decoder(columns []string) *Decoder[T] {
	d := &Decoder[T]{codec: c}
	for _, name := range columns {
		d.columns = append(d.columns, slices.Index(c.names, name))
	}
	return d
}

// mostElements limits the length of a list.
const mostElements = 2_000_000

// Apply changes a value in place. It subtracts the bytes that the value needs in addition from left, and fails if none are left, so that a small file
// cannot fill the memory. After an error, the value is not usable.
func (d *Decoder[T]) Apply(value *T, diff []byte, left *int) error {
	r := &reader{columns: make([][]byte, len(d.codec.names)), left: left}
	if err := r.split(diff, d.columns); err != nil {
		return err
	}
	d.codec.root.read(r, reflect.ValueOf(value).Elem())
	return r.err
}

// field encodes the values at one place of the type. before and now are addressable.
type field interface {
	// same reports whether there is nothing to write.
	same(before, now reflect.Value) bool
	write(w *writer, before, now reflect.Value)
	// read changes v, which has the value before.
	read(r *reader, v reflect.Value)
}

// writer collects the columns of a difference.
type writer struct{ columns [][]byte }

func (w *writer) int(column int, n int64) {
	w.columns[column] = binary.AppendVarint(w.columns[column], n)
}

// bytes joins the columns. Zeros at the end of a column are left out.
func (w *writer) bytes() []byte {
	var all []byte
	last := -1
	for i, data := range w.columns {
		for len(data) > 0 && data[len(data)-1] == 0 {
			data = data[:len(data)-1]
		}
		if len(data) == 0 {
			continue
		}
		all = binary.AppendUvarint(all, uint64(i-last))
		all = binary.AppendUvarint(all, uint64(len(data)))
		all = append(all, data...)
		last = i
	}
	return all
}

var errDamaged = errors.New("damaged difference")

// reader has the unread rest of each column, and the first error.
type reader struct {
	columns [][]byte
	left    *int // bytes that may still be created
	err     error
}

// split finds the columns of a difference.
func (r *reader) split(diff []byte, known []int) error {
	at := -1
	for len(diff) > 0 {
		skip, n := binary.Uvarint(diff)
		if n <= 0 || skip == 0 || skip > uint64(len(known)-1-at) {
			return fmt.Errorf("%w: no such column", errDamaged)
		}
		at, diff = at+int(skip), diff[n:]
		size, n := binary.Uvarint(diff)
		if n <= 0 || size > uint64(len(diff)-n) {
			return fmt.Errorf("%w: a column is incomplete", errDamaged)
		}
		if to := known[at]; to >= 0 {
			r.columns[to] = diff[n : n+int(size)]
		}
		diff = diff[n+int(size):]
	}
	return nil
}

// int returns the next number of a column, 0 after its end.
func (r *reader) int(column int) int64 {
	data := r.columns[column]
	if len(data) == 0 {
		return 0
	}
	n, size := binary.Varint(data)
	if size <= 0 {
		r.fail("a number is wrong")
		return 0
	}
	r.columns[column] = data[size:]
	return n
}

// take returns the next bytes of a column.
func (r *reader) take(column, size int) []byte {
	data := r.columns[column]
	zeros := 0
	if size > len(data) { // zeros at the end are left out
		zeros = size - len(data)
		size = len(data)
	}
	if !r.create(size+zeros, 1) {
		return nil
	}
	r.columns[column] = data[size:]
	return append(data[:size:size], make([]byte, zeros)...)
}

// create reports whether n more elements of a size may be created.
func (r *reader) create(n int, size uintptr) bool {
	if *r.left -= n * int(size); *r.left < 0 {
		r.fail("it needs too much memory")
	}
	return r.err == nil
}

func (r *reader) fail(why string) {
	if r.err == nil {
		r.err = fmt.Errorf("%w: %s", errDamaged, why)
	}
	for i := range r.columns { // ends all loops soon
		r.columns[i] = nil
	}
}
