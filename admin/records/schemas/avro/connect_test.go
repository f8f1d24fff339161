package avro

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"testing"

	"kdrill/internal/testkit/seed"
)

const variableScale = `{"type":"record","name":"VariableScaleDecimal","namespace":"io.debezium.data",
	"fields":[{"name":"scale","type":"int"},{"name":"value","type":"bytes"}]}`

func TestTypesOfConnectAreReadableAndSurviveTheWayBack(t *testing.T) {
	named := func(kind, name string) string { return fmt.Sprintf(`{"type":%q,"connect.name":%q}`, kind, name) }
	const (
		twice = `{"type":"record","name":"Row","fields":[{"name":"net","type":["null",` + variableScale + `]},
			{"name":"tax","type":["null","string","io.debezium.data.VariableScaleDecimal"]}]}`
		fixedScale = `{"type":"bytes","connect.name":"org.apache.kafka.connect.data.Decimal","connect.parameters":{"scale":"3"}}`
		lookalike  = `{"type":"record","name":"Map","fields":[{"name":"scale","type":"int"},{"name":"value","type":"bytes"}]}`
	)
	for _, c := range []struct{ schema, data, shown, earlier string }{
		{variableScale, "\x06\x04\x41\x42", `16.706`, `{"scale":3,"value":"AB"}`},
		{variableScale, "\x04\x04\x00\x96", `1.50`, ""},
		{variableScale, "\x08\x02\x80", `-0.0128`, ""},
		{variableScale, "\x00\x02\x00", `0`, ""},
		{variableScale, "\x05\x02\x07", `7e3`, ""},
		{variableScale, "\xfe\xff\xff\xff\x0f\x02\x07", `7e-2147483647`, ""},
		{variableScale, "\x02\x00", `{"scale":1,"value":""}`, ""},
		{twice, "\x02\x02\x02\x19\x04\x04\x02\x05", `{"net":2.5,"tax":0.05}`, ""},
		{lookalike, "\x06\x04\x41\x42", `{"scale":3,"value":"AB"}`, ""},
		{fixedScale, "\x41\x42", `16.706`, ""},
		{named("int", "io.debezium.time.Date"), "\x04", `2`, ""},
		{named("long", "io.debezium.time.MicroTimestamp"), "\x04", `2`, ""},
		{named("string", "io.debezium.time.Date"), "\x02x", `"x"`, ""},
		{named("int", "io.debezium.time.Year"), "\x04", `2`, ""},
	} {
		codec, err := newAvroCodec(c.schema, nil)
		if err != nil {
			t.Fatal(c.schema, err)
		}
		if shown, _ := printedValue(t, codec, []byte(c.data)); string(shown) != c.shown {
			t.Errorf("%s: %s, want %s", c.schema, shown, c.shown)
		}
		for _, input := range []string{c.shown, c.earlier} {
			if data, err := codec.Encode([]byte(input), ""); input != "" && string(data) != c.data {
				t.Errorf("%s: %s is written as %x, %v", c.schema, input, data, err)
			}
		}
	}
}

func TestRandomVariableScaleDecimalsKeepTheirBytes(t *testing.T) {
	g := avroSamples{Rand: rand.New(rand.NewPCG(seed.New(t), 0))}
	codec, err := newAvroCodec(variableScale, nil)
	if err != nil {
		t.Fatal(err)
	}
	for range 500 {
		unscaled := append([]byte{byte(1 + g.IntN(254))}, g.bytes(g.IntN(20))...) // without a needless first byte
		data := appendAvroBytes(binary.AppendVarint(nil, int64(g.IntN(120)-10)), unscaled)
		text, _ := printedValue(t, codec, data)
		if again, err := codec.Encode(text, ""); string(again) != string(data) {
			t.Fatalf("%x is printed as %s, and written as %x, %v", data, text, again, err)
		}
	}
}
