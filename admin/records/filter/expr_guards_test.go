package filter

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/itchyny/gojq"

	"kdrill/admin/records"
)

func TestOneFunctionCannotEscapeTheLimits(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]error{
		`reduce range(40) as $i (.a; [., .]) | . == .`:      errTooLarge,
		`reduce range(40) as $i (.; {a: ., b: .}) | tojson`: errTooLarge,
		`reduce range(40) as $i (.; .a = . | .b = .)`:       errTooLarge,
		`reduce range(40) as $i ("x"; . + .)`:               errTooLarge,
		`reduce range(40) as $i ("x"; "\(.)\(.)")`:          errTooLarge,
		`reduce range(99) as $i ("x"; @base64)`:             errTooLarge,
		`reduce range(40) as $i (3; . * .)`:                 errTooLarge,
		`(.a | tostring) * 2000000000`:                      errTooLarge,
		`try (2e9 * "x") catch 1`:                           errTooLarge,
		`.a = "x" | .a *= 2e9`:                              errTooLarge,
		`.b[500000000] = 1`:                                 errTooLarge,
		`setpath(["b", 500000000]; 1)`:                      errTooLarge,
		`pick(.b[500000000])`:                               errTooLarge,
		`[range(1e4)] | join("x" * 1e6)`:                    errTooLarge,
		`[[range(2e4)], (range(2e4) | [])] | transpose`:     errTooLarge,
		`("x" * 1e6) as $x | add(range(1e4) | $x)`:          errTooLarge,
		`("x" * 1e6) as $x | [range(1e4)] | sort_by($x)`:    errTooLarge,
		`"x" * 1e6 | match(""; "g")`:                        errTooSlow,
		`try (.a = "x" | .a *= 1e18) catch 1`:               errTooLarge,
		`{l: [range(11e3)]} | .l -= .l`:                     errTooSlow,
		`"x" * 1e6 | match(""; "g" + "")`:                   errTooSlow,
		`"g" as $f | "x" * 1e6 | match(""; $f)`:             errTooSlow,
		`"x" * 1e6 | match(""; "\("g")")`:                   errTooSlow,
		`"x" * 1e6 | split(""; "")`:                         errTooSlow,
		`"x " * 4e5 | gsub(" "; "")`:                        errTooSlow,
		`[range(5e4)] | . - .`:                              errTooSlow,
		`[range(5e4)] | contains(.)`:                        errTooSlow,
		`"a" * 1e6 | test("a?" * 1e4 + "b")`:                errTooSlow,
	} {
		e, err := ParseExpr(text)
		if err != nil {
			t.Fatal(err)
		}
		if err := e.evaluate(&records.Record{Value: []byte(`{"a":1}`)}, func(any) bool { return true }); err != want {
			t.Errorf("%s: got %v, want %v", text, err, want)
		}
	}
}

func TestGuardsChangeNoResult(t *testing.T) {
	t.Parallel()
	const value = `{"a":2,"s":"x-y","l":[3,1,2],"o":{"k":[1]}}`
	input, err := parseJSON([]byte(value))
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{
		`(1, 2) * (3, 4) - (5, 6)`, `.s * .a`, `.l - [1]`, `.l[] *= 2`, `.a -= 1`, `.l[5] = 1`, `.o.k |= . + [2]`, `.n //= 1`, `-(.a * 2)`,
		`del(.l[.a - 1])`, `path(getpath(["o", "k"]) | first)`, `[paths]`, `pick(.o.k[0])`, `(.l | select(length > 1))[0] = 9`,
		`.l | sort_by(-.)[0], add, add(.[]), join(","), index(1)`, `[.l, [1]] | transpose[0]`,
		`.s | split("-"), gsub("-"; "+"), test("Y"; "i")`,
		`def f(g): [g] + [1]; def h: 2 * 3; f(h)`, `. as {a: $x} | {$x, y: "\($x + 1)"} | @json`, `try (.s - 1) catch .`,
		`try (.s.x = 1) catch .`, `label $out | .l[] | ., break $out`, `with_entries(.value |= tojson)`,
		`"x " * 4e5 | sub(" "; ""), gsub("y"; "") | length`, `"x" * 1e6 | contains("x" * 1e3)`,
	} {
		e, err := ParseExpr(text)
		if err != nil {
			t.Fatal(err)
		}
		plain, _ := gojq.Parse(text) // ParseExpr has accepted it

		var got, want []any
		err = e.run(&records.Record{Value: []byte(value)}, input, func(result any) bool {
			got = append(got, result)
			return true
		})
		results := plain.Run(input)
		for result, more := results.Next(); more; result, more = results.Next() {
			want = append(want, result)
		}
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, %v, want %v", text, got, err, want)
		}
	}
}

