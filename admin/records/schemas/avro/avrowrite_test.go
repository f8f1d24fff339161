package avro

import (
	"fmt"
	"strings"
	"testing"
)

const (
	intList     = `{"type":"array","items":"int"}`
	intMap      = `{"type":"map","values":"int"}`
	textMap     = `{"type":"map","values":"string"}`
	letter      = `{"type":"enum","name":"Letter","symbols":["A","B"]}`
	oneByte     = `{"type":"fixed","name":"One","size":1}`
	price       = `{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}`
	day         = `{"type":"int","logicalType":"date"}`
	uuidText    = `{"type":"string","logicalType":"uuid"}`
	onOrOff     = `{"type":"record","name":"On","fields":[]},{"type":"record","name":"Off","fields":[]}`
	point       = `{"type":"record","name":"Point","fields":[{"name":"y","type":"int"},{"name":"x","type":"int","default":0}]}`
	anyDecimal  = `{"type":"record","name":"io.debezium.data.VariableScaleDecimal","fields":` + scaleFields + `}`
	scaleFields = `[{"name":"scale","type":"int"},{"name":"value","type":"bytes"}]`
)

func codecOf(t *testing.T, schema string) avroCodec {
	t.Helper()
	c, err := newAvroCodec(schema, nil)
	if err != nil {
		t.Fatalf("%s: %v", schema, err)
	}
	return c
}

func field(name, schema string) string { return fmt.Sprintf(`{"name":%q,"type":%s}`, name, schema) }

func TestJSONIsWrittenAsItsBestReading(t *testing.T) {
	const (
		twoBytes  = `{"type":"fixed","name":"Two","size":2}`
		uuidBytes = `{"type":"fixed","name":"U","size":16,"logicalType":"uuid"}`
		localTime = `{"type":"long","logicalType":"local-timestamp-millis"}`
		zeroUUID  = `"00000000-0000-0000-0000-000000000000"`
	)
	optionalLetter := record(field("l", `["null",`+letter+`]`))
	for name, c := range map[string]struct{ schema, text, want string }{
		"a character for each byte of a fixed":  {oneByte, `"é"`, "\xe9"},
		"UTF-8 that fills a fixed":              {twoBytes, `"é"`, "é"},
		"bytes that are text":                   {`"bytes"`, `"é"`, "é"},
		"bytes as long as a date":               {`"bytes"`, `"0123456789"`, "0123456789"},
		"bytes in Avro's JSON encoding":         {`"bytes"`, `"\u0001é"`, "\x01\xe9"},
		"a character beyond that encoding":      {`"bytes"`, `"\u0001€"`, "\x01€"},
		"a decimal in Avro's JSON encoding":     {price, `"é"`, "\xe9"},
		"a decimal in quotes":                   {price, `"12.34"`, "\x04\xd2"},
		"a local time with a zone":              {localTime, `"1970-01-01T00:00:00.002Z"`, "\x04"},
		"a whole number is no float":            {`["float","long"]`, `5`, "\x02\x0a"},
		"a whole number is no decimal":          {`[` + price + `,"long"]`, `5`, "\x02\x0a"},
		"a text is no fixed":                    {`[` + oneByte + `,"string"]`, `"a"`, "\x02\x02a"},
		"a UUID is no text":                     {`["string",` + uuidBytes + `]`, zeroUUID, "\x02" + string(make([]byte, 16))},
		"all fields of a record are no map":     {`[` + intMap + `,` + point + `]`, `{"x":1,"y":2}`, "\x02\x04\x02"},
		"a record without fields is no map":     {`[` + intMap + `,` + onOrOff + `]`, `{}`, "\x02"},
		"some fields fit the first branch":      {`[` + point + `,` + intMap + `]`, `{"y":2}`, "\x00\x04\x00"},
		"a second member makes a tag a key":     {`["int",` + intMap + `]`, `{"int":1,"b":2}`, "\x02\x04\x06int\x02\x02b\x04\x00"},
		"a value of another type makes it one":  {`["int",` + textMap + `]`, `{"int":"a"}`, "\x02\x02\x06int\x02a\x00"},
		"a map may have the key of a mark":      {`["int",` + intMap + `]`, `{"int":1,"@type":2}`, "\x02\x04\x06int\x02\x0a@type\x04\x00"},
		"a mark that names no twin is an entry": {`[` + textMap + `,` + onOrOff + `]`, `{"@type":"x"}`, "\x00\x02\x0a@type\x02x\x00"},
		"a mark that names a twin is no entry":  {`[` + textMap + `,` + onOrOff + `]`, `{"@type":"Off"}`, "\x04"},
		"a mark beside null is ignored":         {optionalLetter, `{"l":null,"l@type":"Letter"}`, "\x00"},
	} {
		if got, err := codecOf(t, c.schema).Encode([]byte(c.text), ""); string(got) != c.want {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, c.want)
		}
	}
}

