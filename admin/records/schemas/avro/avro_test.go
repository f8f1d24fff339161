package avro

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/internal/testkit/seed"
)

// avroSample is a type, and a function that appends a random value in Avro's binary encoding.
type avroSample struct {
	kind, schema string // a union may have each kind once
	isNumber     bool
	add          func(to []byte) []byte
}

func appendAvroBytes(to, data []byte) []byte {
	return append(binary.AppendVarint(to, int64(len(data))), data...)
}

// avroSamples makes random types. It uses no code of the encoder.
type avroSamples struct {
	*rand.Rand
	names int
}

func (g *avroSamples) name() string {
	g.names++
	return fmt.Sprint("T", g.names)
}

func (g *avroSamples) bytes(n int) []byte {
	data := make([]byte, n)
	for i := range data {
		data[i] = byte(g.Uint32())
	}
	return data
}

func (g *avroSamples) scalar() avroSample {
	logical := func(kind, name, more string) string {
		return fmt.Sprintf(`{"type":%q,"logicalType":%q%s}`, kind, name, more)
	}
	integer := func(kind, schema string, bits int) avroSample {
		add := func(to []byte) []byte { return binary.AppendVarint(to, int64(g.Uint64())>>(64-bits+g.IntN(bits))) }
		return avroSample{kind, schema, schema[0] == '"', add}
	}
	texts := []string{"", "Ulm", "<ä>", "0xff00", "2031-05-06T07:08:09Z", "8h0m0s", "NaN", "RED", "5", codecs.UUIDText([16]byte{})}
	text := func(to []byte) []byte { return appendAvroBytes(to, []byte(texts[g.IntN(len(texts))])) }
	fixed := func(size int, more string, isNumber bool) avroSample {
		name := g.name()
		schema := fmt.Sprintf(`{"type":"fixed","name":%q,"size":%d%s}`, name, size, more)
		return avroSample{name, schema, isNumber, func(to []byte) []byte { return append(to, g.bytes(size)...) }}
	}
	floats := []float64{0, math.Copysign(0, -1), 5, 0.1, 1e30, math.Inf(1), math.Inf(-1), math.NaN(), g.NormFloat64()}
	float := func() float64 { return floats[g.IntN(len(floats))] }
	unscaled := func() []byte { return append(append([]byte{byte(1 + g.IntN(250))}, g.bytes(g.IntN(14))...), 1) }
	fixedDecimal := fixed(9, `,"logicalType":"decimal","precision":21,"scale":2`, true)
	fixedDecimal.add = func(to []byte) []byte { return append(append(to, byte(-g.IntN(2))), g.bytes(8)...) }
	enum := g.name()
	all := []avroSample{
		{"boolean", `"boolean"`, false, func(to []byte) []byte { return append(to, byte(g.IntN(2))) }},
		{"string", `"string"`, false, text},
		{"string", `"string"`, false, text},
		{"string", logical("string", "uuid", ""), false, func(to []byte) []byte {
			return appendAvroBytes(to, []byte(codecs.UUIDText([16]byte(g.bytes(16)))))
		}},
		{"bytes", `"bytes"`, false, text},
		{"bytes", `"bytes"`, false, func(to []byte) []byte { return appendAvroBytes(to, g.bytes(g.IntN(5))) }},
		{"bytes", logical("bytes", "decimal", `,"precision":38,"scale":4`), true, func(to []byte) []byte {
			return appendAvroBytes(to, unscaled())
		}},
		{"bytes", logical("bytes", "big-decimal", ""), true, func(to []byte) []byte {
			return appendAvroBytes(to, binary.AppendVarint(appendAvroBytes(nil, unscaled()), int64(g.IntN(9))))
		}},
		{"float", `"float"`, true, func(to []byte) []byte {
			return binary.LittleEndian.AppendUint32(to, math.Float32bits(float32(float())))
		}},
		{"double", `"double"`, true, func(to []byte) []byte { return binary.LittleEndian.AppendUint64(to, math.Float64bits(float())) }},
		{enum, `{"type":"enum","name":"` + enum + `","symbols":["RED","BLUE"]}`, false, func(to []byte) []byte {
			return append(to, byte(2*g.IntN(2)))
		}},
		integer("int", `"int"`, 32),
		integer("long", `"long"`, 64),
		integer("int", logical("int", "date", ""), 32),
		integer("int", logical("int", "time-millis", ""), 27),
		integer("long", logical("long", "time-micros", ""), 37),
		fixed(3, "", false),
		fixed(16, `,"logicalType":"uuid"`, false),
		fixed(12, `,"logicalType":"duration"`, false),
		fixedDecimal,
	}
	for _, unit := range []string{"millis", "micros", "nanos"} {
		all = append(all, integer("long", logical("long", "timestamp-"+unit, ""), 64))
		all = append(all, integer("long", logical("long", "local-timestamp-"+unit, ""), 64))
	}
	return all[g.IntN(len(all))]
}

