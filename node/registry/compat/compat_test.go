package compat

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records/schemas/codecs"
)

func parse(t *testing.T, kind sr.SchemaType, text string, references ...codecs.Reference) *Schema {
	t.Helper()
	s, err := Parse(t.Context(), kind, text, references)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return s
}

// change is a change of a schema, and the strictest level that allows it: FULL, BACKWARD, FORWARD or NONE.
type change struct{ name, before, after, level string }

func checkChanges(t *testing.T, kind sr.SchemaType, frame string, changes []change) {
	t.Helper()
	for _, c := range changes {
		before, after := parse(t, kind, fmt.Sprintf(frame, c.before)), parse(t, kind, fmt.Sprintf(frame, c.after))
		backward, forward := Problems(t.Context(), after, before), Problems(t.Context(), before, after)
		got := map[[2]bool]string{{true, true}: "FULL", {true, false}: "BACKWARD", {false, true}: "FORWARD", {false, false}: "NONE"}[[2]bool{backward == nil, forward == nil}]
		if got != c.level {
			t.Errorf("%s: allowed by %s, want %s; backward %q, forward %q", c.name, got, c.level, backward, forward)
		}
		if own := Problems(t.Context(), after, parse(t, kind, after.Text)); own != nil {
			t.Errorf("%s: the schema cannot read its own records: %q", c.name, own)
		}
	}
}

func TestAvroChanges(t *testing.T) {
	const id, enum = `{"name":"id","type":"int"}`, `{"name":"e","type":{"type":"enum","name":"E",%s}}`
	checkChanges(t, sr.TypeAvro, `{"type":"record","name":"Order","fields":[%s]}`, []change{
		{"add an optional field", id, id + `,{"name":"n","type":"string","default":""}`, "FULL"},
		{"delete an optional field", id + `,{"name":"n","type":["null","string"],"default":null}`, id, "FULL"},
		{"add a required field", id, id + `,{"name":"n","type":"string"}`, "FORWARD"},
		{"delete a required field", id + `,{"name":"n","type":"string"}`, id, "BACKWARD"},
		{"add a nullable field without a default", id, id + `,{"name":"n","type":["null","long"]}`, "FORWARD"},
		{"widen a number", id, `{"name":"id","type":"long"}`, "BACKWARD"},
		{"change a type", id, `{"name":"id","type":"string"}`, "NONE"},
		{"rename a field", id, `{"name":"key","type":"int"}`, "NONE"},
		{"rename a field with an alias", id, `{"name":"key","type":"int","aliases":["id"]}`, "BACKWARD"},
		{"add a type to a union", id, `{"name":"id","type":["null","int"]}`, "BACKWARD"},
		{"add a symbol", fmt.Sprintf(enum, `"symbols":["A"]`), fmt.Sprintf(enum, `"symbols":["A","B"]`), "BACKWARD"},
		{"add a symbol with a default", fmt.Sprintf(enum, `"symbols":["A"],"default":"A"`), fmt.Sprintf(enum, `"symbols":["A","B"],"default":"A"`), "FULL"},
	})
}

func TestProtobufChanges(t *testing.T) {
	checkChanges(t, sr.TypeProtobuf, `syntax = "proto3"; package shop; message Order { %s }`, []change{
		{"add a field", `int32 id = 1;`, `int32 id = 1; string note = 2;`, "FULL"},
		{"rename a field", `int32 id = 1;`, `int32 key = 1;`, "FULL"},
		{"widen a number", `int32 id = 1;`, `uint64 id = 1;`, "FULL"},
		{"string to bytes", `string id = 1;`, `bytes id = 1;`, "FULL"},
		{"fixed to signed fixed", `fixed32 id = 1;`, `sfixed32 id = 1;`, "FULL"},
		{"number to enum", `int32 e = 1;`, `enum E { A = 0; } E e = 1;`, "FULL"},
		{"number to string", `int32 id = 1;`, `string id = 1;`, "NONE"},
		{"number to zigzag", `int32 id = 1;`, `sint32 id = 1;`, "NONE"},
		{"repeat a string", `string id = 1;`, `repeated string id = 1;`, "FULL"},
		{"repeat a number", `optional int32 id = 1;`, `repeated int32 id = 1;`, "NONE"},
		{"add a message", ``, `message Line {}`, "BACKWARD"},
		{"change a nested field", `message L { int32 n = 1; } L l = 1;`, `message L { double n = 1; } L l = 1;`, "NONE"},
		{"change the value of a map", `map<string, int32> m = 1;`, `map<string, string> m = 1;`, "NONE"},
		{"add a field to a oneof", `oneof o { int32 a = 1; }`, `oneof o { int32 a = 1; int32 b = 2; }`, "BACKWARD"},
		{"move one field into a oneof", `int32 a = 1;`, `oneof o { int32 a = 1; }`, "FULL"},
		{"move two fields into a oneof", `int32 a = 1; int32 b = 2;`, `oneof o { int32 a = 1; int32 b = 2; }`, "FORWARD"},
		{"a message that contains itself", `Order next = 1;`, `Order next = 1; int32 n = 2;`, "FULL"},
	})
	checkChanges(t, sr.TypeProtobuf, `syntax = "proto2"; %s`, []change{
		{"add a required field", `message M {}`, `message M { required int32 n = 1; }`, "NONE"},
		{"change the package", `package a; message M {}`, `package b; message M {}`, "NONE"},
	})
}

