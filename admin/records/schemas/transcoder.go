package schemas

import (
	"slices"
	"strconv"
	"sync"

	"kdrill/internal/jsonscan"
)

// transcoder converts JSON straight to a binary encoding. Building maps or messages first would take most of the time of writing.
//
// Its bytes are those of the libraries. It writes the structure and the usual scalars itself, and passes other types to them. It fails
// for anything invalid or unusual: the library then gets the whole value, and describes the error.
type transcoder struct {
	jsonscan.Scanner
	data  []byte
	spans []span // for each field of the open objects
}

// span is the place of a field in the data.
type span struct {
	from, to int
	isSet    bool
}

// maxPooledBytes keeps the buffer of a large value out of a pool.
const maxPooledBytes = 1 << 20

var transcoders = sync.Pool{New: func() any { return new(transcoder) }}

// transcode returns head, followed by the data that write appends for a text.
func transcode(head, text []byte, write func(*transcoder)) (data []byte, ok bool) {
	t := transcoders.Get().(*transcoder)
	*t = transcoder{Scanner: jsonscan.New(text), data: append(t.data[:0], head...), spans: t.spans[:0]}
	if write(t); t.IsDone() {
		data, ok = append([]byte{}, t.data...), true
	}
	if max(cap(t.data), len(text)) <= maxPooledBytes {
		transcoders.Put(t)
	}
	return data, ok
}

// openFields reads the beginning of an object, and returns the index of the span for its first field.
func (t *transcoder) openFields(count int) (first int) {
	t.Open('{')
	first = len(t.spans)
	t.spans = append(t.spans, make([]span, count)...)
	return first
}

// endField notes that the data from a position on is a field. A repeated name is left to the library.
func (t *transcoder) endField(i, from int) {
	t.Require(!t.spans[i].isSet)
	t.spans[i] = span{from, len(t.data), true}
}

// closeFields brings the data from a position on into the order of the spans.
func (t *transcoder) closeFields(first, from int) {
	spans := slices.DeleteFunc(t.spans[first:], func(s span) bool { return s.from == s.to })
	t.spans = t.spans[:first]
	if slices.IsSortedFunc(spans, func(a, b span) int { return a.from - b.from }) {
		return
	}

	end := len(t.data)
	for _, s := range spans {
		t.data = append(t.data, t.data[s.from:s.to]...)
	}
	t.data = append(t.data[:from], t.data[end:]...)
}

func (t *transcoder) signed(digits []byte, bits int) int64 {
	n, err := strconv.ParseInt(string(digits), 10, bits)
	t.Require(err == nil)
	return n
}

func (t *transcoder) float(bits int) float64 {
	n, err := strconv.ParseFloat(string(t.Number()), bits)
	t.Require(err == nil)
	return n
}
