// Package records reads and writes the records of topics: it follows, filters, decodes and prints them, and produces
// them from lines of text.
//
// A [Tail] fetches batches from the leaders of a topic and turns them into [Record] values that pass its filters. Each
// delivers them one by one without loss, and a slow caller slows the reading down. Run and Batches deliver conflated
// batches: a slow screen gets the newest records and the number of missed ones, unless it asked for a fixed number.
// Existing records are delivered in order of time over all partitions, new ones as they arrive; the last ones are found
// by reading backwards from the end. A [Place] marks where to continue. A [Producer] sends records and returns the
// acknowledged ones and a summary.
//
// One reader serves one topic and several. It has a cursor for each partition, and its requests grow with the leaders and the data, not
// with the topics. After a change of leader, it compares leader epochs, and reports a [Loss]. The batches of several topics have
// the newest matches, and replace each other.
//
// Records are untrusted input, and a hundred bytes may unpack to a gigabyte. Batches are therefore unpacked as a
// stream, one at a time. A record that exceeds the requested size keeps only its beginning, and Cut describes the
// missing part. The memory for records that wait for a reader is limited. [Tail.Value] writes one value whole, without
// holding it in memory.
//
// A tail and a producer belong to one goroutine each; the values they return are immutable. A tail with filters shares their work
// with other goroutines, so its [Decoder] must be safe for concurrent use.
package records

import (
	"bytes"
	"context"
	"encoding/hex"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"
	"unsafe"

	"kdrill/admin"
)

// Record is one stored record.
type Record struct {
	Topic         string    `json:"topic"`     // the name of the topic
	Partition     int32     `json:"partition"` // the number of the partition
	Offset        int64     `json:"offset"`    // the offset of the record
	Time          time.Time `json:"time"`      // its timestamp, null if it has none
	TimeType      string    `json:"time_type"` // CreateTime or LogAppendTime
	Key           []byte    `json:"-"`         // nil: no key
	FormerKey     []byte    `json:"-"`         // the key that has chosen Partition, if it was encoded differently since
	Value         []byte    `json:"-"`         // nil: a tombstone
	Headers       []Header  `json:"-"`
	LeaderEpoch   int32     `json:"leader_epoch"`            // the epoch of the leader that wrote it
	ProducerID    int64     `json:"producer_id"`             // the producer's id, -1 if there is none
	ProducerEpoch int16     `json:"producer_epoch"`          // the producer's epoch
	Partitions    int32     `json:"partitions,omitempty"`    // the number of partitions in its topic; 0 if unknown
	Transactional bool      `json:"transactional,omitempty"` // whether it was written in a transaction
	Transaction   string    `json:"transaction,omitempty"`   // aborted or pending; empty if it is committed or not part of a transaction
	Cut           Cut       `json:"cut,omitzero"`            // set if the record was shortened
	KeyAs         Decoded   `json:"-"`
	ValueAs       Decoded   `json:"-"`
	Seen          time.Time `json:"-"` // its place among the events of the cluster; only the console sets it

	fetchedAt      time.Time
	reachedMillis  int64 // see [order.addReached]
	isPositionOnly bool  // see [reading.hold]
}

// The states of records in transactions that are not committed.
const (
	Aborted = "aborted"
	Pending = "pending" // an earlier transaction was open when the record was read, so consumers of committed records do not receive it yet
)

// Decoded is the decoded form of a key or a value with a schema.
type Decoded struct {
	JSON    []byte // nil if it has no schema or could not be decoded
	Schema  string // payment-value v3, Avro
	Problem string // why decoding failed
	// Typed returns JSON that is encoded with the same types again, or nil if JSON is. Unlike JSON, it may name the branches
	// of Avro's unions. ambiguous describes a value whose type is lost nevertheless. Typed may be nil.
	Typed func() (text []byte, ambiguous string)
	// Display knows how the schema wants JSON to be shown. It may be nil.
	Display Display
	// IsPrinted marks JSON that comes with the bytes from which it was decoded, perhaps by another registry.
	IsPrinted bool
	// FromLine marks data that was a line of input. Unlike JSON, a line cannot tell an empty value from a tombstone.
	FromLine bool
	// SkipsValidation lets JSON be written although it breaks its JSON Schema.
	SkipsValidation bool
	// IsLong marks 8 bytes that begin like the id of a schema, but are a number.
	IsLong bool
	isCut  bool // the decoded form was too large to keep

	// Unpacked is the content of a value that its producer has compressed. It is only displayed and searched, and never written.
	Unpacked []byte
	Packing  string // such as gzip
}