func TestJSONChanges(t *testing.T) {
	const id, closed = `"type":"object","properties":{"id":{"type":"integer"}`, `},"additionalProperties":false`
	const modern = `"$schema":"https://json-schema.org/draft/2020-12/schema",`
	const tree = `"$ref":"#/$defs/t","$defs":{"t":{"properties":{"next":{"$ref":"#/$defs/t"},"n":{"type":"%s"}}}}`
	checkChanges(t, sr.TypeJSON, `{%s}`, []change{
		{"add a property to an open model", id + `}`, id + `,"n":{"type":"string"}}`, "FORWARD"},
		{"add a property to a closed model", id + closed, id + `,"n":{"type":"string"}` + closed, "BACKWARD"},
		{"add a required property", id + closed, id + `,"n":{"type":"string"}` + closed + `,"required":["n"]`, "NONE"},
		{"add a required property with a default", id + closed, id + `,"n":{"default":""}` + closed + `,"required":["n"]`, "BACKWARD"},
		{"add a property that the model covers", id + `},"additionalProperties":{"type":"string"}`, id + `,"n":{"type":"string"}},"additionalProperties":{"type":"string"}`, "FULL"},
		{"add a property that a pattern covers", `"patternProperties":{"^n":{"type":"string"}}`, `"patternProperties":{"^n":{"type":"string"}},"properties":{"n":{"type":"string"}}`, "FULL"},
		{"close a model", id + `}`, id + closed, "FORWARD"},
		{"require a property", id + `}`, id + `},"required":["id"]`, "FORWARD"},
		{"change a description", `"type":"string"`, `"type":"string","description":"a note"`, "FULL"},
		{"integer to number", `"type":"integer"`, `"type":"number"`, "BACKWARD"},
		{"integer to string", `"type":"integer"`, `"type":"string"`, "NONE"},
		{"allow null", `"type":"string"`, `"type":["null","string"]`, "BACKWARD"},
		{"a list of types to oneOf", `"type":["null","string"]`, `"oneOf":[{"type":"string"},{"type":"null"}]`, "FORWARD"},
		{"extend an enum", `"enum":["a",1]`, `"enum":["a",1,"b"]`, "BACKWARD"},
		{"raise a maximum", `"type":"string","maxLength":5`, `"type":"string","maxLength":9`, "BACKWARD"},
		{"raise a minimum", `"type":"number","minimum":5`, `"type":"number","minimum":9`, "FORWARD"},
		{"a finer multiple", `"multipleOf":6`, `"multipleOf":2`, "BACKWARD"},
		{"a finer fraction", `"multipleOf":0.3`, `"multipleOf":0.1`, "NONE"},
		{"const to enum", `"const":1`, `"enum":[1,2]`, "NONE"},
		{"change a condition", `"if":{},"then":{"maxLength":1}`, `"if":{},"then":{"maxLength":2}`, "FULL"},
		{"change a pattern", `"pattern":"a"`, `"pattern":"b"`, "NONE"},
		{"widen items", `"items":{"type":"integer"}`, `"items":{"type":"number"}`, "BACKWARD"},
		{"extend a closed tuple", modern + `"prefixItems":[{}],"items":false`, modern + `"prefixItems":[{},{}],"items":false`, "BACKWARD"},
		{
			"change types after an enum and a limit", modern + `"type":["boolean","array"],"enum":[2],"maxItems":1`,
			modern + `"type":["string","array"],"enum":[2]`, "NONE",
		},
		{"limit matches in draft 7", `"type":"array"`, `"type":"array","maxContains":5`, "FORWARD"},
		{"add a condition to allOf", `"allOf":[{"type":"string"}]`, `"allOf":[{"type":"string"},{"maxLength":3}]`, "FORWARD"},
		{"exclude more", `"not":{"type":"integer"}`, `"not":{"type":"number"}`, "FORWARD"},
		{"a schema that contains itself", fmt.Sprintf(tree, "integer"), fmt.Sprintf(tree, "number"), "BACKWARD"},
	})
}

