package wording

import (
	"strings"

	"kdrill/admin"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// FindingKind returns the kind of a finding for a screen. Urgent ones are in capitals, so that they stand out without colours, too.
func FindingKind(f *admin.Finding) ui.Cell {
	kind := string(f.Kind)
	if f.IsOfPause { // nothing is slow
		kind = "not fetching"
	}
	if f.Urgent {
		return ui.Cell{Text: strings.ToUpper(kind), Role: themes.Bad}
	}
	return ui.Cell{Text: kind, Role: themes.Warn}
}
