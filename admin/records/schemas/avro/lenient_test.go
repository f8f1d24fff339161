package avro

import (
	"strings"
	"testing"
)

func record(fields string, more ...string) string {
	return `{"type":"record","name":"Meter","fields":[` + fields + `]` + strings.Join(more, "") + `}`
}

// Java's clients read and write these; the bytes are theirs.
func TestAvroAsJavaHasIt(t *testing.T) {
	uuid := "\x12\x34\x56\x78\x9a\xbc\xde\xf0\x12\x34\x56\x78\x9a\xbc\xde\xf0"
	for name, c := range map[string]struct{ schema, data, json string }{
		"bytes alone":               {`"bytes"`, "four", `"four"`},
		"bytes alone, as an object": {`{"type":"bytes"}`, "\x08four", `"0x08666f7572"`},
		"no bytes at all":           {`"bytes"`, "", `""`},
		"a decimal alone":           {`{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}`, "\x04\xd2", `12.34`},
		"bytes or nothing":          {`["null","bytes"]`, "\x02\x08four", `"four"`},
		"text alone":                {`"string"`, "\x08four", `"four"`},
		"null alone":                {`"null"`, "", `null`},
		"int alone":                 {`"int"`, "\x08", `4`},
		"boolean alone":             {`"boolean"`, "\x01", `true`},
		"double alone":              {`"double"`, "\x00\x00\x00\x00\x00\x00\xf8\x3f", `1.5`},
		"enum alone":                {`{"type":"enum","name":"E","symbols":["A","B"]}`, "\x02", `"B"`},
		"hyphen in the namespace": {record(`{"name":"n","type":"int"},{"name":"next","type":["null","eu-west.Meter"]}`,
			`,"namespace":"eu-west"`), "\x0e\x00", `{"n":7,"next":null}`},
		"digit in the namespace":      {record(`{"name":"n","type":"int"}`, `,"namespace":"io.3d"`), "\x0e", `{"n":7}`},
		"no namespace":                {record(`{"name":"n","type":"int"}`, `,"namespace":null`), "\x0e", `{"n":7}`},
		"letters beyond ASCII":        {record(`{"name":"débit","type":"int"}`), "\x0e", `{"débit":7}`},
		"a default that does not fit": {record(`{"name":"at","type":"string","default":null}`), "\x02x", `{"at":"x"}`},
		"a number as text":            {record(`{"name":"n","type":"int","default":"0"}`), "\x0e", `{"n":7}`},
		"decimal without precision": {
			record(`{"name":"n","type":{"type":"bytes","logicalType":"decimal"}}`), "\x02\x05",
			`{"n":"0x05"}`,
		},
		"decimal with too many decimals": {record(
			`{"name":"n","type":{"type":"bytes","logicalType":"decimal","precision":1,"scale":3}}`), "\x02\xff", `{"n":"0xff"}`},
		"attributes of another type": {record(`{"name":"n","type":{"type":"int","items":"none"}}`, `,"size":4`), "\x0e", `{"n":7}`},
		"uuid as fixed": {
			record(
				`{"name":"id","type":{"type":"fixed","name":"U","size":16,"logicalType":"uuid"}}`),
			uuid, `{"id":"12345678-9abc-def0-1234-56789abcdef0"}`,
		},
		"duration": {
			record(
				`{"name":"d","type":{"type":"fixed","name":"D","size":12,"logicalType":"duration"}}`),
			"\x01\x00\x00\x00\x02\x00\x00\x00\x03\x00\x00\x00", `{"d":{"Months":1,"Days":2,"Milliseconds":3}}`,
		},
		"microseconds as milliseconds": {
			record(`{"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}}`),
			"\x80\x80\x89\xb2\xb8\x8c\xb9\x06", `{"at":"59466-04-19T14:02:35.904Z"}`,
		},
	} {
		codec, err := newAvroCodec(c.schema, nil)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		text, _, err := codec.Decode([]byte(c.data))
		if string(text) != c.json {
			t.Errorf("%s: %s, %v, want %s", name, text, err, c.json)
		}
		if data, err := codec.Encode([]byte(c.json), ""); string(data) != c.data {
			t.Errorf("%s is written as %q, %v, want %q", name, data, err, c.data)
		}
	}
}

// Valid defaults replace missing fields. Unknown fields are an error.
func TestAvroFieldsThatAreMissingOrUnknown(t *testing.T) {
	either := `["null",{"type":"record","name":"Empty","fields":[]},` +
		`{"type":"record","name":"a.Full","fields":[{"name":"x","type":"int"},{"name":"y","type":"int","default":0}]}]`
	for _, c := range [][4]string{
		{record(`{"name":"n","type":"int","default":4}`), `{}`, "\x08", ""},
		{record(`{"name":"n","type":"int","default":4}`), `{"m":5}`, "", "m is not a field"},
		{record(`{"name":"n","type":"int"}`), `{"n":5,"m":5}`, "", "m is not a field"},
		{
			record(`{"name":"n","type":{"type":"map","values":["null","int"]}}`), `{"n":{"a":1,"b":{"int":2}}}`,
			"\x03\x0c\x02a\x02\x02\x02b\x02\x04\x00", "",
		},
		{either, `{"x":1}`, "\x04\x02\x00", ""},
		{either, `{"z":1}`, "", "z is not a field"},
		{either, `{"a.Full":{"x":1}}`, "\x04\x02\x00", ""},
		{either, `{"Full":{"x":1,"y":2}}`, "\x04\x02\x04", ""},
		{either, `{"Full":{"x":1,"z":2}}`, "", "z is not a field"},
	} {
		codec, err := newAvroCodec(c[0], nil)
		if err != nil {
			t.Fatal(err)
		}
		data, err := codec.Encode([]byte(c[1]), "")
		if string(data) != c[2] && !codec.Same(data, []byte(c[2])) || (err == nil) != (c[3] == "") || err != nil &&
			!strings.Contains(err.Error(), c[3]) {
			t.Errorf("%s: %q, %v", c[1], data, err)
		}
	}
}

// A message may be in another one, and that in the next. Each is copied.
