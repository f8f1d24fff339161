package avro

import (
	"encoding/json"
	"maps"

	"github.com/twmb/avro"

	"kdrill/admin/records/schemas/codecs"
)

// ParseAvro parses a schema as leniently as Java's deserializers. Registered schemas may contain any names and invalid
// defaults, because registries accepted them for years. An invalid decimal is treated as bytes.
//
// Defaults are not needed for reading. When a value is written, the valid ones fill in missing fields.
func ParseAvro(text string, references []codecs.Reference, defaults bool) (s *avro.Schema, err error) {
	var types avro.SchemaCache
	for _, r := range append(references[:len(references):len(references)], codecs.Reference{Text: text}) {
		if s, err = types.Parse(lenient(r.Text, defaults), anyNames()); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func anyNames() avro.SchemaOpt { return avro.WithLaxNames(func(string) error { return nil }) }

func lenient(text string, defaults bool) string {
	schema, err := codecs.Parse([]byte(text))
	if err != nil {
		return text // the library's error is clearer
	}
	relax(schema, defaults)
	if out, err := json.Marshal(schema); err == nil {
		return string(out)
	}
	return text
}

// ownedBy maps attributes to the only type that may have them. The library refuses them elsewhere, while Java ignores
// them.
var ownedBy = map[string]string{"fields": "record", "symbols": "enum", "items": "array", "values": "map", "size": "fixed"}

func relax(schema any, defaults bool) {
	switch s := schema.(type) {
	case []any:
		for _, branch := range s {
			relax(branch, defaults)
		}
	case map[string]any:
		if s["type"] == "error" { // an error type of a protocol; otherwise equal to a record
			s["type"] = "record"
		}
		maps.DeleteFunc(s, func(key string, value any) bool {
			owner := ownedBy[key]
			return value == nil && key != "default" || owner != "" && owner != s["type"]
		})
		addDecimalType(s)
		if s["logicalType"] == "decimal" && !isDecimal(s) {
			delete(s, "logicalType")
		}
		for _, part := range []string{"type", "items", "values"} {
			relax(s[part], defaults)
		}
		fields, _ := s["fields"].([]any)
		for _, f := range fields {
			if field, ok := f.(map[string]any); ok && !defaults {
				delete(field, "default")
			}
			relax(f, defaults)
		}
	}
}

func isDecimal(schema map[string]any) bool {
	alone := map[string]any{"name": "D"}
	for _, key := range []string{"type", "logicalType", "precision", "scale", "size"} {
		if value, ok := schema[key]; ok {
			alone[key] = value
		}
	}
	text, err := json.Marshal(alone)
	if err == nil {
		_, err = avro.Parse(string(text))
	}
	return err == nil
}
