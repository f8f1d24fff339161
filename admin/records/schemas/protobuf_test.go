package schemas

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/protobuf"
)

// writeFiles writes files into a new folder, and returns its path.
func writeFiles(t testing.TB, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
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

func TestFieldsOfANewerProducerAreMarked(t *testing.T) {
	dir := writeFiles(t, map[string]string{"trip.proto": `syntax = "proto3";
		message Trip { string to = 1; repeated Stop stops = 2; }
		message Stop { int32 minutes = 1; }
		message Event { oneof kind { Trip trip = 1; } }`})
	file := filepath.Join(dir, "trip.proto")
	d := decoderOf(t, "", Format{Topic: "trips", Schema: file, Message: "Trip"}, Format{Topic: "events", Schema: file, Message: "Event"})
	for _, c := range []struct{ topic, data, want string }{
		{"trips", "\x0a\x03Ulm\x48\x02", `{"@unknown":{"9":2},"stops":[],"to":"Ulm"}`},
		{"trips", "\x12\x05\x08\x04\x12\x01A", `{"stops":[{"@unknown":{"2":"A"},"minutes":4}],"to":""}`},
		{"events", "\x12\x02\x08\x04", `{"@unknown":{"2":{"1":4}}}`},
		{"trips", "\x48\x02", "it has only fields that the message lacks"},
		{"trips", "\x0a\x03Ulm\x10\x02", "its field 2 does not have the type of stops"},
	} {
		got := shown(t, d, &records.Record{Topic: c.topic, Value: []byte(c.data)})
		if !strings.Contains(got, c.want) {
			t.Errorf("%x: %s, want %s", c.data, got, c.want)
		}
		if c.want[0] != '{' {
			continue
		}
		err := d.EncodeFor(t.Context(), c.topic, &records.Record{Value: []byte(got)})
		if !strings.Contains(fmt.Sprint(err), "fields that the schema lacks") {
			t.Errorf("%s is written without its unknown fields: %v", got, err)
		}
	}
}

func TestMistakeInProtoFileIsNamedWithItsPlace(t *testing.T) {
	const typo = "syntax = \"proto3\";\n\nmessage Stop { int32 minutes = 1 }"
	dir := writeFiles(t, map[string]string{
		"stop.proto":   typo,
		"trip.proto":   `syntax = "proto3"; import "stop.proto"; message Trip { Stop stop = 1; }`,
		"twice.proto":  `syntax = "proto3"; message Trip { int32 a = 1; int32 b = 1; }`,
		"future.proto": `edition = "2099"; message Trip {}`,
	})
	for name, want := range map[string]string{
		"stop.proto": "stop.proto:3:34", "trip.proto": "stop.proto:3:34", "twice.proto": "same tag", "future.proto": "edition",
	} {
		err := Verify(t.Context(), Format{Topic: "*", Schema: filepath.Join(dir, name)})
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %s", name, err, want)
		}
	}
	if _, err := protobuf.CompileProto(t.Context(), typo, nil); !strings.Contains(fmt.Sprint(err), "schema:3:34") {
		t.Errorf("in a registry: %v", err)
	}
}

// Python's parsers, upb and the pure one, read the same values from these bytes.
func TestUnusualVarintsAreReadAndKeepTheirBytes(t *testing.T) {
	const (
		schema = `syntax = "proto3"; enum E { A = 0; B = 1; UNSET = -1; }
			message M { optional %[1]s one = 1; repeated %[1]s list = 2; map<string, %[1]s> by = 3; optional string note = 4; }`
		inFive    = "\xff\xff\xff\xff\x0f"
		inTen     = "\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"
		paddedOne = "\x81\x80\x80\x80\x80\x80\x80\x80\x80\x00"
	)
	withLength := func(data string) string { return string(rune(len(data))) + data }
	for _, c := range []struct{ kind, varint, want string }{
		{"int32", inFive, "-1"},
		{"int32", "\x80\x80\x80\x80\x08", "-2147483648"},
		{"uint32", inTen, "4294967295"},
		{"sint32", inTen, "-2147483648"},
		{"E", inFive, `"UNSET"`},
		{"E", "\x80\x80\x80\x80\x08", "-2147483648"},
		{"bool", "\x02", "true"},
		{"bool", "\x80\x80\x80\x80\x10", "true"},
		{"bool", "\x80\x00", "false"},
		{"int32", paddedOne, "1"},
		{"uint32", paddedOne, "1"},
		{"sint32", paddedOne, "-1"},
		{"int64", paddedOne, "1"},
		{"uint64", paddedOne, "1"},
		{"sint64", paddedOne, "-1"},
		{"E", paddedOne, `"B"`},
	} {
		dir := writeFiles(t, map[string]string{"m.proto": fmt.Sprintf(schema, c.kind)})
		d := decoderOf(t, "", Format{Topic: "*", Schema: filepath.Join(dir, "m.proto")})
		lists := "\x10" + c.varint + "\x12" + withLength(c.varint) + "\x1a" + withLength("\x0a\x01k\x10"+c.varint)
		want := fmt.Sprintf(`{"by":{"k":%[1]s},"list":[%[1]s,%[1]s],"one":%[1]s}`, c.want)

		// In the second value, a field overwrites another one.
		for _, data := range []string{"\x08" + c.varint + lists, "\x08\x00\x08" + c.varint + lists} {
			r := records.Record{Value: []byte(data)}
			d.Decode(t.Context(), &r)
			if string(r.ValueAs.JSON) != want {
				t.Fatalf("%s %x: got %s %s, want %s", c.kind, data, r.ValueAs.JSON, r.ValueAs.Problem, want)
			}
			if err := d.Encode(t.Context(), &r); err != nil || string(r.Value) != data {
				t.Errorf("%s %x is sent again as %x, %v", c.kind, data, r.Value, err)
			}

			edited := strings.Replace(want, `"one"`, `"note":"new","one"`, 1)
			r.ValueAs.JSON = []byte(edited)
			if err := d.Encode(t.Context(), &r); err != nil || shown(t, d, &r) != edited {
				t.Errorf("%s %x is edited to %s, %v, want %s", c.kind, data, r.ValueAs.JSON, err, edited)
			}
		}
	}
}

