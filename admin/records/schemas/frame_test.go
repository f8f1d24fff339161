package schemas

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	library "github.com/twmb/avro"
	"github.com/twmb/avro/ocf"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/security"
)

const (
	stopAvro  = `{"type":"record","name":"Stop","fields":[{"name":"minutes","type":"long"}]}`
	stopProto = `syntax = "proto3"; message Stop { int64 minutes = 1; } message Bus { map<string, string> tags = 1; }`
	stopJSON  = `{"minutes":4}`
)

func glueID(n byte) string {
	return "\x11\x11\x11\x11\x22\x22\x43\x33\x84\x44\x55\x55\x55\x55\x55" + string(n)
}

func zlibOf(data string) string {
	var packed bytes.Buffer
	writer := zlib.NewWriter(&packed)
	_, _ = writer.Write([]byte(data))
	writer.Close()
	return packed.String()
}

// containerOf returns a file from the library's writer, with a block for each object.
func containerOf(t testing.TB, codec ocf.Codec, minutes ...int) string {
	var file bytes.Buffer
	writer, err := ocf.NewWriter(&file, library.MustParse(stopAvro), ocf.WithCodec(codec), ocf.WithBlockCount(1))
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range minutes {
		if err := writer.Encode(map[string]any{"minutes": n}); err != nil {
			t.Fatal(err)
		}
	}
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

// rawContainer returns a file with one block.
func rawContainer(schema, compression string, count int64, block []byte) string {
	sync := strings.Repeat("s", avro.SyncBytes)
	file := []byte(avro.ContainerMagic + "\x04")
	for _, text := range []string{"avro.schema", schema, "avro.codec", compression} {
		file = appendAvroBytes(file, []byte(text))
	}
	file = binary.AppendVarint(append(file, "\x00"+sync...), count)
	return string(appendAvroBytes(file, block)) + sync
}

// checkValue compares the JSON of a value, or a part of its problem. An edit must keep the beginning of the value.
func checkValue(t *testing.T, d *Decoder, topic, data, want string) {
	t.Helper()
	r := records.Record{Topic: topic, Value: []byte(data)}
	got := shown(t, d, &r)
	if problem, fails := strings.CutPrefix(want, "!"); fails {
		if r.ValueAs.JSON != nil || !strings.Contains(got, problem) {
			t.Errorf("%s %.40x: %.200s, want %s", topic, data, got, want)
		}
		return
	}
	if got != want {
		t.Errorf("%s %.40x: %s, want %s", topic, data, got, want)
		return
	}
	edited := strings.Replace(got, "4", "6", 1)
	r.ValueAs.JSON = []byte(edited)
	err := d.Encode(t.Context(), &r)
	if err != nil || shown(t, d, &r) != edited || !bytes.HasPrefix(r.Value, []byte(data[:min(2, len(data))])) {
		t.Errorf("%s %x was edited to %x, %v", topic, data, r.Value, err)
	}
}

func TestHeadersBeforeValuesWithALocalSchema(t *testing.T) {
	dir := writeFiles(t, map[string]string{"stop.avsc": stopAvro, "stop.proto": stopProto})
	d := decoderOf(t, "",
		Format{Topic: "avro", Schema: filepath.Join(dir, "stop.avsc")},
		Format{Topic: "proto", Schema: filepath.Join(dir, "stop.proto"), Message: "Stop"})
	single, err := library.MustParse(stopAvro).AppendSingleObject(nil, map[string]any{"minutes": 4})
	if err != nil {
		t.Fatal(err)
	}
	const longID = "\x00\x00\x00\x00\x00\x00\x00\x01\x09"
	for _, c := range [][3]string{
		{"avro", string(single), stopJSON},
		{"avro", "\xc3\x01fingerpr\x08", "!its writer's schema has the fingerprint 66696e6765727072"},
		{"avro", longID + "\x08", stopJSON},
		{"proto", longID + "\x08\x04", stopJSON},
		{"proto", longID + "\x06\x0a\x04Stop\x08\x04", stopJSON},
		{"proto", "\x00\x00\x00\x00\x09\x06\x0a\x04Stop\x08\x04", stopJSON},
		{"avro", "\x03\x00" + glueID(1) + "\x08", stopJSON},
		{"avro", "\x03\x05" + glueID(1) + zlibOf("\x08"), stopJSON},
		{"proto", "\x03\x05" + glueID(1) + zlibOf("\x02\x08\x04"), stopJSON},
		{"avro", "\x03\x05" + glueID(1) + zlibOf(strings.Repeat("\x00", avro.MostUnpacked+1)), "!it unpacks to more than 8 MB"},
		{"other", "\x03\x00" + glueID(1) + "\x08", "!if 11111111-2222-4333-8444-555555555501 is the id of a schema in AWS Glue"},
		{"avro", containerOf(t, nil, 4), stopJSON},
	} {
		checkValue(t, d, c[0], c[1], c[2])
	}
}

func TestContainerFilesNeedNoSchema(t *testing.T) {
	d := decoderOf(t, "", Format{Topic: "raw", Schema: NoFormat})
	for _, codec := range []ocf.Codec{nil, ocf.DeflateCodec(1), ocf.SnappyCodec(), ocf.MustZstdCodec(nil, nil)} {
		checkValue(t, d, "files", containerOf(t, codec, 4), stopJSON)
	}
	bomb, err := ocf.DeflateCodec(1).Compress(make([]byte, avro.MostUnpacked+1))
	if err != nil {
		t.Fatal(err)
	}
	doubling := `"null"`
	for level := range 60 { // a value of 2^60 nulls takes no bytes
		second := fmt.Sprintf(`"L%d"`, level-1)
		if level == 0 {
			second = doubling
		}
		const pair = `{"type":"record","name":"L%d","fields":[{"name":"a","type":%s},{"name":"b","type":%s}]}`
		doubling = fmt.Sprintf(pair, level, doubling, second)
	}
	whole := containerOf(t, nil, 4)
	for data, want := range map[string]string{
		containerOf(t, nil, 4, 5):                 `[{"minutes":4},{"minutes":5}]`,
		containerOf(t, nil):                       `[]`,
		whole[:len(whole)-1]:                      "!damaged",
		containerOf(t, nil, make([]int, 1001)...): "!more than 1000 blocks",

		whole[:20]: "!damaged",

		rawContainer(stopAvro, "null", 1, []byte{8, 8}): "!damaged",
		rawContainer(stopAvro, "xz", 1, nil):            `!cannot read its compression "xz"`,
		rawContainer("{", "null", 1, nil):               "!the schema of its Avro container file",
		rawContainer(`"long"`, "deflate", 1, bomb):      "!it unpacks to more than 8 MB",
		rawContainer(`"null"`, "null", 30_000_000, nil): "!it would need more than 32 MB",
		rawContainer(doubling, "null", 1, nil):          "!it would need more than 32 MB",
	} {
		checkValue(t, d, "files", data, want)
	}
	if got := shown(t, d, &records.Record{Topic: "raw", Value: []byte(whole)}); got != "" {
		t.Errorf("with the schema none: %s", got)
	}
}

func TestKeysWithALocalSchema(t *testing.T) {
	dir := writeFiles(t, map[string]string{"stop.avsc": stopAvro, "stop.proto": stopProto})
	d := decoderOf(t, "",
		Format{Topic: "*", KeySchema: filepath.Join(dir, "stop.proto"), KeyMessage: "Stop"},
		Format{Topic: "stops", Schema: filepath.Join(dir, "stop.avsc")})
	r := records.Record{Topic: "stops", Key: []byte(stopJSON), Value: []byte(stopJSON)}
	if err := d.Encode(t.Context(), &r); err != nil || string(r.Key) != "\x08\x04" || string(r.Value) != "\x08" {
		t.Fatalf("%x, %x, %v", r.Key, r.Value, err)
	}
	if shown(t, d, &r) != stopJSON || string(r.KeyAs.JSON) != stopJSON {
		t.Errorf("%+v, %+v", r.KeyAs, r.ValueAs)
	}
	if err := d.Encode(t.Context(), &records.Record{Topic: "other", Value: []byte("no key")}); err != nil {
		t.Error(err)
	}
}

// startGlue starts a server that stands in for Glue, and returns the number of its requests.
func startGlue(t *testing.T) *atomic.Int32 {
	versions := map[string][2]string{
		"01": {"AVRO", stopAvro}, "02": {"PROTOBUF", stopProto}, "03": {"JSON", "{}"}, "04": {"AVRO", `"bytes"`},
	}
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		var request struct{ SchemaVersionID string }
		_ = json.NewDecoder(r.Body).Decode(&request)
		version, known := versions[strings.TrimPrefix(request.SchemaVersionID, "11111111-2222-4333-8444-5555555555")]
		signed := strings.Contains(r.Header.Get("Authorization"), "/eu-north-1/glue/aws4_request")
		switch {
		case r.URL.Path != "/":
			http.NotFound(w, r)
		case !signed || r.Header.Get("X-Amz-Target") != "AWSGlue.GetSchemaVersion":
			http.Error(w, `{"__type":"InvalidSignatureException","message":"wrong region"}`, http.StatusBadRequest)
		case !known:
			http.Error(w, `{"__type":"EntityNotFoundException","Message":"no such version"}`, http.StatusBadRequest)
		default:
			const response = `{"DataFormat":%q,"SchemaDefinition":%q,
				"SchemaArn":"arn:aws:glue:eu-north-1:1:schema/rail/stops","VersionNumber":2}`
			fmt.Fprintf(w, response, version[0], version[1])
		}
	}))
	t.Cleanup(server.Close)
	missing := filepath.Join(t.TempDir(), "missing")
	for name, value := range map[string]string{
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_ENDPOINT_URL": server.URL + "/other", "AWS_ENDPOINT_URL_GLUE": server.URL,
		"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_CONFIG_FILE": missing, "AWS_SHARED_CREDENTIALS_FILE": missing,
		"AWS_PROFILE": "", "AWS_REGION": "", "AWS_DEFAULT_REGION": "",
	} {
		t.Setenv(name, value)
	}
	return &requests
}

