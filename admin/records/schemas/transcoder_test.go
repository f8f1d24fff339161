package schemas

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
)

// everyKind returns codecs for proto3 and proto2, whose first messages have each type with each label.
func everyKind(t testing.TB) (all []protobufCodec) {
	kinds := strings.Fields("bool int32 sint32 uint32 fixed32 sfixed32 int64 sint64 uint64 fixed64 sfixed64 string bytes float double " +
		"All Colour Part")
	for name := range strings.FieldsSeq("Timestamp Duration Struct Value NullValue Any Int64Value StringValue FloatValue") {
		kinds = append(kinds, "google.protobuf."+name)
	}
	for _, syntax := range [][3]string{{"proto3", "", ""}, {"proto2", "optional", "required"}} {
		text := fmt.Sprintf("syntax = %q;", syntax[0])
		for _, file := range []string{"timestamp", "duration", "struct", "any", "wrappers"} {
			text += `import "google/protobuf/` + file + `.proto";`
		}
		var fields, choices string
		for i, kind := range kinds {
			const labels = "%[1]s %[2]s f_%[3]d = %[3]d0; repeated %[2]s list%[3]d = %[3]d1; optional %[2]s Opt%[3]d = %[3]d2;" +
				"map<%[4]s, %[2]s> map%[3]d = %[3]d3;"
			fields += fmt.Sprintf(labels, syntax[1], kind, i+1, kinds[min(i, 11)])
			choices += fmt.Sprintf("%s one%d = %[2]d4;", kind, i+1)
		}
		text += "message All { oneof choice {" + choices + "}" + fields + "} enum Colour { RED = 0; BLUE = 1; DARK = -1; }" +
			"message Part { " + syntax[2] + " int32 n = 1; }"

		c, err := newProtobufCodec(t.Context(), text, nil)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, c)
	}
	return all
}

// randomMessage may repeat a field, and exceed the range of one.
func randomMessage(random *rand.Rand, kind protoreflect.MessageDescriptor, depth int) (data []byte) {
	for range random.IntN(1 + min(depth, kind.Fields().Len())) {
		field := kind.Fields().Get(random.IntN(kind.Fields().Len()))
		wireType := wireTypeOf(field.Kind())
		for more := true; more; more = field.Cardinality() == protoreflect.Repeated && random.IntN(2) == 0 {
			value := randomValue(random, field, depth)
			if wireType == protowire.BytesType || (field.IsList() && random.IntN(2) == 0) {
				data = protowire.AppendBytes(protowire.AppendTag(data, field.Number(), protowire.BytesType), value)
			} else {
				data = append(protowire.AppendTag(data, field.Number(), wireType), value...)
			}
		}
	}
	return data
}

func randomValue(random *rand.Rand, field protoreflect.FieldDescriptor, depth int) []byte {
	float := pick(random, 0, math.Copysign(0, -1), 1e-6, 1e-7, 1e21, 1e20, math.NaN(), math.Inf(-1), random.NormFloat64())
	switch wireType := wireTypeOf(field.Kind()); {
	case field.Message() != nil:
		return randomMessage(random, field.Message(), depth-1)
	case wireType == protowire.BytesType:
		return []byte(pick(random, "", "a", "x/Part", "a longer text,", "<ä\u2028😀>", "\"\\\n\x01\x7f"))
	case wireType == protowire.Fixed32Type:
		return protowire.AppendFixed32(nil, math.Float32bits(float32(float)))
	case wireType == protowire.Fixed64Type:
		return protowire.AppendFixed64(nil, math.Float64bits(float))
	}
	return protowire.AppendVarint(nil, pick(random, 0, 1, 1, 5000, 7e6, math.MaxUint64, random.Uint64()>>random.IntN(64)))
}

// damage replaces or inserts a piece.
func damage(random *rand.Rand, data []byte) []byte {
	at := random.IntN(len(data) + 1)
	piece := pick(random, "", " ", ",", `"`, "0", "-", ".5", "e2", "null", "}", `\ud800`, `\u00e4`, string([]byte{byte(random.Int())}))
	return slices.Concat(data[:at], []byte(piece), data[min(at+random.IntN(3), len(data)):])
}

// comparePrinters returns the text of the fast one, or nil.
func comparePrinters(t *testing.T, c protobufCodec, data []byte) []byte {
	got, _ := c.print(c.Messages().Get(0), data)
	if got == nil {
		return nil
	}
	message, err := c.unmarshal(c.Messages().Get(0), data, deepest)
	if err != nil {
		t.Fatalf("%x: got %s, want %v", data, got, err)
	}
	if want, misfit, err := c.toJSON(message, len(data)); !bytes.Equal(got, want) || misfit != nil {
		t.Fatalf("%x: got\n%s, want\n%s, %v, %v", data, got, want, misfit, err)
	}
	return got
}

func compareProtoWriters(t *testing.T, c protobufCodec, text []byte) (isFast bool) {
	got, isFast := c.write(nil, c.Messages().Get(0), text)
	if !isFast {
		return false
	}
	if want, err := c.fromJSON(nil, c.Messages().Get(0), text); !bytes.Equal(got, want) || err != nil {
		t.Fatalf("got %x, want %x, %v for %s", got, want, err, text)
	}
	return true
}

