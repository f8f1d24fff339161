package records

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/tidwall/gjson"
)

// given holds the fields of a record in JSON, by lower-case name.
type given map[string]gjson.Result

// origin lists the fields that say where a record was read. They are ignored when it is written.
var origin = map[string]bool{
	"topic": true, "time_type": true, "leader_epoch": true, "producer_id": true, "producer_epoch": true,
	"transactional": true,
	"broker":        true, "tstype": true, // used by kcat
}

// IsPrintedField reports whether kdrill tail --output json or kcat -J prints a field with this name.
func IsPrintedField(name string) bool {
	return origin[name] || written[name] || slices.Contains([]string{"ts", "payload", "key_schema_id", "value_schema_id"}, name)
}

// ParseDraft parses a record to be written, in the format of [Record.MarshalJSON] or kcat -J. A key or value is either a
// string, or JSON that is written as text. A null value is a tombstone. If a schema is named, the JSON will be encoded
// with it; the bytes that were read, as base64, may be included. Transaction is set if the record was not committed when
// it was read.
func ParseDraft(data []byte) (Record, error) {
	r, err := parseDraft(data)
	r.Partition, r.Offset = 0, 0
	return r, err
}

// parseDraft is [ParseDraft], and also sets the partition and the offset from which the record was read. Each is -1 if it is missing.
func parseDraft(data []byte) (r Record, err error) {
	g, err := parseGiven(data)
	if err != nil {
		return r, err
	}
	partition, offset, count := g.takeNumber("partition", 31), g.takeNumber("offset", 63), g.takeNumber("partitions", 31)
	r, err = g.record()
	r.Partition, r.Offset, r.Partitions = int32(partition), offset, int32(max(count, 0))
	return r, err
}

// takeNumber removes a field, and returns its number, or -1.
func (g given) takeNumber(name string, bits int) int64 {
	text := strings.Trim(g[name].Raw, `"`) // some tools quote numbers
	delete(g, name)
	if text == "" { // the error for an empty text would cost an allocation for each record
		return -1
	}
	n, err := strconv.ParseUint(text, 10, bits)
	if err != nil {
		return -1
	}
	return int64(n)
}

// record reads all remaining fields.
func (g given) record() (r Record, err error) {
	var cut Cut
	if err := g.take(&cut, "cut"); err != nil {
		return r, err
	} else if cut != (Cut{}) {
		return r, errors.New(`this record was shortened when it was printed (field "cut"): use kdrill copy to send it whole`)
	}
	noKey := g["key"].Raw == "null" // only with an explicit null may a record have neither a key nor a value
	if r.Key, r.KeyAs, err = g.content("key", "key"); err != nil {
		return r, err
	}
	value := "value"
	if g["payload"].Exists() { // kcat's name for it
		if value = "payload"; g["value"].Exists() || g["value_base64"].Exists() {
			return r, errors.New(`it has both "value" and "payload": leave one of them out`)
		}
	}
	if r.Value, r.ValueAs, err = g.content(value, "value"); err != nil {
		return r, err
	}
	if err := g.headers(&r); err != nil {
		return r, err
	}
	if err := g.time(&r); err != nil {
		return r, err
	}
	for _, state := range []string{Aborted, Pending} {
		if g["transaction"].Raw == strconv.Quote(state) {
			r.Transaction = state
		}
	}
	delete(g, "transaction")
	if len(g) > 0 {
		return r, fmt.Errorf("unknown field %q: a record has key, value, headers and time", slices.Sorted(maps.Keys(g))[0])
	}
	if !noKey && r.KeyAs.Of(r.Key) == nil && r.ValueAs.Of(r.Value) == nil {
		return r, errors.New("it has neither a key nor a value")
	}
	return r, nil
}

func parseGiven(data []byte) (given, error) {
	if !utf8.Valid(data) && bytes.Contains(data, []byte(`"payload":`)) { // kcat prints bytes as they are: iconv would change them
		return nil, errors.New("it is not UTF-8: if kcat -J printed it, use kdrill copy or kdrill tail --output json instead")
	} else if !utf8.Valid(data) {
		return nil, errors.New("it is not UTF-8: convert the file, for example with iconv -f latin1 -t utf-8")
	}
	if !IsJSON(data) {
		return nil, json.Unmarshal(data, new(json.RawMessage))
	}
	fields := gjson.ParseBytes(data)
	if !fields.IsObject() {
		if wrong, ok := errors.AsType[*json.UnmarshalTypeError](json.Unmarshal(data, new(struct{}))); ok {
			return nil, fmt.Errorf(`a %s is not a record: write {"key": "k", "value": "v"}`, wrong.Value)
		}
		return given{}, nil // null has no fields
	}

	g := given{}
	for key, value := range fields.ForEach {
		if name := strings.ToLower(key.Str); !origin[name] || written[name] {
			g[name] = value
		}
	}
	return g, nil
}

// written lists the fields of [Record.AppendJSON] that affect the written record.
var written = map[string]bool{
	"key": true, "key_base64": true, "key_schema": true, "value": true, "value_base64": true, "value_schema": true,
	"headers": true, "time": true, "cut": true, "transaction": true, "partition": true, "partitions": true, "offset": true,
}

// take reads a field, if it exists, and removes it.
func (g given) take(to any, name string) error {
	data, ok := g[name]
	if !ok {
		return nil
	}
	delete(g, name)
	err := json.Unmarshal([]byte(data.Raw), to)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf("its %s cannot be a %s", name, wrong.Value)
	}
	return err
}

