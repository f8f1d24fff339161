package schemas

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/jsonschema"
)

const (
	counted = `{"type":"record","name":"Counted","fields":[{"name":"n","type":"int"}]}`
	orders  = `syntax = "proto3"; package shop; message Key { string id = 1; } message Order { int32 n = 1; }`
	strict  = `{"type":"object","properties":{"n":{"type":"integer"}},"required":["n"]}`
)

func startRegistry(t *testing.T) (*Decoder, *sr.Client) {
	t.Helper()
	fake := srfake.New()
	t.Cleanup(fake.Close)
	client, err := sr.NewClient(sr.URLs(fake.URL()))
	if err != nil {
		t.Fatal(err)
	}
	return decoderOf(t, fake.URL()), client
}

func decoded(t *testing.T, d *Decoder, all ...records.Record) []records.Record {
	for i := range all {
		all[i].Topic = "t"
		d.Decode(t.Context(), &all[i])
	}
	return all
}

func TestANewRecordIsFramedLikeTheLatestOnes(t *testing.T) {
	d, client := startRegistry(t)
	id := register(t, client, "t-value", orders, sr.TypeProtobuf)
	inHeader := []records.Header{{Key: "__value_schema_id", Value: written(id, []int{1}, "")}}
	for name, c := range map[string]struct {
		latest []records.Record
		want   records.Record
	}{
		"no record": {nil, records.Record{Value: written(id, []int{1}, "\x08\x07")}},
		"in a header": {
			decoded(t, d, records.Record{Value: []byte("\x08\x01"), Headers: inHeader}),
			records.Record{Value: []byte("\x08\x07"), Headers: inHeader},
		},
	} {
		latest := append(c.latest, decoded(t, d, records.Record{Value: []byte("a mistake")}, records.Record{})...)
		subjects := Subjects{Value: SubjectRef{"t-value", "Order"}}
		w, err := d.NewWriter(t.Context(), "t", subjects, fixed(latest), func(text string) { t.Error(text) })
		r := records.Record{Value: []byte(`{"n":7}`)}
		if err == nil {
			err = w.Encode(t.Context(), &r)
		}
		if err != nil || !reflect.DeepEqual(r, c.want) {
			t.Errorf("%s: got %q with %q, %v; want %q with %q", name, r.Value, r.Headers, err, c.want.Value, c.want.Headers)
		}
	}
}

func TestTheFirstMessageIsNoSilentChoice(t *testing.T) {
	d, client := startRegistry(t)
	id := register(t, client, "t-value", orders, sr.TypeProtobuf)
	var warnings []string
	w, err := d.NewWriter(t.Context(), "t", Subjects{}, fixed(nil), func(text string) { warnings = append(warnings, text) })
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		r := records.Record{ValueAs: records.Encoded([]byte(`{"id":"a"}`), "t-value")}
		if err := w.Encode(t.Context(), &r); err != nil || !bytes.Equal(r.Value, written(id, []int{0}, "\x0a\x01a")) {
			t.Errorf("got %q, %v", r.Value, err)
		}
	}
	if len(warnings) != 1 || !strings.Contains(warnings[0], "choose shop.Order with --message") {
		t.Errorf("got the warnings %q", warnings)
	}
}

func TestTheOfferFollowsTheRecordsAndTheSubject(t *testing.T) {
	d, client := startRegistry(t)
	proto := register(t, client, "t-value", orders, sr.TypeProtobuf)
	other := register(t, client, "Counted", counted, sr.TypeAvro)
	for _, c := range []struct {
		topic string
		value []byte
		want  SubjectRef
	}{
		{"t", nil, SubjectRef{"t-value v1", "shop.Key"}},
		{"t", []byte("plain"), SubjectRef{"t-value v1", "shop.Key"}},
		{"t", written(proto, []int{1}, ""), SubjectRef{"t-value v1", "shop.Order"}},
		{"t", written(other, nil, "\x02"), SubjectRef{Name: "Counted v1"}},
		{"plain", []byte("plain"), SubjectRef{}},
	} {
		offers := d.Offers(t.Context(), c.topic, decoded(t, d, records.Record{Value: c.value}), nil)
		var got SubjectRef
		if offers.Value.Templates != nil {
			got = offers.Value.Templates[offers.Value.Preferred].Subject
		}
		if got != c.want || offers.Value.Unknown != nil || offers.Key.Templates != nil || offers.Key.Unknown != nil {
			t.Errorf("%s with %q: got %+v, want %+v; %+v", c.topic, c.value, got, c.want, offers)
		}
	}
}

