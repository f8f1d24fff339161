package protobuf

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

func TestARefusalNamesTheFieldAndWhatItNeeds(t *testing.T) {
	c := messageWith(t, "proto2", `optional M next = 1; optional google.protobuf.Any box = 2; map<int32, int32> by = 3;
		optional bytes raw = 4; optional uint32 count = 5; optional sint32 delta = 6; optional E e = 7; optional Part part = 8;
		optional google.protobuf.NullValue none = 9; enum E { A = 0; } message Part { required int32 n = 1; }
		repeated E all = 10;`)
	const noAny = `box must be an object whose field "@type" names a message`
	for _, row := range [][2]string{
		{`"next":5`, "next must be an object in { }"},
		{`"next":` + strings.Repeat(`{"next":`, 100) + "{}" + strings.Repeat("}", 100), "is nested too deeply"},
		{`"@unknown":{}`, "has fields that the schema lacks: use the producer's schema"},
		{`"part":{}`, "part.n is missing"},
		{`"box":[]`, noAny},
		{`"box":{"n":1}`, noAny},
		{`"box":{"@type":""}`, noAny},
		{`"box":{"value":""}`, noAny},
		{`"box":{"@type":"x/Gone"}`, noAny},
		{`"box":{"@type":"x/Gone","value":"","n":1}`, noAny},
		{`"by":[]`, "by must be an object in { }"},
		{`"by":{"+1":1}`, "by.+1 is no key here"},
		{`"raw":5`, "raw must be base64"},
		{`"count":"01"`, "count must be a whole number"},
		{`"delta":"+1"`, "delta must be a whole number"},
		{`"delta":2147483648`, "delta must be a whole number of 32 bits"},
		{`"all":[null]`, "all[0] must be A"},
		{`"none":"a"`, "none must be null"},
	} {
		if got, err := c.Encode([]byte("{"+row[0]+"}"), ""); !strings.Contains(fmt.Sprint(err), row[1]) {
			t.Errorf("%.50s: got %.20q, %.200v, want %q", row[0], got, err, row[1])
		}
	}
}

func TestUnusualJSONIsWritten(t *testing.T) {
	c := messageWith(t, "proto2", `optional M next = 1; optional google.protobuf.Any box = 2; map<string, bool> by = 3;
		optional float f = 4; repeated google.protobuf.Value values = 5; message Part { required int32 n = 1; }`)
	entry := func(key string) string { return delimited(3, delimited(1, key)+"\x10\x01") }
	for text, want := range map[string]string{
		`{"next":null,"values":null}`:  "",
		`{"box":{"@type":"x/M.Part"}}`: delimited(2, delimited(1, "x/M.Part")),
		`{"by":{"9":true,"10":true}}`:  entry("10") + entry("9"),
		`{"f":"Infinity"}`:             "\x25\x00\x00\x80\x7f",
	} {
		if got, err := c.Encode([]byte(text), ""); err != nil || string(got) != want {
			t.Errorf("%s: got %q, %v, want %q", text, got, err, want)
		}
	}
}

const shopProto = `syntax = "proto3"; package shop;
	message Order { map<string, string> tags = 1; message Item { int32 n = 1; } } message Refund { int32 n = 1; }`

func TestMessagesAreChosenByNameAndByIndex(t *testing.T) {
	c := protobufOf(t, shopProto)
	if got, want := strings.Join(c.WritableNames(c.Messages()), " "), "shop.Order shop.Order.Item shop.Refund"; got != want {
		t.Errorf("got the messages %s, want %s", got, want)
	}
	for name, want := range map[string]string{
		"shop.Refund": "\x02\x02\x08\x01", "shop.Order.Item": "\x04\x00\x02\x08\x01", "shop.Gone": "it has no message shop.Gone",
	} {
		if got, err := c.Encode([]byte(`{"n":1}`), name); cmp.Or(string(got), fmt.Sprint(err)) != want {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, want)
		}
	}
	for _, index := range []string{"\x02\x04", "\x02\x01"} {
		if got, _, err := c.Decode([]byte(index)); fmt.Sprint(err) != "it has no such message" {
			t.Errorf("the index %q: got %s, %v, want no such message", index, got, err)
		}
	}
}

func TestAHeaderMustNameTheChosenMessage(t *testing.T) {
	c, err := protobufOf(t, shopProto).MessageCodec("Refund")
	if err != nil {
		t.Fatal(err)
	}
	for name, fits := range map[string]bool{"Refund": true, "shop.Refund": true, "fund": false, "Order": false} {
		if err := c.CheckName(name); (err == nil) != fits {
			t.Errorf("Apicurio's name %s: got %v, want a fit: %t", name, err, fits)
		}
	}
	for index, fits := range map[uint64]bool{1: false, 3: true} { // Order, Order.Item, Order.TagsEntry, Refund
		if err := c.CheckGlueIndex(index, []byte("\x08\x01")); (err == nil) != fits {
			t.Errorf("Glue's index %d: got %v, want a fit: %t", index, err, fits)
		}
	}
}

func TestValuesAreTheSameOnlyIfBothDecodeAlike(t *testing.T) {
	c := messageWith(t, "proto3", `map<string, string> m = 1; int32 n = 2;`)
	for other, want := range map[string]bool{
		"\x10\x02\x10\x01": true, "\x10\x02": false, "\x10\x01\x10": false, "\x10\x01" + delimited(1, "\x0a\x01k\x08\x01"): false,
	} {
		if got := c.Same([]byte("\x10\x01"), []byte(other)); got != want {
			t.Errorf("%q: got %t, want %t", other, got, want)
		}
	}
}

func TestAnExampleHasOneAlternativeAndEnds(t *testing.T) {
	c := messageWith(t, "proto2", `optional M next = 1; oneof o { int32 a = 2; int32 b = 3; }`)
	if got, want := c.Example("M"), `{"a":1}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	var fields string
	for i := range 400 {
		fields += fmt.Sprintf("optional int32 f%d = %[1]d;", i+1)
	}
	got := messageWith(t, "proto2", fields+"required int32 last = 500;").Example("M")
	if !strings.HasSuffix(got, `"last":1}`) || strings.Contains(got, "f400") {
		t.Errorf("got %s, want the required field, and not all optional ones", got)
	}
}
