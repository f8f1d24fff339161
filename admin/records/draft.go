package records

import (
	"bytes"
	"encoding/json"
)

// draft is a record to be written, as JSON. It has only those fields of [Record.MarshalJSON] that affect the written
// record.
type draft struct {
	Key         json.RawMessage `json:"key,omitempty"`
	KeyBase64   []byte          `json:"key_base64,omitempty"`
	KeySchema   string          `json:"key_schema,omitempty"`
	Value       json.RawMessage `json:"value,omitempty"`
	ValueBase64 []byte          `json:"value_base64,omitempty"`
	ValueSchema string          `json:"value_schema,omitempty"`
	Headers     []jsonHeader    `json:"headers,omitzero"`
	Time        *jsonTime       `json:"time,omitempty"`
	Cut         Cut             `json:"cut,omitzero"`
}

// Draft returns the JSON that is necessary to write a record like this one. With nested, the output is meant for
// people: keys and values that are JSON are nested instead of quoted, and empty fields are included. Data with a schema
// is always nested, with the schema's name instead of its bytes.
func (r Record) Draft(nested bool) []byte {
	var d draft
	if d.Key, d.KeyBase64 = draftOf(r.KeyAs.Of(r.Key), nested || r.KeyAs.JSON != nil); r.KeyAs.JSON != nil {
		d.KeySchema = r.KeyAs.Schema
	} else if r.Key == nil && !nested {
		d.Key = nil
	}
	if d.Value, d.ValueBase64 = draftOf(r.ValueAs.Of(r.Value), nested || r.ValueAs.JSON != nil); r.ValueAs.JSON != nil {
		d.ValueSchema = r.ValueAs.Schema
	}
	if d.Headers = headersAsJSON(r.Headers); nested && d.Headers == nil {
		d.Headers = []jsonHeader{}
	}
	if r.Dated() {
		d.Time = &jsonTime{r.Time}
	}
	return marshalVerbatim(d)
}

// marshalVerbatim is [json.Marshal] without the escapes for HTML, which would also change nested JSON.
func marshalVerbatim(value any) []byte {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // the callers have texts and valid JSON
	return bytes.TrimSuffix(out.Bytes(), []byte("\n"))
}

func draftOf(data []byte, nested bool) (json.RawMessage, []byte) {
	if trimmed := bytes.TrimSpace(data); nested && len(trimmed) > 0 && (trimmed[0] == '{' || trimmed[0] == '[') && json.Valid(data) {
		return data, nil
	}
	text, raw := textOrBytes(data)
	if raw != nil {
		return nil, raw
	}
	return marshalVerbatim(text), nil
}

// Encoded returns text that must be encoded with a schema. Text that is not JSON becomes a string.
func Encoded(text []byte, schema string) Decoded {
	if !IsJSON(text) {
		text = marshalVerbatim(string(text))
	}
	return Decoded{JSON: text, Schema: schema}
}

// Instead returns a record that replaces an earlier one. Data with the same schema also gets the earlier bytes, so that
// unchanged parts keep them. JSON that differs only in white space keeps the earlier bytes.
func (r Record) Instead(before Record) Record {
	for now, old := range map[*[]byte][]byte{&r.Key: before.Key, &r.Value: before.Value} {
		var compact bytes.Buffer
		if json.Compact(&compact, old) == nil && bytes.Equal(compact.Bytes(), *now) {
			*now = old
		}
	}
	if r.KeyAs.JSON != nil && r.KeyAs.Schema == before.KeyAs.Schema {
		r.Key = before.Key
	}
	if r.ValueAs.JSON != nil && r.ValueAs.Schema == before.ValueAs.Schema {
		r.Value = before.Value
	}
	return r
}
