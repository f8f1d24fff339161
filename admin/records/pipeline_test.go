package records

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/itchyny/gojq"

	"kdrill/internal/testkit/seed"
)

// randomJSON writes values in the many ways that JSON allows. Its strings have no meaning as times or numbers, so plain jq is right.
type randomJSON struct{ *rand.Rand }

var randomWords = []string{"zz", "z", "c-976", "a/b", `say "zz"`, "한글", "😀", `back\slash`, "", "7f3a-zz"}

func (g randomJSON) pick(all ...string) string { return all[g.IntN(len(all))] }

func (g randomJSON) text(word string) string {
	quoted, _ := json.Marshal(word)
	switch g.IntN(12) {
	case 0:
		return strings.NewReplacer("z", `\u007a`, "sku", `\u0073ku`, "한", `\uD55C`, "😀", `\ud83d\ude00`).Replace(string(quoted))
	case 1:
		return strings.ReplaceAll(string(quoted), "/", `\/`)
	}
	return string(quoted)
}

func (g randomJSON) several(part func() string) string {
	parts := make([]string, g.IntN(4))
	for i := range parts {
		parts[i] = part()
	}
	return g.pick("", " ") + strings.Join(parts, g.pick(",", " ,\n"))
}

func (g randomJSON) object(depth int) string {
	field := func() string { return g.text(g.pick("a", "sku", "items")) + g.pick(":", " : ") + g.value(depth) }
	return "{" + g.several(field) + "}"
}

func (g randomJSON) value(depth int) string {
	switch kind := g.IntN(8); {
	case kind < 2 && depth > 0:
		return g.object(depth - 1)
	case kind < 4 && depth > 0:
		return "[" + g.several(func() string { return g.pick(g.object(0), g.object(0), g.value(depth-1)) }) + "]"
	case kind == 4:
		return g.pick("null", "true", "false", "1", "1.0", "2", "-1", "10e-1", "0.1E+1", "12")
	}
	return g.text(g.pick(randomWords...))
}

func (g randomJSON) condition() string {
	path := g.pick(".a", ".a", ".sku", ".a.sku", ".items[]", ".items[].sku", ".items[].a[]", ".a[0:1]", ".a[0]", ".items[]?.sku")
	word := Literal(g.pick(randomWords...))
	return g.pick(path+" == "+word, word+" == "+path, path+" != "+word, path+" == 1", path+" == 2.0", path+" == .items[].a",
		"(.items[] | .sku == "+word+")", "any(.items[]; . == "+word+")", "(.items | any(.a == "+word+"))", "select("+path+" == "+word+")",
		"("+path+" == "+word+" | not)", `.a + "z" == `+word)
}

func (g randomJSON) filter() string {
	return g.pick(g.condition(), g.condition()+" and "+g.condition(), g.condition()+" or "+g.condition())
}

// holdsInJQ reports whether plain gojq has a true result before its first error.
func holdsInJQ(code *gojq.Code, value any) bool {
	for results := code.Run(value); ; {
		result, more := results.Next()
		if _, failed := result.(error); failed || !more {
			return false
		}
		if result != nil && result != false {
			return true
		}
	}
}

func sourceOf(values [][]byte) recordSource {
	return func(add func(*Record) error) (int64, error) {
		for i, value := range values {
			if err := add(&Record{Offset: int64(i), Value: value}); err != nil {
				return 0, err
			}
		}
		return int64(len(values)), nil
	}
}

// parallelSearch returns a pipeline with workers that skips records from the first one on.
func parallelSearch(t *testing.T, filter string, report func(string)) *pipeline {
	t.Helper()
	spec := &Spec{Filters: mustFilter(t, filter), Most: filterBytes}
	p := newPipeline(spec, newSelector(spec.Filters, report))
	p.workers = 2
	p.selector.tested = parsedFirst
	return p
}

func TestASearchFindsWhatPlainJQFinds(t *testing.T) {
	g := randomJSON{rand.New(rand.NewPCG(seed.New(t), 0))}
	values := make([][]byte, 3*chunkRecords+50)
	parsed := make([]any, len(values))
	for i := range values {
		values[i] = []byte(g.object(2))
		if err := json.Unmarshal(values[i], &parsed[i]); err != nil {
			t.Fatal(err)
		}
	}
	for range 60 {
		filter := g.filter()
		var got []int64
		_, err := parallelSearch(t, filter, func(string) {}).run(t.Context(), sourceOf(values), func(r *Record, isMatch bool) error {
			if isMatch {
				got = append(got, r.Offset)
			}
			return nil
		})
		if want := matchesInJQ(t, filter, parsed); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %v, %v; want %v", filter, got, err, want)
		}
	}
}

