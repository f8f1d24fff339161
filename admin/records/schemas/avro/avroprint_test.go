package avro

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"kdrill/admin/records"
)

// wideRecord has several fields, whose names are not sorted.
func (g *avroSamples) wideRecord(depth int) avroSample {
	var samples []avroSample
	var fields []string
	for _, i := range g.Perm(g.IntN(6)) {
		sample := g.sample(2, true)
		if depth > 0 && g.IntN(4) == 0 {
			sample = g.wideRecord(depth - 1)
		}
		samples = append(samples, sample)
		fields = append(fields, fmt.Sprintf(`{"name":"f%d","type":%s}`, i, sample.schema))
	}
	add := func(to []byte) []byte {
		for _, sample := range samples {
			to = sample.add(to)
		}
		return to
	}
	name := g.name()
	return avroSample{name, fmt.Sprintf(`{"type":"record","name":%q,"fields":[%s]}`, name, strings.Join(fields, ",")), false, add}
}

func TestThePrinterTakesUnusualValuesAndRefusesWrongOnes(t *testing.T) {
	const list = `{"type":"record","name":"L","fields":[{"name":"next","type":["null","L"]}]}`
	const nulls = `{"type":"record","name":"N","fields":[{"name":"a","type":{"type":"array","items":"null"}}]}`
	const twins = `[{"type":"record","name":"On","fields":[]},{"type":"record","name":"Off","fields":[]}]`
	const decimal = `{"type":"record","name":"` + records.VariableScaleDecimal +
		`","fields":[{"name":"scale","type":"int"},{"name":"value","type":"bytes"}]}`
	for _, tt := range []struct {
		schema string
		data   []byte
		want   string
	}{
		{list, []byte{2, 0}, `{"next":{"next":null}}`},
		{list, append(bytes.Repeat([]byte{2}, maxAvroDepth+1), 0), "it is nested too deeply"},
		{nulls, []byte{2, 2, 0}, `{"a":[null,null]}`},
		{nulls, []byte{0xfe, 0xff, 0xff, 0xff, 0x0f, 0}, "it has too many empty values"},
		{nulls, []byte{3, 0, 0x82, 0, 0}, `{"a":[null,null,null]}`},
		{list, []byte{2}, "it ends before the schema does"},
		{list, []byte{4}, "it has a value that its union lacks"},
		{list, []byte{0, 0}, "there are more bytes than it describes"},
		{`"int"`, []byte{0x80, 0x80, 0x80, 0x80, 0x10}, "a number has more than 32 bits"},
		{`"string"`, []byte{1}, "a text has a negative length"},
		{`"string"`, []byte{4, 'a'}, "it ends before the schema does"},
		{`{"type":"map","values":"int"}`, []byte("\x06\x02b\x02\x02a\x04\x02b\x06\x00"), `{"a":2,"b":3}`},
		{`{"type":"map","values":` + twins + `}`, []byte("\x02\x02k\x02\x00"), `{"k":{"@type":"Off"}}`},
		{`{"type":"map","values":` + letter + `}`, []byte("\x02\x02k\x04\x00"), "it has a value that its enum lacks"},
		{intMap, []byte("\x02\x01\x02\x00"), "a text has a negative length"},
		{`"boolean"`, []byte{2}, "false"},
		{`"boolean"`, nil, "it ends before the schema does"},
		{decimal, []byte{2, 2, 15}, "1.5"},
	} {
		c, err := newAvroCodec(tt.schema, nil)
		if err != nil {
			t.Fatal(err)
		}
		got, _, err := c.Decode(tt.data)
		if err != nil {
			got = []byte(err.Error())
		}
		if string(got) != tt.want {
			t.Errorf("%s: %x is printed as %q, want %q", tt.schema, tt.data, got, tt.want)
		}
	}
}
