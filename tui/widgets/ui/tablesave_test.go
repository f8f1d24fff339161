package ui

import (
	"slices"
	"testing"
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

func TestAScreenKeepsItsOwnKeyToSave(t *testing.T) {
	table, _ := tableOf("orders")
	for want, own := range map[string][]Key{table.SaveKey().Does: nil, "save the plan": {{Keys: "w", Does: "save the plan"}}} {
		keys := table.With(own)
		if k, _ := Find(keys, "w"); k.Does != want || len(Clashes(keys)) > 0 {
			t.Errorf("w does %q, want only %q", k.Does, want)
		}
	}
}
