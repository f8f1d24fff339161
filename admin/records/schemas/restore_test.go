package schemas

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/records"
)

func TestADumpGetsTheVersionThatReadsItsBytes(t *testing.T) {
	const foreign = 99 // the id in the registry of the dump
	d, client := startRegistry(t)
	named := func(field, kind string) int {
		return register(t, client, "t-value", record(fmt.Sprintf(`{"name":%q,"type":%q}`, field, kind)), sr.TypeAvro)
	}
	a, b := named("a", "int"), named("b", "int")
	named("gone", "int")
	if _, err := d.registry.Delete(t.Context(), "t-value", []int{3}, false); err != nil {
		t.Fatal(err)
	}
	twins := register(t, client, "p-value", `syntax = "proto3"; message A { int32 n = 1; } message B { int32 n = 1; }`, sr.TypeProtobuf)
	failing := decoderOf(t, below(t, "", "/unused", answer(500, "{}")))
	twin := func(index int) []byte { return written(twins, []int{index}, "\x08\x01") }
	one := func(id int) []byte { return written(id, nil, "\x02") }

	for name, c := range map[string]struct {
		d            *Decoder
		data         []byte
		schema, text string
		want         []byte
		refusal      string
	}{
		"the same version":    {d, one(foreign), "t-value v1, Avro", `{"a":1}`, one(a), ""},
		"another number":      {d, one(foreign), "t-value v1, Avro", `{"b":1}`, one(b), ""},
		"a missing number":    {d, one(b), "t-value v7, Avro", `{"b":1}`, one(b), ""},
		"an edit":             {d, one(a), "t-value v1, Avro", `{"a":2}`, written(a, nil, "\x04"), ""},
		"unframed bytes":      {d, []byte("text"), "t-value v1, Avro", `{"a":1}`, one(a), ""},
		"another message":     {d, twin(0), "p-value v1, Protobuf B", `{"n":1}`, twin(1), ""},
		"a changed name":      {d, one(b), "t-value v1, Avro", `{"b":1}`, nil, "have the schema t-value v2, Avro, not t-value v1"},
		"a deleted version":   {d, one(foreign), "t-value v7, Avro", `{"gone":1}`, nil, "add its schema with kdrill schema register"},
		"a missing subject":   {d, one(foreign), "u-value v1, Avro", `{"a":1}`, nil, "add its schema with kdrill schema register"},
		"bytes that fit none": {d, written(foreign, nil, "\x02\x02"), "t-value v1, Avro", `{"a":1}`, nil, "do not fit t-value v1"},
		"a failing registry":  {failing, one(foreign), "t-value v1, Avro", `{"a":1}`, nil, "its schema t-value v1, Avro: "},
	} {
		r := records.Record{Value: c.data, ValueAs: records.Decoded{JSON: []byte(c.text), Schema: c.schema, IsPrinted: true}}
		err := c.d.Encode(t.Context(), &r)
		if c.want != nil && (err != nil || string(r.Value) != string(c.want)) || !strings.Contains(fmt.Sprint(err), c.refusal) {
			t.Errorf("%s: got %q, %v, want %q%s", name, r.Value, err, c.want, c.refusal)
		}
	}
}

func TestADumpWithoutBytesKeepsItsIDInTheHeader(t *testing.T) {
	d, client := startRegistry(t)
	id := register(t, client, "t-value", `"int"`, sr.TypeAvro)
	r := records.Record{Headers: idInHeader(id), ValueAs: records.Decoded{JSON: []byte("1"), Schema: "t-value v1, Avro", IsPrinted: true}}
	if err := d.Encode(t.Context(), &r); err != nil || string(r.Value) != "\x02" {
		t.Errorf("got %q and %v, want only the data", r.Value, err)
	}
}

func TestAKeyHasAFormerOneOnlyIfItsBytesChange(t *testing.T) {
	d, client := startRegistry(t)
	id := register(t, client, "t-key", `"int"`, sr.TypeAvro)
	for was, want := range map[int][]byte{id: nil, 99: written(99, nil, "\x02")} {
		printed := records.Decoded{JSON: []byte("1"), Schema: "t-key v1, Avro", IsPrinted: true}
		r := records.Record{Key: written(was, nil, "\x02"), KeyAs: printed}
		if err := d.Encode(t.Context(), &r); err != nil || string(r.FormerKey) != string(want) {
			t.Errorf("the id %d: got %q and %v, want %q", was, r.FormerKey, err, want)
		}
	}
}

func TestTheVersionsOfASubjectAreReadOnce(t *testing.T) {
	d, client := startRegistry(t)
	for _, schema := range []string{`"int"`, `"long"`} {
		register(t, client, "t-value", schema, sr.TypeAvro)
		if got := len(d.versionsOf(t.Context(), "t-value")); got != 1 {
			t.Errorf("got %d versions, want the first one", got)
		}
	}
}

func TestAnEditCannotChangeTheBranchOfAUnionSilently(t *testing.T) {
	const union = `["int","long"]`
	d, client := startRegistry(t)
	id := register(t, client, "t-value", union, sr.TypeAvro)
	file := filepath.Join(writeFiles(t, map[string]string{"n.avsc": union}), "n.avsc")
	for d, data := range map[*Decoder][]byte{d: written(id, nil, "\x02\x0a"), decoderOf(t, "", Format{Topic: "t", Schema: file}): {2, 10}} {
		r := decoded(t, d, records.Record{Value: data})[0]
		r.ValueAs.JSON = []byte("6")
		if err := d.Encode(t.Context(), &r); !errors.Is(err, errIncomplete) {
			t.Errorf("%q: got %q and %v, want a refusal", data, r.Value, err)
		}
	}
}
