package records

import (
	"kdrill/admin/records"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// askSchema opens a form to choose the schema of the values, and reads them again with it.
func (s *Screen) askSchema() []ui.Request {
	return []ui.Request{ui.Ask{Overlay: form.New(form.Form{
		Title: "Schema of the values in " + s.topic, Verb: "read",
		Fields: []form.Field{
			{
				Name: "file", Value: s.schema.File, Placeholder: "none",
				Help: ".proto, .avsc or a descriptor set; protobuf shows field numbers",
			},
			{Name: "message", Value: s.schema.Message, Help: "if the Protobuf file has several"},
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			s.schema, s.schemaChosen = records.Schema{File: v.Get("file"), Message: v.Get("message")}, true
			s.window = window{}
			s.reshape()
			return s.restart(s.start), nil
		},
	})}}
}
