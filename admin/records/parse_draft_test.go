package records

import (
	"fmt"
	"strings"
	"testing"
)

func TestHeadersMayBeAnObject(t *testing.T) {
	for headers, want := range map[string]string{
		`{"b": "1", "a": null, "b": ""}`: `[{b [49]} {a []} {b []}] <nil>`,
		`{}`:                             `[] <nil>`,
		`{"n": 3}`:                       `[] the header "n" must be a text or null`,
	} {
		r, err := ParseDraft([]byte(`{"value": "v", "headers": ` + headers + `}`))
		if got := fmt.Sprint(r.Headers, " ", err); got != want {
			t.Errorf("%s: got %s, want %s", headers, got, want)
		}
	}
}

func TestADraftKeepsItsTransactionAndRefusesWhatIsAmbiguous(t *testing.T) {
	for text, want := range map[string]string{
		`{"value": "v", "transaction": "aborted"}`: "aborted <nil>",
		`{"payload": "v", "value_base64": "dg=="}`: `it has both "value" and "payload"`,
		`{"value": "v", "headers": ["lonely"]}`:    "header",
	} {
		r, err := ParseDraft([]byte(text))
		if got := fmt.Sprint(r.Transaction, " ", err); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestTheFieldsOfPrintedRecordsAreKnown(t *testing.T) {
	for name, want := range map[string]bool{"offset": true, "payload": true, "amount": false} {
		if got := IsPrintedField(name); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
}

func TestDeepJSONIsRefusedAsByTheStandardLibrary(t *testing.T) {
	for depth, want := range map[int]bool{10_000: true, 10_001: false} {
		if got := IsJSON([]byte(strings.Repeat("[", depth) + strings.Repeat("]", depth))); got != want {
			t.Errorf("%d levels: got %t, want %t", depth, got, want)
		}
	}
}
