package uitest

import (
	"fmt"

	"kdrill/admin/inspect"
	"kdrill/admin/records/schemas"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

func subjects() *inspect.List {
	row := func(name, kind string, version, id int, use string) inspect.Row {
		return inspect.Row{ID: name, Value: inspect.SubjectRow{Subject: name, Type: kind, Version: version, ID: id}, Cells: []tabular.Cell{
			{Text: name, Role: themes.Strong},
			{Text: kind},
			inspect.Number(int64(version)),
			{Text: fmt.Sprint(id), Order: float64(id), Role: themes.Dim},
			{Text: use, Role: themes.Dim},
			{},
		}}
	}
	deleted := inspect.Row{ID: "returns-value", Value: inspect.SubjectRow{Subject: "returns-value", Deleted: true}, Cells: []tabular.Cell{
		{Text: "returns-value", Role: themes.Dim},
		{Text: "Avro"},
		inspect.Number(2),
		{Text: "9", Order: 9, Role: themes.Dim},
		{Text: "values of returns", Role: themes.Dim},
		{Text: "deleted", Role: themes.Dim},
	}}
	return &inspect.List{
		Columns: []inspect.Column{
			{Title: "subject", Kind: tabular.Name, Fill: true},
			{Title: "type"},
			{Title: "version", Kind: tabular.Figure},
			{Title: "id", Kind: tabular.Figure, Priority: 2},
			{Title: "by its name for", Max: 40, Priority: 1},
			{Title: ""},
		},
		Rows: []inspect.Row{
			row("acme.Payment", "Protobuf", 1, 14, "records of any topic"),
			row("orders-key", "Avro", 1, 3, "keys of orders"),
			row("orders-value", "Avro", 4, 17, "values of orders"),
			deleted,
		},
	}
}

const orderSchema = `{
  "type": "record",
  "name": "Order",
  "fields": [
    {
      "name": "id",
      "type": "long"
    }%s
  ]
}`

const noteField = `,
    {
      "name": "note",
      "type": "string",
      "default": ""
    }`

func versions() *inspect.List {
	row := func(version, id int, text, note string) inspect.Row {
		return inspect.Row{
			ID: fmt.Sprint(version), Value: inspect.VersionRow{Subject: "orders-value", Version: version, ID: id, Deleted: note != ""}, Text: text,
			Cells: []tabular.Cell{
				{Text: fmt.Sprint(version), Order: float64(version), Role: themes.Strong},
				{Text: fmt.Sprint(id), Order: float64(id)},
				{Text: "Avro"},
				{Text: note, Role: themes.Dim},
			},
			Facts: []inspect.Fact{{Name: "compatibility", Value: "BACKWARD, the global level"}, {Name: "by its name", Value: "values of orders"}, {Name: "used by", Value: "returns-value v1"}},
		}
	}
	return &inspect.List{
		Columns: []inspect.Column{
			{Title: "version", Kind: tabular.Figure},
			{Title: "id", Kind: tabular.Figure},
			{Title: "type"},
			{Title: "", Fill: true},
		},
		Rows: []inspect.Row{row(2, 17, fmt.Sprintf(orderSchema, noteField), ""), row(1, 3, fmt.Sprintf(orderSchema, ""), "deleted")},
	}
}

func schemaDiff() *inspect.List {
	l := &inspect.List{Columns: []inspect.Column{{Title: ""}, {Title: "version 1 to 2", Fill: true}}}
	for i, line := range schemas.Diff(fmt.Sprintf(orderSchema, ""), fmt.Sprintf(orderSchema, noteField)) {
		state := map[byte]themes.Role{'+': themes.Good, '-': themes.Bad}[line.Op]
		l.Rows = append(l.Rows, inspect.Row{
			ID: fmt.Sprint(i), Value: line.Text,
			Cells: []tabular.Cell{{Text: string(line.Op), Role: state}, {Text: line.Text, Role: state}},
		})
	}
	return l
}

func schemaTopics() *inspect.List {
	row := func(topic, part, schema, from string) inspect.Row {
		return inspect.Row{
			ID: topic + part, Value: inspect.TopicSchema{Topic: topic, Part: part, Schema: schema},
			Cells: []tabular.Cell{{Text: topic, Role: themes.Strong}, {Text: part}, {Text: schema}, {Text: from}},
		}
	}
	return &inspect.List{
		Columns: []inspect.Column{
			{Title: "topic", Kind: tabular.Name, Fill: true},
			{Title: "part"},
			{Title: "schema", Max: 60},
			{Title: "known from", Priority: 1},
		},
		Rows: []inspect.Row{
			row("audit", "value", "orders-value v3, Avro", "its newest records"),
			row("orders", "value", "orders-value v4, Avro", "its newest records"),
		},
	}
}
