package filter

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kdrill/admin/records"
)

func matchAll(filters List, r *records.Record) bool { return filters.Examine(r, false).Passes() }

func doubtAbout(filters List, r *records.Record) string {
	if d := filters.Examine(r, false).Doubt; d != (records.Doubt{}) {
		return filters.Explain(r, d)
	}
	return "<nil>"
}

func missesOf(r records.Record) Misses { return Misses{Count: 1, Sample: []records.Record{r}} }

func mustFilter(t testing.TB, text string) List {
	t.Helper()
	filters, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return filters
}

func passes(t testing.TB, filter string, r records.Record) bool {
	t.Helper()
	return matchAll(mustFilter(t, filter), &r)
}

func TestASearchFindsTheDisplayedText(t *testing.T) {
	data := []byte(`{"a":"Zo\u00eb \u0026 \ud83d\ude00 a\/b \"hi\" +33 (0 C:\\u00e4"}`)
	for _, r := range []records.Record{
		{Key: data}, {Value: data}, {ValueAs: records.Decoded{JSON: data}}, {Headers: []records.Header{{Key: "h", Value: data}}},
	} {
		for filter, want := range map[string]bool{"Zoë & 😀 a/b": true, "u00eb": true, "+33 (0": true, "!Zoë": false, "ä": false} {
			if passes(t, filter, r) != want {
				t.Errorf("%s in %v: want %v", filter, r, want)
			}
		}
	}
	if !passes(t, `b "hi"`, records.Record{Value: data}) {
		t.Error("the text of a column is not found")
	}
	if _, err := ParseForWrite("!(paid|sent"); err == nil {
		t.Error("a typo would copy every record")
	}
}

func TestAnEmptyResultOffersACorrection(t *testing.T) {
	const value = `{"id":2,"zip":"10115","status":"paid","to":{"city":"Oslo"},"note":"$5 (net)","items":[{"n":7}]}`
	skipped := missesOf(records.Record{Value: []byte(value)})
	for typed, want := range map[string]string{
		"items[].n=7": ".items[].n == 7", "items[].sku=a1": `.items[].sku == "a1"`,
		"status=paid": `.status == "paid"`, "id==2": ".id == 2", "zip=10115": `.zip == "10115"`, "city: oslo": `.to.city == "Oslo"`,
		`.Status == "paid"`: `.status == "paid"`, `.status == "PAID"`: `.status == "paid"`, `.id == "2"`: ".id == 2",
		".Status": ".status", "'paid'": "paid", "paid && value:OSLO": "paid && value:(?i)OSLO", "$5 (net)": `\$5 \(net\)`,
		"to.city": ".to.city", "value.id==2": ".id == 2", ".value.id == 2": ".id == 2",
		"Bergen": "", ".id > 7": "", "": "",
	} {
		if got := skipped.Correct(typed); got != want {
			t.Errorf("%s: %q, want %q", typed, got, want)
		}
	}
	for _, typed := range []string{".status == 'paid'", ".status == paid"} {
		if _, err := Parse(typed); !strings.HasSuffix(fmt.Sprint(err), `try .status == "paid"`) {
			t.Errorf("%s: %v", typed, err)
		}
	}
}

