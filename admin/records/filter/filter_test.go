package filter

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin/records"
)

func TestWhatAFilterMatches(t *testing.T) {
	r := records.Record{
		Partition: 2, Offset: 40, Time: time.UnixMilli(0), Key: []byte("kr-서울"),
		Value:   []byte(`{"amount":1000,"id":9007199254740993,"memo":"입금 완료 .log","tags":["a"]}`),
		Headers: []records.Header{{Key: "source", Value: []byte("web")}},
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
		`.tags[1 - 1] == "a"`:                  true,
		".amount.of.what":                      false, // an error in one record is no match
		"key:kr && .amount == 1000":            true,
		`.memo != "a && b" && .amount == 1000`: true,
		`."a && b" == null && key:us`:          false,
		"select(.amount > 900)":                true,
		"select(.amount > 9000)":               false,
		`$partition == 2 and $headers.source == "web" and ($key | test("서울"))`: true,
		`. | last(range(infinite))`: false,
	} {
		f, err := Parse(text)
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
		if _, err := Parse(text); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// A pattern is never read as jq or as several conditions.
func TestAPatternIsOneRegularExpression(t *testing.T) {
	r := records.Record{Key: []byte("a && b"), Value: []byte(".amount")}
	for text, want := range map[string]bool{"a && b": true, "^.a": false, "!a && b": false, "": true, "key:a": false} {
		f, err := ParsePattern("key", text)
		if err != nil || f.Match(&r) != want {
			t.Errorf("%q: %v, %v", text, !want, err)
		}
	}
	if f, err := ParsePattern("", "^.amount$"); err != nil || !f.Match(&r) {
		t.Errorf("any field: %v", err)
	}
	if f, err := ParsePattern("value", "["); err != nil || !f.Match(&records.Record{Value: []byte("a[0]")}) {
		t.Errorf("[ is not searched as text: %v", err)
	}
}

func TestOnlyValuesThatCannotMatchAreSkipped(t *testing.T) {
	for _, tt := range []struct {
		filter, value string
		isSkipped     bool
	}{
		{`.a == "zz"`, `{"a":"z\n"}`, true},
		{`.a[].b == "zz" and .c > 1`, `{"a":[]}`, true},
		{`.a == "7f3a-zz"`, `{}`, true},
		{`.a == "zz"`, `not JSON`, false},
		{`.a == "zz"`, `{"a":"incomplete`, false},
		{`.a == "1h"`, `{"a":"60m"}`, false},
		{`.a == "2026-05-04"`, `{"a":{"year":2026,"month":5,"day":4}}`, false},
		{`.a == "1.50"`, `{"a":{"value":"1.5"}}`, false},
		{`.a == "\ufffd"`, "{\"a\":\"\xff\"}", false},
		{`def select(f): true; select(.a == "zz")`, `{}`, false},
		{`$key == "zz"`, `{}`, false},
		{`.a > 5`, `{"a":5,"b":{"a": -1.5e3}}`, true},
		{`.b[].a <= 5`, `{"b":[{"a":6},{}]}`, true},
		{`.a > 5`, `{"a":5,"a":6}`, false},
		{`.a > 5`, `{"a":1e1}`, false},
		{`.a > 5`, `{"a":"6"}`, false},
		{`.a > 5`, `{"a":5.00000000000000000001}`, false},
		{`.a > 5`, `{"\u0061":6}`, false},
		{`.a[] > 5`, `{"a":[6]}`, false},
		{`.a[0].b > 5`, `{"a":[{"b":5}]}`, true},
		{`.a[0] > 5`, `{"a":[6]}`, false},
		{`.a[1] == "z"`, `{"a":"xzy"}`, false},
		{`.a[0] | .[1] == "z"`, `{"a":["xzy"]}`, false},
		{`.a | .[1:2] == "z"`, `{"a":"xzy"}`, false},
		{`.a[] == "zz"`, `{"a":[]}`, true},
		{`.a[] | . == "zz"`, `{"a":[]}`, true},
		{`.a[0] > 5`, `{"a":[6],"":1}`, false},
		{`.a != 5`, `{}`, false},
		{`.a > 9007199254740992`, `{"a":9007199254740993}`, false},
	} {
		e, err := ParseExpr(tt.filter)
		if err != nil {
			t.Fatal(err)
		}
		if got := e.cannotHold(&records.Record{Value: []byte(tt.value)}); got != tt.isSkipped {
			t.Errorf("%s skips %s: %t", tt.filter, tt.value, got)
		}
	}
}

func TestAKeyFilterMatchesOnlyItsKey(t *testing.T) {
	keys := []string{
		"ORD-1", "ORD-10", "a.b", "axb", "a && b", " x ", "x", "!x", "line\n", "line", "입금",
		"\xff\x01", "\xfe\x01", "\x00\x00\x00\x07", "\"\ufffd", `{"id":1}`,
	}
	for _, key := range keys {
		filters := mustFilter(t, ForKey(&records.Record{Key: []byte(key)}))
		for _, other := range keys {
			if got := matchAll(filters, &records.Record{Key: []byte(other), Value: []byte(key)}); got != (key == other) {
				t.Errorf("the filter of %q on %q: %t", key, other, got)
			}
		}
	}
}

func TestOnlyProcessorTimeCountsAgainstAnExpression(t *testing.T) {
	longAgo := time.Now().Add(-time.Hour) // as after ctrl+z
	b := &budget{Context: t.Context(), maxSize: maxSizeFor(0), firstCheck: longAgo}
	defer b.release()
	for range 100 * stepsPerCheck {
		if b.Done() != nil {
			t.Fatal("a suspended search has used up its time")
		}
	}

	v := mustFilter(t, `. | last(range(infinite))`).Examine(&records.Record{Value: []byte("1")}, false)
	if v.Result != records.NotExamined || !strings.Contains(v.Doubt.Detail, "1s of processor time") {
		t.Errorf("an endless expression: %+v", v)
	}
}

func TestAVerdictNamesWhyARecordWasNotExamined(t *testing.T) {
	type verdict struct {
		isNotExamined, isUnread, isKept, isOverLimit bool
	}
	const tooLarge = `.s * 1e9 == "y"`
	whole := records.Record{Key: []byte("k"), Value: []byte(`{"s":"x"}`)}
	cut := records.Record{Value: []byte(`{"s":`), Cut: records.Cut{Value: 9}}
	undecoded := records.Record{Value: []byte{0, 0, 0, 0, 1}, ValueAs: records.Decoded{Problem: "no registry"}}
	for name, c := range map[string]struct {
		filter string
		record records.Record
		want   verdict
	}{
		"a match":                 {`.s == "x"`, whole, verdict{}},
		"a cut value":             {`.s == "x"`, cut, verdict{isNotExamined: true, isUnread: true}},
		"a value without schema":  {`.s == "x"`, undecoded, verdict{isNotExamined: true, isUnread: true}},
		"a failure":               {`.s + 1 == 2`, whole, verdict{isNotExamined: true}},
		"a limit":                 {tooLarge, whole, verdict{isNotExamined: true, isOverLimit: true}},
		"a miss after that limit": {tooLarge + " && key:other", whole, verdict{isOverLimit: true}},
	} {
		v := mustFilter(t, c.filter).Examine(&c.record, false)
		if got := (verdict{v.Result == records.NotExamined, v.Doubt.IsUnread, v.IsKept, v.IsOverLimit}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestOnlyAFilterForAbortedRecordsIsAppliedAgain(t *testing.T) {
	r := records.Record{Value: []byte(`{"a":1}`), Transaction: records.Aborted}
	for text, want := range map[string]bool{"$aborted == false": true, "$aborted": false, ".a == 2": false, "other": false} {
		if got := mustFilter(t, text).RejectsAborted(&r); got != want {
			t.Errorf("%s rejects it: %t, want %t", text, got, want)
		}
	}
}

func TestFieldsAreComparedWithoutJQ(t *testing.T) {
	e, err := ParseExpr(`.a.b == 1`)
	if err != nil {
		t.Fatal(err)
	}
	for value, want := range map[string]bool{`{"a":{"b":1}}`: true, `{"a":null}`: true, `{"a":5}`: false} {
		if _, got := e.runDirect([]byte(value), func(any) bool { return true }); got != want {
			t.Errorf("%s needs no jq: %t, want %t", value, got, want)
		}
	}
}
