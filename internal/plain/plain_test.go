package plain

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"unicode"
)

func TestWhatATerminalObeys(t *testing.T) {
	for text, want := range map[string]string{
		"orders": "orders", "입금 é": "입금 é", "a\x1b[2Jb": "a␛[2Jb", "\u009b2J": "\ufffd2J", "\x7f\r": "␡␍",
		"\u202eexe.gpj": "\ufffdexe.gpj", "a\nb\tc": "a␊b␉c", "👩‍👩‍👧": "👩‍👩‍👧",
	} {
		if got := Line(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
	if got := Text("a\nb\tc\x1b"); got != "a\nb\tc␛" {
		t.Errorf("%q", got)
	}
}

func TestJSONWithAFieldALine(t *testing.T) {
	for text, want := range map[string]string{
		`{"a":1,"b":[],"c":{ }}`:         "{\n  \"a\": 1,\n  \"b\": [],\n  \"c\": {}\n}",
		"[1, {\"x\" : \"a,b:\\\"{\"}\n]": "[\n  1,\n  {\n    \"x\": \"a,b:\\\"{\"\n  }\n]",
		"{\"a\":\"\u009b\x7f\u202e\"}":   "{\n  \"a\": \"\\u009b\\u007f\\u202e\"\n}",
		`{"cut":[1,"tw`:                  "{\n  \"cut\": [\n    1,\n    \"tw",
	} {
		if got := Indent([]byte(text)); got != want {
			t.Errorf("%s becomes\n%s", text, got)
		}
	}
	if n := len(Indent(bytes.Repeat([]byte("["), 10_000))); n > 500_000 {
		t.Errorf("10,000 brackets become %d bytes", n)
	}
}

// FuzzIndent: JSON means the same after it, and looks as the library has it.
func FuzzIndent(f *testing.F) {
	f.Add([]byte(`{"a":[1,{"b":"\\\""}],"c":null}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		got := Indent(data)
		var want bytes.Buffer
		if json.Indent(&want, bytes.Trim(EscapeJSON(data), " \t\r\n"), "", "  ") == nil && !strings.Contains(want.String(), "\n"+strings.Repeat("  ", deepest)) && got != want.String() {
			t.Errorf("%q becomes %q, want %q", data, got, want.String())
		}
	})
}

func TestJSONEscapesEveryCharacterThatATerminalObeys(t *testing.T) {
	for r := '!'; r <= unicode.MaxRune; r++ {
		if text := string(r); Obeyed(r) && string(EscapeJSON([]byte(text))) == text {
			t.Errorf("%U is not escaped", r)
		}
	}
}

func TestOnlyCellsThatMayBeFormulasNeedAnApostrophe(t *testing.T) {
	for text, want := range map[string]bool{"=1+1": true, "-Inf": true, "'a": true, "-1.5e3": false, "a=1": false} {
		if got := NeedsApostrophe(text); got != want {
			t.Errorf("%s: got %t, want %t", text, got, want)
		}
	}
}