func (g *avroSamples) sample(depth int, mayBeUnion bool) avroSample {
	shape := g.IntN(7)
	switch {
	case depth == 0 || shape < 2:
		return g.scalar()
	case shape > 4 && mayBeUnion:
		return g.union(depth)
	}
	item := g.sample(depth-1, true)
	switch shape {
	case 2:
		add := func(to []byte) []byte { return append(item.add(item.add(append(to, 4))), 0) }
		return avroSample{"array", `{"type":"array","items":` + item.schema + `}`, false, add}
	case 3:
		add := func(to []byte) []byte { return append(item.add(appendAvroBytes(append(to, 2), []byte("k"))), 0) }
		return avroSample{"map", `{"type":"map","values":` + item.schema + `}`, false, add}
	}
	name := g.name()
	const schema = `{"type":"record","name":%q,"namespace":"n%d","fields":[{"name":"f%s","type":%s}]}`
	return avroSample{name, fmt.Sprintf(schema, name, depth, name, item.schema), false, item.add}
}

// union has one kind of numbers at most, because JSON cannot tell them apart.
func (g *avroSamples) union(depth int) avroSample {
	branches := []avroSample{{"null", `"null"`, false, func(to []byte) []byte { return to }}}
	schemas := []string{`"null"`}
	used := map[string]bool{}
	for range 4 {
		branch := g.sample(depth-1, false)
		isDuration := strings.Contains(branch.schema, "duration") // as an object, it also fits a map
		if used[branch.kind] || branch.isNumber && used["number"] || isDuration {
			continue
		}
		used[branch.kind] = true
		used["number"] = used["number"] || branch.isNumber
		branches = append(branches, branch)
		schemas = append(schemas, branch.schema)
	}
	add := func(to []byte) []byte {
		i := g.IntN(len(branches))
		return branches[i].add(binary.AppendVarint(to, int64(i)))
	}
	return avroSample{"union", "[" + strings.Join(schemas, ",") + "]", false, add}
}

// printedValue returns a value as tail --values prints it.
func printedValue(t *testing.T, c avroCodec, data []byte) (text []byte, ambiguous string) {
	t.Helper()
	text, _, err := c.Decode(data)
	if err != nil {
		t.Fatalf("%s: %x: %v", c.root.name, data, err)
	}
	if typed, ambiguous := c.Typed(data); typed != nil {
		return typed, ambiguous
	}
	return text, ""
}

func TestRandomAvroValuesSurviveTheWayBack(t *testing.T) {
	g := avroSamples{Rand: rand.New(rand.NewPCG(seed.New(t), 0))}
	for range 300 {
		sample := g.union(3)
		c, err := newAvroCodec(sample.schema, nil)
		if err != nil {
			t.Fatalf("%s: %v", sample.schema, err)
		}
		for range 10 {
			data := sample.add(nil)
			text, ambiguous := printedValue(t, c, data)
			again, err := c.Encode(text, "")
			if err != nil || ambiguous != "" || !c.Same(data, again) {
				t.Fatalf("%s\n%x is printed as %s %s, and written as %x, %v", sample.schema, data, text, ambiguous, again, err)
			}
		}
	}
}