func matchesInJQ(t *testing.T, filter string, values []any) (offsets []int64) {
	t.Helper()
	const asInJQ = `(.a | if type == "string" then error else .[0] end)` // gojq would select a character
	query, err := gojq.Parse(strings.ReplaceAll(filter, ".a[0]", asInJQ))
	if err != nil {
		t.Fatal(err)
	}
	code, err := gojq.Compile(query)
	if err != nil {
		t.Fatal(err)
	}
	for i, value := range values {
		if holdsInJQ(code, value) {
			offsets = append(offsets, int64(i))
		}
	}
	return offsets
}

func TestWorkersKeepTheOrderTheDoubtsAndThePlaceOfAStop(t *testing.T) {
	const stopAt = 4*chunkRecords + 7
	values := slices.Repeat([][]byte{[]byte(`{"a":1}`)}, 8*chunkRecords)
	values[600] = []byte(`{"a":"text"}`)
	values[700] = []byte(`broken`)
	values[1300] = fmt.Appendf(nil, `{"a":1%s}`, bytes.Repeat([]byte(" "), largeBytes))
	var problems []string
	p := parallelSearch(t, ".a > 0", func(problem string) { problems = append(problems, problem) })
	var expected int64
	next, err := p.run(t.Context(), sourceOf(values), func(r *Record, _ bool) error {
		if r.Offset != expected {
			t.Errorf("got record %d, want %d", r.Offset, expected)
		}
		if expected++; r.Offset == stopAt {
			return errEnough
		}
		return nil
	})
	if next != stopAt || err != errEnough || expected != stopAt+1 {
		t.Errorf("stopped at %d after %d records: %v", next, expected, err)
	}
	if skipped := p.selector.skipped; skipped.Count != 2 || skipped.Undecided != 2 || len(problems) != 2 {
		t.Errorf("skipped %d records, %d undecided, and reported %q", skipped.Count, skipped.Undecided, problems)
	}
}

// Plain jq orders all types, so the reference for the order of numbers is a search that parses every record.
func TestALimitSkipsNoMatch(t *testing.T) {
	g := randomJSON{rand.New(rand.NewPCG(seed.New(t), 0))}
	skipped := 0
	for range 60 {
		path := g.pick(".a", ".a.sku", ".items[].sku", ".items[] | .a")
		filter := path + g.pick(" < ", " <= ", " > ", " >= ") + g.pick("1", "1.0", "1.5", "2")
		filters := mustFilter(t, filter)
		for range 300 {
			r := &Record{Value: []byte(g.object(2))}
			if !filters.Examine(r, true).IsUnparsed {
				continue
			}
			if skipped++; filters.Examine(r, false).Passes() {
				t.Errorf("%s skips %s", filter, r.Value)
			}
		}
	}
	if skipped == 0 {
		t.Error("no value was skipped")
	}
}

func TestACancelledSearchStopsWithinItsBatch(t *testing.T) {
	for _, workers := range []int{0, 2} {
		p := parallelSearch(t, ".a > 0", func(string) {})
		p.workers = workers
		ctx, cancel := context.WithCancel(t.Context())
		next, err := p.run(ctx, sourceOf(slices.Repeat([][]byte{[]byte(`{"a":1}`)}, 3*chunkRecords)), func(*Record, bool) error {
			cancel()
			return nil
		})
		if cancel(); next != 1 || !errors.Is(err, context.Canceled) {
			t.Errorf("%d workers: stopped at %d with %v, want 1 and the cancellation", workers, next, err)
		}
	}
}

func TestAWorkerLeavesItsChunkAtALimitOrAfterAStop(t *testing.T) {
	for isStopped, want := range map[bool]int{false: 1, true: 0} {
		p := parallelSearch(t, `.a * 1e9 == "y"`, func(string) {})
		p.stopped.Store(isStopped)
		c := &chunk{filters: p.spec.Filters, records: slices.Repeat([]Record{{Value: []byte(`{"a":"x"}`)}}, 3)}
		if p.work(t.Context(), c); len(c.verdicts) != want {
			t.Errorf("stopped: %t: got %d verdicts, want %d", isStopped, len(c.verdicts), want)
		}
	}
}