// Schema names the schema of values that were written without a registry.
type Schema struct {
	File    string // empty for none
	Message string // of a Protobuf file
}

// Decoder sets KeyAs and ValueAs of encoded records.
type Decoder interface {
	Decode(ctx context.Context, r *Record)
}

// Of returns the JSON for data, or data itself if there is none.
func (d Decoded) Of(data []byte) []byte {
	if d.JSON != nil {
		return d.JSON
	}
	return data
}

// Content is like Of, but unpacks data.
func (d Decoded) Content(data []byte) []byte {
	if d.Unpacked != nil {
		return d.Unpacked
	}
	return d.Of(data)
}

// Text is like Content, but readable: data that could not be decoded becomes hex, and Java's numbers are decoded.
func (d Decoded) Text(data []byte) string {
	if n, ok := d.Integer(data); ok {
		return strconv.FormatInt(n, 10)
	}
	if d.JSON == nil && d.Unpacked == nil && d.Problem != "" {
		return "0x" + hex.EncodeToString(data)
	}
	return Text(Readable(d.Content(data)))
}

// Cut has the numbers of bytes that were omitted because a record is too large.
type Cut struct {
	Key     int64 `json:"key,omitempty"`
	Value   int64 `json:"value,omitempty"`
	Headers int64 `json:"headers,omitempty"`
}

// Header is one header of a record.
type Header struct {
	Key   string
	Value []byte
}

// Dated reports whether the record has a time. That includes the year 1 if the record was read, because some programs
// write such times.
func (r *Record) Dated() bool {
	return r.TimeType != "" || !r.Time.IsZero() && r.Time.UnixMilli() != noTime
}

// At returns the time of the record, or zero if it has none.
func (r Record) At() time.Time {
	if !r.Dated() {
		return time.Time{}
	}
	return r.Time
}

// Size returns the number of bytes of key, value and headers, including omitted ones.
func (r Record) Size() int64 {
	return int64(r.Held()-r.overhead()) + r.Cut.Key + r.Cut.Value + r.Cut.Headers
}

// IsWhole reports whether nothing was omitted because the record is too large.
func (r *Record) IsWhole() bool { return r.Cut == Cut{} && !r.KeyAs.isCut && !r.ValueAs.isCut }

// overhead returns the bytes in memory that the topic does not store.
func (r *Record) overhead() int {
	return len(r.KeyAs.JSON) + len(r.ValueAs.JSON) + len(r.ValueAs.Unpacked) + max(len(r.Headers)-usualHeaders, 0)*headerBytes
}

// Held returns the number of bytes in memory.
func (r *Record) Held() int {
	n := len(r.Key) + len(r.Value) + r.overhead()
	for _, h := range r.Headers {
		n += len(h.Key) + len(h.Value)
	}
	return n
}

// weight is [Record.Held] with the fixed parts, so that many empty records reach a limit, too.
func (r *Record) weight() int {
	return r.Held() + int(unsafe.Sizeof(*r)) + min(len(r.Headers), usualHeaders)*headerBytes
}

