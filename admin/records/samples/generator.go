package samples

import (
	"context"
	"fmt"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
)

// Encodings turn the text of a sample into the bytes of its topic. The zero value writes plain text.
type Encodings struct {
	Key     PartEncoding     `json:"key,omitzero"`
	Value   PartEncoding     `json:"value,omitzero"`
	Headers []records.Header `json:"headers,omitempty"`  // those that name a schema
	KeyHash records.Hash     `json:"key_hash,omitempty"` // of the topic's producers
}

// PartEncoding is for keys or for values. Those without a placeholder are encoded only once.
type PartEncoding struct {
	Schema *schemas.Encoding `json:"schema,omitempty"`
	Fixed  *[]byte           `json:"fixed,omitempty"` // may be empty, like a message of Protobuf with only default values
}

// filler returns a function that makes the bytes for a text with placeholders.
func (e PartEncoding) filler(ctx context.Context, text string) (func(Values) ([]byte, error), error) {
	switch {
	case text == "":
		return func(Values) ([]byte, error) { return nil, nil }, nil
	case e.Fixed != nil:
		return func(Values) ([]byte, error) { return *e.Fixed, nil }, nil
	case e.Schema == nil:
		return func(v Values) ([]byte, error) { return []byte(v.Fill(text)), nil }, nil
	}
	encode, err := e.Schema.Encoder(ctx)
	return func(v Values) ([]byte, error) { return encode([]byte(v.Fill(text))) }, err
}

// Generator returns the record for some values.
type Generator func(Values) (records.Record, error)

// NewGenerator compiles the schemas of a sample.
func NewGenerator(ctx context.Context, s Sample, e Encodings) (Generator, error) {
	fillKey, err := e.Key.filler(ctx, s.Key)
	if err != nil {
		return nil, fmt.Errorf("the schema of the keys: %w", err)
	}
	fillValue, err := e.Value.filler(ctx, s.Value)
	if err != nil {
		return nil, fmt.Errorf("the schema of the values: %w", err)
	}

	return func(v Values) (r records.Record, err error) {
		r.Key, err = fillKey(v)
		if err != nil {
			return r, fmt.Errorf("the key of record %d: %w", v.Counter, err)
		}
		r.Value, err = fillValue(v)
		if err != nil {
			return r, fmt.Errorf("the value of record %d: %w", v.Counter, err)
		}
		for _, h := range s.Headers {
			r.Headers = append(r.Headers, records.Header{Key: h.Name, Value: []byte(v.Fill(h.Value))})
		}
		r.Headers = append(r.Headers, e.Headers...)
		return r, nil
	}, nil
}
