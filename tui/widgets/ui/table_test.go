package ui

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

var noon = time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)

// tick has the arguments of SetRows besides the rows.
type tick struct {
	Now  time.Time
	Page int
}

func tableOf(names ...string) (*Table, tick) {
	t := NewTable(
		Column{Title: "name", Min: 6, Fill: true},
		Column{Title: "state", Min: 16, Watch: true, Priority: 1},
		Column{Title: "n", Kind: tabular.Figure, Priority: 2},
	)
	d := tick{Now: noon, Page: 5}
	t.SetRows(rows("ok", names...), d.Now, d.Page)
	return &t, d
}

func rows(state string, names ...string) []Row {
	var all []Row
	for i, name := range names {
		all = append(all, Row{ID: name, Cells: []Cell{{Text: name}, {Text: state}, {Text: human.Count(int64(i)), Order: float64(i)}}})
	}
	return all
}

func press(t *testing.T, table *Table, names ...string) {
	t.Helper()
	for _, name := range names {
		k, ok := Find(table.Keys(), name)
		if !ok {
			t.Fatalf("no key %s", name)
		}
		k.Act()
	}
}

func seen(table *Table, now time.Time, width, height int) string {
	return ansi.Strip(table.View(Area{Now: now, Theme: themes.New(themes.Plain), Width: width, Height: height}))
}

func TestSelectionSticksToTheRowNotToItsPlace(t *testing.T) {
	table, d := tableOf("b", "c", "d")
	press(t, table, "j")
	table.SetRows(rows("ok", "a", "b", "c", "d"), d.Now, d.Page)
	if got := table.Selection(); got != "c" {
		t.Errorf("selected %s after a row came before it, want c", got)
	}
	table.SetRows(rows("ok", "a", "b"), d.Now, d.Page)
	if got := table.Selection(); got != "b" {
		t.Errorf("selected %s after its row went, want the row that is left, b", got)
	}
}

func TestCursorStaysOnTopUntilTheUserMovesIt(t *testing.T) {
	table, d := tableOf("coordinator-1")
	table.SetRows(rows("ok", "broker-1", "coordinator-1"), d.Now, d.Page)
	if got := table.Selection(); got != "broker-1" {
		t.Errorf("selected %s, want the first row", got)
	}
}

func TestStickingTableFollowsItsLastRow(t *testing.T) {
	table, d := tableOf("a", "b")
	table.Stick = true
	press(t, table, "G")
	table.SetRows(rows("ok", "a", "b", "c"), d.Now, d.Page)
	if got := table.Selection(); got != "c" {
		t.Errorf("selected %s, want the newest", got)
	}
	press(t, table, "k")
	table.SetRows(rows("ok", "a", "b", "c", "d"), d.Now, d.Page)
	if got := table.Selection(); got != "b" {
		t.Errorf("selected %s, want b where the user went", got)
	}
}

func TestSortTurnsRound(t *testing.T) {
	table, _ := tableOf("b", "c", "a")
	press(t, table, "s")
	order := func() string {
		var all []string
		for id := range table.Shown() {
			all = append(all, id)
		}
		return strings.Join(all, "")
	}
	if got := order(); got != "abc" {
		t.Errorf("sorted by name: %s", got)
	}
	press(t, table, "S")
	if got := order(); got != "cba" {
		t.Errorf("turned round: %s", got)
	}
	press(t, table, "s", "s")
	if got := order(); got != "acb" {
		t.Errorf("numbers begin with the greatest: %s", got)
	}
	press(t, table, "s")
	if got := order(); got != "bca" {
		t.Errorf("as given again: %s", got)
	}
}

func TestFilters(t *testing.T) {
	for _, c := range []struct{ filter, want string }{
		{"ord", "orders reorders"},
		{"^ord", "orders"},
		{"ers$", "orders reorders"},
		{"!^orders$", "reorders payments"},
		{"orders ok", "orders reorders"},
		{"!ord", "payments"},
		{"ORD", "orders reorders"},
		{"-f pmt", "payments"},
		{"-f pk", ""}, // not one letter in the name and one in the state
		{"", "orders reorders payments"},
		{"!", "orders reorders payments"},
		{"zzz", ""},
		{"[", ""},
	} {
		table, _ := tableOf("orders", "reorders", "payments")
		table.SetFilter(c.filter)
		var all []string
		for id := range table.Shown() {
			all = append(all, id)
		}
		if got := strings.Join(all, " "); got != c.want {
			t.Errorf("filter %q shows %q, want %q", c.filter, got, c.want)
		}
	}
}

