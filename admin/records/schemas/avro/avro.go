// Package avro converts Avro to JSON and back: single values, and container files.
package avro

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/avro"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/internal/lazy"
)

// maxAvroDepth limits the nesting of records, arrays and maps in a value.
const maxAvroDepth = 1000

// AvroCodec is the codec of an Avro schema. It is an interface so that importers do not compile the library's generic code again.
type AvroCodec interface {
	codecs.Codec

	// Example returns JSON that fits the schema, or "".
	Example() string
	// Display returns the display for data that the codec has decoded, or nil.
	Display(data []byte) records.Display
	// Fingerprint returns the id of the schema in the single-object encoding.
	Fingerprint() []byte
	// HasBytesRoot reports whether a value consists only of bytes.
	HasBytesRoot() bool
	// WithLength returns a codec that puts the length before such a value, as all but Confluent's serializers do.
	WithLength() AvroCodec
	// HasAmbiguousBytes reports whether JSON has bytes with two readings.
	HasAmbiguousBytes(text []byte) bool
}

// NewAvroCodec compiles a schema.
func NewAvroCodec(text string, references []codecs.Reference) (AvroCodec, error) {
	return newAvroCodec(text, references)
}

// avroCodec converts the values of a schema with an [avroPrinter] and an [avroWriter].
type avroCodec struct {
	// bare reports whether a value consists only of bytes. Confluent's serializers write those without a length.
	bare bool

	root        *avroType
	hasChoice   bool   // a union has several branches besides null
	hasTwins    bool   // branches of a union need marks, see [typeKey]
	hasBytes    bool   // it may have a field of this type
	fingerprint []byte // as in the single-object encoding
}

func newAvroCodec(text string, references []codecs.Reference) (c avroCodec, err error) {
	schema, err := ParseAvro(text, references, true)
	if err != nil {
		schema, err = ParseAvro(text, references, false)
	}
	if err != nil {
		return c, err
	}

	c.root, c.hasChoice, c.hasTwins = linkAvro(schema.Root())
	c.bare = c.HasBytesRoot()
	c.hasBytes = bytes.Contains(schema.Canonical(), []byte(`"bytes"`))
	rabin := avro.NewRabin()
	rabin.Write(schema.Canonical())
	c.fingerprint = binary.LittleEndian.AppendUint64(nil, rabin.Sum64())
	return c, nil
}

func (c avroCodec) HasBytesRoot() bool { return c.root.kind() == "bytes" }

func (c avroCodec) Fingerprint() []byte { return c.fingerprint }

func (c avroCodec) Example() string { return new(avroExample).of(c.root) }

func (c avroCodec) WithLength() AvroCodec {
	c.bare = false
	return c
}

// readableInput lets a schema accept values in the form that [codecs.Readable] returns.
func readableInput() avro.SchemaOpt { return avro.CustomType{Encode: unplain, Decode: native} }

// readableOutput lets a schema decode the types that the library does not convert for readers.
func readableOutput() []avro.SchemaOpt {
	return append(localTimes(), avro.CustomType{AvroType: "record", Decode: decodeVariableScale})
}

// localTimes lets a schema decode local timestamps to text without a zone. The library would return them in UTC.
func localTimes() (opts []avro.SchemaOpt) {
	for unit, toTime := range map[string]func(int64) time.Time{
		"millis": time.UnixMilli,
		"micros": time.UnixMicro,
		"nanos":  func(n int64) time.Time { return time.Unix(0, n) },
	} {
		decode := func(value any, _ *avro.SchemaNode) (any, error) {
			n, ok := value.(int64)
			if !ok {
				return nil, avro.ErrSkipCustomType
			}
			return toTime(n).UTC().Format("2006-01-02T15:04:05.999999999"), nil
		}
		opts = append(opts, avro.CustomType{AvroType: "long", LogicalType: "local-timestamp-" + unit, Decode: decode})
	}
	return opts
}

func (c avroCodec) Decode(data []byte) ([]byte, string, error) {
	text, err := c.print(data, markedUnions)
	return text, "", err
}

