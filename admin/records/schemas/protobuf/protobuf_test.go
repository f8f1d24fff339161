package protobuf

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"

	"kdrill/admin/records/schemas/codecs"
)

func TestProtobufAsJavaHasIt(t *testing.T) {
	file, err := proto.Marshal(&descriptorpb.FileDescriptorProto{
		Name: new("any.proto"), Syntax: new("proto3"),
		MessageType: []*descriptorpb.DescriptorProto{{Name: new("Meter"), Field: []*descriptorpb.FieldDescriptorProto{
			{
				Name: new("n"), Number: new(int32(1)), Type: descriptorpb.FieldDescriptorProto_TYPE_INT32.Enum(),
				Label: descriptorpb.FieldDescriptorProto_LABEL_OPTIONAL.Enum(),
			},
		}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	part := func(name string) []codecs.Reference {
		return []codecs.Reference{{Name: name, Text: `syntax = "proto3"; message Part { string s = 1; }`}}
	}
	any := `syntax = "proto3"; package m; import "google/protobuf/any.proto"; message Box { google.protobuf.Any in = 1;
		} message Note { int64 n = 1; }`
	boxed := func(kind, data string) string {
		in := "\x0a" + string(rune(len(kind))) + kind
		if data != "" {
			in += "\x12" + string(rune(len(data))) + data
		}
		return "\x00\x0a" + string(rune(len(in))) + in
	}
	for name, c := range map[string]struct {
		schema     string
		references []codecs.Reference
		data, json string
	}{
		"an import called value.proto": {
			`syntax = "proto3"; import "value.proto"; message Whole { int32 n = 1; Part p = 2; }`,
			part("value.proto"), "\x00\x08\x05\x12\x03\x0a\x01z", `{"n":5,"p":{"s":"z"}}`,
		},
		"an import called schema": {
			`syntax = "proto3"; import "schema"; message Whole { int32 n = 1; Part p = 2; }`,
			part("schema"), "\x00\x08\x05\x12\x03\x0a\x01z", `{"n":5,"p":{"s":"z"}}`,
		},
		"types of Kafka Connect": {
			`syntax = "proto3"; import "confluent/meta.proto"; import "confluent/type/decimal.proto";
			message Row { int32 n = 1 [(confluent.field_meta) = { params: [{ key: "connect.type", value: "int8" }] }, json_name = "N"];
			confluent.type.Decimal d = 2; }`, nil, "\x00\x08\x05\x12\x07\x0a\x01\x07\x10\x03\x18\x01",
			`{"d":{"precision":3,"scale":1,"value":"Bw=="},"n":5}`,
		},
		"types of Google": {
			`syntax = "proto3"; import "google/type/timeofday.proto";
			message Opens { google.type.TimeOfDay at = 1; }`, nil, "\x00\x0a\x02\x08\x09",
			`{"at":{"hours":9,"minutes":0,"nanos":0,"seconds":0}}`,
		},
		"options that only others know": {
			`syntax = "proto3"; import "buf/validate/validate.proto"; option (acme.owner) = "me";
			message Row { repeated int32 n = 1 [(buf.validate.field).int32.gt = 0, packed = false]; }`, nil, "\x00\x08\x05\x08\x06",
			`{"n":[5,6]}`,
		},
		"a descriptor in base64":            {base64.StdEncoding.EncodeToString(file), nil, "\x00\x08\x05", `{"n":5}`},
		"a message of the schema in an Any": {any, nil, boxed("x.io/m.Note", "\x08\x07"), `{"in":{"@type":"x.io/m.Note","n":7}}`},
		"a message of Google's in an Any": {
			any, nil, boxed("x.io/google.protobuf.StringValue", "\x0a\x01z"),
			`{"in":{"@type":"x.io/google.protobuf.StringValue","value":"z"}}`,
		},
		"an unknown message in an Any": {any, nil, boxed("x.io/m.Gone", "\x08\x07"), `{"in":{"@type":"x.io/m.Gone","value":"CAc="}}`},
		"an Any without an end": {
			any, nil, boxed("x.io/google.protobuf.Any", ""),
			`{"in":{"@type":"x.io/google.protobuf.Any","value":{}}}`,
		},
	} {
		codec, err := NewProtobufCodec(t.Context(), c.schema, c.references)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		text, _, err := codec.Decode([]byte(c.data))
		if string(text) != c.json {
			t.Errorf("%s: %s, %v, want %s", name, text, err, c.json)
		}
		if data, err := codec.Encode([]byte(c.json), ""); string(data) != c.data {
			t.Errorf("%s is written as %q, %v, want %q", name, data, err, c.data)
		}
	}
	_, err = NewProtobufCodec(t.Context(), `syntax = "proto3"; import "acme/part.proto"; message Row { acme.Part p = 1; }`, nil)
	if err == nil || !strings.Contains(err.Error(), "acme.Part") ||
		!strings.HasSuffix(err.Error(), "the registry has no import acme/part.proto") {
		t.Error(err)
	}
}

func TestMessagesWithinMessagesAreBounded(t *testing.T) {
	codec, err := NewProtobufCodec(t.Context(),
		`syntax = "proto3"; import "google/protobuf/any.proto"; message Box { google.protobuf.Any in = 1; bytes more = 2; }`, nil)
	if err != nil {
		t.Fatal(err)
	}
	field := func(to []byte, number protowire.Number, data []byte) []byte {
		return protowire.AppendBytes(protowire.AppendTag(to, number, protowire.BytesType), data)
	}
	for levels, fits := range map[int]bool{5: true, 45: true, 1000: false} {
		box := field(nil, 2, make([]byte, 1<<16))
		for range levels {
			box = field(nil, 1, field(field(nil, 1, []byte("/Box")), 2, box))
		}
		box = append([]byte{0}, box...)
		text, _, err := codec.Decode(box)
		if (err == nil) != fits {
			t.Errorf("%d levels: %v", levels, err)
		}
		if fits {
			if again, err := codec.Encode(text, ""); err != nil || !codec.Same(again, box) {
				t.Errorf("%d levels are written as %d bytes, %v", levels, len(again), err)
			}
		}
	}
}

const wellKnownProto = `syntax = "proto2";
	import "google/protobuf/any.proto"; import "google/protobuf/wrappers.proto"; import "google/protobuf/struct.proto";
	message All {
		optional google.protobuf.Int64Value signed = 1;
		repeated google.protobuf.UInt64Value list = 2;
		map<int64, google.protobuf.Int64Value> by = 3;
		optional google.protobuf.Any box = 4;
		optional google.protobuf.Struct free = 5;
		optional google.protobuf.StringValue text = 6;
		optional group Part = 7 { optional sint64 n = 1; }
		extensions 100;
	}
	extend All { optional fixed64 more = 100; }`

func TestLargeIntegersOfProtobufAreNumbersEverywhere(t *testing.T) {
	codec, err := NewProtobufCodec(t.Context(), wellKnownProto, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`{"by":{},"list":[],"signed":-9007199254740993}`,
		`{"by":{"-3":5},"list":[18446744073709551615,0]}`,
		`{"box":{"@type":"x/google.protobuf.Int64Value","value":5},"by":{},"list":[]}`,
		`{"box":{"@type":"x/google.protobuf.Any","value":{"@type":"x/All","by":{},"list":[5]}},"by":{},"list":[]}`,
		`{"box":{"@type":"x/google.type.Money","currency_code":"EUR","nanos":0,"units":5},"by":{},"list":[]}`,
		`{"by":{},"free":{"signed":"5"},"list":[],"text":"5"}`,
		`{"Part":{"n":-5},"[more]":5,"by":{},"list":[]}`,
	} {
		data, err := codec.Encode([]byte(want), "")
		if err != nil {
			t.Fatalf("%s: %v", want, err)
		}
		if got, _, err := codec.Decode(data); string(got) != want {
			t.Errorf("%s, %v, want %s", got, err, want)
		}
	}
}

func TestValuesThatExceedTheirFieldsAreReported(t *testing.T) {
	const schema = `syntax = "proto2"; import "google/protobuf/any.proto"; import "google/protobuf/wrappers.proto";
		message M {
			optional %[1]s one = 1; repeated %[1]s list = 2; repeated %[1]s packed = 3 [packed = true]; optional M inner = 4;
			map<string, %[1]s> by = 5; optional group G = 6 { optional %[1]s n = 1; } optional google.protobuf.Any box = 7;
			extensions 100;
		}
		extend M { optional %[1]s more = 100; }
		enum E { A = 0; }`
	places := []string{
		`{"one":%s}`, `{"list":[0,%s]}`, `{"packed":[0,%s]}`, `{"inner":{"inner":{"one":%s}}}`, `{"by":{"k":%s}}`, `{"G":{"n":%s}}`,
		`{"box":{"@type":"x/M","one":%s}}`, `{"[more]":%s}`,
	}
	for _, c := range []struct{ writer, reader, fits, exceeds string }{
		{"int64", "int32", "2147483647", "4294967296"},
		{"int64", "int32", "-2147483648", "-2147483649"},
		{"uint64", "uint32", "4294967295", "4294967296"},
		{"int64", "uint32", "0", "-2147483649"},
		{"sint64", "sint32", "-2147483648", "2147483648"},
		{"int64", "E", "-7", "4294967296"},
	} {
		writer := protobufOf(t, fmt.Sprintf(schema, c.writer))
		reader := protobufOf(t, fmt.Sprintf(schema, c.reader))
		read := func(place, value string) error {
			data, err := writer.Encode(fmt.Appendf(nil, place, value), "")
			if err != nil {
				t.Fatal(err)
			}
			_, _, err = reader.Decode(data)
			return err
		}
		for _, place := range places {
			if err := read(place, c.fits); err != nil {
				t.Errorf("%s as %s in %s: %v", c.fits, c.reader, place, err)
			}
			if err := read(place, c.exceeds); !strings.Contains(fmt.Sprint(err), "out of range") {
				t.Errorf("%s as %s in %s: %v", c.exceeds, c.reader, place, err)
			}
		}
	}
}

func protobufOf(t *testing.T, schema string) ProtobufCodec {
	t.Helper()
	codec, err := NewProtobufCodec(t.Context(), schema, nil)
	if err != nil {
		t.Fatal(err)
	}
	return codec
}

const nanBytes = "\x00\x00\x00\x00\x00\x00\xf8\x7f"

func TestNaNInAStructIsShown(t *testing.T) {
	codec := protobufOf(t, wellKnownProto)
	const fields = "\x0a\x0e\x0a\x01x\x12\x09\x11" + nanBytes
	for data, want := range map[string]string{
		"\x00\x2a\x10" + fields: `"free":{"x":"NaN"}`,
		"\x00\x22\x2c\x0a\x18x/google.protobuf.Struct\x12\x10" + fields: `"value":{"x":"NaN"}`,
		"\x00\x2a\x07\x0a\x05\x0a\x01x\x12\x00":                         `"free":{"x":null}`,
	} {
		text, _, err := codec.Decode([]byte(data))
		if !strings.Contains(string(text), want) {
			t.Errorf("%x: %s, %v, want %s", data, text, err, want)
		}
		if _, ambiguous := codec.Typed([]byte(data)); ambiguous == "" {
			t.Errorf("%x changes its type without a warning", data)
		}
	}
}

func TestAnAnyWithADamagedPartIsRefused(t *testing.T) {
	c, err := NewProtobufCodec(t.Context(), `syntax = "proto3"; import "google/protobuf/any.proto";
		message Box { google.protobuf.Any in = 1; } message Note { int64 n = 1; }`, nil)
	if err != nil {
		t.Fatal(err)
	}
	for in, want := range map[string]string{
		"\x12\x02\x08\x07":                  "does not name its type",
		"\x0a\x06\xff/Note\x12\x02\x08\x07": "not UTF-8",
		"\x0a\x06x/Note\x12\x01\x08":        errNotProtobuf.Error(),
	} {
		if text, _, err := c.Decode(append([]byte{0, 0x0a, byte(len(in))}, in...)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %s, %v, want %q", in, text, err, want)
		}
	}
}