func TestTheLimitGrowsWithTheRecord(t *testing.T) {
	t.Parallel()
	value, err := json.Marshal(map[string]string{"a": strings.Repeat("x", 2<<20)})
	if err != nil {
		t.Fatal(err)
	}
	v := mustFilter(t, `select([.a, .a] | tojson | length > 0)`).Examine(&records.Record{Value: value}, false)
	if v.Result != records.Match {
		t.Errorf("got %+v, want a match", v)
	}
}

func TestAColumnGivesUpAfterItsLimit(t *testing.T) {
	t.Parallel()
	column, err := ParseColumn(`.a * 2`)
	if err != nil {
		t.Fatal(err)
	}
	r := &records.Record{Value: []byte(`{"a":1}`)}
	if got := column.Cell(r); got != "2" {
		t.Fatalf("got %q, want 2", got)
	}

	column, err = ParseColumn(`if .a == 0 then last(repeat(1)) else .a end`)
	if err != nil {
		t.Fatal(err)
	}
	column.Cell(&records.Record{Value: []byte(`{"a":0}`)})
	if got := column.Cell(r); got != "(limit reached)" {
		t.Errorf("after an endless record: got %q, want the limit", got)
	}
}

// The limit for memory depends on the heap of the whole process, so no expression reaches it reliably.
func TestEachLimitCountsAsALimit(t *testing.T) {
	t.Parallel()
	for err, want := range map[error]bool{errTooSlow: true, errTooLarge: true, errTooMuchMemory: true, errNotJSON: false, nil: false} {
		if got := isOverLimit(err); got != want {
			t.Errorf("%v is over a limit: %t, want %t", err, got, want)
		}
	}
}

func TestTheCheckOfASizeEndsAtItsLimit(t *testing.T) {
	t.Parallel()
	var list, object, deep any
	for range 60 {
		list, object = []any{list, list}, map[string]any{"a": object, "b": object}
	}
	for range maxDepth + 1 {
		deep = []any{deep}
	}
	for name, value := range map[string]any{"a doubled list": list, "a doubled object": object, "a deep list": deep} {
		if _, isRefused := checkSize(value, []any{maxSizeFor(0)}).(error); !isRefused {
			t.Errorf("%s is accepted", name)
		}
	}
}

func TestABudgetStaysUsedUp(t *testing.T) {
	t.Parallel()
	const longAgo, noHeap = -time.Hour, -1 << 30
	for want, b := range map[error]*budget{
		errTooSlow:       {usedBefore: longAgo},
		errTooMuchMemory: {usedBefore: -longAgo, heapBefore: noHeap},
	} {
		b.firstCheck, b.isMeasuring = time.Now().Add(longAgo), true
		for range stepsPerCheck - 1 {
			if b.Done() != nil {
				t.Fatal("the limits are checked at each step")
			}
		}
		for range 2 * stepsPerCheck {
			if b.Done() == nil || b.Err() != want {
				t.Fatalf("got %v, want %v", b.Err(), want)
			}
			b.usedBefore, b.heapBefore = -longAgo, -noHeap
		}
	}
}

func TestAColumnShowsItsFirstResultUntilAValueIsTooLarge(t *testing.T) {
	t.Parallel()
	column, err := ParseColumn(`select(.n) | "x" * .n, "second"`)
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range [][2]string{{`{}`, ""}, {`{"n":2}`, "xx"}, {`{"n":1e9}`, "(limit reached)"}, {`{"n":2}`, "(limit reached)"}} {
		if got := column.Cell(&records.Record{Value: []byte(step[0])}); got != step[1] {
			t.Errorf("%s: got %q, want %q", step[0], got, step[1])
		}
	}
}
