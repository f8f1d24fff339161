package query

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"kdrill/internal/tabular"
	"kdrill/internal/testkit/seed"
)

var columns = []tabular.Column{
	{Title: "topic", Aliases: "name", Kind: tabular.Name},
	{Title: "lag", Kind: tabular.Figure},
	{Title: "min ISR", Kind: tabular.Figure},
	{Title: "state", Values: "Empty Stable", Synonym: "void=Empty"},
	{Title: "replica size", Aliases: "size", Kind: tabular.Figure, Unit: tabular.Bytes},
	{Title: "last write", Aliases: "write", Kind: tabular.Figure, Unit: tabular.Seconds},
}

// row has the values of the first four columns. An unknown one is -1 or "?".
type row struct {
	name    string
	figures [2]int
	state   string
}

func (r row) cells() []tabular.Cell {
	cells := []tabular.Cell{{Text: r.name}, {Text: "?", Order: -1}, {Text: "?", Order: -1}, {Text: r.state}, {}, {}}
	for i, n := range r.figures {
		if n >= 0 {
			cells[1+i] = tabular.Cell{Text: strconv.Itoa(n), Order: float64(n)}
		}
	}
	return cells
}

// condition is the text of a term, and its meaning for a row whose values are all known.
type condition struct {
	text    string
	holds   func(row) bool
	isKnown func(row) bool
}

func pick[T any](random *rand.Rand, all ...T) T { return all[random.IntN(len(all))] }

func always(row) bool { return true }

func randomComparison(random *rand.Rand) condition {
	figure, n, space := random.IntN(2), random.IntN(4), pick(random, "", " ")
	operator := pick(random, "<", "<=", "=", "==", "!=", ">=", ">")
	title := [2]string{pick(random, "lag", "LAG"), pick(random, "min ISR", "min_isr", "min-isr")}[figure]
	return condition{fmt.Sprint(title, space, operator, space, n), func(r row) bool {
		v := r.figures[figure]
		return map[string]bool{"<": v < n, "<=": v <= n, "=": v == n, "==": v == n, "!=": v != n, ">=": v >= n, ">": v > n}[operator]
	}, func(r row) bool { return r.figures[figure] >= 0 }}
}

func randomCondition(random *rand.Rand) condition {
	has := func(part string) func(row) bool {
		return func(r row) bool { return strings.Contains(strings.ToLower(r.name), part) }
	}
	hasState := func(r row) bool { return r.state != "?" }
	c := pick(random, randomComparison(random), pick(random,
		condition{"tmp", has("tmp"), always},
		condition{"LEGACY", has("legacy"), always},
		condition{"empt", has("empt"), always}, // not the state
		condition{"1", has("1"), always},       // not a figure
		condition{`"a b"`, has("a b"), always},
		condition{`'or'`, has("or"), always},
		condition{"^(tmp|shop)", func(r row) bool { return strings.HasPrefix(r.name, "tmp") || strings.HasPrefix(r.name, "shop") }, always},
		condition{"-f sors", func(r row) bool { return r.name == "shop.orders" }, always},
		condition{"name=shop.*", func(r row) bool { return strings.HasPrefix(r.name, "shop.") }, always},
		condition{"topic!=[!s]*", func(r row) bool { return r.name[0] == 's' }, always},
		condition{"state=empty", func(r row) bool { return r.state == "Empty" }, hasState},
		condition{"state=void", func(r row) bool { return r.state == "Empty" }, hasState},
		condition{`state != "St*"`, func(r row) bool { return r.state != "Stable" }, hasState},
	))
	if holds := c.holds; random.IntN(3) == 0 {
		c.text, c.holds = pick(random, "!", "not ", "NOT ")+c.text, func(r row) bool { return !holds(r) }
	}
	return c
}

