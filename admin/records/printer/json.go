package printer

import (
	"encoding/base64"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"kdrill/admin/records"
	"kdrill/internal/plain"
)

// JSON prints a line for each record. Its bytes are those of [records.Record.MarshalJSON] after [plain.EscapeJSON], which take
// several times as long.
type JSON struct{}

// Next implements [Printer].
func (JSON) Next(list []records.Record) func([]byte) []byte { return eachRecord(list, appendJSON) }

func appendJSON(out []byte, r *records.Record) []byte {
	out = appendQuoted(append(out, `{"topic":`...), []byte(r.Topic))
	out = appendNumber(out, `,"partition":`, int64(r.Partition))
	out = appendNumber(out, `,"offset":`, r.Offset)
	if r.Dated() {
		out = append(records.AppendTime(append(out, `,"time":"`...), r.Time), '"')
	} else {
		out = append(out, `,"time":null`...)
	}
	out = appendQuoted(append(out, `,"time_type":`...), []byte(r.TimeType))

	out = appendNumber(out, `,"leader_epoch":`, int64(r.LeaderEpoch))
	out = appendNumber(out, `,"producer_id":`, r.ProducerID)
	out = appendNumber(out, `,"producer_epoch":`, int64(r.ProducerEpoch))
	if r.Partitions > 0 {
		out = appendNumber(out, `,"partitions":`, int64(r.Partitions))
	}
	if r.Transactional {
		out = append(out, `,"transactional":true`...)
	}
	out = appendOptional(out, `,"transaction":`, r.Transaction)
	if r.Cut != (records.Cut{}) {
		cut, _ := json.Marshal(r.Cut) // it has only numbers
		out = append(append(out, `,"cut":`...), cut...)
	}

	out = appendData(out, `,"key":`, `,"key_base64":`, r.KeyAs.JSON, r.Key)
	out = appendData(out, `,"value":`, `,"value_base64":`, r.ValueAs.JSON, r.Value)
	if r.KeyAs.JSON != nil {
		out = appendOptional(out, `,"key_schema":`, r.KeyAs.Schema)
	}
	if r.ValueAs.JSON != nil {
		out = appendOptional(out, `,"value_schema":`, r.ValueAs.Schema)
	}
	return append(appendJSONHeaders(out, r.Headers), "}\n"...)
}

func appendNumber(out []byte, name string, n int64) []byte {
	return strconv.AppendInt(append(out, name...), n, 10)
}

func appendOptional(out []byte, name, text string) []byte {
	if text == "" {
		return out
	}
	return appendQuoted(append(out, name...), []byte(text))
}

// appendData appends a key or a value as text, as base64, or in both forms if it is decoded.
func appendData(out []byte, name, base64Name string, decoded, data []byte) []byte {
	switch {
	case decoded != nil:
		out = appendQuoted(append(out, name...), decoded)
	case data == nil:
		return append(append(out, name...), "null"...)
	case utf8.Valid(data):
		return appendQuoted(append(out, name...), data)
	}
	if len(data) == 0 {
		return out
	}
	out = append(append(out, base64Name...), '"')
	return append(base64.StdEncoding.AppendEncode(out, data), '"')
}

func appendJSONHeaders(out []byte, headers []records.Header) []byte {
	if len(headers) == 0 {
		return out
	}
	out = append(out, `,"headers":[`...)
	for _, h := range headers {
		out = appendQuoted(append(out, `{"key":`...), []byte(h.Key))
		out = appendData(out, `,"value":`, `,"value":null,"value_base64":`, nil, h.Value)
		out = append(out, "},"...)
	}
	out[len(out)-1] = ']'
	return out
}

// isPlainInJSON is true for the bytes that a string has unchanged. Like encoding/json, it leaves out those that HTML interprets.
var isPlainInJSON = func() (is [256]bool) {
	for c := byte(' '); c <= '~'; c++ {
		is[c] = strings.IndexByte(`"\<>&`, c) < 0
	}
	return is
}()

// appendQuoted appends a string of JSON.
func appendQuoted(out, text []byte) []byte {
	out = append(out, '"')
	for {
		out, text = appendUsual(out, text)
		if len(text) == 0 {
			return append(out, '"')
		}
		r, size := utf8.DecodeRune(text)
		out = appendUnusual(out, r, text[:size])
		text = text[size:]
	}
}

// appendUsual appends plain bytes and quotes up to the first other byte, and returns the rest. A value in JSON has a quote every few
// bytes, so copying each byte is faster than copying the runs between them.
func appendUsual(out, text []byte) (_, rest []byte) {
	n := len(out)
	out = slices.Grow(out, 2*len(text))
	out = out[:cap(out)]
	for i, c := range text {
		if !isPlainInJSON[c] {
			if c != '"' {
				return out[:n], text[i:]
			}
			out[n] = '\\'
			n++
		}
		out[n] = c
		n++
	}
	return out[:n], nil
}

func appendUnusual(out []byte, r rune, encoded []byte) []byte {
	const digits = "0123456789abcdef"
	if r < utf8.RuneSelf {
		if i := strings.IndexByte("\\\b\f\n\r\t", byte(r)); i >= 0 {
			return append(out, '\\', `\bfnrt`[i])
		}
	}
	if len(encoded) == 1 || plain.Obeyed(r) { // an invalid byte has become U+FFFD
		return append(out, '\\', 'u', digits[r>>12], digits[r>>8&15], digits[r>>4&15], digits[r&15])
	}
	return append(out, encoded...)
}