func TestUnknownChangesAreNeverCompatible(t *testing.T) {
	reader := parse(t, sr.TypeJSON, `{"$ref":"a.json"}`)
	writer := parse(t, sr.TypeJSON, `{"$ref":"b.json"}`)
	if got := fmt.Sprint(Problems(t.Context(), reader, writer)); !strings.Contains(got, "cannot judge") {
		t.Errorf("references to unknown files: %s", got)
	}
	if Problems(t.Context(), parse(t, sr.TypeJSON, `{}`), parse(t, sr.TypeAvro, `"int"`)) == nil {
		t.Error("JSON Schema reads Avro")
	}
}

func TestChangesThatCannotBeJudged(t *testing.T) {
	const modern = `{"$schema":"https://json-schema.org/draft/2020-12/schema",%s}`
	var chain strings.Builder
	for i := range mostRecursion {
		fmt.Fprintf(&chain, `"%d":{"items":{"$ref":"#/$defs/%d"}},`, i, i+1)
	}
	deep := fmt.Sprintf(`{"$ref":"#/$defs/0","$defs":{%s"%d":{}}}`, &chain, mostRecursion)
	for text, want := range map[string]string{
		`{"anyOf":[{"const":null},{}]}`:                               `write "type": "null"`,
		fmt.Sprintf(modern, `"anyOf":[{"type":"null"},{"$ref":"#"}]`): "leads back to its own schema",
		deep: "too complex",
	} {
		reader := parse(t, sr.TypeJSON, text)
		writer := parse(t, sr.TypeJSON, text)
		got := fmt.Sprint(Problems(t.Context(), reader, writer))
		if !strings.Contains(got, "cannot judge") || !strings.Contains(got, want) {
			t.Errorf("%.60s: got %.200s, want %s", text, got, want)
		}
	}
}

func TestAvroIsAsStrictAsJava(t *testing.T) {
	const outer = `{"type":"record","name":"Order","fields":[{"name":"a",%s}]}`
	const inShop = `"type":{"type":"record","name":"shop.Line","fields":[{"name":"b","type":"%s"}]}`
	for field, valid := range map[string]bool{
		fmt.Sprintf(inShop, "Line"):                                       true,
		fmt.Sprintf(inShop, "Order"):                                      false,
		`"type":"double","default":"1f"`:                                  true,
		`"type":"double","default":"inf"`:                                 false,
		`"type":["Order","null"],"default":null`:                          true,
		`"type":["null","Order"],"default":{"a":null}`:                    false,
		`"type":{"type":"fixed","name":"F","size":2147483647}`:            false,
		`"type":{"type":"map","values":"int","most":9223372036854775808}`: false,
	} {
		if err := parse(t, sr.TypeAvro, fmt.Sprintf(outer, field)).Invalid; (err == nil) != valid {
			t.Errorf("%s: valid should be %v, but the mistake is %v", field, valid, err)
		}
	}
}

