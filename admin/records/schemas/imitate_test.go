package schemas

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records"
)

func fixed(latest []records.Record) func() []records.Record {
	return func() []records.Record { return latest }
}

func TestNewKeysAndOffersFollowTheRecords(t *testing.T) {
	d, client := startRegistry(t)
	v1 := string(written(register(t, client, "t-key", `"int"`, sr.TypeAvro), nil, "\x02"))
	v2 := string(written(register(t, client, "t-key", `"long"`, sr.TypeAvro), nil, "\x02"))
	other := string(written(register(t, client, "shop.Counted", `"string"`, sr.TypeAvro), nil, "\x02a"))
	foreign := string(written(99, nil, "\x02"))
	const long, refusal = "\x00\x00\x00\x00\x00\x00\x03\xe9", "add --key-subject none"
	for name, tt := range map[string]struct{ existing, subject, typed, want, offer string }{
		"a long":                 {long, "", "1001", long, "Java long"},
		"an int":                 {long[4:], "", "1001", long[4:], "Java int"},
		"the bytes of a long":    {long, "", long, long, "Java long"},
		"text among longs":       {long, "", "abc", refusal, "Java long"},
		"text on purpose":        {long, NoSubject, "1001", "1001", "Java long"},
		"text among other bytes": {"\xca\xfe\x01", "", "0xcafe01", refusal, ""},
		"an older version":       {v1, "", "1", v1, "t-key v1, Avro"},
		"a named subject":        {v1, "t-key", "1", v1, "t-key v1, Avro"},
		"a named version":        {v1, "t-key v2", "1", v2, "t-key v1, Avro"},
		"encoded already":        {v1, "", v1, v1, "t-key v1, Avro"},
		"an unknown id":          {v1, "", foreign, foreign, "t-key v1, Avro"},
		"a misfit":               {v1, "", "abc", refusal, "t-key v1, Avro"},
		"another subject":        {other, "", "a", other, "shop.Counted v1, Avro"},
		"an unused subject":      {"7", "", "8", "8", ""},
		"no keys yet":            {"", "", "1", v2, "t-key v2, Avro"},
	} {
		existing := records.Record{Value: []byte("alive")}
		if tt.existing != "" {
			existing.Key = []byte(tt.existing)
		}
		latest := decoded(t, d, existing)
		w, err := d.NewWriter(t.Context(), "t", Subjects{Key: SubjectRef{Name: tt.subject}}, fixed(latest), func(string) {})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		w.Imitate(t.Context(), true)
		r := records.Record{Key: []byte(tt.typed), Value: []byte("new")}
		err = w.Encode(t.Context(), &r)
		if keys, _ := w.Encodes(); !keys && string(r.Key) != tt.typed {
			t.Errorf("%s: the writer changes keys, and denies it", name)
		}
		isRefused := tt.want == refusal && strings.HasSuffix(fmt.Sprint(err), refusal)
		if !isRefused && (err != nil || string(r.Key) != tt.want || string(r.Value) != "new") {
			t.Errorf("%s: got %q=%q, %v, want %q", name, r.Key, r.Value, err, tt.want)
		}

		got := ""
		if offer := d.Offers(t.Context(), "t", latest, nil).Key; !offer.IsUnused {
			got = offer.Templates[0].Name
		}
		if got != tt.offer {
			t.Errorf("%s: the form offers %q, want %q", name, got, tt.offer)
		}
	}
}

