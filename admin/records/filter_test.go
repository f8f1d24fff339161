package records

import (
	"strings"
	"testing"
	"time"
)

func TestWhatAFilterMatches(t *testing.T) {
	r := Record{
		Partition: 2, Offset: 40, Time: time.UnixMilli(0), Key: []byte("kr-서울"), Value: []byte(`{"amount":1000,"id":9007199254740993,"memo":"입금 완료 .log","tags":["a"]}`),
		Headers: []Header{{"source", []byte("web")}},
	}
	for text, want := range map[string]bool{
		"":                                     true,
		"입금 완료":                                true, // a phrase is one
		"완료 입금":                                false,
		"!완료 입금":                               true,
		"kr-":                                  true,
		"key:^kr-":                             true,
		"value:^kr-":                           false,
		"key:!^kr-":                            false,
		"header:^source=web$":                  true,
		"header:web && key:kr && value:입금":     true,
		"header:web && key:us":                 false,
		"value:.log":                           true,
		".amount > 900":                        true,
		".amount > 1000":                       false,
		".id == 9007199254740993":              true, // more digits than a float has
		".missing":                             false,
		`.tags[] == "a"`:                       true,
		".amount.of.what":                      false, // an error in one record is no match
		"key:kr && .amount == 1000":            true,
		`.memo != "a && b" && .amount == 1000`: true,
		`."a && b" == null && key:us`:          false,
		"select(.amount > 900)":                true,
		"select(.amount > 9000)":               false,
		`$partition == 2 and $headers.source == "web" and ($key | test("서울"))`: true,
		`. | last(range(infinite))`: false,
	} {
		f, err := ParseFilter(text)
		if err != nil {
			t.Errorf("%s: %v", text, err)
		} else if got := matchAll(f, &r); got != want {
			t.Errorf("%s: %v", text, got)
		}
	}
}

func TestAWrongFilterSaysWhere(t *testing.T) {
	for text, want := range map[string]string{
		".amount >":          `expression .amount >: unexpected EOF behind ".amount >"`,
		".amount > > 900":    `expression .amount > > 900: unexpected token ">" behind ".amount > "`,
		".amount | nonsense": `expression .amount | nonsense: function not defined: nonsense/0`,
	} {
		if _, err := ParseFilter(text); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// A pattern is never read as jq or as several conditions.
func TestAPatternIsOneRegularExpression(t *testing.T) {
	r := Record{Key: []byte("a && b"), Value: []byte(".amount")}
	for text, want := range map[string]bool{"a && b": true, "^.a": false, "!a && b": false, "": true, "key:a": false} {
		f, err := ParsePattern("key", text)
		if err != nil || f.Match(&r) != want {
			t.Errorf("%q: %v, %v", text, !want, err)
		}
	}
	if f, err := ParsePattern("", "^.amount$"); err != nil || !f.Match(&r) {
		t.Errorf("any field: %v", err)
	}
	if f, err := ParsePattern("value", "["); err != nil || !f.Match(&Record{Value: []byte("a[0]")}) {
		t.Errorf("[ is not searched as text: %v", err)
	}
}