func TestColumnsLeaveByPriorityAsItNarrows(t *testing.T) {
	table, _ := tableOf("orders")
	for _, c := range []struct {
		width int
		want  string
	}{{60, "name state n"}, {31, "name state n"}, {28, "name state"}, {14, "name"}, {5, "name"}} {
		head := strings.Fields(strings.SplitN(seen(table, noon, c.width, 4), "\n", 2)[0])
		for i, h := range head {
			head[i] = strings.TrimSuffix(h, mark)
		}
		if got := strings.Join(head, " "); !strings.HasPrefix(c.want, got) || (c.width > 5 && got != c.want) {
			t.Errorf("%d cells show %q, want %q", c.width, got, c.want)
		}
	}
}

func TestChangedValueFlashesThenFades(t *testing.T) {
	table, d := tableOf("orders")
	d.Now = noon.Add(time.Second)
	table.SetRows(rows("offline", "orders"), d.Now, d.Page)
	if got := seen(table, d.Now.Add(2*time.Second), 60, 3); !strings.Contains(got, "ok → offline") {
		t.Errorf("the old value does not stand beside the new one:\n%s", got)
	}
	if got := seen(table, d.Now.Add(9*time.Second), 60, 3); strings.Contains(got, "ok") {
		t.Errorf("the old value is still there:\n%s", got)
	}
	d.Now = noon.Add(time.Minute) // other screens were on show meanwhile
	table.SetRows(rows("ok", "orders"), d.Now, d.Page)
	if got := seen(table, d.Now, 60, 3); strings.Contains(got, "offline") {
		t.Errorf("a value of a minute ago stands beside the new one:\n%s", got)
	}
}

// A dead controller does not look like the leader, and the role of a new one is not in doubt.
func TestAnOldValueIsOnlyShownBesideAnother(t *testing.T) {
	for change, want := range map[[2]string]string{
		{"leader", ""}:            "orders 0",
		{human.Unknown, "leader"}: "orders leader 0",
		{"voter", "leader"}:       "orders voter → leader 0",
	} {
		table, d := tableOf()
		table.SetRows(rows(change[0], "orders"), d.Now, d.Page)
		d.Now = noon.Add(time.Second)
		table.SetRows(rows(change[1], "orders"), d.Now, d.Page)
		_, row, _ := strings.Cut(seen(table, d.Now, 60, 2), "> ")
		if got := strings.Join(strings.Fields(row), " "); got != want {
			t.Errorf("%q: %q, want %q", change, got, want)
		}
	}
}

func TestRowsHaveExactlyTheWidth(t *testing.T) {
	table, _ := tableOf("주문-내역-아주-긴-이름", "e\u0301clair", "tab\there", "\x1b[31mred", "👩‍👩‍👧 family")
	for width := 3; width < 90; width++ {
		for i, line := range strings.Split(seen(table, noon, width, 8), "\n") {
			if got := Width(line); got != width {
				t.Fatalf("line %d has %d cells of %d: %q", i, got, width, line)
			}
		}
	}
}

func TestCursorIsAlwaysInSight(t *testing.T) {
	var names []string
	for i := range 100 {
		names = append(names, fmt.Sprintf("row-%02d", i))
	}
	table, _ := tableOf(names...)
	for range 120 {
		if got := seen(table, noon, 40, 7); !strings.Contains(got, "> "+table.Selection()) {
			t.Fatalf("%s is out of sight:\n%s", table.Selection(), got)
		}
		press(t, table, "j")
	}
}

// After each change, the columns are as wide as in a new table with the same rows.
func TestWidthsFollowChangedRows(t *testing.T) {
	columns := []Column{{Title: "a"}, {Title: "b", Priority: 1}}
	rows := func(cells ...string) (all []Row) {
		for i := 0; i < len(cells); i += 2 {
			all = append(all, Row{ID: strconv.Itoa(i), Cells: []Cell{{Text: cells[i]}, {Text: cells[i+1]}}})
		}
		return all
	}
	table := NewTable(columns...)
	for _, cells := range [][]string{
		{"one", "", "three", ""},
		{"one", "", "threefold", "x"},
		{"one", "wide", "three", "x"},
		{"twofold", "", "three", "x"},
		{"1", "", "3", ""},
		{"1", "", "3", "", "5", "five"},
	} {
		table.SetRows(rows(cells...), time.Time{}, 0)
		fresh := NewTable(columns...)
		fresh.SetRows(rows(cells...), time.Time{}, 0)
		if !slices.Equal(table.widths, fresh.widths) {
			t.Errorf("%q: widths %v, want %v", cells, table.widths, fresh.widths)
		}
	}
}

