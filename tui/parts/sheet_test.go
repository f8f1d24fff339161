package parts

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/themes"
	"kdrill/tui/ui"
)

// The details next to a table have what is cut in the selected row. They end visibly where their room ends.
func TestTheDetailsCompleteTheRow(t *testing.T) {
	table := ui.NewTable(ui.Column{Title: "broker"}, ui.Column{Title: "directory", Min: 9, Fill: true}, ui.Column{Title: "size"})
	table.SetRows([]ui.Row{{ID: "a", Cells: []ui.Cell{{Text: "broker-1"}, {Text: "/var/lib/kafka/data"}, {Text: "7 MB"}}}}, time.Time{}, 0)
	for width, want := range map[int]string{60: "[]", 30: "[[directory /var/lib/kafka/data]]"} {
		f := Frame{Width: width, Height: 6, Theme: themes.New(themes.Plain)}
		got := About(f, &table, func(p *Sheet) {
			p.Note(themes.Text, fmt.Sprint(p.Cut))
			p.Note(themes.Text, strings.Repeat("so on ", 40))
		})
		lines := strings.Split(got, "\n")
		if joined := strings.Join(strings.Fields(got), " "); !strings.Contains(joined, want) || len(lines) != 6 || !strings.HasSuffix(strings.TrimSpace(lines[5]), "so on~") && !strings.HasSuffix(strings.TrimSpace(lines[5]), "so~") {
			t.Errorf("%d columns, want %s:\n%s", width, want, got)
		}
	}
}
