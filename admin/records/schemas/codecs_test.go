package schemas_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"strings"
	"testing"

	"kdrill/admin/records/schemas/codecs"

	"github.com/tidwall/gjson"
)

func TestValuesThatJSONLacksAreReadable(t *testing.T) {
	for _, c := range []struct {
		value any
		want  string
	}{
		{big.NewRat(5, 4), `1.25`},
		{big.NewRat(1, 3), `"1/3"`},
		{[]byte("a\tb"), `"a\tb"`},
		{[]byte{0xff}, `"0xff"`},
		{[]byte{1}, `"0x01"`},
		{[]byte("0x"), `"0x3078"`},
		{math.NaN(), `"NaN"`},
		{math.Inf(-1), `"-Inf"`},
		{float32(math.NaN()), `"NaN"`},
		{float32(math.Inf(-1)), `"-Inf"`},
	} {
		if got := codecs.JSONText(codecs.Readable(c.value)); got != c.want {
			t.Errorf("%v: got %s, want %s", c.value, got, c.want)
		}
	}
}

func TestEachByteIsQuotedAsByPackageJSON(t *testing.T) {
	for b := range 256 {
		text := []byte{byte(b)}
		want, _ := json.Marshal(string(text))
		if got, isText := codecs.AppendQuoted(nil, text); string(got) != string(want) || isText != (b < 0x80) {
			t.Errorf("%#x: got %s, %t, want %s", b, got, isText, want)
		}
	}
}

func TestOnlyExactJSONIsParsed(t *testing.T) {
	for text, want := range map[string]string{"\"\xff\"": "it is not UTF-8", `{"a":1} x`: "it is not JSON", `{"a":"é"}`: "<nil>"} {
		if _, err := codecs.ParseExact([]byte(text)); !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestANumberMayBeInQuotes(t *testing.T) {
	for text, want := range map[string]bool{`1.5`: true, `"-1e3"`: true, `"01"`: false, `" 1"`: false, `"true"`: false, `true`: false} {
		if got := codecs.IsNumber(gjson.Parse(text)); got != want {
			t.Errorf("%s: got %t, want %t", text, got, want)
		}
	}
}

func TestWholeNumbersGetPlainDigits(t *testing.T) {
	long := "1." + strings.Repeat("0", 70)
	for number, want := range map[string]string{
		"1.5e3": "1500", "1e2": "100", "1000000.0": "1000000", "-0": "0", "1.5": "1.5", "1e10000": "1e10000",
		"x.y": "x.y", "007": "007", long: long,
	} {
		if got := codecs.PlainDigits(number); got != want {
			t.Errorf("%s: got %.80s, want %s", number, got, want)
		}
	}
}

func TestAnExampleEndsAtItsLimits(t *testing.T) {
	var b codecs.ExampleBudget[int]
	if !b.Enter(0) || b.Enter(0) {
		t.Error("want a type to be entered once")
	}
	for i := 1; i <= codecs.Deepest; i++ {
		if got, want := b.Enter(i), i < codecs.Deepest; got != want {
			t.Errorf("level %d is entered: %t, want %t", i+1, got, want)
		}
	}
	if spent := (codecs.ExampleBudget[int]{Steps: codecs.MaxSteps}); spent.Enter(0) {
		t.Error("a type is entered after the last step")
	}
}
