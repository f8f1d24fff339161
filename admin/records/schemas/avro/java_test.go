package avro

import (
	"encoding/binary"
	"testing"

	"kdrill/internal/testkit/need"
)

// Values that Java has encoded are decoded, and encoded to the same value.
func TestAvroValuesOfJava(t *testing.T) {
	schemas := []string{
		`"null"`, `"boolean"`, `"int"`, `"long"`, `"float"`, `"double"`, `"bytes"`, `"string"`, `["null","bytes"]`,
		`{"type":"array","items":["null","long"]}`, `{"type":"map","values":"bytes"}`, `{"type":"enum","name":"E","symbols":["A-1","2"]}`, `{"type":"fixed","name":"F","size":3}`,
		record(`{"name":"a-b","type":"int"},{"name":"next","type":["null","eu-west.1.Meter"]},{"name":"in","type":{"type":"record","name":"In","fields":[]}},{"name":"more","type":"eu-west.1.In"}`, `,"namespace":"eu-west.1"`),
		record(`{"name":"a","type":["string","null"],"default":null},{"name":"b","type":{"type":"array","items":"int"},"default":{}},{"name":"c","type":"boolean","default":"false"},{"name":"d","type":"int","default":9999999999}`),
		record(`{"name":"a","type":{"type":"enum","name":"E","symbols":["A"]},"default":"B"},{"name":"b","type":{"type":"record","name":"In","fields":[{"name":"x","type":"int"}]},"default":{}}`),
		record(`{"name":"a","type":{"type":"bytes","logicalType":"decimal"}},{"name":"b","type":{"type":"bytes","logicalType":"decimal","precision":2,"scale":-1}},{"name":"c","type":{"type":"fixed","name":"F","size":2,"logicalType":"decimal","precision":30}}`),
		record(`{"name":"a","type":{"type":"long","logicalType":"timestamp-millis"}},{"name":"b","type":{"type":"long","logicalType":"timestamp-micros"}},{"name":"c","type":{"type":"int","logicalType":"date"}},{"name":"d","type":{"type":"string","logicalType":"timestamp-millis"}}`),
		record(`{"name":"a","type":{"type":"fixed","name":"U","size":16,"logicalType":"uuid"}},{"name":"b","type":{"type":"fixed","name":"D","size":12,"logicalType":"duration"}},{"name":"c","type":{"type":"fixed","name":"S","size":3,"logicalType":"uuid"}}`),
		record(`{"name":"a","type":{"type":"string","avro.java.string":"String"},"doc":null,"aliases":["x-y"]},{"name":"b","type":{"type":"int","connect.default":5,"size":4}}`, `,"connect.name":"x","doc":null,"namespace":null`),
	}
	for i, values := range need.AvroValues(t, schemas) {
		codec, err := newAvroCodec(schemas[i], nil)
		if err != nil {
			t.Errorf("%s: %v", schemas[i], err)
			continue
		}
		for _, value := range values {
			if schemas[i] == `"bytes"` { // Confluent's serializers write them without their length
				_, length := binary.Varint(value)
				value = value[length:]
			}
			text, _, err := codec.Decode(value)
			if err != nil {
				t.Errorf("%s: %x: %v", schemas[i], value, err)
			} else if again, err := codec.Encode(text, ""); err != nil || !codec.Same(value, again) {
				t.Errorf("%s: %s is %x, and was %x: %v", schemas[i], text, again, value, err)
			}
		}
	}
}