func TestBranchesOfUnions(t *testing.T) {
	const (
		stamp  = `{"type":"long","logicalType":"timestamp-millis"}`
		opened = `{"type":"record","name":"Opened","fields":[{"name":"id","type":"int"}]}`
		closed = `{"type":"record","name":"Closed","fields":[{"name":"id","type":"int"}]}`
		named  = `{"type":"record","name":"Named","fields":[{"name":"id","type":"string"}]}`
	)
	for _, c := range []struct{ union, data, shown, printed, ambiguous string }{
		{`["string","bytes"]`, "\x02\x02\xff", `"0xff"`, `"0xff"`, ""},
		{`["string","bytes"]`, "\x02\x02a", `"a"`, `{"bytes":"a"}`, ""},
		{`["bytes","string"]`, "\x02\x02a", `"a"`, `"a"`, ""},
		{`["string","bytes"]`, "\x00\x080xff", `"0xff"`, `{"string":"0xff"}`, ""},
		{`["string",` + stamp + `]`, "\x02\x02", `"1970-01-01T00:00:00.001Z"`, `"1970-01-01T00:00:00.001Z"`, ""},
		{`["double","long"]`, "\x02\x0a", `5`, `5`, ""},
		{`["long","double"]`, "\x02\x00\x00\x00\x00\x00\x00\x14\x40", `5`, `5.0`, ""},
		{`["double","float"]`, "\x02\x00\x00\xc0\x3f", `1.5`, `{"float":1.5}`, ""},
		{`["double","long"]`, "\x02\x82\x80\x80\x80\x80\x80\x80\x20", `9007199254740993`, `9007199254740993`, ""},
		{`["string","float"]`, "\x02\x00\x00\xc0\x7f", `"NaN"`, `"NaN"`, ""},
		{`[` + opened + `,` + named + `]`, "\x02\x02a", `{"id":"a"}`, `{"id":"a"}`, ""},
		{`["int","long"]`, "\x02\x0a", `5`, `{"long":5}`, ""},
		{`["long",{"type":"map","values":"long"}]`, "\x02\x02\x08long\x0a\x00", `{"long":5}`, `{"map":{"long":5}}`, ""},
		{`[` + opened + `,` + closed + `]`, "\x02\x0a", `{"@type":"Closed","id":5}`, `{"@type":"Closed","id":5}`, ""},
	} {
		codec, err := newAvroCodec(c.union, nil)
		if err != nil {
			t.Fatal(err)
		}
		shown, _, _ := codec.Decode([]byte(c.data))
		printed, ambiguous := printedValue(t, codec, []byte(c.data))
		if string(shown) != c.shown || string(printed) != c.printed || ambiguous != c.ambiguous {
			t.Errorf("%s %x: %s, %s, %q", c.union, c.data, shown, printed, ambiguous)
		}
		if again, err := codec.Encode(printed, ""); ambiguous == "" && string(again) != c.data {
			t.Errorf("%s %s: written as %x, %v", c.union, printed, again, err)
		}
	}
}

func TestAvroTimesAsPeopleWriteThem(t *testing.T) {
	for schema, c := range map[string][2]string{
		`{"type":"int","logicalType":"date"}`:                    {`"1970-01-03"`, "\x04"},
		`{"type":"int","logicalType":"time-millis"}`:             {`"00:00:00.002"`, "\x04"},
		`{"type":"long","logicalType":"local-timestamp-millis"}`: {`"1970-01-01T00:00:00.002"`, "\x04"},
	} {
		codec, err := newAvroCodec(schema, nil)
		if err != nil {
			t.Fatal(err)
		}
		if data, err := codec.Encode([]byte(c[0]), ""); string(data) != c[1] {
			t.Errorf("%s: %x, %v", c[0], data, err)
		}
	}
}

func TestNestedUnionsTakeBoundedTime(t *testing.T) {
	const schema = `{"type":"record","name":"A","fields":[{"name":"next","type":["null","A",
		{"type":"record","name":"B","fields":[{"name":"next","type":["null","A","B"]}]}]}]}`
	codec, err := newAvroCodec(schema, nil)
	if err != nil {
		t.Fatal(err)
	}
	text := append(bytes.Repeat([]byte(`{"next":`), 60), append([]byte("null"), bytes.Repeat([]byte("}"), 60)...)...)
	if _, err := codec.Encode(text, ""); !strings.Contains(fmt.Sprint(err), "too many readings") {
		t.Error(err)
	}
}

