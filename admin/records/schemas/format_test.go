package schemas

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/protobuf"
	"kdrill/admin/security"
)

const (
	orderProto = "\ufeffsyntax = \"proto3\";\r\npackage shop; import \"price.proto\"; message Other {} message Order { Price price = 1; }"
	priceProto = `syntax = "proto3"; package shop; message Price { int64 cents = 1; }`
	orderAvro  = `{"type":"record","name":"Order","fields":[{"name":"cents","type":"long"}]}`
	sevenCents = "\x0a\x02\x08\x07"
)

func decoderOf(t *testing.T, registry string, formats ...Format) *Decoder {
	t.Helper()
	d, err := New(security.Server{URL: registry})
	if err != nil {
		t.Fatal(err)
	}
	d.Use(formats...)
	t.Cleanup(d.Close)
	return d
}

// shown returns the JSON of a value, or its problem after an exclamation mark.
func shown(t *testing.T, d *Decoder, r *records.Record) string {
	if d.Decode(t.Context(), r); r.ValueAs.Problem != "" {
		return "!" + r.ValueAs.Problem + string(r.ValueAs.JSON)
	}
	return string(r.ValueAs.JSON)
}

func TestValuesWithoutRegistry(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"order.proto": orderProto, "price.proto": priceProto, "order.avsc": orderAvro} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	ambiguous := Format{Topic: "*", Schema: filepath.Join(dir, "order.proto")}
	if err := Verify(t.Context(), ambiguous); !strings.Contains(fmt.Sprint(err), "choose one of shop.Other, shop.Order") {
		t.Errorf("one of two messages: %v", err)
	}
	d := decoderOf(t, "",
		Format{Topic: "orders.raw", Schema: NoFormat}, Format{Topic: "orders.*", Schema: filepath.Join(dir, "order.proto"), Message: "Order"},
		Format{Topic: "avro", Schema: filepath.Join(dir, "order.avsc")}, Format{Topic: "numbers", Schema: ByNumbers}, Format{Topic: "gone", Schema: "gone.avsc"},
		Format{Topic: "own", Decoder: `n=0; while read line; do n=$((n+1)); case $line in *'"value":"eA=="'*) echo "{\"n\": $n}";; *) echo no x;; esac; done`},
		Format{Topic: "crash", Decoder: "echo boom >&2"})
	for _, c := range []struct{ topic, data, want, edit, edited string }{
		{"orders.eu", sevenCents, `{"price":{"cents":7}}`, `{"price":{"cents":8}}`, "\x0a\x02\x08\x08"},
		{"orders.eu", "\x00\x00\x00\x00\x09\x02\x02" + sevenCents, `{"price":{"cents":7}}`, `{}`, "\x00\x00\x00\x00\x09\x02\x02"},
		{"orders.eu", "\x08\x07", "!it does not fit order.proto, Protobuf shop.Order", "", ""},
		{"orders.eu", "\x0a\x02\x10\x07", `{"price":{"@unknown":{"2":7},"cents":0}}`, `{}`, "!JSON cannot express"},
		{"orders.raw", sevenCents, "", "", ""},
		{"avro", "\x0e", `{"cents":7}`, `{"euros":1}`, "!it does not fit order.avsc"},
		{"avro", "\x0e\x00", "!it does not fit", "", ""},
		{"numbers", sevenCents + "\x12\x02hi\x12\x01\xff", `{"1":{"1":7},"2":["hi","0xff"]}`, `{}`, "!can only read"},
		{"numbers", "hello, world", "!it does not fit", "", ""},
		{"gone", "x", "!open gone.avsc", "", ""},
		{"own", "x", `{"n":1}`, "", ""},
		{"own", "y", "!the decoder reports: no x", "", ""},
		{"own", "x", `{"n":3}`, "", ""}, // the same process
		{"crash", "x", "!the decoder has ended (boom)", "", ""},
	} {
		r := records.Record{Topic: c.topic, Value: []byte(c.data)}
		if got := shown(t, d, &r); got != c.want && !(strings.HasPrefix(c.want, "!") && strings.HasPrefix(got, c.want)) {
			t.Errorf("%s %x: %s, want %s", c.topic, c.data, got, c.want)
		}
		if c.edit != "" {
			r.ValueAs.JSON = []byte(c.edit)
			err := d.Encode(t.Context(), &r)
			if problem, fails := strings.CutPrefix(c.edited, "!"); fails && !strings.Contains(fmt.Sprint(err), problem) || !fails && string(r.Value) != c.edited {
				t.Errorf("%s %s: wrote %x, %v", c.topic, c.edit, r.Value, err)
			}
		}
	}
	r := records.Record{Value: []byte(`{"cents":7}`)}
	if err := d.EncodeFor(t.Context(), "avro", &r); err != nil || string(r.Value) != "\x0e" {
		t.Errorf("a line of JSON: %x, %v", r.Value, err)
	}
}

