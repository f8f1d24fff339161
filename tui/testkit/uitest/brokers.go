package uitest

import (
	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
)

func brokers() *inspect.List {
	row := func(name, address string, state inspect.Cell, leads, replicas int64, lacking int64, restart inspect.Cell, facts ...inspect.Fact) inspect.Row {
		behind := inspect.Number(lacking)
		if lacking > 0 {
			behind.State = inspect.Warn
		}
		return inspect.Row{ID: name, Value: name, Facts: facts, Cells: []inspect.Cell{
			{Text: name, State: inspect.Strong},
			{Text: address, State: inspect.Faint},
			{Text: "", State: inspect.Faint},
			state,
			inspect.Number(leads), inspect.Number(replicas), behind, restart,
		}}
	}
	serves, yes := inspect.Cell{Text: "serves", State: inspect.Good}, inspect.Cell{Text: "yes", State: inspect.Good}
	return &inspect.List{
		Columns: []inspect.Column{
			{Title: "broker"},
			{Title: "address", Priority: 3},
			{Title: "rack", Priority: 4},
			{Title: "state"},
			{Title: "leads", Right: true, Priority: 2},
			{Title: "replicas", Right: true, Priority: 2},
			{Title: "out of sync", Right: true},
			{Title: "restart now", Fill: true},
		},
		Rows: []inspect.Row{
			row("broker-1", "127.0.0.1:9092", serves, 7, 12, 0, inspect.Cell{Text: "no: 2 partitions refuse writes", State: inspect.Warn},
				inspect.Fact{Value: "Without this broker, these would have no leader, or fewer replicas in sync than min.insync.replicas:", State: inspect.Warn}, inspect.Fact{Value: "orders/0 and orders/3"}),
			row("broker-2", "127.0.0.1:9093", serves, 5, 12, 0, yes),
			row("broker-3", "127.0.0.1:9094", inspect.Cell{Text: "down", State: inspect.Bad}, 0, 12, 12, inspect.Cell{Text: "start it", State: inspect.Faint}),
		},
	}
}

func brokerConfigs() *inspect.List {
	row := func(e kclient.ConfigEntry, state inspect.State) inspect.Row {
		return inspect.Row{ID: e.Name, Value: e, Cells: []inspect.Cell{{Text: e.Name, State: state}, {Text: admin.ConfigWords(e.Name, e.Value), State: state}, {Text: e.Source, State: inspect.Faint}, {Text: string(e.UpdateMode), State: inspect.Faint}}, Facts: []inspect.Fact{
			{Name: "change", Value: "while running, for this broker or for all"}, {Value: e.Doc, State: inspect.Faint},
		}}
	}
	return &inspect.List{
		Columns: []inspect.Column{{Title: "config", Max: 56}, {Title: "value", Fill: true}, {Title: "source"}, {Title: "update mode", Priority: 1}},
		Rows: []inspect.Row{
			row(kclient.ConfigEntry{Name: "log.cleaner.threads", Value: "2", Source: kclient.SourceThisBroker, UpdateMode: kclient.ClusterWide, Doc: "The number of background threads to use for log cleaning"}, inspect.Strong),
			row(kclient.ConfigEntry{Name: "log.dirs", Value: "/var/lib/kafka/data", Source: kclient.SourceFile, UpdateMode: kclient.ReadOnly}, inspect.Strong),
			row(kclient.ConfigEntry{Name: "log.retention.bytes", Value: "-1", Source: "default", Default: true, UpdateMode: kclient.ClusterWide}, inspect.Faint),
		},
	}
}