func TestAClickInAScrolledListSelectsTheRowAndKeepsItsLine(t *testing.T) {
	var names []string
	for i := range 100 {
		names = append(names, fmt.Sprintf("row-%02d", i))
	}
	const width, height = 40, 9
	for _, from := range []string{"row-02", "row-50", "row-99"} {
		for y := 1; y < height; y++ {
			table, _ := tableOf(names...)
			table.Select(from)
			click := func() []Request {
				a := Area{Theme: themes.New(themes.Plain), Width: width, Height: height, Zones: &Zones{}}
				return a.Zones.Click(table.View(a), 5, y)
			}
			line := strings.Split(seen(table, noon, width, height), "\n")[y]
			click()
			if !strings.Contains(line, table.Selection()) {
				t.Errorf("a click on %q selects %s", line, table.Selection())
			}
			if got := click(); !slices.Equal(got, []Request{Press{Key: "enter"}}) {
				t.Errorf("a second click on %q: %v", line, got)
			}
		}
	}
}

func TestARankedTableKeepsTheSelectedRowInPlace(t *testing.T) {
	table := NewTable(Column{Title: "name"})
	table.Ranked = true
	for _, step := range []struct{ do, want string }{
		{"abcd", "[a]bcd"},
		{"dabc", "[a]dbc"}, // d fails
		{"j", "[d]abc"},
		{"abcd", "[d]abc"}, // it recovers
		{"g", "[a]bcd"},
		{"j", "a[b]cd"},
		{"dcab", "d[b]ca"},
		{"leave", "dca[b]"},
		{"bacd", "[b]acd"},
		{"xbacd", "x[b]acd"}, // a new row
		{"bacdx", "[b]acdx"}, // it finds its rank
	} {
		if key, isKey := Find(table.Keys(), step.do); isKey {
			key.Press()
		} else if step.do == "leave" {
			table.Unpin()
		} else {
			var rows []Row
			for _, id := range strings.Split(step.do, "") {
				rows = append(rows, Row{ID: id, Cells: []Cell{{Text: id}}})
			}
			table.SetRows(rows, time.Time{}, 10)
		}
		got := strings.Replace(strings.Join(slices.Collect(table.Shown()), ""), table.Selection(), "["+table.Selection()+"]", 1)
		if got != step.want {
			t.Fatalf("after %s: %s, want %s", step.do, got, step.want)
		}
	}
}

func TestATableReportsACellThatLacksRoom(t *testing.T) {
	table, _ := tableOf("orders")
	empty, _ := tableOf()
	for name, test := range map[string]struct {
		table *Table
		title string
		width int
		want  bool
	}{
		"enough room":    {table, "state", 80, false},
		"left out":       {table, "state", 16, true},
		"no such column": {table, "lag", 16, false},
		"no row":         {empty, "state", 16, false},
	} {
		if got := test.table.Hides(test.title, test.width); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestAnOldValueLosesOnlyTheStemThatTheNewOneRepeats(t *testing.T) {
	for _, test := range []struct {
		old, text string
		width     int
		want      string
	}{
		{"billing-3", "billing-2", 21, "billing-3 → billing-2"},
		{"billing-3", "billing-2", 14, "…3 → billing-2"},
		{"reports-3", "billing-2", 14, "billing-2"},
	} {
		var b strings.Builder
		new(Table).beside(&b, themes.New(themes.Plain), themes.Text, test.text, test.old, test.width)
		if got := strings.TrimSpace(ansi.Strip(b.String())); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestShownRowsStopWithTheirLoop(t *testing.T) {
	table, _ := tableOf("a", "b")
	for row := range table.ShownRows() {
		if row.ID == "a" {
			break
		}
		t.Errorf("%q comes before the first row", row.ID)
	}
}

func TestAWholeNameTakesTheRoomOfOptionalColumns(t *testing.T) {
	for _, isWhole := range []bool{false, true} {
		table := tableOfNames([]string{strings.Repeat("long.", 10)}, Column{Title: "partitions", Priority: 1})
		table.Columns[0].Whole = isWhole
		if got := table.Hides("partitions", 60); got != isWhole {
			t.Errorf("whole: %t; the optional column is hidden: %t", isWhole, got)
		}
	}
}

func TestOnlyAShortVerdictLeavesTheRightSideFree(t *testing.T) {
	for _, test := range []struct {
		fill   Column
		isFull bool
	}{
		{Column{Kind: tabular.Verdict, Max: 20}, false},
		{Column{Kind: tabular.Verdict}, true},
		{Column{Kind: tabular.Text, Max: 20}, true},
	} {
		test.fill.Title, test.fill.Fill = "state", true
		table := NewTable(test.fill, Column{Title: "lag", Kind: tabular.Figure})
		table.SetRows([]Row{{ID: "a", Cells: []Cell{{Text: "ok"}, {Text: "7"}}}}, noon, 5)
		titles := strings.TrimRight(drawLines(&table, nil, 120, 3)[0], " ")
		if got := len(titles) > 110; got != test.isFull {
			t.Errorf("%+v: the titles are %q", test.fill, titles)
		}
	}
}