func TestLocalTimestampsHaveNoZone(t *testing.T) {
	for unit, want := range map[string]string{"millis": ".002", "micros": ".000002", "nanos": ".000000002"} {
		want = "1970-01-01T00:00:00" + want
		codec, err := newAvroCodec(`["string",{"type":"long","logicalType":"local-timestamp-`+unit+`"}]`, nil)
		if err != nil {
			t.Fatal(err)
		}
		if text, _ := printedValue(t, codec, []byte("\x02\x04")); string(text) != `"`+want+`"` {
			t.Errorf("%s: %s, want %s", unit, text, want)
		}
		if data, err := codec.Encode([]byte(`"`+want+`"`), ""); string(data) != "\x02\x04" {
			t.Errorf("%s: %x, %v", want, data, err)
		}
	}
}

func TestAvroRefusesAValueThatConsumersWouldNotGet(t *testing.T) {
	const uuid = `{"type":"string","logicalType":"uuid"}`
	for schema, text := range map[string]string{`"float"`: "1e300", `"string"`: `"\ud800"`, `"int"`: "1 2", uuid: `"nope"`} {
		codec, err := newAvroCodec(schema, nil)
		if err != nil {
			t.Fatal(err)
		}
		if data, err := codec.Encode([]byte(text), ""); err == nil {
			t.Errorf("%s is written as the %s %x", text, schema, data)
		}
	}
}

func TestExamplesOfRandomAvroSchemasAreValid(t *testing.T) {
	g := avroSamples{Rand: rand.New(rand.NewPCG(seed.New(t), 0))}
	const list = `{"type":"record","name":"List","fields":[{"name":"next","type":["null","List"]}]}`
	schemas := []string{list, `{"type":"bytes","logicalType":"decimal","precision":2,"scale":2}`}
	for range 100 {
		schemas = append(schemas, g.wideRecord(2).schema)
	}
	for _, schema := range schemas {
		c, err := newAvroCodec(schema, nil)
		if err != nil {
			t.Fatalf("%s: %v", schema, err)
		}
		if _, err := c.Encode([]byte(c.Example()), ""); err != nil {
			t.Fatalf("%s\nhas the example %s: %v", schema, c.Example(), err)
		}
	}
}

func TestTwinsOfAUnionAreMarked(t *testing.T) {
	c, err := newAvroCodec(record(`{"name":"state","type":[{"type":"enum","name":"Shop","symbols":["OPEN","SOLD"]},
		{"type":"enum","name":"Door","symbols":["OPEN"]}]},
		{"name":"event","type":[{"type":"record","name":"On","fields":[]},{"type":"record","name":"a.Off","fields":[]}]}`), nil)
	if err != nil {
		t.Fatal(err)
	}
	for data, want := range map[string]string{
		"\x00\x02\x00": `{"event":{"@type":"On"},"state":"SOLD"}`,
		"\x02\x00\x02": `{"event":{"@type":"a.Off"},"state":"OPEN","state@type":"Door"}`,
	} {
		text, _, _ := c.Decode([]byte(data))
		if again, err := c.Encode(text, ""); string(text) != want || string(again) != data {
			t.Errorf("%q is shown as %s, want %s; it is written as %q, %v", data, text, want, again, err)
		}
	}
	const shown = `{"state":"SOLD","event":{"@type":"On"}}`
	if got := c.root.Show([]byte(`{"event":{"@type":"On"},"state":"SOLD"}`)); string(got) != shown {
		t.Errorf("got %s, want %s", got, shown)
	}
	_, err = c.Encode([]byte(`{"event":{"@type":"Of"},"state":"SOLD"}`), "")
	if err == nil || err.Error() != "event.@type must be On or a.Off" {
		t.Errorf("got %v", err)
	}
}

func TestARecordOfAUnionIsShownByTheBranchWithItsFields(t *testing.T) {
	c, err := newAvroCodec(record(`{"name":"event","type":[
		{"type":"record","name":"Paid","fields":[{"name":"to","type":"int"},{"name":"amount","type":"int"}]},
		{"type":"record","name":"Sent","fields":[{"name":"to","type":"int"},{"name":"by","type":"int"}]},
		{"type":"record","name":"Lost","fields":[{"name":"to","type":"int"},{"name":"by","type":"int"},
			{"name":"at","type":"int"}]}]}`), nil)
	if err != nil {
		t.Fatal(err)
	}
	const want = `{"event":{"to":1,"by":2}}`
	if got := c.root.Show([]byte(`{"event":{"by":2,"to":1}}`)); string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
