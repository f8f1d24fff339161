package ui

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/internal/tabular"
	"kdrill/themes"
)

func groupTable() *Table {
	table := NewTable(
		Column{Title: "group", Kind: tabular.Name, Fill: true},
		Column{Title: "state", Priority: 2},
		Column{Title: "lag", Kind: tabular.Figure},
		Column{Title: "trend", Kind: tabular.Verdict, Priority: 3},
		Column{Title: "reads", Kind: tabular.Text, Priority: 1},
	)
	row := func(name string, lag, trend Cell, reads string) Row {
		return Row{ID: name, Cells: []Cell{{Text: name}, {Text: "Stable"}, lag, trend, {Text: reads}}}
	}
	table.SetRows([]Row{
		row("worker-10", Cell{Text: "2,410", Order: 2410}, Cell{Text: "catching up, done in about 12 minutes"}, "a/0"),
		row("Acme.Shipping.LabelPrinter.ParcelPackedConsumer", Cell{Text: "89", Order: 89}, Cell{Text: "stuck", Role: themes.Bad}, "b/0"),
		row("worker-9", Cell{Text: "500", Order: 500}, Cell{Text: "behind", Role: themes.Warn}, "c/0"),
	}, time.Time{}, 10)
	return &table
}

func TestTheKindOfAColumnDecidesWhatANarrowTableLoses(t *testing.T) {
	for width, want := range map[int][]string{
		120: {
			"  group                                                     state     lag  trend                                  reads",
			"> worker-10                                                 Stable  2,410  catching up, done in about 12 minutes  a/0",
			"  Acme.Shipping.LabelPrinter.ParcelPackedConsumer           Stable     89  stuck                                  b/0",
		},
		80: {
			"  group                                         lag  trend                reads",
			"> worker-10                                   2,410  catching up          a/0",
			"  Acme…LabelPrinter.ParcelPackedConsumer         89  stuck                b/0",
		},
		60: {
			"  group                                 lag  trend",
			"> worker-10                           2,410  catching up",
			"  Acme.Shipping…ParcelPackedConsumer     89  stuck",
		},
		44: {
			"  group                 lag  trend",
			"> worker-10           2,410  catching up",
			"  Acme…LabelPrinter…     89  stuck",
		},
	} {
		lines := drawLines(groupTable(), nil, width, 3)
		for i := range lines {
			lines[i] = strings.TrimRight(lines[i], " ")
		}
		if !slices.Equal(lines, want) {
			t.Errorf("%d columns:\n%s", width, strings.Join(lines, "\n"))
		}
	}
}

func TestEachKindOfColumnSortsItsMostInterestingRowFirst(t *testing.T) {
	const acme = "Acme.Shipping.LabelPrinter.ParcelPackedConsumer"
	for column, want := range map[string][]string{
		"group": {acme, "worker-9", "worker-10"},
		"lag":   {"worker-10", "worker-9", acme},
		"trend": {acme, "worker-9", "worker-10"},
		"reads": {"worker-10", acme, "worker-9"},
	} {
		table := groupTable()
		keys := table.Keys()
		sort := keys[slices.IndexFunc(keys, func(k Key) bool { return k.SortsBy == column })]
		for range 2 { // the second time reverses it
			if sort.Press(); !slices.Equal(slices.Collect(table.Shown()), want) {
				t.Errorf("by %s: %q, want %q", table.Order(), slices.Collect(table.Shown()), want)
			}
			slices.Reverse(want)
		}
	}
}

func TestTheSortedColumnStays(t *testing.T) {
	table := groupTable()
	table.SortAs("state")
	if lines := drawLines(table, nil, 50, 3); !strings.Contains(lines[1], "Stable") {
		t.Errorf("the state is missing:\n%s", strings.Join(lines, "\n"))
	}
}

func TestARankedVerdictIgnoresItsColour(t *testing.T) {
	table := NewTable(Column{Title: "topic"}, Column{Title: "state", Kind: tabular.Verdict, Ranked: true})
	table.SetRows([]Row{
		{ID: "calm", Cells: []Cell{{Text: "calm"}, {Text: "in sync", Order: 2}}},
		{ID: "lost", Cells: []Cell{{Text: "lost"}, {Text: "offline", Role: themes.Bad}}},
	}, time.Time{}, 10)
	table.sortColumn(1)
	if got := slices.Collect(table.Shown()); !slices.Equal(got, []string{"lost", "calm"}) {
		t.Errorf("the order is %q", got)
	}
}

func TestSortingByNameShowsTheFirstRows(t *testing.T) {
	table := groupTable()
	table.Move(2)
	keys := table.Keys()
	keys[slices.IndexFunc(keys, func(k Key) bool { return k.SortsBy == "lag" })].Press()
	if got := table.Selection(); got != "worker-10" {
		t.Errorf("%s is selected", got)
	}
}

func TestNumbersInNamesSortByTheirValue(t *testing.T) {
	want := []string{"a-2", "a-10", "a-10b", "a-b", "a-c", "b1"}
	for i, first := range want {
		for _, second := range want[i+1:] {
			if tabular.CompareNaturally(first, second) >= 0 || tabular.CompareNaturally(second, first) <= 0 {
				t.Errorf("%s does not precede %s", first, second)
			}
		}
	}
}

func TestANameKeepsItsNumberOrTheEndOfItsID(t *testing.T) {
	const name = "shop.europe.orders.placed.enriched"
	for suffix, keeps := range map[string]bool{"/12": true, "/0-2,5": true, "#1f3a": true, "/1f3a": false, "/archive": false} {
		if _, got := withoutNumber(name + suffix); (got == suffix) != keeps {
			t.Errorf("%s has the number %q", name+suffix, got)
		}
	}
	if got := NewNames().Short(name+"/0,2,4,6,8,10,12", 16); Width(got) > 16 || !strings.Contains(got, "…") {
		t.Errorf("a long list of partitions reads %q", got)
	}
}

func TestAWrappedWordLosesNothing(t *testing.T) {
	var got []string
	for _, line := range Wrap(themes.Text, "delete  orders.europe_skipped now", 12) {
		got = append(got, line.String())
	}
	if want := []string{"delete", "orders.europ", "e_skipped", "now"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRowsThatLookAlikeGetASecondLine(t *testing.T) {
	const filler = ".aaaaaaaaaa.bbbbbbbbbb.cccccccccc."
	table := NewTable(Column{Title: "topic", Kind: tabular.Name, Fill: true})
	var rows []Row
	for i := range 16 {
		var name string
		for bit := range 4 {
			name += []string{"east", "west"}[i>>bit&1] + filler
		}
		rows = append(rows, Row{ID: name, Cells: []Cell{{Text: name + "v1"}}})
	}
	table.SetRows(rows, time.Time{}, 10)
	for range rows {
		lines := drawLines(&table, nil, 30, 9)
		selected := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, ">") })
		if len(lines) != 9 || selected < 1 || !strings.HasPrefix(lines[1], "> ") && strings.HasPrefix(lines[1], "    ") {
			t.Fatalf("%s is selected:\n%s", table.Selection(), strings.Join(lines, "\n"))
		}
		table.Move(1)
	}
}
