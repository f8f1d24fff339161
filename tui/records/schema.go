package records

import (
	"strings"

	"kdrill/admin/records"
	"kdrill/tui/ui"
)

// askSchema opens a form to choose the schema of the values, and reads them again with it.
func (s *Screen) askSchema() []ui.Request {
	return []ui.Request{ui.Ask{Overlay: ui.NewForm(ui.Form{
		Title: "Schema of the values in " + s.topic, Verb: "read",
		Fields: []ui.Field{
			{Name: "file", Value: s.schema.File, Help: ".proto, .avsc or a descriptor set; protobuf shows field numbers; empty: none"},
			{Name: "message", Value: s.schema.Message, Help: "if the Protobuf file has several"},
		},
		Submit: func(v []string) ([]ui.Request, error) {
			s.schema, s.schemaChosen = records.Schema{File: strings.TrimSpace(v[0]), Message: strings.TrimSpace(v[1])}, true
			s.window = window{}
			s.reshape()
			return s.restart(s.start), nil
		},
	})}}
}
