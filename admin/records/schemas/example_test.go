package schemas

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/jsonschema"
	"kdrill/internal/testkit/seed"
)

func checkExample(t *testing.T, c codecs.Codec, message, schema string) {
	t.Helper()
	text := example(c, message)
	if _, _, err := encodeTyped(c, message, text, false); text == nil || err != nil {
		t.Fatalf("%s\nhas the example %s: %v", schema, text, cmp.Or(err, unchecked(c)))
	}
}

func pick[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

func randomProto(r *rand.Rand) string {
	types := strings.Fields("int32 int64 uint32 uint64 sint32 fixed64 float double bool string bytes E M0 M1 M2")
	for name := range strings.FieldsSeq("Timestamp Duration Struct Value ListValue NullValue Any Empty FieldMask Int64Value BytesValue") {
		types = append(types, "google.protobuf."+name)
	}
	text := `syntax = "proto3"; enum E { NONE = 0; ONE = 1; }`
	for file := range strings.FieldsSeq("timestamp duration struct any empty field_mask wrappers") {
		text += `import "google/protobuf/` + file + `.proto";`
	}
	for m := range 3 {
		text += fmt.Sprintf("message M%d {", m)
		for n := range r.IntN(8) {
			shape := pick(r, "%s f_%d = %[2]d;", "repeated %s f_%d = %[2]d;", "optional %s f_%d = %[2]d;", "map<string, %s> f_%d = %[2]d;",
				"map<bool, %s> f_%d = %[2]d;", "map<sint64, %s> f_%d = %[2]d;",
				"oneof o%[2]d { %[1]s f_%[2]d = %[2]d; bool g%[2]d = 1%[2]d; }")
			text += fmt.Sprintf(shape, pick(r, types...), n+1)
		}
		text += "}"
	}
	return text
}

func TestExamplesOfRandomProtobufSchemasAreValid(t *testing.T) {
	r := rand.New(rand.NewPCG(seed.New(t), 0))
	for range 30 {
		schema := randomProto(r)
		c := protobufOf(t, schema)
		for _, message := range c.TopLevelNames() {
			checkExample(t, c, message, schema)
		}
	}
}

func randomJSONSchema(r *rand.Rand, depth int) string {
	if depth == 0 || r.IntN(4) == 0 {
		return pick(r, `{"type":"string"}`, `{"type":"string","format":"date-time"}`, `{"type":"string","minLength":9}`,
			`{"type":"boolean"}`,
			`{"type":"integer","minimum":10,"maximum":20}`, `{"type":"number","exclusiveMaximum":0}`, `{"enum":["a",2]}`, `{"const":null}`,
			`{"type":["null","integer"]}`, `{}`, `{"$ref":"address.json"}`, `{"$ref":"#/definitions/tree"}`)
	}
	a, b := randomJSONSchema(r, depth-1), randomJSONSchema(r, depth-1)
	return fmt.Sprintf(pick(r,
		`{"type":"object","properties":{"a":%s,"b":%s},"required":["b"],"additionalProperties":false}`,
		`{"properties":{"a":%s,"b":%s},"required":["a","b","c"]}`,
		`{"type":"array","items":{"anyOf":[%s,%s]},"minItems":2}`,
		`{"type":"array","items":[%s,%s]}`,
		`{"oneOf":[{"type":"null"},{"type":"object","properties":{"a":%s,"b":%s}}]}`,
		`{"allOf":[{"properties":{"a":%s},"required":["a"]},{"type":"object","properties":{"b":%s},"required":["b"]}]}`), a, b)
}

func TestExamplesOfRandomJSONSchemasAreValid(t *testing.T) {
	const tree = `{"type":"object","properties":{"children":{"type":"array","items":{"$ref":"#/definitions/tree"}}},
		"required":["children"]}`
	address := codecs.Reference{Name: "address.json", Text: `{"type":"object","properties":{"city":{"type":"string"}},"required":["city"]}`}
	r := rand.New(rand.NewPCG(seed.New(t), 0))
	for range 200 {
		schema := fmt.Sprintf(`{"definitions":{"tree":%s},"allOf":[%s]}`, tree, randomJSONSchema(r, 3))
		checkExample(t, jsonschema.NewJSONCodec(schema, []codecs.Reference{address}), "", schema)
	}
}

func TestExamplesOfHugeSchemasEnd(t *testing.T) {
	doubling := `{"type":"record","name":"T0","fields":[]}`
	for i := 1; i < 40; i++ {
		const twice = `{"type":"record","name":"T%d","fields":[{"name":"a","type":%s},{"name":"b","type":"T%d"}]}`
		doubling = fmt.Sprintf(twice, i, doubling, i-1)
	}
	for _, schema := range []string{endless, doubling} {
		c, err := avro.NewAvroCodec(schema, nil)
		if err != nil {
			t.Fatal(err)
		}
		if text := example(c, ""); text != nil {
			t.Errorf("%.60s has the example %.60s", schema, text)
		}
	}
}

func TestAMisfitNamesItsField(t *testing.T) {
	avro, err := avro.NewAvroCodec(record(`
		{"name":"amount","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2},"default":""},
		{"name":"items","type":{"type":"array","items":["null",
			{"type":"record","name":"Item","fields":[{"name":"count","type":"int"}]}]},"default":[]},
		{"name":"status","type":["null",{"type":"enum","name":"S","symbols":["NEW","PAID"]}],"default":null}`), nil)
	if err != nil {
		t.Fatal(err)
	}
	proto := protobufOf(t, `syntax = "proto3"; import "google/protobuf/timestamp.proto";
		message Order { repeated Item items = 1; google.protobuf.Timestamp at = 2; oneof pay { string card = 3; string cash = 4; }
			map<int32, bool> flags = 5; }
		message Item { int32 count = 1; }`)
	asJSON := jsonschema.NewJSONCodec(`{"type":"object","required":["id"],"additionalProperties":false,"properties":{
		"id":{"type":"integer","minimum":1},
		"items":{"type":"array","items":{"oneOf":[{"type":"null"},{"type":"object","properties":{"count":{"type":"integer"}}}]}}}}`, nil)

	for _, c := range []struct {
		codec      codecs.Codec
		text, want string
	}{
		{avro, `{"amount":"twelve"}`, "amount must be a decimal with at most 7 digits before the point and 2 after it, such as 12.50"},
		{avro, `{"items":[null,{"count":1.5}]}`, "items[1].count must be a whole number of 32 bits"},
		{avro, `{"items":[{}]}`, "items[0].count is missing"},
		{avro, `{"status":"payed"}`, "status must be null, NEW or PAID"},
		{avro, `{"amuont":1}`, "amuont is not a field of the schema: did you mean amount?"},
		{avro, `hello`, "it must be an object in { }"},
		{avro, "{\n  \"amount\": 1,\n}", `it is not JSON: '}' is unexpected in line 3, column 1`},
		{avro, `{"amount":1`, "it is not JSON: a closing bracket or quote is missing"},
		{proto, `{"items":[{},{"count":"x"}]}`, "items[1].count must be a whole number of 32 bits"},
		{proto, `{"at":5}`, `at must be a time, such as "2026-01-31T12:00:00Z"`},
		{proto, `{"card":"a","cash":"b"}`, "cash and card exclude each other: remove one"},
		{proto, `{"flags":{"x":true}}`, "flags.x is no key here: it must be a whole number of 32 bits"},
		{proto, `{"itmes":[]}`, "itmes is not a field of the schema: did you mean items?"},
		{asJSON, `{}`, "id is missing"},
		{asJSON, `{"id":0}`, "id must be at least 1"},
		{asJSON, `{"id":1,"x":2}`, "x is not a field of the schema: remove it"},
		{asJSON, `{"id":1,"items":[{"count":"many"}]}`, "items[0].count must be a whole number"},
		{asJSON, `{"id":1,"items":[7]}`, "items[0] must be null or an object in { }"},
	} {
		if _, _, err := encodeTyped(c.codec, "", []byte(c.text), false); err == nil || err.Error() != c.want {
			t.Errorf("%s:\ngot  %v\nwant %s", c.text, err, c.want)
		}
	}
}

func record(fields string, more ...string) string {
	return `{"type":"record","name":"Meter","fields":[` + fields + `]` + strings.Join(more, "") + `}`
}

func TestTheSearchForAnExampleEndsWithItsFirstGuess(t *testing.T) {
	t.Parallel()
	alternatives := strings.Repeat(`{"anyOf":[{"minimum":1},{"minimum":2}]},`, 40) // none of the 2^40 combinations is valid
	c := jsonschema.NewJSONCodec(`{"type":"boolean","allOf":[`+alternatives+`{"not":{}}]}`, nil)
	if got := c.Example(); got != "true" {
		t.Errorf("got %q, want true", got)
	}
}

func TestAViolationOfAJSONSchemaNamesTheLikelyMistake(t *testing.T) {
	for _, c := range [][3]string{
		{`{"propertyNames":{"maxLength":1}}`, `{"ab":1}`, "it breaks a rule: invalid propertyName"},
		{`{"anyOf":[{"type":"null"},{"minimum":5}]}`, `1`, "it must be at least 5"},
		{`{"anyOf":[{"type":"null"},{"type":"boolean"}]}`, `1`, "it must be null or true or false"},
		{`{"anyOf":[{"type":"null"},{"items":{"type":"null"}}]}`, `[1]`, "[0] must be null"},
		{`{"format":"date"}`, `"a"`, `it must have the format date, such as "2026-01-31"`},
		{`{"$ref":"gone.json"}`, `1`, "<nil>"},
	} {
		if err := validate(jsonschema.NewJSONCodec(c[0], nil), []byte(c[1])); !strings.HasPrefix(fmt.Sprint(err), c[2]) {
			t.Errorf("%s for %s: got %v, want %s", c[1], c[0], err, c[2])
		}
	}
}

func TestExamplesOfJSONSchemas(t *testing.T) {
	for schema, want := range map[string]string{
		`{"properties":{"a":{"type":"boolean"}},"required":["a"]}`: `{"a":true}`,
		`{"properties":{"a":{"type":"boolean"}}}`:                  `{"a":true}`,
		`{"oneOf":[{"type":"null"},{"type":"boolean"}]}`:           `true`,
		`{"type":"array","items":{"enum":[7,8]}}`:                  `[7]`,
		`{"$ref":"gone.json"}`:                                     ``,
	} {
		if got := jsonschema.NewJSONCodec(schema, nil).Example(); got != want {
			t.Errorf("%s: got %s, want %s", schema, got, want)
		}
	}
}

func TestAHugeExampleOfAJSONSchemaOmitsOptionalValues(t *testing.T) {
	var properties, required string
	for i := range 400 {
		properties += fmt.Sprintf(`"f%d":{"type":"boolean"},`, i)
		required += fmt.Sprintf(`"f%d",`, i)
	}
	const last = `"z":{"properties":{"maybe":{"oneOf":[{"type":"null"},{"type":"boolean"}]},"list":{"type":"array"},"other":{}},
		"required":["maybe","list"]}`
	schema := `{"properties":{` + properties + last + `},"required":[` + required + `"z"]}`
	const want = `"z":{"maybe":null,"list":[]}}`
	if got := jsonschema.NewJSONCodec(schema, nil).Example(); !strings.HasSuffix(got, want) {
		t.Errorf("got %s, want the end %s", got, want)
	}
}

func TestJSONWithoutASchemaIsNotChecked(t *testing.T) {
	var c jsonschema.JSONCodec
	c.WarnUnchecked("t-value", func(text string) { t.Error(text) })
	if err := errors.Join(c.Unchecked(), validate(c, []byte("1"))); err != nil || c.Example() != "" {
		t.Errorf("got %v and the example %q, want neither", err, c.Example())
	}
}
