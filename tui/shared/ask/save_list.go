package ask

import (
	"errors"
	"path/filepath"
	"strings"

	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// SaveList asks for the file of a list. Its extension selects the format.
func SaveList(table *document.Table, proposed string) ui.Request {
	formats := map[string]func() string{".csv": table.CSV, ".md": table.Markdown, ".json": table.JSON}
	formatOf := func(name string) func() string { return formats[strings.ToLower(filepath.Ext(name))] }
	check := func(name string) error {
		switch {
		case strings.ContainsAny(name, `/\`):
			return errors.New("write only a name: the file is saved in the working directory")
		case formatOf(strings.TrimSpace(name)) == nil:
			return errors.New("the name must end in .csv, .md or .json")
		}
		return nil
	}

	rows := human.Counted(len(table.Rows), "row")
	return ui.Ask{Overlay: form.New(form.Form{
		Title: "Save " + rows, Verb: "save",
		Fields: []form.Field{{Name: "file", Value: proposed, Proposed: true, Help: ".csv, .md or .json selects the format", Check: check}},
		Submit: func(v form.Values) ([]ui.Request, error) {
			return []ui.Request{ui.Save{Name: v.Get("file"), Text: formatOf(v.Get("file"))(), What: rows}}, nil
		},
	})}
}