func TestSchemasFromGlue(t *testing.T) {
	requests := startGlue(t)
	d := decoderOf(t, "",
		Format{Topic: "stops", Schema: "glue:eu-north-1"}, Format{Topic: "far", Schema: "glue:us-east-1"},
		Format{Topic: "nowhere", Schema: "glue"})
	for _, c := range []struct {
		topic, data, want string
		requests          int32
	}{
		{"unasked", "\x03\x00" + glueID(1) + "\x08", "!add --schema glue", 0},
		{"nowhere", "\x03\x00" + glueID(1) + "\x08", "!the region is not known", 0},
		{"stops", "\x03\x00" + glueID(1) + "\x08", stopJSON, 1},
		{"stops", "\x03\x05" + glueID(1) + zlibOf("\x08"), stopJSON, 0},
		{"stops", "\x03\x00" + glueID(2) + "\x02\x08\x04", stopJSON, 1}, // after Bus and Bus.TagsEntry
		{"stops", "\x03\x00" + glueID(2) + "\x03", "!has no message with the index 3", 0},
		{"stops", "\x03\x00" + glueID(9), "!EntityNotFoundException: no such version", 1},
		{"stops", "\x03\x00" + glueID(9), "!EntityNotFoundException", 0},
		{"stops", "\x03\x00" + glueID(3) + stopJSON, stopJSON, 1},
		{"stops", "\x03\x00" + glueID(4) + "\x04ab", `"ab"`, 1}, // unlike Confluent's, these bytes have a length
		{"far", "\x03\x00" + glueID(1), "!InvalidSignatureException: wrong region", 1},
		{"far", "\x03\x00" + glueID(2), "!InvalidSignatureException", 0},
	} {
		checkValue(t, d, c.topic, c.data, c.want)
		if sent := requests.Swap(0); sent != c.requests {
			t.Errorf("%s %x: %d requests, want %d", c.topic, c.data, sent, c.requests)
		}
	}
	r := records.Record{Topic: "stops", Key: []byte("\x03\x00" + glueID(1) + "\x08")}
	if d.Decode(t.Context(), &r); string(r.KeyAs.JSON) != stopJSON || r.KeyAs.Schema != "stops v2 in Glue, Avro" {
		t.Errorf("the key: %+v", r.KeyAs)
	}
	if err := d.EncodeFor(t.Context(), "stops", &records.Record{Value: []byte(stopJSON)}); err == nil {
		t.Error("a value is sent without Glue's header")
	}
}