func randomFilter(random *rand.Rand) (text string, alternatives [][]condition) {
	for i := range 1 + random.IntN(3) {
		if i > 0 {
			text += pick(random, " or ", " OR ", " || ", "||")
		}
		var all []condition
		for j := range 1 + random.IntN(3) {
			if j > 0 {
				text += pick(random, " ", "  ", " and ", " && ", "&&")
			}
			all = append(all, randomCondition(random))
			text += all[j].text
		}
		alternatives = append(alternatives, all)
	}
	return text, alternatives
}

// evaluate takes each unknown term for a given result.
func evaluate(alternatives [][]condition, r row, unknown bool) bool {
	for _, all := range alternatives {
		holds := true
		for _, c := range all {
			holds = holds && ((c.isKnown(r) && c.holds(r)) || (!c.isKnown(r) && unknown))
		}
		if holds {
			return true
		}
	}
	return false
}

func TestAFilterMeansTheExpressionFromWhichItWasPrinted(t *testing.T) {
	random := rand.New(rand.NewPCG(seed.New(t), 0))
	seen := map[Result]int{}
	for range 3000 {
		text, alternatives := randomFilter(random)
		q, err := Parse(text, columns)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		for range 10 {
			name := pick(random, "shop.orders", "shop.tmp", "tmp-1", "Legacy.shop", "a b", "empty", "lag=1")
			r := row{name, [2]int{random.IntN(5) - 1, random.IntN(5) - 1}, pick(random, "Empty", "Stable", "?")}
			want := resultOf(evaluate(alternatives, r, true))
			if want == True && !evaluate(alternatives, r, false) {
				want = Unknown
			}
			if got := q.Match(r.cells(), nil); got != want {
				t.Fatalf("%s for %+v: got %d, want %d", text, r, got, want)
			}
			seen[want]++
		}
	}
	if min(seen[True], seen[False], seen[Unknown]) < 1000 {
		t.Errorf("one result is rare: %v", seen)
	}
}

func TestAFilterWithASecondReadingIsRefusedAtItsPlace(t *testing.T) {
	for _, marked := range []string{ // » stands before the place
		"»", "lag>0 and»", "lag>0 or »or tmp", "tmp !»", "»! lag>0", "!»!tmp", "»&& tmp", "lag>»", "lag=»>1", "lag<»>1", "lag>»big", "»>1",
		"»isr<2", "»replica<3", "state=»lag>0", "state=»!Empty", "state!=»Stabel", "state»>Empty", "state=»Empty|Stable",
		"»(tmp or shop) lag>0", "»(lag>0)", "tmp »| shop", "lag>0 »& tmp", "!»tmp|", "»^", "lag>»0,size>1",
		"!»tmp,legacy", "!»{tmp,legacy}", "!»name:tmp", "»/tmp/", "»ci-*", "!»*tmp*", "»env-[!p]", "»it's", "!»“tmp”",
		"name=»~tmp", "name!=»a,b", "name=»^shop", "name=»shop.[a", "shop »except tmp", "name »like shop", "shop »-v tmp",
		"size>1 »GiB", "write>30 days »ago", "lag>1 »000", `»"tmp`, `!»""`, `»"a"b`, "-f»", "-f »lag>0",
		"name!= »tmp", "env »-prod", "name!=».*prod.*", `!»"env-prod*"`, `!»tmp\|legacy`, "!»stable", "»Empty", `name!=»"g[1]"`,
		"name not »like prod",
	} {
		before, after, _ := strings.Cut(marked, "»")
		_, err := Parse(before+after, columns)
		if problem, isWrong := errors.AsType[*Error](err); !isWrong || problem.At != len(before) {
			t.Errorf("%s: got %#v, want an error at %d", marked, err, len(before))
		}
	}
}

