package schemas

import (
	"testing"

	"kdrill/admin/records"
)

func TestFieldsHaveTheOrderOfTheirSchema(t *testing.T) {
	avro, err := newAvroCodec(`{"type":"record","name":"Bill","fields":[{"name":"to","type":"int"},{"name":"at","type":"int"}]}`, nil)
	if err != nil {
		t.Fatal(err)
	}
	file, err := newProtobufCodec(t.Context(), `syntax = "proto3"; message Other {} message Bill { int32 to = 1; int32 at = 2; }`, nil)
	if err != nil {
		t.Fatal(err)
	}
	protobuf, err := messageLayout("bill.proto", file, "Bill")
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range []*layout{{codec: avro}, protobuf} {
		r := records.Record{Value: []byte{8, 2}}
		r.ValueAs = l.read(t.Context(), valueOf(&r), 0)
		if fields := r.Fields(); len(fields) != 2 || fields[0].Path != ".to" {
			t.Errorf("%T: %+v", l.codec, fields)
		}
	}
}