func FuzzShortcutsKeepTheMeaning(f *testing.F) {
	for _, seed := range []string{
		`{"a":1,"b":2,"a":3.50}`, ` {"\u0061":"x\ud800\n\u00e4","b":"c"}`, `{"a":{"c":[1]},"b":"c"}`,
		`{"a":{"c":[0,{"d":2}],"0":1}}`, `{"a":1}x`, `[1]`, `null`, `{"a":01}`, `"\`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		before, _ := parseJSON(data)
		if after, _ := parseJSON(records.Readable(data)); json.Valid(data) && !reflect.DeepEqual(before, after) {
			t.Errorf("Readable returns %s", records.Readable(data))
		}
		r := &records.Record{Value: data}
		texts := []string{".a", ".a > 2", ".a[.b]", `"\(.b)"`, ".a | length", ".a as $x | .b", ".a and length > 1", `."b"`, ".c // .b"}
		texts = append(texts, ".a.c", ".a.c.d", ".a.c? // 1", ".a.c?", ".a.c == 1 or .b", ".b or .a.c", `.b == "c" and (.a.c != 3.5)`,
			".a <= .b", ".a == 3.5", ".a > 3.49999999999999999999", ".a > -1", ".x.y != true", `.b == "\(.b)"`, ".a == null", "(.a).c",
			".a.c[]", ".a.c[] == 1", ".a[] == .a.c[]", ".a.c[].d or .b",
			".a[0]", ".a.c[0]", ".a.c[1] == 1", ".a.c[-1]", ".a.c[0.5]", ".a.c[0:]", ".a.c[1].d > 1", ".x[0]", ".b[0]", ".[0]", ".a.c[0]?")
		for _, text := range texts {
			e, err := ParseExpr(text)
			if err != nil {
				t.Fatal(err)
			}
			quick := slices.Collect(e.values(r))
			e.parse = parseJSON
			e.direct = nil
			if whole := slices.Collect(e.values(r)); !reflect.DeepEqual(quick, whole) {
				t.Errorf("%s: %v, want %v", text, quick, whole)
			}
		}
	})
}

func TestASearchFindsCopiedHexAndIndentedJSON(t *testing.T) {
	r := records.Record{
		Key: []byte("\xca\xfe\x42"), Value: []byte(`{"to":"Zo\u00eb","n": 7}`),
		Headers: []records.Header{{Key: "id", Value: []byte("\xbe\xef")}},
	}
	for filter, want := range map[string]bool{
		"0xcafe42": true, "key:^0xcafe": true, "header:id=0xbeef": true, "cafe": false, "value:0x7b": false,
		`"to": "Zoë"`: true, `"n": 7`: true, `"n": [^7]`: false, `!"to": "Zoë"`: false,
		ForKey(&records.Record{Key: []byte("0xcafe42")}): false,
	} {
		if passes(t, filter, r) != want {
			t.Errorf("%s: want %v", filter, want)
		}
	}
}

func TestASearchForALabelOffersItsFilter(t *testing.T) {
	labelled := records.Record{Headers: []records.Header{{Key: "kafka_exception-stacktrace", Value: []byte("a.Late: after 5 s")}}}
	skipped := missesOf(labelled)
	for _, typed := range []string{"tombstone", ". == null", "after # s"} {
		filter := skipped.Correct(typed)
		for _, other := range []string{"", "null"} {
			if !passes(t, filter, labelled) || passes(t, filter, records.Record{Value: []byte(other)}) {
				t.Errorf("%s: %q", typed, filter)
			}
		}
	}
}

func TestTextThatIsReadAsJQOffersItsFilter(t *testing.T) {
	r := records.Record{Key: []byte("cat.gif"), Value: []byte(`{"file":"cat.webp"}`)}
	skipped := missesOf(r)
	for typed, want := range map[string]string{".webp": `value:\.webp`, ".gif": `key:\.gif`, ".tiff": "", "!.webp": ""} {
		got := skipped.Correct(typed)
		isMisread := skipped.Misread(typed) != ""
		if got != want || isMisread != (want != "") || !passes(t, got, r) {
			t.Errorf("%s: %q, %q, want %q", typed, got, skipped.Misread(typed), want)
		}
	}
}

func TestAFailedExpressionNamesTheFilterForItsText(t *testing.T) {
	for typed, want := range map[string]string{
		".gz.2": `'value:\.gz\.2'`, "$Worker": `'value:\$Worker'`, ".Pool": `'value:\.Pool'`, "!.Pool": `'!value:\.Pool'`,
		".seat >": "", ".seat > 7": "",
	} {
		filters, err := Parse(typed)
		problem := fmt.Sprint(err)
		if err == nil {
			problem = doubtAbout(filters, &records.Record{Value: []byte("db.Pool$Worker reads a.gz.2")})
		}
		if !strings.HasSuffix(problem, want) || strings.Contains(problem, "value:") != (want != "") {
			t.Errorf("%s: %s, want %s", typed, problem, want)
		}
	}
}

func TestADecodedStringMatchesWithoutItsQuotes(t *testing.T) {
	r := records.Record{Key: []byte("\x00\x00\x00\x00\x01\x04u1"), KeyAs: records.Decoded{JSON: []byte(`"u1"`)}}
	for filter, want := range map[string]bool{`key:^u1$`: true, `key:^"u1"$`: true, `key:^u$`: false} {
		if got := passes(t, filter, r); got != want {
			t.Errorf("%s: got %v, want %v", filter, got, want)
		}
	}
}
