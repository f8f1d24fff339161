package records

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"unicode"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/internal/packed"
	"kdrill/internal/plain"
)

// Text converts bytes to readable text. UTF-8 is returned unchanged, except that terminal control characters are
// replaced by visible ones. All other data becomes hex after 0x.
func Text(data []byte) string {
	if !utf8.Valid(data) {
		return "0x" + hex.EncodeToString(data)
	}
	return plain.Text(string(data))
}

// Line is [Decoded.Of] for output with one value in each line. Binary data that does not fit its schema becomes hex,
// because a reader would take its pieces for values.
func (d Decoded) Line(data []byte) []byte {
	isMisfit := d.JSON == nil && d.Schema != ""
	isBinary := func() bool { return !utf8.Valid(data) || bytes.ContainsFunc(data, unicode.IsControl) }
	if isMisfit && isBinary() {
		return hex.AppendEncode([]byte("0x"), data)
	}
	if d.JSON != nil {
		return Readable(d.JSON)
	}
	return data
}

// decode applies the decoder to a record, and unpacks a value without a schema.
func (s *Spec) decode(ctx context.Context, r *Record) {
	if s.Decoder != nil {
		s.Decoder.Decode(ctx, r)
	}
	if r.ValueAs.JSON != nil || r.ValueAs.Problem != "" || r.Cut.Value > 0 {
		return
	}
	var err error
	if r.ValueAs.Unpacked, r.ValueAs.Packing, err = packed.OpenUpTo(r.Value, s.unpackLimit()); err != nil {
		r.ValueAs.Problem = err.Error()
	}
}

// unpackLimit returns how much of a compressed value is unpacked, in bytes. A filter gets as much as of any other value.
func (s *Spec) unpackLimit() int {
	if s.HasFilters() {
		return filterBytes
	}
	return min(max(s.Most, packed.Limit), filterBytes)
}

// jsonRecord is a record as a line of JSON. A key or value is a string if it is text, otherwise base64, and null if it
// is missing.
type jsonRecord struct {
	Topic     string  `json:"topic"`
	Partition int32   `json:"partition"`
	Offset    int64   `json:"offset"`
	Time      *string `json:"time"` // null if the record has none
	plainRecord
	Key         any          `json:"key,omitempty"`
	KeyBase64   []byte       `json:"key_base64,omitempty"`
	Value       any          `json:"value,omitempty"`
	ValueBase64 []byte       `json:"value_base64,omitempty"`
	KeySchema   string       `json:"key_schema,omitempty"`
	ValueSchema string       `json:"value_schema,omitempty"`
	Headers     []jsonHeader `json:"headers,omitempty"`
}

type plainRecord Record

type jsonHeader struct {
	Key         string  `json:"key"`
	Value       *string `json:"value"`
	ValueBase64 []byte  `json:"value_base64,omitempty"`
}

// MarshalJSON writes the format that [ParseDraft] reads. Data with a schema is written twice: decoded, which can be
// edited, and as bytes.
func (r Record) MarshalJSON() ([]byte, error) {
	var out jsonRecord
	out.set(&r)
	return json.Marshal(&out)
}

// AppendJSON appends a line with [Record.MarshalJSON] for each record. They share one encoder, which halves the time.
func AppendJSON(out []byte, list []Record) []byte {
	lines := bytes.NewBuffer(out)
	encoder := json.NewEncoder(lines)
	var line jsonRecord
	for i := range list {
		line.set(&list[i])
		_ = encoder.Encode(&line) // it has only texts and numbers
	}
	return lines.Bytes()
}

func (out *jsonRecord) set(r *Record) {
	*out = jsonRecord{Topic: r.Topic, Partition: r.Partition, Offset: r.Offset, plainRecord: plainRecord(*r)}
	if r.Dated() {
		out.Time = new(TimeText(r.Time))
	}
	out.Key, out.KeyBase64, out.KeySchema = r.KeyAs.fields(r.Key)
	out.Value, out.ValueBase64, out.ValueSchema = r.ValueAs.fields(r.Value)
	out.Headers = headersAsJSON(r.Headers)
}

func (d Decoded) fields(data []byte) (value any, raw []byte, schema string) {
	if d.JSON != nil && d.Typed != nil { // a program may remove the bytes
		if typed, _ := d.Typed(); typed != nil {
			return string(typed), data, d.Schema
		}
	}
	if d.JSON != nil {
		return string(d.JSON), data, d.Schema
	}
	text, raw := textOrBytes(data)
	if raw != nil {
		return nil, raw, ""
	}
	return text, nil, "" // a nil pointer is null; a nil value is left out
}

func headersAsJSON(headers []Header) (all []jsonHeader) {
	for _, h := range headers {
		header := jsonHeader{Key: h.Key}
		header.Value, header.ValueBase64 = textOrBytes(h.Value)
		all = append(all, header)
	}
	return all
}

func textOrBytes(data []byte) (*string, []byte) {
	switch {
	case data == nil:
		return nil, nil
	case utf8.Valid(data):
		text := string(data)
		return &text, nil
	}
	return nil, data
}

func fromKafka(k *kgo.Record) Record {
	r := Record{
		Topic: k.Topic, Partition: k.Partition, Offset: k.Offset,
		Key: k.Key, Value: k.Value, LeaderEpoch: k.LeaderEpoch,
		ProducerID: k.ProducerID, ProducerEpoch: k.ProducerEpoch, Transactional: k.Attrs.IsTransactional(),
	}
	switch k.Attrs.TimestampType() {
	case 0:
		r.date(k.Timestamp.UnixMilli(), "CreateTime")
	case 1:
		r.date(k.Timestamp.UnixMilli(), logAppendTime)
	}
	for _, h := range k.Headers {
		r.Headers = append(r.Headers, Header{Key: h.Key, Value: h.Value})
	}
	return r
}

// UTF8 is [Decoded.Of] for data that is text. ok is false if it is binary or a number, or could not be decoded.
func (d Decoded) UTF8(data []byte) (text []byte, ok bool) {
	text = d.Of(data)
	_, isNumber := d.Integer(data)
	return text, !isNumber && utf8.Valid(text) && (d.JSON != nil || d.Problem == "")
}
