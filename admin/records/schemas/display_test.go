package schemas

import (
	"testing"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas/avro"
	"kdrill/admin/records/schemas/codecs"
	"kdrill/admin/records/schemas/protobuf"
)

func TestFieldsHaveTheOrderOfTheirSchema(t *testing.T) {
	avro, err := avro.NewAvroCodec(`{"type":"record","name":"Bill","fields":[{"name":"to","type":"int"},{"name":"at","type":"int"}]}`, nil)
	if err != nil {
		t.Fatal(err)
	}
	file, err := protobuf.NewProtobufCodec(t.Context(),
		`syntax = "proto3"; message Other {} message Bill { int32 to = 1; int32 at = 2; }`, nil)
	if err != nil {
		t.Fatal(err)
	}
	protobuf, err := messageLayout("bill.proto", file, "Bill")
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range []*layout{{Codec: avro}, protobuf} {
		r := records.Record{Value: []byte{8, 2}}
		r.ValueAs = l.read(t.Context(), valueOf(&r), 0)
		if fields := r.Columns(); len(fields) != 2 || fields[0].Path != ".to" || r.TypeName() != "Bill" {
			t.Errorf("%T: %+v", l.Codec, fields)
		}
	}
}

func TestOnlyTheDisplayHasDatesScalesAndNestedOrder(t *testing.T) {
	const price = `{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}`
	avro, err := avro.NewAvroCodec(`[{"type":"record","name":"shop.Gone","fields":[]},{"type":"record","name":"shop.Bill","fields":[
		{"name":"lines","type":{"type":"array","items":["string",{"type":"record","name":"Line","fields":[
			{"name":"sum","type":["null",`+price+`]},{"name":"day","type":{"type":"int","logicalType":"date"}}]}]}},
		{"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}}]}]`, nil)
	if err != nil {
		t.Fatal(err)
	}
	file, err := protobuf.NewProtobufCodec(t.Context(), `syntax = "proto3";
		message Bill { map<string, Line> lines = 1; int32 at = 2; } message Line { int32 sum = 1; int32 day = 2; }`, nil)
	if err != nil {
		t.Fatal(err)
	}
	const day = `"2026-05-04T00:00:00Z"`
	for _, c := range []struct {
		codec         codecs.Codec
		stored, shown string
	}{
		{
			avro, `{"at":` + day + `,"lines":[{"day":` + day + `,"sum":12.5},` + day + `,{"day":` + day + `,"sum":-3}]}`,
			`{"lines":[{"sum":12.50,"day":"2026-05-04"},` + day + `,{"sum":-3.00,"day":"2026-05-04"}],"at":` + day + `}`,
		},
		{file, `{"at":1,"lines":{"a":{"day":2,"sum":3}}}`, `{"lines":{"a":{"sum":3,"day":2}},"at":1}`},
	} {
		data, err := c.codec.Encode([]byte(c.stored), "")
		if err != nil {
			t.Fatal(err)
		}
		r := records.Record{Value: data}
		r.ValueAs = (&layout{Codec: c.codec}).read(t.Context(), valueOf(&r), 0)
		if shown := r.ValueAs.Shown().JSON; string(shown) != c.shown || string(r.ValueAs.JSON) != c.stored || r.TypeName() != "Bill" {
			t.Errorf("%s is shown as %s %s, want Bill %s", r.ValueAs.JSON, r.TypeName(), shown, c.shown)
		}
	}
}