func TestHarmlessTwinsOfRefusedFiltersSelectTheirRow(t *testing.T) {
	for filter, name := range map[string]string{
		`"tmp,legacy"`: "tmp,legacy", `name\:tmp`: "name:tmp", `acks\=1`: "acks=1", "^team/": "team/audit", "^ci-.*x$": "ci-1x", ".*": "a",
		`^a\d{2,3}$`: "a12", `(?-i:Shop)`: "Shop", "[[:digit:]]+": "a1", `shop "except"`: "shop.exceptions", "in": "inbox",
		`"-dlq"`:     "a-dlq",
		`name="a,b"`: "a,b", "name=env-[!p]*": "env-test", "^$": "", "größe": "GRÖßE", "empty": "empty-cart", `"Empty"`: "empty",
		`name="g\[1]"`: "g[1]", "name = a": "a", "a[|]b": "a|b", "!-dlq": "a",
	} {
		if q, err := Parse(filter, columns); err != nil || q.Match(row{name: name}.cells(), nil) != True {
			t.Errorf("%s does not select %q: %v", filter, name, err)
		}
	}
}

func TestARowWithoutAFigureFailsAComparisonButPassesItsNegation(t *testing.T) {
	absent, incomparable := tabular.Cell{Text: "-", Order: -1}, tabular.Cell{Text: "none", Order: 9, IsIncomparable: true}
	atLeast := tabular.Cell{Text: "5+", Order: 5, IsLowerLimit: true}
	for _, test := range []struct {
		cell   tabular.Cell
		filter string
		want   Result
	}{
		{absent, "lag>5", False},
		{absent, "!lag>5", True},
		{incomparable, "lag>5", False},
		{incomparable, "!lag<5", False},
		{atLeast, "lag>3", True},
		{atLeast, "!lag<3", True},
		{atLeast, "!lag>9", Unknown},
	} {
		q, err := Parse(test.filter, columns)
		if got := q.Match([]tabular.Cell{{Text: "a"}, test.cell}, nil); got != test.want || err != nil {
			t.Errorf("%s for %s: got %d and %v, want %d", test.filter, test.cell.Text, got, err, test.want)
		}
	}
}

func TestAdviceForAPatternKeepsItsNegation(t *testing.T) {
	_, err := Parse("!env-prod*", columns)
	_, advice, _ := strings.Cut(err.Error(), "write ")
	if q, err := Parse(advice, columns); err != nil || q.Match(row{name: "env-prod.orders"}.cells(), nil) != False {
		t.Errorf("%s does not spare env-prod.orders: %v", advice, err)
	}
}

func FuzzParse(f *testing.F) {
	for _, filter := range []string{`!a "b c" or size > 1 GB && not state=E*`, `-f abc || name!=[!x]\`, "\xff'"} {
		f.Add(filter)
	}
	cells := row{"shop.orders", [2]int{1, -1}, "Empty"}.cells()
	f.Fuzz(func(t *testing.T, filter string) {
		searched, _ := Search(filter, columns, 0)
		searched.Match(cells, nil)

		q, err := Parse(filter, columns)
		if err != nil {
			if problem, hasPlace := errors.AsType[*Error](err); !hasPlace || problem.At < 0 || problem.At > len(filter) {
				t.Fatalf("%q: the error %#v has no place", filter, err)
			}
			return
		}
		twice, err := Parse(filter+"  or "+filter, columns)
		if err != nil || twice.Match(cells, nil) != q.Match(cells, nil) {
			t.Fatalf("%q or itself differs from it: %v", filter, err)
		}
	})
}

func TestADurationIsReadAsACellShowsIt(t *testing.T) {
	cells := row{name: "orders"}.cells()
	cells[5] = tabular.Cell{Text: "4 min 12 s", Order: 252}
	for filter, want := range map[string]Result{
		"write=4 min 12 s": True, "write=4m12s": True, "write>4 min 13 s": False, "write>4 min 11 s orders": True, "write>4 min": True,
	} {
		if q, err := Parse(filter, columns); err != nil || q.Match(cells, nil) != want {
			t.Errorf("%s: want %d: %v", filter, want, err)
		}
	}
}
