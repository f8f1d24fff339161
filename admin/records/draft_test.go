package records

import (
	"strings"
	"testing"
	"time"
)

// TestARecordIsWrittenAgainAsItIsPrinted: a producer reads the JSON that a tail prints.
func TestARecordIsWrittenAgainAsItIsPrinted(t *testing.T) {
	for _, r := range []Record{
		{Key: []byte("k"), Value: []byte("입금"), Headers: []Header{{"a", []byte("b")}, {"c", []byte{0xff}}}, Time: time.UnixMilli(5).UTC()},
		{Key: []byte{0xff}},
		{Value: []byte(`{"a":[1,2]}`)},
		{Value: []byte{}},
	} {
		printed, err := r.MarshalJSON()
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range [][]byte{printed, r.Draft(false), r.Draft(true)} {
			got, err := ParseDraft(text)
			if err != nil || string(got.Key) != string(r.Key) || (got.Value == nil) != (r.Value == nil) || string(got.Value) != string(r.Value) ||
				len(got.Headers) != len(r.Headers) || !got.Time.Equal(r.Time) {
				t.Errorf("%s: %+v, %v", text, got, err)
			}
		}
	}
	// Data with a schema is also printed as bytes, so that the encoder recognises changes. A draft only has the JSON.
	r := Record{Key: []byte("k"), Value: []byte{0, 0, 0, 0, 7, 2}, ValueAs: Decoded{JSON: []byte(`"7"`), Schema: "n v1, Avro"}}
	printed, _ := r.MarshalJSON()
	for edit, want := range map[string]string{`"\"7\""`: `"7"`, `"\"8\""`: `"8"`, `{"n": 8}`: `{"n":8}`, "null": ""} {
		text := strings.Replace(string(printed), `"value":"\"7\""`, `"value":`+edit, 1)
		got, err := ParseDraft([]byte(text))
		if err != nil || string(got.ValueAs.JSON) != want || want != "" && string(got.Value) != string(r.Value) || want == "" && got.Value != nil {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{string(r.Draft(true)), `{"key":"k","value":"7","value_schema":"n v1, Avro"}`} {
		got, err := ParseDraft([]byte(text))
		if want := map[bool]string{true: `"7"`, false: "7"}[strings.Contains(text, `\"7\"`)]; err != nil || got.Value != nil || string(got.ValueAs.JSON) != want {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
		if got = got.Instead(r); string(got.Value) != string(r.Value) || got.ValueAs.Schema != r.ValueAs.Schema {
			t.Errorf("%+v", got)
		}
	}
	spaced := Record{Value: []byte("{ \"a\": 1 }")}
	if got, err := ParseDraft(spaced.Draft(true)); err != nil || string(got.Instead(spaced).Value) != string(spaced.Value) {
		t.Errorf("%+v, %v", got, err)
	}
	for _, text := range []string{"", "[]", "{}", `{"key":"k"`, `{"value":"x","value_base64":"/w=="}`, `{"key":"k","value":null,"value_base64":"/w=="}`, `{"value":"x","cut":{"value":7}}`} {
		if r, err := ParseDraft([]byte(text)); err == nil {
			t.Errorf("%s: %+v", text, r)
		}
	}
	for text, want := range map[string]string{
		"7":                           `a number is not a record: write {"key": "k", "value": "v"}`,
		`{"value":"v","headers":"a"}`: "its headers cannot be a string",
	} {
		if _, err := ParseDraft([]byte(text)); err == nil || err.Error() != want {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestAnEditKeepsTheTextOfOtherFields(t *testing.T) {
	before := Record{Key: []byte(`{"q":"<k>"}`), Value: []byte(`{"url":"/?a=1&b=<2>","escaped":"\u0026","n":1}`)}
	edited, err := ParseDraft([]byte(strings.Replace(string(before.Draft(true)), `"n":1`, `"n":2`, 1)))
	edited = edited.Instead(before)
	const want = `{"url":"/?a=1&b=<2>","escaped":"\u0026","n":2}`
	if err != nil || string(edited.Value) != want || string(edited.Key) != string(before.Key) {
		t.Errorf("got %s=%s, %v, want the same key and %s", edited.Key, edited.Value, err, want)
	}
}
