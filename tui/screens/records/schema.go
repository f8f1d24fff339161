package records

import (
	"kdrill/admin/records"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// askSchema opens a form to choose the schema of the values, and reads them again with it.
func (s *Screen) askSchema() []ui.Request {
	return []ui.Request{ui.Ask{Overlay: form.New(form.Form{
		Title: "Schema of the values in " + s.session.Topic, Verb: "read",
		Fields: []form.Field{
			{
				Name: "file", Value: s.session.Schema.File, Placeholder: "none",
				Help: ".proto, .avsc or a descriptor set; protobuf shows field numbers",
			},
			{Name: "message", Value: s.session.Schema.Message, Help: "if the Protobuf file has several"},
		},
		Submit: func(v form.Values) ([]ui.Request, error) {
			source := s.session.Source
			source.Schema, source.IsSchemaNew = records.Schema{File: v.Get("file"), Message: v.Get("message")}, true
			s.list.table.Reshape(nil, s.list.follow)
			return s.restartOn(source, s.session.Start), nil
		},
	})}}
}