func TestTextIsRefusedWhileTheSchemaOfItsTopicIsUnknown(t *testing.T) {
	d, _ := startRegistry(t)
	latest := decoded(t, d, records.Record{Value: written(99, nil, "\x02")})
	w, err := d.NewWriter(t.Context(), "t", Subjects{}, fixed(latest), func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	w.Imitate(t.Context(), false)

	if err := w.Encode(t.Context(), &records.Record{Value: []byte(`{"n":1}`)}); !strings.HasSuffix(fmt.Sprint(err), "--subject none") {
		t.Errorf("got %v, want a refusal that names the flag", err)
	}
	if err := w.Encode(t.Context(), &records.Record{Key: []byte("k")}); err != nil {
		t.Errorf("a tombstone needs no schema: %v", err)
	}
}

func TestANamedMessageAppliesToTheSubjectOfTheTopic(t *testing.T) {
	d, client := startRegistry(t)
	id := register(t, client, "t-value", `syntax = "proto3"; message Paid { int32 n = 1; } message Sent { int32 n = 2; }`, sr.TypeProtobuf)
	paid := records.Record{Value: written(id, []int{0}, "\x08\x01")}
	for name, latest := range map[string][]records.Record{"an empty topic": nil, "another message": decoded(t, d, paid)} {
		w, err := d.NewWriter(t.Context(), "t", Subjects{Value: SubjectRef{Message: "Sent"}}, fixed(latest), func(string) {})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		w.Imitate(t.Context(), false)

		r, want := records.Record{Value: []byte(`{"n":7}`)}, written(id, []int{1}, "\x10\x07")
		if err := w.Encode(t.Context(), &r); err != nil || string(r.Value) != string(want) {
			t.Errorf("%s: got %q, %v, want %q", name, r.Value, err, want)
		}
	}
}

func TestKeysAreBinaryOnlyWithoutALiveTextKey(t *testing.T) {
	live := func(key string) records.Record { return records.Record{Key: []byte(key), Value: []byte("v")} }
	for name, c := range map[string]struct {
		latest []records.Record
		want   bool
	}{
		"no UTF-8":              {[]records.Record{live("\xff")}, true},
		"a control character":   {[]records.Record{live("\x01")}, true},
		"white space":           {[]records.Record{live("a\t\r\n")}, false},
		"empty keys":            {[]records.Record{live("")}, false},
		"beside an empty key":   {[]records.Record{live("\xff"), live("")}, true},
		"beside a text":         {[]records.Record{live("\xff"), live("a")}, false},
		"beside a deleted text": {[]records.Record{live("\xff"), {Key: []byte("a")}}, true},
	} {
		if got := haveBinaryKeys(c.latest); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestOnlyPlainDataIsRefusedWhileASchemaIsUnknown(t *testing.T) {
	d := decoderOf(t, below(t, "", "/unused", answer(500, "{}")))
	framed := written(7, nil, "a")
	withKeys := decoded(t, d, records.Record{Key: framed, Value: framed})
	for name, c := range map[string]struct {
		latest    []records.Record
		record    records.Record
		isRefused bool
	}{
		"a value for an empty topic": {nil, records.Record{Value: []byte("a")}, true},
		"a key for an empty topic":   {nil, records.Record{Key: []byte("a")}, false},
		"a key among framed ones":    {withKeys, records.Record{Key: []byte("a")}, true},
		"binary data":                {withKeys, records.Record{Value: []byte{0xff}}, false},
		"an id in a header":          {withKeys, records.Record{Value: []byte("a"), Headers: idInHeader(7)}, false},
	} {
		w, err := d.NewWriter(t.Context(), "t", Subjects{}, fixed(c.latest), func(string) {})
		if err != nil {
			t.Fatal(err)
		}
		w.Imitate(t.Context(), true)
		if err := w.Encode(t.Context(), &c.record); (err != nil) != c.isRefused {
			t.Errorf("%s: got %v, want a refusal: %t", name, err, c.isRefused)
		}
	}
}

func TestOnlyKeysKeepTheVersionOfTheirSubject(t *testing.T) {
	d, client := startRegistry(t)
	v1 := written(register(t, client, "s", `"int"`, sr.TypeAvro), nil, "\x02")
	v2 := written(register(t, client, "s", `"long"`, sr.TypeAvro), nil, "\x02")
	other := written(register(t, client, "other", `"string"`, sr.TypeAvro), nil, "\x02a")
	subjects := Subjects{Key: SubjectRef{Name: "s"}, Value: SubjectRef{Name: "s"}}
	for name, c := range map[string]struct{ existing, want []byte }{
		"an older version": {v1, v1}, "another subject": {other, v2}, "damaged keys": {v1[:len(v1)-1], v2}, "plain keys": {[]byte("a"), v2},
	} {
		w, err := d.NewWriter(t.Context(), "t", subjects, fixed(decoded(t, d, records.Record{Key: c.existing, Value: v1})), func(string) {})
		if err != nil {
			t.Fatal(err)
		}
		r := records.Record{Key: []byte("1"), Value: []byte("1")}
		if err := w.Encode(t.Context(), &r); err != nil || string(r.Key) != string(c.want) || string(r.Value) != string(v2) {
			t.Errorf("%s: got %q=%q, %v, want %q=%q", name, r.Key, r.Value, err, c.want, v2)
		}
	}
}

func TestTheChoiceOfTheUserPrecedesTheEncodingOfTheTopic(t *testing.T) {
	d, client := startRegistry(t)
	register(t, client, "t-value", `"int"`, sr.TypeAvro)
	other := register(t, client, "other", `"long"`, sr.TypeAvro)
	unchanged := decoderOf(t, d.registry.String(), Format{Topic: "t", Schema: NoFormat})
	for name, c := range map[string]struct {
		d      *Decoder
		record records.Record
		want   string
	}{
		"a named schema": {d, records.Record{ValueAs: records.Encoded([]byte("1"), "other")}, string(written(other, nil, "\x02"))},
		"no format":      {unchanged, records.Record{Value: []byte("1")}, "1"},
	} {
		w, err := c.d.NewWriter(t.Context(), "t", Subjects{}, fixed(nil), func(string) {})
		if err != nil {
			t.Fatal(err)
		}
		w.Imitate(t.Context(), false)
		if err := w.Encode(t.Context(), &c.record); err != nil || string(c.record.Value) != c.want {
			t.Errorf("%s: got %q and %v, want %q", name, c.record.Value, err, c.want)
		}
	}
}
