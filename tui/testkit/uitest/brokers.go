package uitest

import (
	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/admin/phrases"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

func brokerConfigs() *inspect.List {
	row := func(e kclient.ConfigEntry, state themes.Role) inspect.Row {
		return inspect.Row{ID: e.Name, Value: e, Cells: []tabular.Cell{
			{Text: e.Name, Role: state},
			{Text: phrases.ConfigWords(e.Name, e.Value), Role: state},
			{Text: e.Source, Role: themes.Dim},
			{Text: string(e.UpdateMode), Role: themes.Dim},
		}, Facts: []inspect.Fact{
			{Name: "change", Value: "while running, for this broker or for all"}, {Value: e.Doc, Role: themes.Dim},
		}}
	}
	return &inspect.List{
		Columns: []inspect.Column{{Title: "config", Max: 56}, {Title: "value", Fill: true}, {Title: "source"}, {Title: "update mode", Priority: 1}},
		Rows: []inspect.Row{
			row(kclient.ConfigEntry{
				Name: "log.cleaner.threads", Value: "2", Source: kclient.SourceThisBroker,
				UpdateMode: kclient.ClusterWide, Doc: "The number of background threads to use for log cleaning",
			}, themes.Strong),
			row(kclient.ConfigEntry{
				Name: "log.dirs", Value: "/var/lib/kafka/data", Source: kclient.SourceFile,
				UpdateMode: kclient.ReadOnly,
			}, themes.Strong),
			row(kclient.ConfigEntry{
				Name: "log.retention.bytes", Value: "-1", Source: "default", Default: true,
				UpdateMode: kclient.ClusterWide,
			}, themes.Dim),
		},
	}
}