func (c avroCodec) print(data []byte, style unionStyle) ([]byte, error) {
	if c.bare {
		data = append(binary.AppendVarint(nil, int64(len(data))), data...)
	}
	return printAvro(c.root, data, style)
}

func (c avroCodec) Encode(text []byte, _ string) ([]byte, error) {
	w, err := writeAvro(c.root, text)
	if err != nil {
		return nil, err
	}
	if c.bare {
		_, length := binary.Varint(w.data)
		return w.data[length:], nil
	}
	return w.data, nil
}

// Typed implements [codecs.TypedCodec].
func (c avroCodec) Typed(data []byte) (text []byte, ambiguous string) {
	if !c.hasChoice {
		return nil, ""
	}
	shown, _ := c.print(data, markedUnions) // the next print fails, too
	if again, err := c.Encode(shown, ""); err == nil && (bytes.Equal(data, again) || c.Same(data, again)) {
		return nil, ""
	}
	text, err := c.print(data, taggedUnions)
	if err != nil {
		return nil, ""
	}

	value, _ := codecs.Parse(text) // the printer writes valid JSON
	keeper := typeKeeper{writer: newAvroWriter(len(text))}
	text, _ = json.Marshal(keeper.untag(c.root, value))
	return text, ""
}

// Same also distinguishes the branches of unions, which JSON does not.
func (c avroCodec) Same(a, b []byte) bool {
	one, err := c.print(a, taggedUnions)
	two, failed := c.print(b, taggedUnions)
	return err == nil && failed == nil && bytes.Equal(one, two)
}

// unplain reverses [codecs.Readable], for types that the library does not convert itself.
func unplain(value any, node *avro.SchemaNode) (any, error) {
	if parts, ok := value.(map[string]any); ok && node.LogicalType == "duration" {
		text, err := json.Marshal(parts)
		var duration avro.Duration
		return duration, errors.Join(err, json.Unmarshal(text, &duration))
	}
	if number, ok := value.(json.Number); ok && hasVariableScale(node) {
		return encodeVariableScale(number)
	}
	text, ok := value.(string)
	if !ok {
		return nil, avro.ErrSkipCustomType
	}
	digits, isHex := strings.CutPrefix(text, "0x")
	switch {
	case isStandardBytes(text, node):
		return standardBytes(text), nil
	case node.LogicalType == "" && isHex && (node.Type == "bytes" || node.Type == "fixed"):
		return hex.DecodeString(digits)
	case strings.HasPrefix(node.LogicalType, "time-"):
		return parseTimeOfDay(text)
	case node.LogicalType == "date" && len(text) == len(time.DateOnly):
		return time.Parse(time.DateOnly, text)
	case strings.HasPrefix(node.LogicalType, "local-timestamp-") && !hasZone().MatchString(text):
		return parseTime(text + "Z")
	case node.LogicalType == "date" || strings.Contains(node.LogicalType, "timestamp-"):
		return parseTime(text)
	}
	return nil, avro.ErrSkipCustomType
}

var hasZone = lazy.Regexp(`(Z|[+-]\d\d:\d\d)$`)

// parseTimeOfDay accepts 8h30m0s and 08:30:00.
func parseTimeOfDay(text string) (time.Duration, error) {
	if clock, err := time.Parse(time.TimeOnly, text); err == nil {
		return clock.Sub(time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC)), nil
	}
	return time.ParseDuration(text)
}

// parseTime also accepts years with more than four digits, because many producers write microseconds instead of
// milliseconds.
func parseTime(text string) (time.Time, error) {
	end := strings.IndexByte(text[min(1, len(text)):], '-') + 1
	year, err := strconv.Atoi(text[:end])
	if err != nil || year >= 0 && year <= 9999 {
		return time.Parse(time.RFC3339Nano, text)
	}
	const cycle = 400 // years after which the calendar repeats
	like := 2000 + year%cycle
	t, err := time.Parse(time.RFC3339Nano, strconv.Itoa(like)+text[end:])
	return t.AddDate(year-like, 0, 0), err
}

func native(any, *avro.SchemaNode) (any, error) { return nil, avro.ErrSkipCustomType }
