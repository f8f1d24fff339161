package records

import (
	"encoding/base64"
	"encoding/json"
	"strconv"
	"unicode/utf8"

	"kdrill/internal/plain"
)

// MarshalJSON writes the format that [ParseDraft] reads.
func (r Record) MarshalJSON() ([]byte, error) { return r.AppendJSON(nil), nil }

// AppendJSON appends the record as an object. Text is a string, and other bytes are in a field that ends with _base64. A decoded key or
// value has both. Reflection would take half of the time of a tail.
func (r *Record) AppendJSON(out []byte) []byte {
	out = plain.AppendJSON(append(out, `{"topic":`...), []byte(r.Topic))
	out = appendNumber(out, `,"partition":`, int64(r.Partition))
	out = appendNumber(out, `,"offset":`, r.Offset)
	if r.Dated() {
		out = append(AppendTime(append(out, `,"time":"`...), r.Time), '"')
	} else {
		out = append(out, `,"time":null`...)
	}
	out = plain.AppendJSON(append(out, `,"time_type":`...), []byte(r.TimeType))
	out = appendNumber(out, `,"leader_epoch":`, int64(r.LeaderEpoch))
	out = appendNumber(out, `,"producer_id":`, r.ProducerID)
	out = appendNumber(out, `,"producer_epoch":`, int64(r.ProducerEpoch))
	if r.Partitions != 0 {
		out = appendNumber(out, `,"partitions":`, int64(r.Partitions))
	}
	if r.Transactional {
		out = append(out, `,"transactional":true`...)
	}
	out = appendOptional(out, `,"transaction":`, r.Transaction)
	if r.Cut != (Cut{}) {
		cut, _ := json.Marshal(r.Cut) // it has only numbers
		out = append(append(out, `,"cut":`...), cut...)
	}

	out = appendData(out, "key", r.KeyAs.exactJSON(), r.Key)
	out = appendData(out, "value", r.ValueAs.exactJSON(), r.Value)
	if r.KeyAs.JSON != nil {
		out = appendOptional(out, `,"key_schema":`, r.KeyAs.Schema)
	}
	if r.ValueAs.JSON != nil {
		out = appendOptional(out, `,"value_schema":`, r.ValueAs.Schema)
	}
	return append(appendHeaders(out, r.Headers), '}')
}

// exactJSON returns the decoded data with its types, because a program may remove the bytes. It is nil for data without a schema.
func (d *Decoded) exactJSON() []byte {
	if d.JSON != nil && d.Typed != nil {
		if typed, _ := d.Typed(); typed != nil {
			return typed
		}
	}
	return d.JSON
}

func appendNumber(out []byte, field string, n int64) []byte {
	return strconv.AppendInt(append(out, field...), n, 10)
}

func appendOptional(out []byte, field, text string) []byte {
	if text == "" {
		return out
	}
	return plain.AppendJSON(append(out, field...), []byte(text))
}

func appendName(out []byte, name, suffix string) []byte {
	return append(append(append(out, `,"`...), name...), suffix...)
}

func appendData(out []byte, name string, decoded, data []byte) []byte {
	switch {
	case decoded != nil:
		return appendBase64(plain.AppendJSON(appendName(out, name, `":`), decoded), name, data)
	case data == nil:
		return appendName(out, name, `":null`)
	case utf8.Valid(data):
		return plain.AppendJSON(appendName(out, name, `":`), data)
	}
	return appendBase64(out, name, data)
}

func appendBase64(out []byte, name string, data []byte) []byte {
	if len(data) == 0 {
		return out
	}
	return append(base64.StdEncoding.AppendEncode(appendName(out, name, `_base64":"`), data), '"')
}

func appendHeaders(out []byte, headers []Header) []byte {
	if len(headers) == 0 {
		return out
	}
	out = append(out, `,"headers":[`...)
	for _, h := range headers {
		out = plain.AppendJSON(append(out, `{"key":`...), []byte(h.Key))
		if !utf8.Valid(h.Value) {
			out = append(out, `,"value":null`...)
		}
		out = append(appendData(out, "value", nil, h.Value), "},"...)
	}
	out[len(out)-1] = ']'
	return out
}
