package uitest

import (
	"time"

	"kdrill/admin/inspect"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// List returns the fixture of a list, empty for other pages.
func List(p inspect.Page) *inspect.List {
	switch p := p.(type) {
	case inspect.Features:
		return features()
	case inspect.Subjects:
		return subjects()
	case inspect.Versions:
		return versions()
	case inspect.SchemaDiff:
		return schemaDiff()
	case inspect.SchemaTopics:
		return schemaTopics()
	case inspect.Connectors:
		return connectors(p)
	case inspect.ConnectorProgress:
		return connectorProgress(p.Name)
	case inspect.ACLs:
		return acls(p)
	case inspect.Users:
		return users()
	case inspect.Quotas:
		return quotas()
	case inspect.Access:
		return permissions()
	case inspect.LogDirs:
		return logDirs()
	case inspect.LastActivity:
		return lastActivity(p)
	case inspect.LastWrites:
		return lastWrites()
	case inspect.TopicConfigs:
		return topicConfigs(p)
	case inspect.BrokerConfigs:
		return brokerConfigs()
	}
	return &inspect.List{}
}

func features() *inspect.List {
	row := func(name string, level int64, supported string) inspect.Row {
		return inspect.Row{
			ID: name, Value: name,
			Cells: []tabular.Cell{{Text: name, Role: themes.Strong}, inspect.Number(level), {Text: supported}},
		}
	}
	return &inspect.List{
		Columns: []inspect.Column{{Title: "feature", Fill: true}, {Title: "level", Kind: tabular.Figure}, {Title: "supported"}},
		Rows:    []inspect.Row{row("group.version", 1, "0 to 1"), row("metadata.version", 27, "7 to 30")},
		Notes:   []string{"The levels of broker-3 are unknown: it is down."},
	}
}

// lastActivity dates each group seven hours before the previous one. Every third time is inexact, and the last one is unknown.
func lastActivity(p inspect.LastActivity) *inspect.List {
	list := &inspect.List{}
	for i, g := range p.Groups[:len(p.Groups)-1] {
		entry := inspect.LastEntry{At: g.At.Add(-time.Duration(i+1) * 7 * time.Hour), IsExact: i%3 != 2}
		list.Rows = append(list.Rows, inspect.Row{ID: g.ID, Value: entry})
	}
	return list
}
