package records

import (
	"bytes"
	"context"
	"encoding/hex"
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
func (d *Decoded) Line(data []byte) []byte {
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

type jsonHeader struct {
	Key         string  `json:"key"`
	Value       *string `json:"value"`
	ValueBase64 []byte  `json:"value_base64,omitempty"`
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
