package samples

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/internal/shell"
)

func TestWhichFilesHoldAWholeRecord(t *testing.T) {
	for text, want := range map[string]bool{
		`{"value":"paid"}`:                                          true,
		`{"key":"k","value":"paid"}`:                                true,
		`{"topic":"orders","value":"paid"}`:                         true,
		`{"offset":5,"value":"paid"}`:                               true,
		`{"topic":"orders","offset":5,"value":"paid"}`:              true,
		`{"topic":"orders","offset":5,"key":"k"}`:                   false,
		`{"value":{"a":1},"value_schema":"orders-value"}`:           true,
		`{"topic":"orders","partition":0,"offset":5,"payload":"a"}`: true,
		`{"topic":"orders","offset":5,"payload":"a"}`:               false,
		`{"partition":0,"payload":"a"}`:                             false,
		`{"topic":"orders","partition":0,"offset":5,"key":"k"}`:     false,
		`{"value_base64":"/w=="}`:                                   true,
		`{"topic":"orders","partition":0,"payload":"a"}`:            false,
		`{"partition":0,"offset":5,"payload":"a"}`:                  false,
		`[INFO] started`:                                            false,
	} {
		if _, got, err := ParseFile("sample", []byte(text)); got != want || err != nil {
			t.Errorf("%s: is whole: %v, %v", text, got, err)
		}
	}
}

func TestALargeFileIsNoSample(t *testing.T) {
	large := bytes.Repeat([]byte("x"), MaxSize+1)
	if _, _, err := ParseFile("sample", large); !errors.Is(err, errTooLarge) {
		t.Errorf("got %v", err)
	}
}

func TestOnlyARecordWithTextBecomesASample(t *testing.T) {
	text := []byte("paid")
	for name, test := range map[string]struct {
		record records.Record
		want   string
	}{
		"text":            {records.Record{Key: text, Value: text}, "<nil>"},
		"a tombstone":     {records.Record{Key: text}, "it is a tombstone"},
		"a binary key":    {records.Record{Key: []byte{0xff}, Value: text}, "is not text"},
		"a binary value":  {records.Record{Value: []byte{0xff}}, "is not text"},
		"a zero byte":     {records.Record{Value: []byte("a\x00b")}, "is not text"},
		"a binary header": {records.Record{Value: text, Headers: []records.Header{{Key: "id", Value: []byte{0xff}}}}, `header "id"`},
	} {
		if _, err := Of(test.record); !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("%s: got %v, want %s", name, err, test.want)
		}
	}
}

func TestOnlyJSONWithSeveralLinesIsCompacted(t *testing.T) {
	for text, want := range map[string]string{
		"{\n  \"id\": {{random}}\n}": `{"id":{{random}}}`,
		`{"id": 1}`:                  `{"id": 1}`,
		"two\nlines":                 "two\nlines",
	} {
		if got := Compact(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestTheFlagsOfASampleLeaveOutWhatItLacks(t *testing.T) {
	if got := (Sample{Value: "paid"}).AddFlags(shell.Command("kdrill client add")).String(); got != "kdrill client add --value paid" {
		t.Error(got)
	}
}

func TestAnEmptyPartIsNullAndNeedsNoSchema(t *testing.T) {
	fill, err := PartEncoding{}.filler(t.Context(), "")
	if data, _ := fill(NewValues(1)); data != nil || err != nil {
		t.Errorf("got %q, %v", data, err)
	}
	unknown := part{name: "key", err: errors.New("the schema is unknown")}
	if err := unknown.put(NewValues(1), nil, nil, nil); err != nil || unknown.example() != "" {
		t.Errorf("got %v", err)
	}
	withSchema := part{name: "key", template: &schemas.Template{Headers: []records.Header{{Key: "schema"}}}}
	if encoding, err := withSchema.encoding(t.Context(), NewValues(1), nil); encoding.Fixed != nil || withSchema.headers() != nil {
		t.Errorf("got %+v, %v", encoding, err)
	}
}

func TestASampleNamesTheFlagThatSelectsItsSchema(t *testing.T) {
	p, err := findTemplate(t.Context(), nil, "key", schemas.SubjectRef{}, schemas.Offer{Unknown: errors.New("denied")})
	if err != nil || !strings.HasSuffix(fmt.Sprint(p.err), "add --key-subject none") {
		t.Errorf("got %v, %v", p.err, err)
	}
	offer := schemas.Offer{Templates: []schemas.Template{{Name: "orders-value", Message: "shop.Order"}}}
	_, err = findTemplate(t.Context(), nil, "value", schemas.SubjectRef{Message: "Refund"}, offer)
	if got := fmt.Sprint(err); got != "orders-value has no message Refund: correct --message" {
		t.Error(got)
	}
}

func TestTheUserLearnsHowASampleWasRead(t *testing.T) {
	for isWhole, want := range map[bool]string{true: "as a whole record", false: "as the value of a record"} {
		if got := DescribeReading("sample", isWhole); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