func protobufOf(t *testing.T, schema string) protobuf.ProtobufCodec {
	t.Helper()
	codec, err := protobuf.NewProtobufCodec(t.Context(), schema, nil)
	if err != nil {
		t.Fatal(err)
	}
	return codec
}

func TestHeaderNamesAnotherMessage(t *testing.T) {
	dir := writeFiles(t, map[string]string{"rail.proto": `syntax = "proto3";
		message Stop { int64 minutes = 1; int32 track = 2; } message Delay { int64 seconds = 1; } message Note { string text = 1; }`})
	d := decoderOf(t, "", Format{Topic: "*", Schema: filepath.Join(dir, "rail.proto"), Message: "Stop"})
	const (
		id      = "\x00\x00\x00\x00\x09"
		stop    = `{"minutes":4,"track":0}`
		refused = "!its header names the message Delay, not Stop"
	)
	for data, want := range map[string]string{
		id + "\x00\x08\x04":                     stop,
		id + "\x02\x02\x08\x04":                 refused,
		id + "\x02\x04\x0a\x01a":                "!its header names the message Note",
		id + "\x02\x04\x08\x04":                 stop, // it is no Note, so the registered order differs
		id + "\x02\x02\x08\x04\x10\x01":         `{"minutes":4,"track":1}`,
		id + "\x02\x0a\x08\x04":                 stop, // the file has fewer messages
		id + "\x07\x0a\x05Delay\x08\x04":        refused,
		"\x03\x00" + glueID(1) + "\x00\x08\x04": refused,
		"\x03\x00" + glueID(1) + "\x02\x08\x04": stop,
	} {
		checkValue(t, d, "rail", data, want)
	}
	r := records.Record{Value: []byte("\x08\x04"), Headers: []records.Header{{Key: "__value_schema_id", Value: []byte(id + "\x02\x02")}}}
	if got := shown(t, d, &r); !strings.HasPrefix(got, refused) {
		t.Errorf("with the index in a header of the record: %s", got)
	}
}

func TestPrintedLinesWithoutJSONBecomeNoRecords(t *testing.T) {
	dir := writeFiles(t, map[string]string{"a.proto": `syntax = "proto3"; message A { int32 n = 6; }`, "a.avsc": stopAvro})
	for _, file := range []string{"a.proto", "a.avsc"} {
		d := decoderOf(t, "", Format{Topic: "*", Schema: filepath.Join(dir, file)})
		for want, value := range map[string][]byte{"prints a tombstone": nil, "it is hex": []byte("\x0a\x01\x00")} {
			r := records.Record{Value: value}
			d.Decode(t.Context(), &r)
			line := records.Record{Value: append([]byte{}, r.ValueAs.Line(r.Value)...), ValueAs: records.Decoded{FromLine: true}}
			if err := d.Encode(t.Context(), &line); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%s, line %q: %v, want %s", file, line.Value, err, want)
			}
		}
	}
}

const nanBytes = "\x00\x00\x00\x00\x00\x00\xf8\x7f"

func TestNaNIsWrittenAsInJava(t *testing.T) {
	codec := protobufOf(t, `syntax = "proto3"; import "google/protobuf/any.proto";
		message M { double one = 1; repeated double list = 2; map<string, double> by = 3; google.protobuf.Any box = 4; }`)
	data, err := codec.Encode([]byte(`{"one":"NaN","list":["NaN"],"by":{"k":"NaN"},"box":{"@type":"x/M","one":"NaN"}}`), "")
	if strings.Count(string(data), nanBytes) != 4 {
		t.Errorf("Protobuf: %x, %v", data, err)
	}
	double, err := avro.NewAvroCodec(`"double"`, nil)
	if err != nil {
		t.Fatal(err)
	}
	if data, err := double.Encode([]byte(`"NaN"`), ""); string(data) != nanBytes {
		t.Errorf("Avro: %x, %v", data, err)
	}
}
