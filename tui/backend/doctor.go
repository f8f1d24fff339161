package backend

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/doctor"
	"kdrill/admin/security"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// Examined has the findings of the doctor.
type Examined struct {
	found []doctor.Finding
	err   error
}

// Examine checks the connection to the cluster, as kdrill doctor does.
func (b *Backend) Examine() ui.Request {
	if b.with.Examine == nil {
		return ui.Warning("There is no connection to check.")
	}
	return ui.InOrder(ui.Toast{Text: "Checking the connection to the cluster."}, tea.Cmd(func() tea.Msg {
		ctx, cancel := security.WithTimeout(b.ctx, ActionTimeout)
		defer cancel()
		var e Examined
		e.err = b.with.Examine(ctx, func(f doctor.Finding) { e.found = append(e.found, f) })
		return e
	}))
}

// Show opens the findings in a pager.
func (e Examined) Show(cluster string) ui.Request {
	if e.err != nil {
		return ui.Failure(e.err)
	}
	var text strings.Builder
	for _, f := range e.found {
		text.WriteString(f.String() + "\n")
	}
	return ui.Ask{Overlay: &ui.Pager{Title: "Connection to " + cluster, Copy: text.String(), Lines: func(width int) (all []ui.Line) {
		for _, f := range e.found {
			if f.Risk != "" {
				all = append(all, ui.Wrap(themes.Warn, f.Risk+": "+f.Do+".", width)...)
				continue
			}
			if f.Wrong == "" {
				all = append(all, ui.Line{}.Add(themes.Good, "ok  ").Dim(ui.Fit(f.Step, 12, false)).Text(f.At+"  "+f.Found))
				continue
			}
			all = append(all, ui.Wrap(themes.Bad, f.Wrong+".", width)...)
			all = append(all, ui.Wrap(themes.Strong, "What to do: "+f.Do+".", width)...)
		}
		return all
	}}}
}