// content reads the key or the value: its bytes, or JSON and the bytes from which it was decoded.
func (g given) content(field, name string) (data []byte, as Decoded, err error) {
	value, there := g[field]
	delete(g, field)
	raw, schema, err := g.encoding(name)
	if err != nil {
		return nil, as, err
	}
	switch {
	case !there && raw == nil && name == "value":
		return nil, as, errors.New(`it has no "value": write "value": null for a tombstone`)
	case !there:
		return raw, as, nil
	case raw != nil && schema == "":
		return nil, as, fmt.Errorf("the %s is given twice, as text and as base64: remove one of them", name)
	case value.Type == gjson.Null:
		return nil, as, nil
	case value.Type == gjson.String:
		if data = []byte(value.Str); bytes.Contains(data, []byte("\ufffd")) {
			err = CheckSurrogates([]byte(value.Raw))
		}
	default:
		var compact bytes.Buffer
		err = json.Compact(&compact, []byte(value.Raw))
		data = compact.Bytes()
	}
	if err != nil {
		return nil, as, fmt.Errorf("the %s: %w", name, err)
	}
	if schema != "" {
		return raw, Encoded(data, schema), nil
	}
	return data, as, nil
}

// encoding reads the bytes and the schema of the key or the value. Most records have neither, and need no allocation.
func (g given) encoding(name string) ([]byte, string, error) {
	if !g[name+"_base64"].Exists() && !g[name+"_schema"].Exists() {
		return nil, "", nil
	}
	var raw []byte
	var schema string
	err := errors.Join(g.take(&raw, name+"_base64"), g.take(&schema, name+"_schema"))
	return raw, schema, err
}

// headers reads [{"key": "k", "value": "v"}], kcat's ["k", "v"], or {"k": "v"}, which kcat's help shows.
func (g given) headers(r *Record) error {
	if !g["headers"].Exists() {
		return nil
	}
	if g["headers"].IsObject() {
		return g.headersByName(r)
	}
	var pairs []*exactText
	if json.Unmarshal([]byte(g["headers"].Raw), &pairs) == nil && len(pairs)%2 == 0 {
		delete(g, "headers")
		for pair := range slices.Chunk(pairs, 2) {
			if pair[0] == nil {
				return errors.New("a header has no name")
			}
			r.Headers = append(r.Headers, Header{string(*pair[0]), pair[1].bytes()})
		}
		return nil
	}
	var list []struct {
		Key         exactText
		Value       *exactText
		ValueBase64 []byte `json:"value_base64"`
	}
	if err := g.take(&list, "headers"); err != nil {
		return err
	}
	for _, h := range list {
		header := Header{string(h.Key), h.ValueBase64}
		if h.Value != nil {
			header.Value = h.Value.bytes()
		}
		r.Headers = append(r.Headers, header)
	}
	return nil
}

// headersByName reads the headers from an object. Unlike a map, it keeps their order and repeated names.
func (g given) headersByName(r *Record) error {
	for name, member := range g["headers"].ForEach {
		var value *exactText
		if err := json.Unmarshal([]byte(member.Raw), &value); err != nil {
			return fmt.Errorf("the header %q must be a text or null", name.Str)
		}
		r.Headers = append(r.Headers, Header{name.Str, value.bytes()})
	}
	delete(g, "headers")
	return nil
}

// time reads the time, which is named ts in kcat and timestamp in rpk.
func (g given) time(r *Record) error {
	for _, name := range []string{"time", "ts", "timestamp"} {
		text := g[name]
		if delete(g, name); text.Type == gjson.Null {
			continue
		}
		var t jsonTime
		if err := t.UnmarshalJSON([]byte(text.Raw)); err != nil {
			return err
		}
		if r.Dated() && !r.Time.Equal(t.Time) {
			return errors.New("it has two times: leave one of them out")
		}
		r.Time, r.TimeType = t.Time, "CreateTime"
	}
	return nil
}

// exactText is a string that is decoded without changes. [json.Unmarshal] would replace unpaired surrogates by U+FFFD.
type exactText string

func (t *exactText) bytes() []byte {
	if t == nil {
		return nil
	}
	return []byte(*t)
}

// UnmarshalJSON implements [json.Unmarshaler].
func (t *exactText) UnmarshalJSON(data []byte) error {
	if err := json.Unmarshal(data, (*string)(t)); err != nil || !strings.ContainsRune(string(*t), utf8.RuneError) {
		return err
	}
	return CheckSurrogates(data)
}

// CheckSurrogates returns an error if JSON has an escape that is no character. Parsers would replace it by U+FFFD.
func CheckSurrogates(text []byte) error {
	if bytes.Contains(text, []byte(`\u`)) && halfPair(text) {
		return errors.New(`a text has half of a surrogate pair, such as \ud800, which is not a character: write it as base64`)
	}
	return nil
}

// halfPair reports whether a JSON string contains an unpaired surrogate as an escape.
func halfPair(text []byte) bool {
	escape := func(i int) (r rune) { // returns the rune of \uXXXX at i, or 0 if there is none
		if i+6 <= len(text) && text[i] == '\\' && text[i+1] == 'u' {
			n, _ := strconv.ParseUint(string(text[i+2:i+6]), 16, 16)
			r = rune(n)
		}
		return r
	}
	for i := 0; i < len(text); i++ {
		if text[i] != '\\' {
			continue
		}
		if r := escape(i); !utf16.IsSurrogate(r) {
			i++
		} else if utf16.DecodeRune(r, escape(i+6)) == utf8.RuneError {
			return true
		} else {
			i += 11
		}
	}
	return false
}
