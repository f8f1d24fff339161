package ui

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/internal/tabular"
)

func tableOfFigures() *Table {
	table := NewTable(
		Column{Title: "topic", Kind: tabular.Name},
		Column{Title: "lag", Kind: tabular.Figure},
		Column{Title: "replica size", Aliases: "size", Kind: tabular.Figure, Unit: tabular.Bytes},
		Column{Title: "inactive for", Aliases: "inactive", Kind: tabular.Figure, Unit: tabular.Seconds},
		Column{Title: "disk used", Aliases: "disk", Kind: tabular.Figure, Unit: tabular.Share, Priority: 1},
		Column{Title: "note"},
	)
	const day = 86400
	none, unknown := Cell{Order: -1}, Cell{Text: "?", Order: -1}
	figure := func(text string, value float64) Cell { return Cell{Text: text, Order: value} }
	row := func(name, note string, figures ...Cell) Row {
		return Row{ID: name, Cells: slices.Concat([]Cell{{Text: name}}, figures, []Cell{{Text: note}})}
	}
	table.SetRows([]Row{
		row("orders", "acks=1", figure("1,500", 1500), figure("2.0 GB", 2e9), none, figure("90 %", 0.9)),
		row("orders.dlq", "lag=77 was seen", figure("0", 0), figure("1.0 GB", 1e9), figure("8d00h", 8*day), figure("10 %", 0.1)),
		row("clicks", "", unknown, figure("5 B", 5), Cell{Text: "1d00h+", Order: day, IsLowerLimit: true}, none),
	}, time.Time{}, 10)
	return &table
}

func TestAFilterComparesFigures(t *testing.T) {
	for _, test := range []struct{ filter, want, heading string }{
		{"lag>0", "orders", "1 unknown"},
		{"LAG = 0", "orders.dlq", "1 unknown"},
		{"lag!=0", "orders", "1 unknown"},
		{"!lag>0", "orders.dlq", "1 unknown"},
		{"lag>=1,500", "orders", "1 unknown"},
		{"lag<1.5k", "orders.dlq", "1 unknown"},
		{"size>1GB", "orders", ""},
		{"replica size >= 1 GB dlq", "orders.dlq", ""},
		{"replica_size<1kb", "clicks", ""},
		{"inactive>7d", "orders.dlq", "1 unknown"},
		{"inactive for>2 hours", "orders.dlq clicks", ""},
		{"inactive<2d", "", "1 unknown"},
		{"inactive<1h", "", ""},
		{"disk>80%", "orders", ""},
		{"^orders lag<9 size>0", "orders.dlq", ""},
		{"!dlq size>0", "orders clicks", ""},
		{"-f odq size>0", "orders.dlq", ""},

		{"!dlq !clicks", "orders", ""},
		{"clicks or lag>0", "orders clicks", ""},
		{"note=*seen", "orders.dlq", ""},
		{"dlq or", "orders.dlq", ""},
		{"orders !", "orders orders.dlq", ""},

		{"acks=1", "orders", "searching for this text"},
		{"lag=77", "", "1 unknown"},
		{`"lag=77"`, "orders.dlq", ""},
		{`lag\=\d+`, "orders.dlq", ""},
		{"500", "", ""},
		{"lag>0 size>0", "orders", "1 unknown"},
		{"lag>0 size>9", "orders", ""},
		{"lag>0 clicks", "", "1 unknown"},
		{"!dlq,clicks", "", "searching for this text"},
		{"orders(", "", "searching for this text"},
	} {
		table := tableOfFigures()
		table.SetFilter(test.filter)
		got := strings.Join(slices.Collect(table.Shown()), " ")
		_, heading, _ := strings.Cut(table.Heading("").String(), " of 3]")
		if got != test.want || strings.TrimSpace(heading) != test.heading {
			t.Errorf("%s shows %q with %q, want %q with %q", test.filter, got, heading, test.want, test.heading)
		}
	}
}

func TestAWrongComparisonIsExplained(t *testing.T) {
	for filter, want := range map[string]string{
		"lagg>0":     "this list has topic, lag, replica size, inactive for, disk used and note",
		"size>big":   `"big" is not a size`,
		"inactive>7": `"7" is not a duration`,
		"lag>1,5":    `"1,5" is not a number`,
		"lag>9k":     "unknown in 1 row",
		"note>1":     "Note is a text",
	} {
		table := tableOfFigures()
		table.SetFilter(filter)
		if got := strings.Join(drawLines(table, nil, 200, 5), "\n"); !strings.Contains(got, want) {
			t.Errorf("%s: want %q in\n%s", filter, want, got)
		}
	}
}

func TestAFilterFollowsChangedFigures(t *testing.T) {
	table := tableOfFigures()
	table.SetFilter("lag>0")
	rows := slices.Clone(table.Rows())
	rows[2].Cells = slices.Clone(rows[2].Cells)
	rows[2].Cells[1] = Cell{Text: "3", Order: 3}
	table.SetRows(rows, time.Time{}, 10)

	if got := table.Heading("").String(); got != "(/lag>0)[2 of 3]" {
		t.Errorf("the heading is %q", got)
	}
}

