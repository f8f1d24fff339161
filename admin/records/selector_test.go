package records

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// The tests of this package cannot import package filter, which imports it. language_test.go sets these functions.
var (
	ParseFilter, ParseWriteFilter func(text string) (Filters, error)
	ParseExpr                     func(text string) (Expr, error)
)

func matchAll(filters Filters, r *Record) bool {
	return newSelector(filters, func(string) {}).selects(r)
}

func passes(t *testing.T, filter string, r Record) bool {
	t.Helper()
	return matchAll(mustFilter(t, filter), &r)
}

func TestASearchReportsHowItReadsAnAmbiguousFilter(t *testing.T) {
	_, seeds := cluster(t)
	send(t, seeds, numbered(0, 1)...)
	for name, spec := range map[string]Spec{
		"one topic": {Topic: "orders"}, "all topics": {AllTopics: true}, "latest values": {Topic: "orders", Latest: true},
	} {
		spec.Start.Kind = StartBeginning
		spec.Filters = mustFilter(t, "error(404)")
		tail := NewTail(spec, seeds)
		var problems []string
		tail.Lost = func(problem string) { problems = append(problems, problem) }
		err := tail.Each(t.Context(), func(Record) error { return nil })
		if err != nil || len(problems) != 1 || !strings.Contains(problems[0], "error(404) is read as text") {
			t.Errorf("%s: %q, %v", name, problems, err)
		}
	}
}