func FuzzHeadersAndContainers(f *testing.F) {
	for _, data := range []string{
		containerOf(f, nil, 4, 5), containerOf(f, ocf.DeflateCodec(1), 4), containerOf(f, ocf.SnappyCodec(), 4),
		rawContainer(`["null",{"type":"map","values":{"type":"array","items":"bytes"}},"string"]`,
			"null", 1, []byte("\x02\x02\x02k\x00\x00")),
		"\x03\x05" + glueID(1) + zlibOf("\x02\x08\x04"), "\xc3\x01fingerpr\x08", "\x00\x00\x00\x00\x09\x06\x0a\x04Stop\x08\x04",
	} {
		f.Add([]byte(data))
	}
	dir := writeFiles(f, map[string]string{"stop.avsc": stopAvro, "all.proto": wellKnownProto})
	d, err := New(security.Server{})
	if err != nil {
		f.Fatal(err)
	}
	d.Use(Format{Topic: "avro", Schema: filepath.Join(dir, "stop.avsc")}, Format{Topic: "proto", Schema: filepath.Join(dir, "all.proto")})
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, topic := range []string{"avro", "proto", "other"} {
			r := records.Record{Topic: topic, Value: data}
			d.Decode(t.Context(), &r)
			if r.ValueAs.Typed != nil {
				r.ValueAs.Typed()
			}
			if r.ValueAs.JSON == nil {
				continue
			}
			if err := d.Encode(t.Context(), &r); err != nil || !bytes.Equal(r.Value, data) || !json.Valid(r.ValueAs.JSON) {
				t.Errorf("%s: %x is shown as %s, and written as %x, %v", topic, data, r.ValueAs.JSON, r.Value, err)
			}
		}
	})
}