func TestAKeyThatIsAddedToARecordGetsItsSubject(t *testing.T) {
	d, client := startRegistry(t)
	register(t, client, "t-key", `"string"`, sr.TypeAvro)
	if got := d.OffersLike(t.Context(), records.Record{Topic: "t", Value: []byte("v")}).Key; len(got.Templates) != 1 {
		t.Errorf("got %+v, want t-key", got)
	}
}

func TestASchemaThatCannotBeReadIsNotAbsent(t *testing.T) {
	broken := httptest.NewServer(answer(http.StatusInternalServerError, ""))
	defer broken.Close()
	for name, c := range map[string]struct {
		registry  string
		value     []byte
		isUnknown bool
	}{
		"an id without a registry":         {"", written(7, nil, "x"), true},
		"an empty topic, a broken one":     {broken.URL, nil, true},
		"plain records, a broken one":      {broken.URL, []byte("plain"), false},
		"plain records without any":        {"", []byte("plain"), false},
		"an id, and a registry that fails": {broken.URL, written(7, nil, "x"), true},
	} {
		d := decoderOf(t, c.registry)
		got := d.Offers(t.Context(), "t", decoded(t, d, records.Record{Value: c.value}), nil).Value
		if (got.Unknown != nil) != c.isUnknown {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestOnlyNewJSONIsValidated(t *testing.T) {
	d, client := startRegistry(t)
	invalid := written(register(t, client, "t-value", strict, sr.TypeJSON), nil, `{"n":"many"}`)
	dumped := decoded(t, d, records.Record{Value: invalid})[0]
	encode := func(r records.Record, text string, skips bool) error {
		r.ValueAs.JSON, r.ValueAs.SkipsValidation = []byte(text), skips
		return d.Encode(t.Context(), &r)
	}

	unedited, corrected := encode(dumped, `{"n": "many"}`, false), encode(dumped, `{"n":1}`, false)
	if err := errors.Join(unedited, corrected, encode(dumped, `{}`, true)); err != nil {
		t.Error(err)
	}
	if _, isInvalid := errors.AsType[InvalidError](encode(dumped, `{"n":"more"}`, false)); !isInvalid {
		t.Error("an invalid edit is written")
	}
}

func TestAJSONSchemaReadsNoURLAndNoFile(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	defer server.Close()
	file := "file://" + writeFiles(t, map[string]string{"strict.json": strict}) + "/strict.json"
	for _, schema := range []string{`{"$ref":"` + server.URL + `/a.json"}`, `{"$ref":"` + file + `"}`, `{"$schema":"` + server.URL + `"}`} {
		if err := unchecked(jsonschema.NewJSONCodec(schema, nil)); err == nil || requests.Load() > 0 {
			t.Errorf("%s: got %v after %d requests", schema, err, requests.Load())
		}
	}

	for _, name := range []string{"parts/strict.json", server.URL + "/parts/strict.json"} {
		c := jsonschema.NewJSONCodec(`{"$id":"`+server.URL+`/order.json","allOf":[{"$ref":"parts/strict.json"}]}`,
			[]codecs.Reference{{Name: name, Text: strict}})
		if err := validate(c, []byte(`{}`)); err == nil || requests.Load() > 0 {
			t.Errorf("the reference %s: got %v, %v after %d requests", name, err, unchecked(c), requests.Load())
		}
	}
}

func TestAJSONSchemaCannotTakeForever(t *testing.T) {
	definitions := `"d0":{}`
	for i := 1; i < 60; i++ {
		definitions += fmt.Sprintf(`,"d%d":{"allOf":[{"$ref":"#/definitions/d%d"},{"$ref":"#/definitions/d%[2]d"}]}`, i, i-1)
	}
	if unchecked(jsonschema.NewJSONCodec(`{"definitions":{`+definitions+`},"properties":{"a":{"$ref":"#/definitions/d59"}}}`, nil)) == nil {
		t.Error("a schema with 2^59 steps would be used")
	}
}

func TestANewRecordGetsTheIdOfApicurio(t *testing.T) {
	subject := func(schema string) string {
		return fmt.Sprintf(`{"subject":"t-value","version":1,"id":4,"schema":%q}`, schema)
	}
	pages := map[string]string{
		"/apis/registry/v3/ids/globalIds/9":                 counted,
		"/apis/ccompat/v7/subjects/t-value/versions/latest": subject(counted),
		"/apis/ccompat/v7/subjects/other/versions/latest":   subject(`"int"`),
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if pages[r.URL.Path] == "" {
			w.WriteHeader(http.StatusNotFound)
		}
		_, _ = io.WriteString(w, pages[r.URL.Path])
	}))
	defer server.Close()
	d := decoderOf(t, server.URL+"/apis/ccompat/v7")
	const id = "\x00\x00\x00\x00\x00\x00\x00\x09"

	for prefix, headers := range map[string][]records.Header{"\x00" + id: nil, "": {{Key: "apicurio.value.globalId", Value: []byte(id)}}} {
		latest := decoded(t, d, records.Record{Value: []byte(prefix + "\x02"), Headers: headers})
		w, err := d.NewWriter(t.Context(), "t", Subjects{Value: SubjectRef{Name: "t-value"}}, fixed(latest), nil)
		if err != nil {
			t.Fatal(err)
		}
		offered := d.Offers(t.Context(), "t", latest, nil).Value.Templates[0]
		bySubject := records.Record{Value: []byte(`{"n":7}`)}
		byOffer := records.Record{Value: offered.Data, Headers: offered.Headers, ValueAs: records.Encoded([]byte(`{"n":7}`), offered.Name)}
		for _, r := range []records.Record{bySubject, byOffer} {
			if err := w.Encode(t.Context(), &r); err != nil || string(r.Value) != prefix+"\x0e" || !reflect.DeepEqual(r.Headers, headers) {
				t.Errorf("after %q: got %q with %q, %v", prefix, r.Value, r.Headers, err)
			}
		}
		e, err := offered.Encoding(t.Context(), []byte(`{"n":7}`), []byte(prefix+"\x0e"))
		if err != nil || e == nil || string(e.Prefix) != prefix {
			t.Errorf("after %q: the encoding for another process is %+v, %v", prefix, e, err)
		}
		if _, err := d.NewWriter(t.Context(), "t", Subjects{Value: SubjectRef{Name: "other"}}, fixed(latest), nil); err == nil {
			t.Errorf("after %q: another schema would get the same id", prefix)
		}
	}
}

func TestACopyOnlyRefusesAnEditThatBreaksAValidValue(t *testing.T) {
	d, client := startRegistry(t)
	id := register(t, client, "t-value", strict, sr.TypeJSON)
	warnings := 0
	edit := func(encode func(context.Context, *records.Record) error, before string) error {
		r := decoded(t, d, records.Record{Value: written(id, nil, before)})[0]
		r.ValueAs.JSON = []byte(`{"n":"more"}`)
		return encode(t.Context(), &r)
	}

	encode := d.EditEncoder(false, func(string) { warnings++ })
	err := errors.Join(edit(encode, `{}`), edit(encode, `{"n":"many"}`), edit(d.EditEncoder(true, nil), `{"n":1}`))
	if err != nil || warnings != 1 {
		t.Errorf("got %v and %d warnings, want only one warning", err, warnings)
	}
	if err := edit(encode, `{"n":1}`); err == nil || !strings.Contains(err.Error(), "--skip-validation") {
		t.Errorf("got %v, want a refusal with the flag", err)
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
		c, err := avro.NewAvroCodec(tt.schema, nil)
		if err != nil {
			t.Fatal(err)
		}
		warns := false
		(&Decoder{Warn: func(string) { warns = true }}).warnOfBytes(c, []byte(tt.text))
		if got, err := c.Encode([]byte(tt.text), ""); string(got) != tt.want || warns != tt.warns {
			t.Errorf("got %x, %v, a warning: %v; want %+v", got, err, warns, tt)
		}
	}
}

func TestAWriterKnowsWhetherItChangesValues(t *testing.T) {
	d, client := startRegistry(t)
	register(t, client, "t-value", counted, sr.TypeAvro)
	file := filepath.Join(writeFiles(t, map[string]string{"counted.avsc": counted}), "counted.avsc")
	for name, c := range map[string]struct {
		d              *Decoder
		topic, subject string
		want           bool
	}{
		"a plain topic":       {d, "plain", "", false},
		"a named subject":     {d, "plain", "t-value", true},
		"the topic's subject": {d, "t", "", true},
		"no subject":          {d, "t", NoSubject, false},
		"a file":              {decoderOf(t, "", Format{Topic: "t", Schema: file}), "t", "", true},
		"Glue":                {decoderOf(t, "", Format{Topic: "t", Schema: "glue"}), "t", "", true},
	} {
		subjects := Subjects{Value: SubjectRef{Name: c.subject}}
		w, err := c.d.NewWriter(t.Context(), c.topic, subjects, fixed(nil), func(string) {})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		w.Imitate(t.Context(), false)
		if _, got := w.Encodes(); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestAMisspelledSubjectGetsACorrection(t *testing.T) {
	d, client := startRegistry(t)
	register(t, client, "orders-value", counted, sr.TypeAvro)
	for _, subjects := range []Subjects{{Key: SubjectRef{Name: "order-value"}}, {Value: SubjectRef{Name: "order-value"}}} {
		_, err := d.NewWriter(t.Context(), "t", subjects, fixed(nil), func(string) {})
		if !subjects.HasName() || !strings.HasSuffix(fmt.Sprint(err), "did you mean orders-value?") {
			t.Errorf("%+v has a name: %t; got %v, want a correction", subjects, subjects.HasName(), err)
		}
	}
}

func TestWarningsAreOptionalAndGivenOnce(t *testing.T) {
	ambiguous, err := avro.NewAvroCodec(`"bytes"`, nil)
	if err != nil {
		t.Fatal(err)
	}
	d, count := decoderOf(t, ""), 0
	unchecked := jsonschema.NewJSONCodec(`{"$ref":"gone.json"}`, nil)
	for _, d.Warn = range []func(string){nil, func(string) { count++ }} {
		for _, c := range []codecs.Codec{unchecked, ambiguous, unchecked, ambiguous} {
			d.warnOfBytes(c, []byte(`"é"`))
			d.warnUnchecked("t-value", c)
		}
	}
	if count != 2 {
		t.Errorf("got %d warnings, want one for each schema", count)
	}
}

func TestTheFrameOfApicurioHasOneMessageAndNoIndex(t *testing.T) {
	file := protobufOf(t, orders)
	s := &schema{source: orders, Codec: file}
	l, err := messageLayout("t-value", file, "Order")
	if err != nil {
		t.Fatal(err)
	}
	l.registered = s
	for message, want := range map[string]bool{"shop.Order": true, "shop.Key": false, "shop.Gone": false} {
		if got := l.isFor(s, message); got != want {
			t.Errorf("%s: got %t, want %t", message, got, want)
		}
	}

	var r records.Record
	err = frame{isApicurio: true, prefix: []byte("id")}.wrap(valueOf(&r), s, []byte("\x02\x02\x08\x07"))
	if want := "id\x08\x07"; err != nil || string(r.Value) != want {
		t.Errorf("got %q and %v, want %q", r.Value, err, want)
	}
}

func TestAPrefixIsFoundInAnyOrderOfEntries(t *testing.T) {
	template := Template{encoding: &Encoding{Schema: `{"type":"map","values":"int"}`}}
	for entries, want := range map[string]bool{"\x04\x02b\x04\x02a\x02\x00": true, "\x04\x02b\x06\x02a\x02\x00": false} {
		e, err := template.Encoding(t.Context(), []byte(`{"a":1,"b":2}`), []byte("id"+entries))
		if got := e != nil && string(e.Prefix) == "id"; got != want || err != nil {
			t.Errorf("%q: got %+v and %v, want the prefix: %t", entries, e, err, want)
		}
	}
}