func TestAlternativesTakeLimitedWork(t *testing.T) {
	chain := func(length int, last string) *Schema {
		// The titles keep the alternatives apart, so that each link doubles the number of paths.
		const link = `"%d":{"items":{"anyOf":[{"$ref":"#/$defs/%d","title":"a"},{"$ref":"#/$defs/%[2]d","title":"b"}]}},`
		var defs strings.Builder
		for i := range length {
			fmt.Fprintf(&defs, link, i, i+1)
		}
		return parse(t, sr.TypeJSON, fmt.Sprintf(`{"$ref":"#/$defs/0","$defs":{%s"%d":{"type":%q}}}`, &defs, length, last))
	}
	if got := Problems(t.Context(), chain(60, "string"), chain(60, "string")); got != nil {
		t.Errorf("equal schemas: %q", got)
	}
	for length, want := range map[int]string{
		3:  "#/items/items/items: the reader (anyOf) has no part of its own for the type null of the writer",
		60: "has no part of its own for the type array", // the path to the cause is too long for a message
	} {
		if got := fmt.Sprint(Problems(t.Context(), chain(length, "string"), chain(length, "null"))); !strings.Contains(got, want) {
			t.Errorf("different schemas with %d links: %.200s", length, got)
		}
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if got := fmt.Sprint(Problems(ended, chain(3, "string"), chain(3, "string"))); !strings.Contains(got, "too complex") {
		t.Errorf("an unfinished comparison: %.200s", got)
	}
}

func TestChangesInReferencesCount(t *testing.T) {
	for _, c := range []struct {
		kind                sr.SchemaType
		text, name, used, a string
	}{
		{sr.TypeAvro, `{"type":"array","items":"L"}`, "L", `{"type":"record","name":"L","fields":[{"name":"n","type":"%s"}]}`, "int"},
		{sr.TypeProtobuf, `syntax="proto3"; import "l.proto"; message M { L l = 1; }`, "l.proto", `syntax="proto3"; message L { %s n = 1; }`, "int32"},
		{sr.TypeJSON, `{"items":{"$ref":"l.json"}}`, "l.json", `{"type":"%s"}`, "integer"},
	} {
		with := func(kind string) *Schema {
			return parse(t, c.kind, c.text, codecs.Reference{Name: c.name, Text: fmt.Sprintf(c.used, kind)})
		}
		same := Problems(t.Context(), with(c.a), with(c.a))
		other := Problems(t.Context(), with("string"), with(c.a))
		if same != nil || other == nil {
			t.Errorf("%s: the same reference has the problems %q, another one %q", c.kind, same, other)
		}
	}
}

func TestEqual(t *testing.T) {
	const order = `syntax = "proto3"; message Order { int32 order_id = 1; }`
	serialized, err := parse(t, sr.TypeProtobuf, order).Serialized()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		kind  sr.SchemaType
		a, b  string
		equal bool
	}{
		{sr.TypeAvro, `{"type":"record","name":"a.R","fields":[{"name":"n","type":"int"}]}`, `{"name":"R", "namespace":"a", "type":"record","fields":[{"name":"n","type":{"type":"int"}}]}`, true},
		{sr.TypeAvro, `"int"`, `{"type":"int","logicalType":"date"}`, false},
		{sr.TypeJSON, `{"type":"string","title":"a"}`, `{ "title": "a", "type": "string" }`, true},
		{sr.TypeProtobuf, order, "// an order\n" + strings.ReplaceAll(order, " ", "\n"), true},
		{sr.TypeProtobuf, order, serialized, true},
		{sr.TypeProtobuf, order, strings.Replace(order, "= 1", "= 1 [(secret) = true]", 1), false},
	} {
		if got := parse(t, c.kind, c.a).Identity.Equal(parse(t, c.kind, c.b).Identity); got != c.equal {
			t.Errorf("%s and %s: equal is %v", c.a, c.b, got)
		}
	}
}

func TestInvalidSchemas(t *testing.T) {
	for kind, texts := range map[sr.SchemaType][]string{
		sr.TypeAvro: {`"nothing"`, `{"type":"record"}`, `"int" "int"`, strings.Repeat("[", 5000) + strings.Repeat("]", 5000)},
		sr.TypeJSON: {
			`{`, `[]`, `{"properties":{"a":{"type":"text"}}}`,
			`{"$schema":"http://json-schema.org/draft-04/schema#","items":false}`,
			`{"$schema":"https://json-schema.org/draft/2020-12/schema","definitions":{"unused":{"maxLength":"five"}}}`,
		},
		sr.TypeProtobuf: {`message {`, `syntax="proto3"; message M { Missing m = 1; }`, strings.Repeat("message M {", 5000)},
	} {
		for _, text := range texts {
			if s, err := Parse(t.Context(), kind, text, nil); err == nil && s.Invalid == nil {
				t.Errorf("%s accepts %.60s", kind, text)
			}
		}
	}
}
