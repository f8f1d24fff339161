package uitest

import (
	"kdrill/admin/inspect"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

func logDirs() *inspect.List {
	row := func(broker, dir string, state tabular.Cell, replicas int64, size, usable, of string, facts ...inspect.Fact) inspect.Row {
		return inspect.Row{
			ID: broker + " " + dir, Value: inspect.LogDir{Broker: 1, Dir: dir, Cordoned: new(false)}, Facts: facts,
			Cells: []tabular.Cell{
				{Text: broker, Role: themes.Strong},
				{Text: dir},
				state, inspect.Number(replicas),
				{Text: size},
				{Text: usable},
				{Text: of},
				inspect.Number(0),
			},
		}
	}
	online := tabular.Cell{Text: "online", Role: themes.Good}
	return &inspect.List{
		Columns: []inspect.Column{
			{Title: "broker"},
			{Title: "directory", Kind: tabular.Name, Fill: true},
			{Title: "state"},
			{Title: "replicas", Kind: tabular.Figure, Priority: 2},
			{Title: "size", Kind: tabular.Figure, Unit: tabular.Bytes},
			{Title: "usable", Kind: tabular.Figure, Unit: tabular.Bytes},
			{Title: "of", Kind: tabular.Figure, Unit: tabular.Bytes, Priority: 1},
			{Title: "moving here", Kind: tabular.Figure, Priority: 3},
		},
		Rows: []inspect.Row{
			row("broker-1", "/data/a", online, 12, "18 MB", "74 GB", "271 GB", inspect.Fact{Name: "orders", Value: "12 MB"}, inspect.Fact{Name: "payments", Value: "6 MB, 2 is moving here (1,204 behind)"}),
			row("broker-2", "/data/a", tabular.Cell{Text: "cordoned", Role: themes.Warn}, 12, "18 MB", "7 GB", "271 GB"),
			row("broker-3", "/data/a", tabular.Cell{Text: "offline", Role: themes.Bad}, -1, "?", "?", "?"),
		},
		Notes: []string{"The directories of broker-4 are unknown: did not answer within 0.9 s."},
	}
}
