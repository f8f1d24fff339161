package panes

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

func drawDirectories(rows, width, height int) string {
	table := ui.NewTable(ui.Column{Title: "broker"}, ui.Column{Title: "directory", Min: 9, Fill: true}, ui.Column{Title: "size"})
	var all []ui.Row
	for i := range rows {
		all = append(all, ui.Row{ID: fmt.Sprint(i), Cells: []ui.Cell{{Text: "broker-1"}, {Text: "/var/lib/kafka/data"}, {Text: "7 MB"}}})
	}
	table.SetRows(all, time.Time{}, 0)
	list := List{Table: &table, Detail: func(d *Detail) {
		d.Sentence("Cut", themes.Text, fmt.Sprint(d.Cut))
		d.Sentence("Long", themes.Text, strings.Repeat("on ", 400))
		d.Table("Same", len(all), all, table.Columns...)
	}}
	return ansi.Strip(list.Draw(contract.Frame{Width: width, Height: height, Theme: themes.New(themes.Plain)}))
}

func TestDetailTakesOnlySpareRoom(t *testing.T) {
	for name, c := range map[string]struct{ rows, width, line int }{
		"below a short list": {3, 200, 6},
		"beside a long list": {50, 200, 0},
		"nowhere":            {50, 80, -1},
	} {
		drawn := drawDirectories(c.rows, c.width, 20)
		if got := slices.IndexFunc(strings.Split(drawn, "\n"), func(l string) bool { return strings.Contains(l, "Cut") }); got != c.line {
			t.Errorf("%s: it begins in line %d, want %d:\n%s", name, got, c.line, drawn)
		}
	}
}

// The detail has what is cut in the selected row, and ends visibly where its room ends.
func TestTheDetailsCompleteTheRow(t *testing.T) {
	for width, want := range map[int]string{60: "[]", 32: "/var/lib/kafka/data]]"} {
		if got := drawDirectories(1, width, 14); !strings.Contains(got, want) || !strings.Contains(got, "on~") {
			t.Errorf("%d columns, want %s:\n%s", width, want, got)
		}
	}
}

func TestListFillsEverySize(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		rows, width, height := random.IntN(60), 30+random.IntN(200), 4+random.IntN(60)
		drawn := drawDirectories(rows, width, height)
		lines := strings.Split(drawn, "\n")
		if len(lines) != height || slices.ContainsFunc(lines, func(l string) bool { return ui.Width(l) != width }) {
			t.Fatalf("%d rows in %dx%d:\n%s", rows, width, height, drawn)
		}
	}
}
