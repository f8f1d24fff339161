package wording

import (
	"strings"
	"time"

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

// Delay returns a cell with a lag in time.
func Delay(d time.Duration) ui.Cell {
	c := ui.Cell{Text: admin.DelayWords(d), Role: themes.Dim, Order: d.Seconds()}
	if d >= admin.TrendOver {
		c.Role = themes.Text
	}
	return c
}
