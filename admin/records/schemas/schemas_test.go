package schemas

import (
	"bytes"
	"encoding/json"
	"math"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"kdrill/admin/records"
	"kdrill/admin/security"
	"kdrill/internal/testkit/need"
)

const (
	money = `{"type":"record","name":"Money","fields":[{"name":"amount","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},{"name":"currency","type":"string"}]}`
	sale  = `{"type":"record","name":"Sale","fields":[{"name":"paid","type":"Money"},{"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}},{"name":"memo","type":["null","string"]}]}`
	// A list of itself costs a byte a level, and one that has itself always costs none.
	endless = `{"type":"record","name":"Endless","fields":[{"name":"next","type":"Endless"}]}`
	list    = `{"type":"record","name":"List","fields":[{"name":"next","type":["null","List"]}]}`
	visit   = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "page.proto"; package web;
		message Other {} message Visit { message Click { int64 x = 1; string who = 2; Page page = 3; google.protobuf.Timestamp at = 4; } }`
	page = `syntax = "proto3"; package web; message Page { string path = 1; }`
)

// register adds a schema to the registry and returns its id.
func register(t *testing.T, c *sr.Client, subject, text string, kind sr.SchemaType, references ...sr.SchemaReference) int {
	t.Helper()
	s, err := c.CreateSchema(t.Context(), subject, sr.Schema{Schema: text, Type: kind, References: references})
	if err != nil {
		t.Fatal(subject, err)
	}
	return s.ID
}

// written returns a value as a registry's serializer writes it.
func written(id int, index []int, data string) []byte {
	head, _ := new(sr.ConfluentHeader).AppendEncode(nil, id, index)
	return append(head, data...)
}

func TestValuesAreDecodedByTheSchemaThatTheyName(t *testing.T) {
	fake := srfake.New()
	defer fake.Close()
	decodes(t, fake.URL())
}

func TestARealRegistryTellsTheSame(t *testing.T) { decodes(t, need.SchemaRegistry(t)) }

func decodes(t *testing.T, url string) {
	client, err := sr.NewClient(sr.URLs(url))
	if err != nil {
		t.Fatal(err)
	}
	d, err := New(security.Server{URL: url})
	if err != nil {
		t.Fatal(err)
	}
	register(t, client, "money", money, sr.TypeAvro)
	register(t, client, "page", page, sr.TypeProtobuf)
	sales := register(t, client, "sales-value", sale, sr.TypeAvro, sr.SchemaReference{Name: "Money", Subject: "money", Version: 1})
	visits := register(t, client, "visits-value", visit, sr.TypeProtobuf, sr.SchemaReference{Name: "page.proto", Subject: "page", Version: 1})
	plain := register(t, client, "plain-value", `{"$schema":"http://json-schema.org/draft-07/schema#","type":"object"}`, sr.TypeJSON)
	number := register(t, client, "number-value", `"long"`, sr.TypeAvro)
	forever, nested := register(t, client, "endless", endless, sr.TypeAvro), register(t, client, "list", list, sr.TypeAvro)
	long, err := avro.MustParse(`"long"`).Encode(int64(9007199254740993))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name              string
		data              []byte
		json, as, problem string
	}{
		{"Avro with a reference", written(sales, nil, "\x04\x03\xe8\x06KRW\x02\x00"), `{"at":"1970-01-01T00:00:00.001Z","memo":null,"paid":{"amount":10,"currency":"KRW"}}`, "sales-value v1, Avro", ""},
		{"a whole number", written(number, nil, string(long)), "9007199254740993", "number-value v1, Avro", ""},
		{"Protobuf, a message in another", written(visits, []int{1, 0}, "\x08\x07\x12\x03ada\x1a\x03\x0a\x01/"), `{"page":{"path":"/"},"who":"ada","x":7}`, "visits-value v1, Protobuf web.Visit.Click", ""},
		{"JSON Schema", written(plain, nil, `{"a":1}`), `{"a":1}`, "plain-value v1, JSON Schema", ""},
		{"text", []byte("no schema"), "", "", ""},
		{"nothing", nil, "", "", ""},
		{"a schema that is gone", written(4711, nil, "x"), "", "", "the registry does not have schema 4711"},
		{"less than the schema says", written(sales, nil, "\x04"), "", "sales-value v1, Avro", "it does not fit its schema: "},
		{"more than the schema says", written(number, nil, "\x02\x02"), "", "number-value v1, Avro", "it does not fit its schema: "},
		{"a message that is not there", written(visits, []int{7}, ""), "", "visits-value v1, Protobuf", "it does not fit its schema: it has no such message"},
		{"a value without an end", written(forever, nil, ""), "", "endless v1, Avro", "it does not fit its schema: "},
		{"a million levels", written(nested, nil, strings.Repeat("\x02", 1<<20)), "", "list v1, Avro", "it does not fit its schema: "},
	} {
		r := records.Record{Topic: "sales", Value: c.data}
		d.Decode(t.Context(), &r)
		got := r.ValueAs
		if string(got.JSON) != c.json || got.Schema != c.as || !strings.HasPrefix(got.Problem, c.problem) || (c.problem == "") != (got.Problem == "") {
			t.Errorf("%s: %s, %q, %q", c.name, got.JSON, got.Schema, got.Problem)
		}
		if got.JSON == nil {
			continue
		}
		again := records.Record{ValueAs: got} // by a client that has not read it before
		fresh, _ := New(security.Server{URL: url})
		if err := fresh.Encode(t.Context(), &again); err != nil || string(again.Value) != string(c.data) {
			t.Errorf("%s is encoded as %q, %v", c.name, again.Value, err)
		}
	}
	// The last version of a subject is meant where none is named.
	r := records.Record{Key: []byte("k"), ValueAs: records.Decoded{JSON: []byte("7"), Schema: "number-value"}}
	if err := d.Encode(t.Context(), &r); err != nil || string(r.Value) != string(written(number, nil, "\x0e")) {
		t.Errorf("%q, %v", r.Value, err)
	}
	for as, want := range map[[2]string]string{
		{`"seven"`, "number-value"}:               "the value: it does not fit number-value v1, Avro: ",
		{"7", "nowhere-value v3"}:                 "the value: its schema nowhere-value v3: ",
		{"7", "schema 4711"}:                      "the value: the registry does not have schema 4711",
		{"{}", "visits-value, Protobuf web.Gone"}: "the value: it does not fit visits-value v1, Protobuf: it has no message web.Gone",
	} {
		r := records.Record{ValueAs: records.Decoded{JSON: []byte(as[0]), Schema: as[1]}}
		if err := d.Encode(t.Context(), &r); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: %v", as, err)
		}
	}
}

func TestADumpKeepsTheBranchesOfUnionsWithoutItsBytes(t *testing.T) {
	fake := srfake.New()
	defer fake.Close()
	client, _ := sr.NewClient(sr.URLs(fake.URL()))
	d, _ := New(security.Server{URL: fake.URL()})
	const schema = `{"type":"record","name":"R","fields":[{"name":"n","type":["int","long"]},{"name":"s","type":["string","bytes"]},
		{"name":"list","type":{"type":"array","items":["int","long"]}}]}`
	id := register(t, client, "r-value", schema, sr.TypeAvro)

	for data, want := range map[string]string{
		"\x00\x0a\x00\x02a\x02\x00\x0a\x00": `{"list":[5],"n":5,"s":"a"}`,
		"\x02\x0a\x02\x02a\x02\x02\x0a\x00": `{"list":[{"long":5}],"n":5,"n@type":"long","s":"a","s@type":"bytes"}`,
	} {
		r := records.Record{Value: written(id, nil, data)}
		d.Decode(t.Context(), &r)
		line, _ := json.Marshal(r)
		var dumped struct{ Value string }
		if err := json.Unmarshal(line, &dumped); err != nil || dumped.Value != want {
			t.Errorf("%q is dumped as %s, want %s: %v", data, dumped.Value, want, err)
		}

		for _, raw := range [][]byte{r.Value, nil} {
			printed := records.Decoded{JSON: []byte(dumped.Value), Schema: r.ValueAs.Schema, IsPrinted: true}
			again := records.Record{Value: raw, ValueAs: printed}
			if err := d.Encode(t.Context(), &again); err != nil || !bytes.Equal(again.Value, r.Value) {
				t.Errorf("%s with the bytes %q is written as %q, want %q: %v", dumped.Value, raw, again.Value, r.Value, err)
			}
		}
	}
}

// Values that JSON cannot express are restored exactly, or the record is not written.
func TestAnEditedValueKeepsTheRest(t *testing.T) {
	fake := srfake.New()
	defer fake.Close()
	client, _ := sr.NewClient(sr.URLs(fake.URL()))
	d, _ := New(security.Server{URL: fake.URL()})
	all := `{"type":"record","name":"All","fields":[{"name":"raw","type":["null","bytes"]},{"name":"half","type":{"type":"fixed","name":"F","size":2}},
		{"name":"open","type":{"type":"int","logicalType":"time-millis"}},{"name":"day","type":{"type":"int","logicalType":"date"}},
		{"name":"most","type":"double"},{"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
		{"name":"by","type":{"type":"map","values":"long"}},{"name":"n","type":"int"}]}`
	value, err := avro.MustParse(all).Encode(map[string]any{
		"raw": []byte{0xff, 0}, "half": []byte("0x"), "open": 8 * time.Hour, "day": time.Unix(86400*365, 0).UTC(), "most": math.Inf(1),
		"price": big.NewRat(1205, 100), "by": map[string]any{"a": 1, "b": 2, "c": 3}, "n": 1,
	})
	if err != nil {
		t.Fatal(err)
	}
	before := records.Record{Value: written(register(t, client, "all-value", all, sr.TypeAvro), nil, string(value))}
	d.Decode(t.Context(), &before)
	after := before
	after.ValueAs.JSON = bytes.Replace(before.ValueAs.JSON, []byte(`"n":1`), []byte(`"n":2`), 1)
	if err := d.Encode(t.Context(), &after); err != nil {
		t.Fatal(err)
	}
	edited := after.ValueAs.JSON
	if d.Decode(t.Context(), &after); string(after.ValueAs.JSON) != string(edited) || string(edited) == string(before.ValueAs.JSON) {
		t.Errorf("%s, want %s", after.ValueAs.JSON, edited)
	}
	// Two types of a union that look the same.
	either := `["null",{"type":"record","name":"A","fields":[{"name":"x","type":"int"}]},{"type":"record","name":"B","fields":[{"name":"x","type":"int"}]}]`
	id := register(t, client, "either-value", either, sr.TypeAvro)
	for branch, want := range map[string]string{"\x02": "", "\x04": "JSON cannot express this value completely"} {
		value := written(id, nil, branch+"\x02")
		r := records.Record{Value: value}
		d.Decode(t.Context(), &r)
		r.ValueAs.JSON = []byte(`{ "x": 1 }`)
		if err := d.Encode(t.Context(), &r); err != nil || string(r.Value) != string(value) {
			t.Errorf("%q is %q, though nothing was changed: %v", value, r.Value, err)
		}
		r.ValueAs.JSON = []byte(`{"x":2}`)
		if err := d.Encode(t.Context(), &r); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", branch, err)
		}
	}
	// A field that this version of a schema does not have.
	id = register(t, client, "page-value", page, sr.TypeProtobuf)
	r := records.Record{Value: written(id, []int{0}, "\x0a\x01/\x10\x07")}
	d.Decode(t.Context(), &r)
	r.ValueAs.JSON = []byte(`{"path":"/new"}`)
	if err := d.Encode(t.Context(), &r); err == nil {
		t.Errorf("%q lost a field", r.Value)
	}
	// Another schema may take its place.
	r = records.Record{Value: written(id, []int{0}, "\x0a\x01/"), ValueAs: records.Decoded{JSON: []byte("7"), Schema: "number-value"}}
	number := register(t, client, "number-value", `"long"`, sr.TypeAvro)
	if err := d.Encode(t.Context(), &r); err != nil || string(r.Value) != string(written(number, nil, "\x0e")) {
		t.Errorf("%q, %v", r.Value, err)
	}
}

func TestARegistryThatIsMissingIsNamed(t *testing.T) {
	value := written(12, nil, "x")
	for url, want := range map[string]string{
		"":                   "if 12 is the id of a schema, name the registry with --registry URL",
		"http://127.0.0.1:1": "schema 12: ",
	} {
		d, err := New(security.Server{URL: url})
		if err != nil {
			t.Fatal(err)
		}
		r := records.Record{Value: value}
		if d.Decode(t.Context(), &r); !strings.HasPrefix(r.ValueAs.Problem, want) {
			t.Errorf("%q: %s", url, r.ValueAs.Problem)
		}
	}
	for _, url := range []string{"registry:8081", "ftp://registry", "http://ada:secret/word@registry"} {
		if _, err := New(security.Server{URL: url}); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", url, err)
		}
	}
}

// Java's LongSerializer writes 42 like this. No registry gives a schema the id 0.
func TestASmallNumberHasNoSchema(t *testing.T) {
	for _, url := range []string{"", "http://127.0.0.1:1"} {
		d, err := New(security.Server{URL: url})
		if err != nil {
			t.Fatal(err)
		}
		r := records.Record{Key: []byte{0, 0, 0, 0, 0, 0, 0, 42}, Value: []byte("v")}
		if d.Decode(t.Context(), &r); r.KeyAs.Problem != "" || r.KeyAs.Schema != "" {
			t.Errorf("%q: %+v", url, r.KeyAs)
		}
	}
}

func TestWhatKafkaItselfWrites(t *testing.T) {
	d, _ := New(security.Server{})
	committed := kmsg.OffsetCommitValue{Version: 3, Offset: 42, LeaderEpoch: 7, CommitTimestamp: 1000}
	member := kmsg.GroupMetadataValueMember{MemberID: "a-1", ClientID: "a", Subscription: (&kmsg.ConsumerMemberMetadata{Topics: []string{"orders"}}).AppendTo(nil)}
	for _, c := range []struct{ topic, key, value, wantKey, want string }{
		{
			"__consumer_offsets", string((&kmsg.OffsetCommitKey{Version: 1, Group: "audit", Topic: "orders", Partition: 2}).AppendTo(nil)), string(committed.AppendTo(nil)),
			`{"group":"audit","partition":2,"topic":"orders"}`, `{"committed":"1970-01-01T00:00:01Z","leader_epoch":7,"metadata":"","offset":42}`,
		},
		{
			"__consumer_offsets", string((&kmsg.GroupMetadataKey{Version: 2, Group: "audit"}).AppendTo(nil)),
			string((&kmsg.GroupMetadataValue{Version: 3, ProtocolType: "consumer", Members: []kmsg.GroupMetadataValueMember{member}}).AppendTo(nil)),
			`{"group":"audit"}`, `"topics":["orders"]`,
		},
		{"__consumer_offsets", string((&kmsg.GroupMetadataKey{Version: 5, Group: "audit"}).AppendTo(nil)), "?", `{"group":"audit"}`, ""},
		{"__transaction_state", string((&kmsg.TxnMetadataKey{TransactionalID: "pay"}).AppendTo(nil)), string((&kmsg.TxnMetadataValue{State: 1, ProducerID: 9}).AppendTo(nil)), `{"transactional_id":"pay"}`, `"producer_id":9`},
		{"__consumer_offsets", "\x00\x01\x7f", "\x00\x03", "", ""},
	} {
		r := records.Record{Topic: c.topic, Key: []byte(c.key), Value: []byte(c.value)}
		d.Decode(t.Context(), &r)
		if string(r.KeyAs.JSON) != c.wantKey || !strings.Contains(string(r.ValueAs.JSON), c.want) || r.ValueAs.JSON == nil && r.ValueAs.Problem == "" {
			t.Errorf("%q: %s (%s), %s (%s)", c.key, r.KeyAs.JSON, r.KeyAs.Problem, r.ValueAs.JSON, r.ValueAs.Problem)
		}
	}
}