func TestIdsOfApicurio(t *testing.T) {
	for _, api := range []struct{ version, content string }{{"v3", "/content"}, {"v2", ""}} {
		own := "/apis/registry/" + api.version
		pages := map[string]string{
			own + "/ids/globalIds/1":                                         orderAvro,
			own + "/ids/contentIds/1":                                        strings.Replace(orderAvro, "cents", "euros", 1),
			own + "/ids/contentIds/2":                                        orderAvro,
			own + "/ids/globalIds/3":                                         orderProto[3:],
			own + "/ids/globalIds/3/references":                              `[{"artifactId":"price","version":"1","name":"price.proto"}]`,
			own + "/groups/default/artifacts/price/versions/1" + api.content: priceProto,
			"/apis/ccompat/v7/schemas/ids/4":                                 fmt.Sprintf(`{"schemaType":"PROTOBUF","schema":%q}`, priceProto),
		}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if pages[r.URL.Path] == "" {
				w.WriteHeader(http.StatusNotFound)
			}
			_, _ = io.WriteString(w, pages[r.URL.Path])
		}))
		defer server.Close()
		d := decoderOf(t, server.URL+"/apis/ccompat/v7")
		long := func(id byte) string { return "\x00\x00\x00\x00\x00\x00\x00" + string(id) }
		for _, c := range []struct {
			headers    []string
			data, want string
		}{
			{[]string{"globalId", long(1)}, "\x0e", `{"cents":7}`},
			{[]string{"contentId", long(1)}, "\x0e", `{"euros":7}`},
			{[]string{"globalId", long(1), "encoding", "JSON"}, `{"cents":7}`, `{"cents":7}`},
			{[]string{"globalId", long(3), "msgType", "com.shop.Orders$Order"}, sevenCents, `{"price":{"cents":7}}`},
			{[]string{"globalId", long(9)}, "\x0e", "!the registry does not have globalId 9"},
			{nil, "\x00" + long(2) + "\x0e", `{"cents":7}`},
			{nil, "\x00" + long(1) + "\x0e", "!1 is both a global id and a content id"},
			{nil, "\x00" + long(3) + "\x07\x0a\x05Order" + sevenCents, `{"price":{"cents":7}}`},
			{nil, "\x00\x00\x00\x00\x04\x07\x0a\x05Price\x08\x07", `{"cents":7}`},
		} {
			r := records.Record{Topic: "orders", Value: []byte(c.data)}
			for i := 0; i < len(c.headers); i += 2 {
				r.Headers = append(r.Headers, records.Header{Key: "apicurio.value." + c.headers[i], Value: []byte(c.headers[i+1])})
			}
			if got := shown(t, d, &r); !strings.HasPrefix(got, c.want) {
				t.Errorf("%s: %q %x: %s, want %s", api.version, c.headers, c.data, got, c.want)
			} else if c.want[0] != '!' { // an edit keeps the id
				r.ValueAs.JSON = []byte(strings.Replace(got, "7", "8", 1))
				if err := d.Encode(t.Context(), &r); err != nil || len(r.Value) != len(c.data) || shown(t, d, &r) != strings.Replace(got, "7", "8", 1) {
					t.Errorf("%s: %x was edited to %x, %v", api.version, c.data, r.Value, err)
				}
			}
		}
	}
}

func FuzzProtobufByNumbers(f *testing.F) {
	f.Add([]byte(sevenCents + "\x12\x02hi"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if text, _, err := (protobuf.NumbersCodec{}).Decode(data); err == nil && !equal(text, text) {
			t.Errorf("%x is shown as %s, which is not JSON", data, text)
		}
	})
}

func TestAvroTypesInOtherFiles(t *testing.T) {
	recordOf := func(name, fieldType string) string {
		return `{"type":"record","name":"` + name + `","fields":[{"name":"a","type":` + fieldType + `}]}`
	}
	dir := writeFiles(t, map[string]string{
		"avro/trips/trip.avsc": `{"type":"record","name":"rail.Trip",
			"fields":[{"name":"from","type":"Stop"},{"name":"to","type":"rail.Stop"}]}`,
		"avro/trips/stop.avsc":     "// ours\n" + recordOf("rail.Stop", `["null","Trip",{"type":"array","items":"geo.Zone"}]`),
		"avro/common/types.avsc":   `[{"type":"enum","name":"Zone","namespace":"geo","symbols":["A","B"]}]`,
		"avro/trips/broken.avsc":   "{",
		"avro/trips/missing.avsc":  recordOf("Lost", `"Nowhere"`),
		"avro/trips/conflict.avsc": recordOf("Fare", `"Price"`),
		"avro/trips/price1.avsc":   recordOf("Price", `"int"`),
		"avro/trips/price2.avsc":   recordOf("Price", `"string"`),
	})
	for name, want := range map[string]string{
		"trip.avsc":     `{"from":{"a":["B"]},"to":{"a":null}}`,
		"missing.avsc":  "the type Nowhere is not defined",
		"conflict.avsc": "the type Price differs in",
	} {
		d := decoderOf(t, "", Format{Topic: "*", Schema: filepath.Join(dir, "avro/trips", name)})
		if got := shown(t, d, &records.Record{Value: []byte("\x04\x02\x02\x00\x00")}); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}