func compareAvroWriters(t *testing.T, c avroCodec, text []byte) (isFast bool) {
	got, isFast := writeAvro(c.root, text)
	if !isFast {
		return false
	}
	if want, err := c.unmarshal(text); !bytes.Equal(got, want) || err != nil {
		t.Fatalf("got %x, want %x, %v for %s in %s", got, want, err, text, c.read)
	}
	return true
}

func TestFastProtobufAgreesWithTheLibrary(t *testing.T) {
	random := rand.New(rand.NewPCG(seed.New(t), 0))
	for _, c := range everyKind(t) {
		rounds, fast := need.Rounds(300, 3000), 0
		for range rounds {
			data := randomMessage(random, c.Messages().Get(0), 4)
			comparePrinters(t, c, damage(random, data))
			text := comparePrinters(t, c, data)
			compareProtoWriters(t, c, damage(random, text))
			if compareProtoWriters(t, c, text) {
				fast++
			}
		}
		if fast < rounds/3 {
			t.Errorf("only %d of %d values took the fast paths", fast, rounds)
		}
	}
}

func TestFastAvroAgreesWithTheLibrary(t *testing.T) {
	g := avroSamples{Rand: rand.New(rand.NewPCG(seed.New(t), 0))}
	for range need.Rounds(200, 4000) {
		z, a := g.sample(2, true), g.sample(2, false)
		const schema = `{"type":"record","name":"R","fields":[{"name":"z","type":%s},{"name":"a","type":["null",%s],"default":null}]}`
		c, err := newAvroCodec(fmt.Sprintf(schema, z.schema, a.schema), nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, data := range [][]byte{append(z.add(nil), 0), a.add(append(z.add(nil), 2))} {
			text, _ := printedValue(t, c, data)
			if !compareAvroWriters(t, c, bytes.Replace(text, []byte(`"a":null,`), nil, 1)) {
				t.Fatalf("%s in %s took the slow path", text, c.read)
			}
			for range 10 {
				compareAvroWriters(t, c, damage(g.Rand, text))
			}
		}
	}
}

func FuzzFastPaths(f *testing.F) {
	f.Add([]byte("\x50\x01\xa0\x01\x07\xc2\x07\x01a"))
	f.Add([]byte(`{"f7":"-7","list2":[1,2],"map12":{"b":"\u00e4","a":""},"one16":{"f_17":"BLUE","f_15":1e-7,"f_13":"/w==","f_1":null}}`))
	f.Add([]byte(`{"n":[1.5],"next":{"n":[],"s":"\n"},"s":{"string":"a"}}`))
	codecs := everyKind(f)
	list, err := newAvroCodec(`{"type":"record","name":"L","fields":[{"name":"s","type":["string","null"]},
		{"name":"next","type":["null","L"],"default":null},{"name":"n","type":{"type":"array","items":"double"}}]}`, nil)
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		compareAvroWriters(t, list, data)
		for _, c := range codecs {
			comparePrinters(t, c, data)
			compareProtoWriters(t, c, data)
		}
	})
}

func TestAnIndexMaySkipTheEntriesOfMaps(t *testing.T) {
	const schema = `syntax = "proto3"; message O { map<string, string> m = 1; message A { int32 n = 1; } message B { string s = 2; } }`
	c, err := newProtobufCodec(t.Context(), schema, nil)
	if err != nil {
		t.Fatal(err)
	}
	for data, want := range map[string]string{
		"\x04\x00\x02\x08\x07": "O.A", "\x04\x00\x04\x12\x01x": "O.B", // Python
		"\x04\x00\x00\x08\x07": "O.A", "\x04\x00\x02\x12\x01x": "O.B", // Java
	} {
		if text, got, err := c.decode([]byte(data)); got != want {
			t.Errorf("%x: got %s %s, %v, want %s", data, got, text, err, want)
		}
	}
}

func TestAKeyWithTwoWireTypesIsAMisfit(t *testing.T) {
	c, err := newProtobufCodec(t.Context(), `syntax = "proto3"; message O { map<string, string> m = 1; }`, nil)
	if err != nil {
		t.Fatal(err)
	}
	if text, _, err := c.decode([]byte("\x00\x0a\x05\x0a\x01k\x08\x01")); err == nil {
		t.Errorf("got %s, want an error", text)
	}
}

func TestBytesInAvrosJSONEncoding(t *testing.T) {
	for _, tt := range []struct {
		schema, text, want string
		warns              bool
	}{
		{`["null","bytes"]`, `{"bytes":"\u00ff\u0001"}`, "\x02\x04\xff\x01", false},
		{`{"type":"fixed","name":"F","size":2}`, `"ÿé"`, "\xff\xe9", false},
		{`{"type":"fixed","name":"F","size":2}`, `"é"`, "é", false},
		{`["null",{"type":"bytes","logicalType":"decimal","precision":4,"scale":2}]`, `{"bytes":"\u0004Ò"}`, "\x02\x04\x04\xd2", false},
		{`["null","bytes"]`, `"é"`, "\x02\x04é", true},
		{`["string","bytes"]`, `"é"`, "\x00\x04é", false},
	} {
		c, err := newAvroCodec(tt.schema, nil)
		if err != nil {
			t.Fatal(err)
		}
		warns := false
		(&Decoder{Warn: func(string) { warns = true }}).warnOfBytes(c, []byte(tt.text))
		if got, err := c.encode([]byte(tt.text), ""); string(got) != tt.want || warns != tt.warns {
			t.Errorf("got %x, %v, a warning: %v; want %+v", got, err, warns, tt)
		}
	}
}