func TestARefusalNamesTheFieldAndWhatItNeeds(t *testing.T) {
	const duration = `{"type":"fixed","name":"D","size":12,"logicalType":"duration"}`
	list := record(field("n", `["null","Meter"]`))
	tooDeep := strings.Repeat(`{"n":`, maxAvroDepth+2) + "null" + strings.Repeat("}", maxAvroDepth+2)
	for _, c := range []struct{ schema, text, want string }{
		{`"null"`, `1`, "it must be null"},
		{`"boolean"`, `1`, "it must be true or false"},
		{letter, `"C"`, "it must be A or B"},
		{oneByte, `"€"`, "it must be 1 byte as text"},
		{duration, `5`, "it must be a duration"},
		{point, `5`, "it must be an object in { }"},
		{intList, `{}`, "it must be a list in [ ]"},
		{intList, `[1,"a"]`, "[1] must be a whole number"},
		{`["int","string"]`, `null`, "it must be a whole number of 32 bits or a text in quotes"},
		{`["null","int"]`, `"a"`, "it must be null or a whole number"},
		{`["null",` + intList + `,` + point + `,` + letter + `]`, `true`, "it must be null, a list in [ ], an object in { }, A or B"},
		{`[` + onOrOff + `,` + point + `]`, `{"y":"a"}`, "y must be a whole number"},
		{record(field("n", `["null","int"]`)), `{}`, "n is missing"},
		{record(field("n", `["int","long"]`)), `{"n":1,"n@type":"short"}`, "n@type must name a branch of a union: int or long"},
		{list, tooDeep, "is nested too deeply"},
	} {
		if got, err := codecOf(t, c.schema).Encode([]byte(c.text), ""); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%.40s as %s: got %.20q, %.200v, want %q", c.text, c.schema, got, err, c.want)
		}
	}
}

func TestBytesWithTwoReadingsAreNoticed(t *testing.T) {
	c := codecOf(t, record(field("raw", `"bytes"`)+","+field("text", `"string"`)+","+field("one", `{"type":"fixed","name":"F","size":2}`)))
	for members, want := range map[string]bool{
		`"raw":"é","text":"","one":"ab"`:       true,
		`"raw":"£","text":"","one":"ab"`:       true,
		`"raw":"\u00e9","text":"","one":"ab"`:  true,
		`"raw":"a","text":"é","one":"é"`:       false,
		`"raw":"é€","text":"","one":"ab"`:      false,
		`"raw":"\u0001é","text":"","one":"ab"`: false,
	} {
		if got := c.HasAmbiguousBytes([]byte("{" + members + "}")); got != want {
			t.Errorf("%s: got %t, want %t", members, got, want)
		}
	}
}

func TestOnlyAValueThatWouldChangeItsBranchIsTyped(t *testing.T) {
	mixed := record(field("a", `["int","long"]`) + "," + field("b", `["string","long"]`) + "," + field("c", `["null",`+uuidText+`]`))
	for name, c := range map[string]struct{ schema, data, want string }{
		"a long that fits an int":       {mixed, "\x02\x0a\x02\x0a\x02\x02x", `{"a":5,"a@type":"long","b":5,"c":"x"}`},
		"the first branch":              {mixed, "\x00\x0a\x02\x0a\x00", ""},
		"a block that states its size":  {`["string",` + intList + `]`, "\x02\x01\x02\x0a\x00", ""},
		"an invalid UUID without union": {uuidText, "\x02x", ""},
	} {
		if got, _ := codecOf(t, c.schema).Typed([]byte(c.data)); string(got) != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestRecordsThatMayLookTheSameAreTwins(t *testing.T) {
	const stamp = `{"type":"long","logicalType":"timestamp-millis"}`
	const lookalike = `{"type":"record","name":"R","fields":` + scaleFields + `}`
	withIDs := func(kinds ...string) string {
		for i, kind := range kinds {
			kinds[i] = fmt.Sprintf(`{"type":"record","name":"R%d","fields":[%s]}`, i, field("id", kind))
		}
		return "[" + strings.Join(kinds, ",") + "]"
	}
	for name, c := range map[string]struct{ schema, data, want string }{
		"the third of three":           {withIDs(`"int"`, `"int"`, `"int"`), "\x04\x02", `{"@type":"R2","id":1}`},
		"the twin of a later twin":     {withIDs(`"int"`, `"string"`, `["int","string"]`), "\x02\x02a", `{"@type":"R1","id":"a"}`},
		"a text that may be a time":    {withIDs(`"string"`, stamp), "\x00\x02a", `{"@type":"R0","id":"a"}`},
		"null beside twins":            {`["null",` + onOrOff + `]`, "\x00", `null`},
		"a decimal with equal members": {`[` + anyDecimal + `,` + lookalike + `]`, "\x00\x02\x02\x0f", `1.5`},
	} {
		if got, _, err := codecOf(t, c.schema).Decode([]byte(c.data)); string(got) != c.want {
			t.Errorf("%s: got %s, %v, want %s", name, got, err, c.want)
		}
	}
}

func TestAnEditWithoutMarksIsComparedWithoutThem(t *testing.T) {
	c := codecOf(t, record(field("e", `[`+onOrOff+`]`)+","+field("l", `[`+letter+`,{"type":"enum","name":"Mark","symbols":["A"]}]`)))
	const marked, unmarked = `{"e":{"@type":"Off"},"l":"A","l@type":"Mark"}`, `{"e":{},"l":"A"}`
	for _, text := range []string{marked, unmarked} {
		if got := BeforeEdit(c, []byte("\x02\x02\x00"), []byte(marked), []byte(text)); string(got) != text {
			t.Errorf("got %s, want %s", got, text)
		}
	}
}

func TestAHugeExampleOmitsOptionalValues(t *testing.T) {
	last := field("list", intList) + "," + field("maybe", `["null","int"]`) + "," + field("either", `["int","string"]`)
	for count, want := range map[int]string{0: `"list":[1],"maybe":1,"either":1}`, 400: `"list":[],"maybe":null,"either":1}`} {
		var fields string
		for i := range count {
			fields += field(fmt.Sprint("f", i), `"int"`) + ","
		}
		if got := codecOf(t, record(fields+last)).Example(); !strings.HasSuffix(got, want) {
			t.Errorf("after %d fields: got %s, want the end %s", count, got, want)
		}
	}
}
