package protobuf

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
)

// everyKind returns codecs for proto3 and proto2, whose first messages have each type with each label.
func everyKind(t testing.TB) (all []ProtobufCodec) {
	kinds := strings.Fields("bool int32 sint32 uint32 fixed32 sfixed32 int64 sint64 uint64 fixed64 sfixed64 string bytes float double " +
		"All Colour Part")
	const known = "Timestamp Duration FieldMask Empty Struct Value ListValue NullValue Any Int64Value StringValue FloatValue"
	for name := range strings.FieldsSeq(known) {
		kinds = append(kinds, "google.protobuf."+name)
	}
	for _, syntax := range [][3]string{{"proto3", "", ""}, {"proto2", "optional", "required"}} {
		text := fmt.Sprintf("syntax = %q;", syntax[0])
		for _, file := range []string{"timestamp", "duration", "field_mask", "empty", "struct", "any", "wrappers"} {
			text += `import "google/protobuf/` + file + `.proto";`
		}
		var fields, choices string
		for i, kind := range kinds {
			const labels = "%[1]s %[2]s f_%[3]d = %[3]d0; repeated %[2]s list%[3]d = %[3]d1; optional %[2]s Opt%[3]d = %[3]d2;" +
				"map<%[4]s, %[2]s> map%[3]d = %[3]d3;"
			fields += fmt.Sprintf(labels, syntax[1], kind, i+1, kinds[min(i, 11)])
			choices += fmt.Sprintf("%s one%d = %[2]d4;", kind, i+1)
		}
		if syntax[0] == "proto2" {
			fields += "optional group G = 900 { optional int32 n = 1; } repeated group H = 901 { optional All all = 1; }"
			fields += "extensions 1000 to 1001;"
			text += "extend All { optional sint32 more = 1000; repeated Part parts = 1001; }"
		}
		text += "message All { oneof choice {" + choices + "}" + fields + "} enum Colour { RED = 0; BLUE = 1; DARK = -1; }" +
			"message Part { " + syntax[2] + " int32 n = 1; }"

		c, err := NewProtobufCodec(t.Context(), text, nil)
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
			if wireType == protowire.StartGroupType {
				data = protowire.AppendGroup(protowire.AppendTag(data, field.Number(), wireType), field.Number(), value)
			} else if wireType == protowire.BytesType || (field.IsList() && random.IntN(2) == 0) {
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
		const url, content = "x/google.protobuf.Int64Value", "\x08\x07" // of an Any
		return []byte(pick(random, "", "a", "x/Part", url, content, "a longer text,", "<ä\u2028😀>", "\"\\\n\x01\x7f"))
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

// libraryJSON returns what Go's library makes of a message. Messages that mean the same get equal values.
func libraryJSON(c ProtobufCodec, data []byte) (any, error) {
	message, err := c.message(data)
	if err != nil {
		return nil, err
	}
	text, err := protojson.MarshalOptions{Resolver: c.types, EmitDefaultValues: true}.Marshal(message)
	if err != nil {
		return nil, err
	}
	return codecs.Parse(text)
}

// libraryBytes is [ProtobufCodec.encode] by Go's library.
func libraryBytes(c ProtobufCodec, text []byte) ([]byte, error) {
	message := dynamicpb.NewMessage(c.Messages().Get(0))
	if err := (protojson.UnmarshalOptions{Resolver: c.types}).Unmarshal(text, message); err != nil {
		return nil, err
	}
	return proto.MarshalOptions{Deterministic: true}.MarshalAppend([]byte{0}, message)
}

// checkProtoPrinter returns the printed text, or nil if the library cannot judge it.
func checkProtoPrinter(t *testing.T, c ProtobufCodec, content []byte) []byte {
	data := append([]byte{0}, content...)
	text, _, err := c.Decode(data)
	if err == nil && !json.Valid(text) {
		t.Fatalf("%x: got %s, want JSON", data, text)
	}

	want, refused := libraryJSON(c, data)
	if refused != nil || countUnknown(text) > 0 {
		return nil
	}
	if err != nil { // the library drops the upper bits of a number, and a part of an entry with another type
		if !strings.Contains(err.Error(), "out of range") && !strings.Contains(err.Error(), "does not have the type") {
			t.Fatalf("%x: got %v, want %v", data, err, want)
		}
		return nil
	}

	again, err := libraryBytes(c, text)
	if got, _ := libraryJSON(c, again); err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("%x: got %s, which means %v, %v; want %v", data, text, got, err, want)
	}
	return text
}

func checkProtoWriter(t *testing.T, c ProtobufCodec, text []byte) {
	got, err := c.Encode(text, "")
	want, refused := libraryBytes(c, text)
	if bytes.Contains(text, []byte("@type")) && refused != nil { // the library refuses an Any of an unknown type
		return
	}
	isSame := bytes.Equal(got, want) || (bytes.Contains(text, []byte("NaN")) && len(got) == len(want)) // Go has another NaN
	if isLenient := refused == nil && !json.Valid(text); !isSame && !isLenient {
		t.Fatalf("%s: got %x, %v, want %x, %v", text, got, err, want, refused)
	}
}

func TestProtobufAgreesWithTheLibrary(t *testing.T) {
	random := rand.New(rand.NewPCG(seed.New(t), 0))
	for _, c := range everyKind(t) {
		rounds, compared := need.Rounds(300, 3000), 0
		for range rounds {
			data := randomMessage(random, c.Messages().Get(0), 4)
			checkProtoPrinter(t, c, damage(random, data))
			if text := checkProtoPrinter(t, c, data); text != nil {
				checkProtoWriter(t, c, text)
				checkProtoWriter(t, c, damage(random, text))
				compared++
			}
		}
		if compared < rounds/3 {
			t.Errorf("only %d of %d values were compared", compared, rounds)
		}
	}
}

func TestUnusualJSONForProtobuf(t *testing.T) {
	c := everyKind(t)[1]
	for member := range strings.FieldsSeq(`"f2":1e2 "f2":"1.50e1" "f2":1.5 "f2":"+1" "f2":"0x1" "f2":2147483648 "f4":-0 "f4":-1
		"f2":1e999999
		"f1":"true" "f1":1 "f12":5 "f13":"_w" "f13":"/w" "f13":"/" "f14":1e39 "f14":"1.5" "f15":"inf" "f15":"-Infinity" "f17":7 "f17":"7"
		"f2":1,"f_2":2 "one1":true,"one2":1 "one1":null,"one2":1 "list2":[null] "list2":1 "f18":{} "f12":"\ud800" "f12":"\ud83d\ude00"
		"map2":{"10":1,"9":1,"-9":1,"-10":1,"0":1} "map2":{"1":1,"1":2} "map2":{"":1} "map1":{"true":true,"false":true} "map1":{"t":true}
		"[more]":-1,"[parts]":[{"n":1}],"f2":1 "G":{"n":1},"H":[{},{"all":{}}] "f19":"2026-01-31T12:00:00+01:00" "f24":null "f24":[1,{}]`) {
		checkProtoWriter(t, c, []byte("{"+member+"}"))
	}
}

func FuzzProtobuf(f *testing.F) {
	f.Add([]byte("\x50\x01\xa0\x01\x07\xc2\x07\x01a"))
	f.Add([]byte(`{"f7":"-7","list2":[1,2],"map12":{"b":"\u00e4","a":""},"one16":{"f_17":"BLUE","f_15":1e-7,"f_13":"/w==","f_1":null}}`))
	all := everyKind(f)

	f.Fuzz(func(t *testing.T, data []byte) {
		for _, c := range all {
			checkProtoPrinter(t, c, data)
			if written, err := c.Encode(data, ""); err == nil {
				checkProtoPrinter(t, c, written[1:])
			}
		}
	})
}

func TestAnIndexMaySkipTheEntriesOfMaps(t *testing.T) {
	const schema = `syntax = "proto3"; message O { map<string, string> m = 1; message A { int32 n = 1; } message B { string s = 2; } }`
	c, err := NewProtobufCodec(t.Context(), schema, nil)
	if err != nil {
		t.Fatal(err)
	}
	for data, want := range map[string]string{
		"\x04\x00\x02\x08\x07": "O.A", "\x04\x00\x04\x12\x01x": "O.B", // Python
		"\x04\x00\x00\x08\x07": "O.A", "\x04\x00\x02\x12\x01x": "O.B", // Java
	} {
		if text, got, err := c.Decode([]byte(data)); got != want {
			t.Errorf("%x: got %s %s, %v, want %s", data, got, text, err, want)
		}
	}
}

func TestAKeyWithTwoWireTypesIsAMisfit(t *testing.T) {
	c, err := NewProtobufCodec(t.Context(), `syntax = "proto3"; message O { map<string, string> m = 1; }`, nil)
	if err != nil {
		t.Fatal(err)
	}
	if text, _, err := c.Decode([]byte("\x00\x0a\x05\x0a\x01k\x08\x01")); err == nil {
		t.Errorf("got %s, want an error", text)
	}
}

func pick[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }
