package protobuf

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

const (
	imports = `import "google/protobuf/any.proto"; import "google/protobuf/struct.proto"; import "google/protobuf/timestamp.proto";`
	tooWide = "\x80\x80\x80\x80\x10" // 1<<32
)

// messageWith returns the codec of a message M with some fields.
func messageWith(t *testing.T, syntax, fields string) MessageCodec {
	t.Helper()
	c, err := protobufOf(t, fmt.Sprintf(`syntax = %q; %s message M { %s }`, syntax, imports, fields)).MessageCodec("M")
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// delimited returns a field with a short content.
func delimited(number byte, content string) string {
	return string([]byte{number<<3 | 2, byte(len(content))}) + content
}

func TestBytesOfAnotherMessageAreRefused(t *testing.T) {
	const (
		unknown     = "\x78\x01" // field 15
		onlyUnknown = "it has only fields that the message lacks"
		shown       = `{"@unknown":{"15":1}`
	)
	for name, c := range map[string]struct{ fields, data, want string }{
		"no fields at all":         {`int32 n = 1;`, "", `{"n":0}`},
		"only an unknown field":    {`optional int32 n = 1;`, unknown, onlyUnknown},
		"beside a written default": {`int32 n = 1;`, "\x08\x00" + unknown, onlyUnknown},
		"beside a number":          {`int32 n = 1;`, "\x08\x01" + unknown, shown},
		"beside a text":            {`string s = 1;`, delimited(1, "a") + unknown, shown},
		"beside an optional zero":  {`optional int32 n = 1;`, "\x08\x00" + unknown, shown},
		"beside a zero in a list":  {`repeated int32 n = 1;`, "\x08\x00" + unknown, shown},
		"beside an empty entry":    {`map<int32, int32> m = 1;`, delimited(1, "") + unknown, shown},
		"a new alternative":        {`oneof o { int32 n = 1; }`, unknown, shown},
		"in a nested message":      {`M m = 1;`, delimited(1, unknown), `{"m":` + shown},
		"in a well-known type":     {`google.protobuf.Timestamp at = 1;`, delimited(1, unknown), "the type Timestamp has another type"},
		"a list of another type":   {`repeated int32 n = 1;`, "\x0d\x00\x00\x00\x00", "its field 1 does not have the type of n"},
	} {
		got, _, err := messageWith(t, "proto3", c.fields).Decode([]byte(c.data))
		if !strings.Contains(cmp.Or(string(got), fmt.Sprint(err)), c.want) {
			t.Errorf("%s: got %s, %v, want %s", name, got, err, c.want)
		}
	}
}

func TestThePrinterTakesUnusualValuesAndRefusesWrongOnes(t *testing.T) {
	const box = `optional google.protobuf.Any box = 1; message Part { required int32 n = 1; }`
	boxed := func(url, content string) string { return delimited(1, delimited(1, url)+delimited(2, content)) }
	damaged := errNotProtobuf.Error()
	for name, c := range map[string]struct{ fields, data, want string }{
		"a field number beyond the last": {``, "\x80\x80\x80\x80\x10\x00", damaged},
		"a cut number":                   {`optional int32 n = 1;`, "\x08", damaged},
		"a cut packed number":            {`repeated int32 n = 1;`, delimited(1, "\x80"), damaged},
		"a cut entry":                    {`map<int32, int32> m = 1;`, delimited(1, "\x08"), damaged},
		"a wide packed number":           {`repeated int32 n = 1;`, delimited(1, tooWide), "M.n is out of range"},
		"a wide value of a map":          {`map<int32, int32> m = 1;`, delimited(1, "\x10"+tooWide), "value is out of range"},
		"a wide null":                    {`optional google.protobuf.NullValue n = 1;`, "\x08" + tooWide, "M.n is out of range"},
		"wide nanoseconds":               {`optional google.protobuf.Timestamp t = 1;`, delimited(1, "\x10"+tooWide), "nanos is out of"},
		"a binary key":                   {`map<string, int32> m = 1;`, delimited(1, delimited(1, "\xff")), "M.m is not UTF-8"},
		"groups cannot be packed":        {`repeated group G = 1 {}`, delimited(1, ""), "its field 1 does not have the type of g"},
		"a required field":               {`required int32 n = 1;`, "\x08\x01", `{"n":1}`},
		"a missing required field":       {`required int32 n = 1;`, "", "the required field M.n is missing"},
		"an Any may lack it":             {box, boxed("x/M.Part", ""), `{"box":{"@type":"x/M.Part"}}`},
		"a binary URL":                   {box, boxed("\xff/Gone", ""), "type_url is not UTF-8"},
		"a binary URL of a known type":   {box, boxed("\xff/M", ""), "type_url is not UTF-8"},
		"a binary URL of Google's type":  {box, boxed("\xff/google.protobuf.Struct", ""), "type_url is not UTF-8"},
		"a cut Struct in an Any":         {box, boxed("x/google.protobuf.Struct", "\x08"), damaged},
		"an extension without values":    {`extensions 9; extend M { repeated int32 more = 9; }`, "", `{}`},
		"infinity":                       {`optional float f = 1;`, "\x0d\x00\x00\x80\x7f", `{"f":"Infinity"}`},
		"a tiny number":                  {`optional float f = 1;`, "\x0d\x01\x00\x00\x00", `{"f":1e-45}`},
	} {
		got, _, err := messageWith(t, "proto2", c.fields).Decode([]byte(c.data))
		if !strings.Contains(cmp.Or(string(got), fmt.Sprint(err)), c.want) {
			t.Errorf("%s: got %s, %v, want %s", name, got, err, c.want)
		}
	}
}

func TestAValueThatJSONWouldChangeIsReportedAnywhere(t *testing.T) {
	const infinity, one = "\x11\x00\x00\x00\x00\x00\x00\xf0\x7f", "\x11\x00\x00\x00\x00\x00\x00\xf0\x3f"
	const (
		values = `import "google/protobuf/struct.proto"; message M { repeated google.protobuf.Value v = 1; }`
		boxes  = `import "google/protobuf/any.proto"; message M { google.protobuf.Any box = 1; }`
	)
	for name, c := range map[string]struct {
		schema, data string
		want         bool
	}{
		"a number":                 {values, delimited(1, one), false},
		"true with all bits set":   {values, delimited(1, "\x20\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"), false},
		"infinity before a number": {values, delimited(1, infinity) + delimited(1, one), true},
		"infinity in an Any":       {boxes, delimited(1, delimited(1, "x/google.protobuf.Value")+delimited(2, infinity)), true},
	} {
		if _, ambiguous := protobufOf(t, `syntax = "proto3";`+c.schema).Typed([]byte("\x00" + c.data)); (ambiguous != "") != c.want {
			t.Errorf("%s: got %q, want a warning: %t", name, ambiguous, c.want)
		}
	}
}

func TestMessagesAreShownInTheOrderOfTheirSchema(t *testing.T) {
	const sorted, declared = `{"x":1,"y":2}`, `{"y":2,"x":1}`
	c := messageWith(t, "proto3", `message P { int32 y = 1; int32 x = 2; }
		P one = 1; repeated P list = 2; map<string, P> by = 3; google.protobuf.Any box = 4; M next = 5; int32 n = 6;`)
	deep := strings.Repeat(`{"next":`, 16) + `{"n":1,"one":null}` + strings.Repeat("}", 16)
	for text, want := range map[string]string{
		`{"@unknown":{"9":1},"one":` + sorted + `}`: `{"one":` + declared + `,"@unknown":{"9":1}}`,
		`{"list":[` + sorted + `],"one":null}`:      `{"one":null,"list":[` + declared + `]}`,
		`{"by":{"k":` + sorted + `},"n":1}`:         `{"by":{"k":` + declared + `},"n":1}`,
		`{"box":{"@type":"x/Gone","value":""}}`:     `{"box":{"@type":"x/Gone","value":""}}`,
		deep:                                        deep,
	} {
		if got := c.Display("M").Show([]byte(text)); string(got) != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	for message, want := range map[string]string{"M.P": "P", "Gone": ""} {
		if got := c.Display(message).TypeName(); got != want {
			t.Errorf("%s has the type %q, want %q", message, got, want)
		}
	}
}