// cut shortens a key or value with more than most bytes.
func (r *Record) cut(most int) {
	shorten := func(data []byte, cut *int64) []byte {
		if len(data) <= most {
			return data
		}
		head := bytes.Clone(Head(data, most)) // copy the head, so that the rest can be freed
		*cut += int64(len(data) - len(head))
		return head
	}
	for _, d := range []*Decoded{&r.KeyAs, &r.ValueAs} {
		if len(d.JSON) > most {
			*d = Decoded{Schema: d.Schema, Problem: "it is too large to be shown decoded", isCut: true}
		}
	}
	if len(r.ValueAs.Unpacked) > most {
		r.ValueAs.Unpacked = bytes.Clone(Head(r.ValueAs.Unpacked, most))
		r.ValueAs.isCut = true
		r.ValueAs.Problem = "only the beginning of its unpacked value is shown"
	}
	if len(r.Key) > most || len(r.Value) > most { // these functions hold the whole data
		r.KeyAs.Typed = nil
		r.ValueAs.Typed = nil
	}
	r.Key, r.Value = shorten(r.Key, &r.Cut.Key), shorten(r.Value, &r.Cut.Value)
}

// cutHeaders shortens each name and value with more than most bytes. Of a stack trace, it keeps the root cause.
func (r *Record) cutHeaders(most int) {
	if limit := mostHeaders(most); len(r.Headers) > limit {
		for _, h := range r.Headers[limit:] {
			r.Cut.Headers += int64(max(len(h.Key)+len(h.Value), 1))
		}
		r.Headers = slices.Clone(r.Headers[:limit])
	}
	for i, h := range r.Headers {
		if len(h.Key) <= most && len(h.Value) <= most {
			continue
		}
		kept := h.Value
		if h.AboutFailure() {
			kept = kept[max(bytes.LastIndex(kept, []byte(causedBy)), 0):]
		}
		short := Header{Key: string(Head([]byte(h.Key), most)), Value: bytes.Clone(Head(kept, most))}
		r.Cut.Headers += int64(len(h.Key) + len(h.Value) - len(short.Key) - len(short.Value))
		r.Headers[i] = short
	}
}

// Head returns the beginning of data, with at most most bytes and without splitting a rune.
func Head(data []byte, most int) []byte {
	if len(data) <= most {
		return data
	}
	cut := most
	for cut > max(most-utf8.UTFMax, 0) && !utf8.RuneStart(data[cut]) {
		cut--
	}
	return data[:cut]
}

// Newest returns the index at which the newest records of a list begin, limited by their number and total size.
func Newest(list []Record, most, bytes int) int {
	from := len(list)
	for from > 0 && len(list)-from < most {
		bytes -= list[from-1].Held()
		if bytes < 0 && from < len(list) {
			break
		}
		from--
	}
	return from
}

// Batch has the records that a tail has read since the last one.
type Batch struct {
	Older   []Record  // found by searching backwards: they come before all others; oldest first
	Records []Record  // oldest first
	Missed  int64     // matching records that were dropped because the reader was slower than the topic; they are older than these
	At      time.Time // when it was created
	Progress

	Activity *Activity // the result for [Spec.ActivityUntil]
}

// Progress is the progress of a tail.
type Progress struct {
	From, To Place  // all matching records in this range were delivered, or are counted in Missed
	Ends     Place  // the end of the topic when the tail began; nil if it is unknown for a partition
	Starts   Place  // the first offsets that the topic still has; earlier records were deleted
	Searched int64  // offsets read since the tail began
	Of       int64  // number of offsets to read
	Live     bool   // all existing records are read, so further ones are new
	Begins   bool   // From is the beginning of the topic
	Waits    bool   // no broker returns records now
	Problem  string // why records are missing now, in one sentence; empty if none are

	GuessedEnd string // a sentence if a partition was not read to its end, and may have further records before [Spec.Until]

	Losses []Loss // since the tail began, the oldest first; To moves back with each one
	Epochs Epochs // for the [Start] of a tail that continues at To

	// Advanced has the next offset to deliver in the partitions in which a tail with [Spec.Assigned] has left its start.
	Advanced map[admin.TopicPartition]int64

	Skipped    Skipped
	Partitions int // of a single topic, when the tail began

	Topics, TopicsRead int // of a tail of several topics

	damagedBatches     int
	hasOpenTransaction bool // it hides records after Ends
}