func TestACutLineUsesItsRoomAndHasAMark(t *testing.T) {
	for text, want := range map[string]string{
		`offset 7  key  {"id":1,"amount":"NaN","customer":"a-long-one"}`: `offset 7  key  {"id":1,"amount":"NaN","~`,
		"Its followers lag in 12 partitions, and three groups wait":      "Its followers lag in 12 partitions, …",
		"It fits": "It fits",
	} {
		if got := Plain(text).WrapCut(40, 1); len(got) != 1 || got[0].String() != want {
			t.Errorf("got %v, want %s", got, want)
		}
	}
	if got := fitCell(tabular.Text, nil, "stuck: at offset 7 of orders/3", 12); got != "stuck …" {
		t.Errorf("a text that lost a phrase is %q", got)
	}
}

func TestAFigureIsComparedOnlyIfItsValueIsKnown(t *testing.T) {
	const shown, hidden, unknown = "[1 of 1]", "[0 of 1]", "[0 of 1]  1 unknown"
	for name, test := range map[string]struct {
		unit         tabular.Unit
		cell         Cell
		filter, want string
	}{
		"a column that is not filled": {cell: Cell{}, filter: "n<1", want: unknown},
		"a row without the value":     {cell: Cell{Order: -1}, filter: "n<1", want: hidden},
		"a dash":                      {cell: Cell{Text: "-", Order: -1}, filter: "n<1", want: hidden},
		"a word for zero":             {cell: Cell{Text: "idle"}, filter: "n<1", want: shown},
		"a negative figure":           {cell: Cell{Text: "-5", Order: -5}, filter: "n<1", want: shown},
		"a text without its value":    {cell: Cell{Text: "12"}, filter: "n>=0", want: unknown},
		"a lower limit of zero":       {cell: Cell{Text: "<1+", IsLowerLimit: true}, filter: "n>=0", want: shown},
		"a rank":                      {tabular.Rank, Cell{Text: "2", Order: 900, Count: 2}, "n=2", shown},
		"an operator in a figure":     {cell: Cell{Text: "n=3", Order: 2}, filter: "n=3", want: hidden},
	} {
		table := NewTable(Column{Title: "name"}, Column{Title: "n", Kind: tabular.Figure, Unit: test.unit})
		table.SetRows([]Row{{ID: "a", Cells: []Cell{{Text: "a"}, test.cell}}}, time.Time{}, 10)
		table.SetFilter(test.filter)
		if got := table.Heading("").String(); !strings.HasSuffix(got, test.want) {
			t.Errorf("%s: the heading is %q, want %q", name, got, test.want)
		}
	}
}

func TestAnEmptyCellBesideFiguresIsNotUnknown(t *testing.T) {
	table, _ := tableOf("a", "b")
	changed := rows("ok", "a", "b")
	changed[0].Cells[2].Text = ""
	table.SetRows(changed, noon, 5)
	table.SetFilter("n>0")
	if got := table.Heading("").String(); got != "(/n>0)[1 of 2]" {
		t.Errorf("the heading is %q", got)
	}
}

func TestAFilterKeepsTheColumnThatItCompares(t *testing.T) {
	for filter, want := range map[string]bool{"orders": true, "disk>80%": false} {
		table := tableOfFigures()
		table.SetFilter(filter)
		if got := table.Hides("disk used", 62); got != want {
			t.Errorf("%s: the optional column is hidden: %t", filter, got)
		}
	}
}

func TestAFilterSelectsRelatedRows(t *testing.T) {
	for filter, want := range map[string]string{"billing": "clicks", "!billing": "orders orders.dlq", "lag>=0": "orders orders.dlq"} {
		table := tableOfFigures()
		table.Related = func(id, text string) bool { return id == "clicks" && text == "billing" }
		table.SetFilter(filter)
		if got := strings.Join(slices.Collect(table.Shown()), " "); got != want {
			t.Errorf("%s shows %q, want %q", filter, got, want)
		}
	}
}

func TestAFilterAppliesToRowsThatArriveLater(t *testing.T) {
	table, _ := tableOf("pay", "orders")
	table.SetFilter("ord")
	table.SetRows(rows("ok", "orders", "pay", "words"), noon, 5)
	if got := strings.Join(slices.Collect(table.Shown()), " "); got != "orders words" {
		t.Errorf("it shows %q", got)
	}
}

func TestMarksBehindAFilterAreNamed(t *testing.T) {
	table, _ := tableOf("orders", "pay", "clicks")
	table.marked = map[string]bool{"orders": true, "pay": true}
	table.SetFilter("ord")
	if got := table.HiddenMarks(); !slices.Equal(got, []string{"pay"}) {
		t.Errorf("got %q, want pay", got)
	}
}

func TestATextInQuotesKeepsItsSpaces(t *testing.T) {
	table, _ := tableOf("a b", "a  b")
	table.SetFilter(`"a  b"`)
	if got := slices.Collect(table.Shown()); !slices.Equal(got, []string{"a  b"}) {
		t.Errorf("it shows %q", got)
	}
}
