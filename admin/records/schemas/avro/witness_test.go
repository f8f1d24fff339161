package avro

import (
	"bytes"
	"cmp"
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/twmb/avro"

	"kdrill/admin/records/schemas/codecs"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/seed"
)

func pick[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

func damage(random *rand.Rand, data []byte) []byte {
	at := random.IntN(len(data) + 1)
	piece := pick(random, "", " ", ",", `"`, "0", "-", ".5", "e2", "null", "}", `\ud800`, `\u00e4`, string([]byte{byte(random.Int())}))
	return slices.Concat(data[:at], []byte(piece), data[min(at+random.IntN(3), len(data)):])
}

// libraryAvro returns a value as Go's library decodes it, in the form of [avro.taggedUnions].
func libraryAvro(schema *avro.Schema, data []byte) (value any, err error) {
	rest, err := schema.Decode(data, &value, avro.TaggedUnions())
	if err != nil || len(rest) > 0 {
		return nil, cmp.Or(err, errors.New("bytes are left"))
	}
	return codecs.Parse([]byte(codecs.JSONText(deeplyReadable(value))))
}

func deeplyReadable(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for key := range v {
			v[key] = deeplyReadable(v[key])
		}
		return v
	case []any:
		for i := range v {
			v[i] = deeplyReadable(v[i])
		}
		return v
	}
	return codecs.Readable(value)
}

func checkAvro(t *testing.T, c avroCodec, schema *avro.Schema, data []byte, isDamaged bool) {
	want, refused := libraryAvro(schema, data)
	text, err := c.print(data, taggedUnions)
	if refused != nil && isDamaged { // the library also refuses padded numbers, and has lower limits
		return
	}
	if got, _ := codecs.Parse(text); cmp.Or(err, refused) != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("%s\n%x: got %s, %v, want %v, %v", schema, data, text, err, want, refused)
	}
	if isDamaged { // its numbers may exceed their logical types
		return
	}

	again, err := c.Encode(text, "")
	if got, _ := libraryAvro(schema, again); err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("%s\n%s is written as %x, %v, want %x", schema, text, again, err, data)
	}
}

func TestAvroAgreesWithTheLibrary(t *testing.T) {
	g := avroSamples{Rand: rand.New(rand.NewPCG(seed.New(t), 0))}
	for range need.Rounds(150, 2000) {
		sample := g.wideRecord(2)
		c, err := newAvroCodec(sample.schema, nil)
		schema, failed := avro.Parse(sample.schema, readableOutput()...)
		if err := cmp.Or(err, failed); err != nil {
			t.Fatalf("%s: %v", sample.schema, err)
		}
		for range 10 {
			checkAvro(t, c, schema, sample.add(nil), false)
			checkAvro(t, c, schema, damage(g.Rand, sample.add(nil)), true)
		}
	}
}

func TestDefaultsOfAvroAgreeWithTheLibrary(t *testing.T) {
	for _, field := range []string{
		`"int","default":-3`, `"float","default":0.1`, `"bytes","default":"0x\u00ff"`, `"string","default":"0xff"`,
		`["null","int"],"default":null`, `["long","null"],"default":7`, `["bytes","string"],"default":"a"`,
		`["null","string"],"default":"a"`,
		`{"type":"fixed","name":"F","size":1},"default":"\u00ff"`, `{"type":"enum","name":"E","symbols":["A","B"]},"default":"B"`,
		`{"type":"bytes","logicalType":"decimal","precision":4,"scale":2},"default":"12"`,
		`{"type":"long","logicalType":"timestamp-millis"},"default":5`, `{"type":"string","logicalType":"uuid"},"default":""`,
		`{"type":"array","items":["int","null"]},"default":[1]`, `{"type":"map","values":"double"},"default":{"a":1}`,
		`{"type":"record","name":"In","fields":[{"name":"a","type":"int","default":1},{"name":"b","type":"bytes"}]},"default":{"b":"x"}`,
	} {
		schema := record(`{"name":"f","type":` + field + `}`)
		c, err := newAvroCodec(schema, nil)
		if err != nil {
			t.Fatal(err)
		}
		got, err := c.Encode([]byte("{}"), "")
		if want, refused := avro.MustParse(schema).Encode(map[string]any{}); !bytes.Equal(got, want) || cmp.Or(err, refused) != nil {
			t.Errorf("%s: got %x, %v, want %x, %v", field, got, err, want, refused)
		}
	}
}

func FuzzAvro(f *testing.F) {
	f.Add([]byte("\x50\x01\xa0\x01\x07\xc2\x07\x01a"))
	f.Add([]byte(`{"n":[1.5],"next":{"n":[],"s":"\n"},"s":{"string":"a"}}`))
	const schema = `{"type":"record","name":"L","fields":[{"name":"s","type":["string","null"]},
		{"name":"next","type":["null","L"],"default":null},{"name":"n","type":{"type":"array","items":"double"}}]}`
	library := avro.MustParse(schema)
	list, err := newAvroCodec(schema, nil)
	if err != nil {
		f.Fatal(err)
	}

	f.Fuzz(func(t *testing.T, data []byte) {
		checkAvro(t, list, library, data, true)
		if written, err := list.Encode(data, ""); err == nil {
			checkAvro(t, list, library, written, false)
		}
	})
}
