package schemas

import (
	"strings"
	"testing"
)

// The record and the schemas are those of BenchmarkFormats, which measures whole commands.
var cartJSON = `{"id":100000,"customer":"c-500","items":[` + strings.Repeat(`,{"sku":"s1","n":2}`, 4)[1:] +
	`],"note":"` + strings.Repeat("x", 360) + `"}`

const (
	cartAvro = `{"type":"record","name":"Order","fields":[{"name":"id","type":"int"},{"name":"customer","type":"string"},
		{"name":"items","type":{"type":"array","items":{"type":"record","name":"Item","fields":[
		{"name":"sku","type":"string"},{"name":"n","type":"int"}]}}},{"name":"note","type":"string"}]}`
	cartProto = `syntax = "proto3"; message Order { int32 id = 1; string customer = 2; repeated Item items = 3; string note = 4; }
		message Item { string sku = 1; int32 n = 2; }`
)

// benchmarkBoth measures one of our converters, and the library that it avoids.
func benchmarkBoth(b *testing.B, name string, own, library func() []byte) {
	for i, convert := range []func() []byte{own, library} {
		b.Run(name+"/"+[]string{"own", "library"}[i], func(b *testing.B) {
			for b.Loop() {
				if len(convert()) == 0 {
					b.Fatal("the value was not converted")
				}
			}
		})
	}
}

func bytesOf[T any](data []byte, _ T) []byte { return data }

func BenchmarkAvro(b *testing.B) {
	c, err := newAvroCodec(cartAvro, nil)
	if err != nil {
		b.Fatal(err)
	}
	text := []byte(cartJSON)
	data := bytesOf(c.unmarshal(text))

	benchmarkBoth(b, "read", func() []byte { return bytesOf(printAvro(c.root, data)) }, func() []byte { return bytesOf(c.marshal(data)) })
	benchmarkBoth(b, "write",
		func() []byte { return bytesOf(writeAvro(c.root, text)) }, func() []byte { return bytesOf(c.unmarshal(text)) })
}

func BenchmarkProtobuf(b *testing.B) {
	c, err := newProtobufCodec(b.Context(), cartProto, nil)
	if err != nil {
		b.Fatal(err)
	}
	kind, text := c.Messages().Get(0), []byte(cartJSON)
	data := bytesOf(c.fromJSON(nil, kind, text))

	benchmarkBoth(b, "read", func() []byte { return bytesOf(c.print(kind, data)) }, func() []byte {
		message, _ := c.unmarshal(kind, data, deepest)
		printed, _, _ := c.toJSON(message, len(data))
		return printed
	})
	benchmarkBoth(b, "write",
		func() []byte { return bytesOf(c.write(nil, kind, text)) },
		func() []byte { return bytesOf(c.fromJSON(nil, kind, text)) })
}