func TestATailGivesUpAFilterThatExceedsItsLimits(t *testing.T) {
	_, seeds := cluster(t)
	send(t, seeds, numbered(0, 3*chunkRecords)...)
	const huge = `$topic * 2000000000 == "x"` // it fails at once, unlike an endless loop
	for name, c := range map[string]struct {
		spec   Spec
		filter string
		want   error
	}{
		"one topic":             {Spec{Topic: "orders"}, huge, errEndlessFilter},
		"all topics":            {Spec{AllTopics: true}, huge, errEndlessFilter},
		"latest values":         {Spec{Topic: "orders", Latest: true}, huge, errEndlessFilter},
		"before another filter": {Spec{Topic: "orders"}, huge + " && nowhere", errEndlessFilter},
		"on a few records":      {Spec{Topic: "orders"}, `$offset < 1 and $partition == 0 and ` + huge, nil},
	} {
		c.spec.Start.Kind, c.spec.Filters = StartBeginning, mustFilter(t, c.filter)
		if err := NewTail(c.spec, seeds).Each(t.Context(), func(Record) error { return nil }); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestAWriteLeavesOutWhatItsFilterCannotExamine(t *testing.T) {
	value := func(text string) Record { return Record{Value: []byte(text)} }
	for _, c := range []struct {
		filter  string
		record  Record
		problem string // empty: the record is copied
	}{
		{`!has("seat")`, value(`{"row":1}`), ""},
		{`!has("seat")`, Record{}, ""},
		{`!(.row | test("A"))`, value(`{}`), ""},
		{`!.bags[] == 1`, value(`{}`), ""},
		{`!($key == "a")`, value(`seat 7`), ""},
		{`!seat=7`, value(`seat=8`), ""},
		{`!key:a`, Record{Cut: Cut{Value: 1}}, ""},
		{`!has("seat")`, value(`seat 7`), "it is not JSON"},
		{`!.seat == 7 or $key == "a"`, value(`seat 7`), "it is not JSON"},
		{`!(.row | test("("))`, value(`{"row":"A"}`), "regular expression"},
		{`!(.seat | startswith("7"))`, value(`{"seat":7}`), "cannot be applied to: number"},
		{`!.row > 7`, value(`{"row":"A"}`), "compares a text with a number"},
		{`!seat=7`, value(`{"seat":7}`), "write !.seat == 7"},
		{`!seat`, Record{Cut: Cut{Value: 1}}, "too large"},
		{`!seat`, Record{Value: []byte{0, 1}, ValueAs: Decoded{Problem: "it does not fit"}}, "it does not fit"},
		{`!seat`, Record{Key: []byte("\x1f\x8b\x08")}, "key is compressed"},
	} {
		filters, err := ParseWriteFilter(c.filter)
		if err != nil {
			t.Fatal(err)
		}
		var problems []string
		s := newSelector(filters, func(problem string) { problems = append(problems, problem) })
		s.selects(&c.record)
		isCopied := s.selects(&c.record)
		if isCopied != (c.problem == "") || isCopied != (len(problems) == 0) || !strings.Contains(fmt.Sprint(problems), c.problem) {
			t.Errorf("%s on %s: copied %t, %q", c.filter, c.record.Value, isCopied, problems)
		}
		if !isCopied && (len(problems) != 1 || s.skipped.Undecided != 2 || !passes(t, c.filter, c.record)) {
			t.Errorf("%s: %q, %d undecided, or a search hides the record", c.filter, problems, s.skipped.Undecided)
		}
	}
}

func TestCompressedValuesAreUnpackedWithinALimit(t *testing.T) {
	for padding, fits := range map[int]bool{10: true, 1_000_000: false} {
		content := []byte(`{"id":7` + strings.Repeat(" ", padding) + "}")
		var zipped bytes.Buffer
		w := gzip.NewWriter(&zipped)
		if _, err := w.Write(content); err != nil || w.Close() != nil {
			t.Fatal(err)
		}
		for _, value := range [][]byte{zipped.Bytes(), zstd.EncodeTo(nil, content)} {
			r := Record{Value: value}
			new(Spec).decode(t.Context(), &r)
			if passes(t, ".id == 7 && id", r) != fits || strings.Contains(r.ValueAs.Problem, "larger than 1 MB") == fits {
				t.Errorf("%s of %d bytes: %q", r.ValueAs.Packing, padding, r.ValueAs.Problem)
			}
			if !bytes.Equal(r.ValueAs.Line(r.Value), value) {
				t.Error("an export has other bytes")
			}
		}
	}
}

func TestASearchReadsLargeCompressedValuesOrWarns(t *testing.T) {
	for padding, isFound := range map[int]bool{3_000_000: true, filterBytes: false} {
		r := Record{Value: zstd.EncodeTo(nil, []byte("head"+strings.Repeat(" ", padding)+"foot"))}
		spec := Spec{Filters: mustFilter(t, "head && foot")}
		spec.decode(t.Context(), &r)
		warning := ""
		found := newSelector(spec.Filters, func(problem string) { warning = problem }).selects(&r)
		if found != isFound || strings.Contains(warning, "larger than 8 MB") == isFound {
			t.Errorf("%d bytes: found %t, %q", padding, found, warning)
		}
	}
}

func TestTheNumberOfUnexaminedRecordsIsExactOrSaysSo(t *testing.T) {
	values := slices.Repeat([][]byte{[]byte(`{"a":"x"}`)}, 4*parsedFirst)
	for i := 0; i < len(values); i += 100 {
		values[i] = []byte(`{"a":broken}`)
	}
	forCopy, _ := ParseWriteFilter(`.a == "zz"`)
	for want, filters := range map[string]Filters{
		"left out 40 records":          forCopy,
		"left out 40 records that":     mustFilter(t, `.a | test("zz")`),
		"left out at least 10 records": mustFilter(t, `.a == "zz"`),
	} {
		for _, workers := range []int{0, 2, maxWorkers} {
			p := newPipeline(&Spec{Filters: filters}, newSelector(filters, func(string) {}))
			p.workers = workers
			_, err := p.run(t.Context(), sourceOf(values), func(*Record, bool) error { return nil })
			if got := p.selector.skipped.Unexamined(); err != nil || !strings.HasPrefix(got, want) {
				t.Errorf("%d workers: %q, %v, want %q", workers, got, err, want)
			}
		}
	}
}

func TestATailGivesUpOnlyIfItsFilterOftenExceedsALimit(t *testing.T) {
	for between, want := range map[int]error{0: errEndlessFilter, forgetLimitsAfter - 1: errEndlessFilter, forgetLimitsAfter: nil} {
		s := newSelector(nil, nil)
		for range maxOverLimit {
			for range between {
				s.accept(&Record{}, Verdict{Result: Match})
			}
			s.accept(&Record{}, Verdict{IsOverLimit: true})
		}
		if got := s.check(); !errors.Is(got, want) {
			t.Errorf("%d records between those over a limit: got %v, want %v", between, got, want)
		}
	}
}

func TestAResultNamesEachKindOfUnexaminedRecords(t *testing.T) {
	s := newSelector(mustFilter(t, "!x"), func(string) {})
	for range 2 {
		cut := &Record{Value: []byte("a"), Cut: Cut{Value: 9}}
		s.accept(cut, s.filters.Examine(cut, false))
	}
	for name, c := range map[string]struct {
		progress Progress
		want     string
	}{
		"none":            {Progress{}, "[]"},
		"skipped records": {Progress{Skipped: Skipped{Undecided: 2}}, "2 records"},
		"kept records":    {Progress{Skipped: s.skipped}, "[included 2 records that the filter could not examine]"},
		"damaged batches": {Progress{damagedBatches: 1}, "[left out the records of damaged batches]"},
	} {
		if got := fmt.Sprint(c.progress.Unexamined()); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
