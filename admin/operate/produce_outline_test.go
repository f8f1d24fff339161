package operate

import (
	"strings"
	"testing"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
)

func TestAnOutlineUsesTheKeyFlagOnlyIfItCanCarryTheKey(t *testing.T) {
	for key, want := range map[string]bool{"k1": true, `a:b\c`: true, "": false, "a\nb": false, "a\x00": false, "\xff": false} {
		line := Outline{Produce{Topic: "orders", Record: records.Record{Key: []byte(key), Value: []byte("paid")}}}.Line().String()
		if usesFlag := strings.Contains(line, "--input whole --key "); usesFlag != want || strings.Contains(line, "--input json") == want {
			t.Errorf("key %q: got %s", key, line)
		}
	}
}

func TestAnOutlineShowsOnlyAValueThatTheShellLeavesUnchanged(t *testing.T) {
	for value, want := range map[string]bool{"paid_42": true, "-n": false, "a;b": false, "100%d": false, strings.Repeat("x", 17): false} {
		line := Outline{Produce{Topic: "orders", Record: records.Record{Value: []byte(value)}}}.Line().String()
		if strings.Contains(line, value) != want {
			t.Errorf("value %q: got %s", value, line)
		}
	}
}

func TestAnOutlineIsTheShortestCommandThatWritesTheRecord(t *testing.T) {
	key, value := []byte("k"), []byte("paid")
	subjects := schemas.Subjects{Key: schemas.SubjectRef{Name: "keys"}}
	encoded := records.Encoded([]byte(`{"a":1}`), "orders-value")
	const asJSON = " | kdrill produce orders --input json"
	for want, o := range map[string]Produce{
		"echo VALUE | kdrill produce orders":                    {},
		"echo paid | kdrill produce orders":                     {Record: records.Record{Value: value}, Subjects: subjects},
		"--input whole --key k --key-subject keys":              {Record: records.Record{Key: key, Value: value}, Subjects: subjects},
		"--timestamp " + records.TimeText(noon):                 {Record: records.Record{Value: value, Time: noon}},
		"echo paid | kdrill produce orders --header a=b":        {Record: withHeader("a")},
		`"a=c","value":"b"}]}'` + asJSON:                        {Record: withHeader("a=c"), Subjects: subjects},
		`"value":null}'` + asJSON:                               {Record: records.Record{Key: key}},
		`VALUE\"","value_schema":"orders-value"}'` + asJSON:     {Record: records.Record{Value: value, ValueAs: encoded}},
		`"key_schema":"orders-value","value":"paid"}'` + asJSON: {Record: records.Record{Key: key, KeyAs: encoded, Value: value}},
	} {
		o.Topic = "orders"
		if got := (Outline{o}).Line().String(); !strings.HasSuffix(got, want) {
			t.Errorf("got %s, want the end %s", got, want)
		}
	}
}

func withHeader(name string) records.Record {
	return records.Record{Value: []byte("paid"), Headers: []records.Header{{Key: name, Value: []byte("b")}}}
}

func TestAKeyWithASchemaIsEncodedLater(t *testing.T) {
	subject := schemas.SubjectRef{Name: "orders-key"}
	for name, c := range map[string]struct {
		produce Produce
		want    bool
	}{
		"an edited key":        {Produce{Record: records.Record{KeyAs: records.Encoded([]byte("1"), subject.Name)}}, true},
		"a subject for keys":   {Produce{Subjects: schemas.Subjects{Key: subject}}, true},
		"a subject for values": {Produce{Subjects: schemas.Subjects{Value: subject}}, false},
	} {
		if got := c.produce.EncodesKey(); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