func appendAvroBytes(to, data []byte) []byte {
	return append(binary.AppendVarint(to, int64(len(data))), data...)
}

func TestDataThatResemblesAnotherFrame(t *testing.T) {
	d, _ := startRegistry(t)
	url := d.registry.String()
	dir := writeFiles(t, map[string]string{"four.avsc": `{"type":"fixed","name":"Four","size":4}`, "int.avsc": `"int"`})
	with := func(registry, schema string) *Decoder {
		return decoderOf(t, registry, Format{Topic: "t", Schema: schema})
	}
	for name, c := range map[string]struct {
		d          *Decoder
		data, want string
	}{
		"the magic of a container": {with("", filepath.Join(dir, "four.avsc")), avro.ContainerMagic, `"0x4f626a01"`},
		"a long id and a registry": {with(url, filepath.Join(dir, "int.avsc")), "\x00" + string(longKey(7)) + "\x02", "1"},
		"an id and no message":     {with("", ByNumbers), string(written(7, []int{1}, "\x08\x01")), `{"1":1}`},
		"a container, no format":   {decoderOf(t, ""), rawContainer(`"int"`, "null", 1, []byte{8}), "4"},
	} {
		got := shown(t, c.d, &records.Record{Topic: "t", Value: []byte(c.data)})
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
	checkValue(t, with("", filepath.Join(dir, "gone.avsc")), "t", string(written(7, nil, "\x02")), "!gone.avsc")
	if err := Verify(t.Context(), Format{Topic: "t", Schema: filepath.Join(dir, "int.avsc"), Message: "M"}); err == nil {
		t.Error("a message is accepted for Avro")
	}
}

func TestCompressedValuesAreComparedByTheirContent(t *testing.T) {
	content, err := avro.NewAvroCodec(`["null","int"]`, nil)
	if err != nil {
		t.Fatal(err)
	}
	c := glueCodec{content: content, compressed: true}
	for other, want := range map[string]bool{zlibOf("\x02\x02"): true, zlibOf("\x02\x04"): false, "damaged": false} {
		if got := c.Same([]byte(zlibOf("\x02\x02")), []byte(other)); got != want {
			t.Errorf("%q: got %t, want %t", other, got, want)
		}
	}
}
