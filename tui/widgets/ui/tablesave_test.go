package ui

import (
	"math"
	"slices"
	"strings"
	"testing"

	"kdrill/internal/tabular"
)

func TestASavedListHasWholeNamesAndNoPictures(t *testing.T) {
	table := NewTable(Column{Title: "topic"}, Column{Title: "note"}, Column{}, Column{}, Column{})
	table.SetRows([]Row{
		{ID: "shop.注文", Lead: "└ ", Cells: []Cell{{Text: "注文"}, {}, {Text: "▁▂█ ●"}, {Text: "▁▂ 12"}, {Text: "熱"}}},
	}, noon, 5)

	saved := table.SaveKey().Press()[0].(SaveList).Table
	if got, want := saved.Rows[0].Cells, []string{"shop.注文", "", "12", "熱"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	table.SetFilter("no such row")
	if table.SaveKey().Not == "" {
		t.Error("an empty list can be saved")
	}
}

func TestASavedListHasValues(t *testing.T) {
	var rows []Row
	for _, r := range []struct {
		name string
		size Cell
	}{
		{"exact", Cell{Text: "! 1.2 GB", Order: 1234567890}},
		{"unknown", Cell{Text: "?", Order: -1}},
		{"partial", Cell{Text: "2.0 kB+", Order: 2000, IsLowerLimit: true}},
		{"endless", Cell{Text: "no limit", Order: math.MaxFloat64}},
		{"empty", Cell{Text: "0 B"}},
		{"absent", Cell{Text: "-"}},
		{"words", Cell{Text: "2 of 3"}},
	} {
		rows = append(rows, Row{ID: r.name, Cells: []Cell{{Text: r.name}, r.size}})
	}
	table := NewTable(Column{Title: "topic"}, Column{Title: "size", Kind: tabular.Figure, Unit: tabular.Bytes})
	table.SetRows(rows, noon, 5)

	saved := table.SaveKey().Press()[0].(SaveList).Table
	for text, wanted := range map[string][]string{
		saved.CSV():      {"exact,1234567890\nunknown,?\npartial,2000+\nendless,no limit\n"},
		saved.JSON():     {`"size": 1234567890,`, `"size": null,`, `"size": "2000+",`, `"size": 0,`, `"size": "-",`, `"size": "2 of 3",`},
		saved.Markdown(): {"1.2 GB"},
	} {
		for _, want := range wanted {
			if !strings.Contains(text, want) {
				t.Errorf("%q is missing in\n%s", want, text)
			}
		}
	}
}

func TestAScreenKeepsItsOwnKeyToSave(t *testing.T) {
	table, _ := tableOf("orders")
	for want, own := range map[string][]Key{table.SaveKey().Does: nil, "save the plan": {{Keys: "w", Does: "save the plan"}}} {
		keys := table.With(own)
		if k, _ := Find(keys, "w"); k.Does != want || len(Clashes(keys)) > 0 {
			t.Errorf("w does %q, want only %q", k.Does, want)
		}
	}
}
