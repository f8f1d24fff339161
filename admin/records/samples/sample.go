// Package samples makes many records from one that the user has chosen.
//
// A [Sample] is text with placeholders. [Prepare] finds the schemas of its topic and returns [Encodings], which need no registry. With
// both, a [Generator] makes the records, usually in another process.
//
// Everything here is a value, and safe for concurrent use.
package samples

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/internal/shell"
	"kdrill/internal/userfile"
)

// Sample is a record as the user types it. With a schema, its key and its value are JSON.
type Sample struct {
	Key     string   `json:"key,omitempty"` // empty for no key
	Value   string   `json:"value"`
	Headers []Header `json:"headers,omitempty"`
	// Subjects replace the schemas of the topic. [schemas.NoSubject] writes plain text.
	Subjects schemas.Subjects `json:"subjects,omitzero"`
}

// Header is a header whose value may have placeholders.
type Header struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Of returns the sample for a decoded record, in the topic's schemas. Its text is not searched for placeholders.
func Of(r records.Record) (Sample, error) { return fromRecord(r, Escape) }

// Read returns the sample in a text, which may have placeholders. isWhole is as for [ParseFile].
func Read(name string, data []byte) (_ Sample, isWhole bool, err error) {
	if len(data) > MaxSize {
		return Sample{}, false, errTooLarge
	}
	text, err := userfile.Decode(name, data)
	if err != nil {
		return Sample{}, false, err
	}

	hidden, restore := hidePlaceholders(string(text))
	r, isWhole, err := ParseFile(name, []byte(hidden))
	if err != nil {
		return Sample{}, isWhole, err
	}
	s, err := fromRecord(r, restore.Replace)
	return s, isWhole, err
}

func fromRecord(r records.Record, convert func(string) string) (Sample, error) {
	if r.Value == nil && r.ValueAs.JSON == nil {
		return Sample{}, errors.New("it is a tombstone: use a record with a value")
	}
	key, isKeyText := textOf(r.KeyAs, r.Key)
	value, isValueText := textOf(r.ValueAs, r.Value)
	if !isKeyText || !isValueText || !r.IsWhole() {
		return Sample{}, errors.New("its key or its value is not text: use a record with text, or one that a schema decodes")
	}

	s := Sample{Key: convert(key), Value: convert(value)}
	_, _, headers := schemas.SchemaHeaders(r)
	for _, h := range headers {
		if !utf8.Valid(h.Value) {
			return Sample{}, fmt.Errorf("its header %q is not text: use a record without it", h.Key)
		}
		s.Headers = append(s.Headers, Header{Name: h.Key, Value: convert(string(h.Value))})
	}
	return s, nil
}

func textOf(as records.Decoded, data []byte) (text string, isText bool) {
	if _, isNumber := as.Integer(data); isNumber {
		return as.Text(data), true
	}
	data = as.Of(data)
	return string(data), utf8.Valid(data) && !bytes.Contains(data, []byte{0})
}

// CheckKey returns an error if a text cannot be the key of a sample, whatever its schema is.
func CheckKey(text string) error {
	switch {
	case len(text) > MaxSize:
		return errTooLarge
	case !utf8.ValidString(text):
		return errors.New("it is not UTF-8")
	}
	return nil
}

// CheckValue is like [CheckKey] for a value. A mistake in JSON is an error, because it would be repeated in all records.
func CheckValue(text string) error {
	if text == "" {
		return errors.New("it is empty: write the value of one record")
	}
	if err := CheckKey(text); err != nil {
		return err
	}
	if !strings.HasPrefix(strings.TrimSpace(Mask(text)), "{") {
		return nil
	}
	if err := json.Unmarshal([]byte(Mask(NewValues(1).Fill(text))), new(json.RawMessage)); err != nil {
		return fmt.Errorf("it begins like JSON, but has a mistake (%w): correct it, and put {{time}} and {{uuid}} in quotes", err)
	}
	return nil
}

// Check returns an error if the sample is wrong, whatever its schemas are.
func (s Sample) Check() error {
	if err := CheckKey(s.Key); err != nil {
		return fmt.Errorf("the key: %w", err)
	}
	if err := CheckValue(s.Value); err != nil {
		return fmt.Errorf("the value: %w", err)
	}
	for _, h := range s.Headers {
		if err := cmp.Or(CheckKey(h.Value), CheckKey(Escape(h.Name))); err != nil {
			return fmt.Errorf("the header %s: %w", h.Name, err)
		}
	}
	return nil
}

// Compact removes the white space from JSON with several lines, which may have placeholders. Other text stays as it is.
func Compact(text string) string {
	hidden, restore := hidePlaceholders(text)
	var compact bytes.Buffer
	if !strings.Contains(text, "\n") || json.Compact(&compact, []byte(hidden)) != nil {
		return text
	}
	return restore.Replace(compact.String())
}

// AddFlags adds the flags of "kdrill client add" that describe the sample.
func (s Sample) AddFlags(line shell.Line) shell.Line {
	for _, flag := range [][2]string{
		{"--key", s.Key},
		{"--value", s.Value},
		{"--subject", s.Subjects.Value.Name},
		{"--message", s.Subjects.Value.Message},
		{"--key-subject", s.Subjects.Key.Name},
		{"--key-message", s.Subjects.Key.Message},
	} {
		if flag[1] != "" {
			line = line.With(flag[0], flag[1])
		}
	}
	for _, h := range s.Headers {
		line = line.With("--header", h.Name+"="+h.Value)
	}
	return line
}
