// Package compat parses schemas, and decides whether a reader with one schema can read the records of a writer with another.
//
// It follows the rules of Confluent's schema registry for Avro, Protobuf and JSON Schema. A change that it cannot judge counts as a problem.
// Schemas are untrusted input: the depth of a schema and the work for a comparison are limited.
package compat

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/reflect/protoreflect"

	"kdrill/admin/schemas"
)

// Schema is a parsed schema. It is immutable.
type Schema struct {
	Type sr.SchemaType
	Text string // as a registry returns it: JSON has no spaces

	form    string // equal for schemas that differ only in notation
	options string // of Protobuf, which form lacks; empty for a serialized descriptor

	avro  *avro.Schema
	proto protoreflect.FileDescriptor
	json  jsonNode
}

// Parse parses a schema. Each reference must follow those that it refers to.
func Parse(ctx context.Context, kind sr.SchemaType, text string, references []schemas.Reference) (*Schema, error) {
	s := &Schema{Type: kind, Text: text}
	if kind == sr.TypeProtobuf {
		return s, s.parseProtobuf(ctx, references)
	}
	tree, err := decode(text)
	if err != nil {
		return nil, err
	}
	var compact bytes.Buffer
	if err := json.Compact(&compact, []byte(text)); err != nil {
		return nil, err
	}
	s.Text = compact.String()
	if kind == sr.TypeAvro {
		s.avro, err = schemas.ParseAvro(text, references, true)
		tree = normalAvro(tree, "")
	} else {
		s.json, err = parseJSON(text, references)
	}
	if err != nil {
		return nil, err
	}
	form, err := json.Marshal(tree) // sorts the keys
	s.form = string(form)
	return s, err
}

// Equal reports whether two schemas differ only in their notation.
func (s *Schema) Equal(other *Schema) bool {
	return s.Type == other.Type && s.form == other.form && (s.options == other.options || s.options == "" || other.options == "")
}

// mostProblems limits the result of [Problems].
const mostProblems = 20

// Problems returns why a reader cannot read all records of a writer, nothing if it can.
func Problems(reader, writer *Schema) (problems []string) {
	switch {
	case reader.Type != writer.Type:
		return []string{fmt.Sprintf("the reader uses %s, the writer %s", schemas.TypeName(reader.Type), schemas.TypeName(writer.Type))}
	case reader.Type == sr.TypeAvro:
		if err := avro.CheckCompatibility(writer.avro, reader.avro); err != nil {
			problems = []string{err.Error()}
		}
	case reader.Type == sr.TypeProtobuf:
		problems = protobufProblems(reader.proto, writer.proto)
	default:
		problems = jsonProblems(reader.json, writer.json)
	}
	return problems[:min(len(problems), mostProblems)]
}

// mostDepth limits the nesting of a schema in JSON.
const mostDepth = 200

// decode parses JSON, and keeps the digits of numbers.
func decode(text string) (tree any, err error) {
	from := json.NewDecoder(bytes.NewReader([]byte(text)))
	from.UseNumber()
	if err := from.Decode(&tree); err != nil {
		return nil, fmt.Errorf("it is not JSON: %w", err)
	}
	if _, err := from.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("it has text after the end of its JSON")
	}
	if depth(tree) > mostDepth {
		return nil, fmt.Errorf("it is nested more than %d levels deep", mostDepth)
	}
	return tree, nil
}

func depth(tree any) (below int) {
	switch t := tree.(type) {
	case []any:
		for _, item := range t {
			below = max(below, depth(item))
		}
	case map[string]any:
		for _, item := range t {
			below = max(below, depth(item))
		}
	}
	return below + 1
}
