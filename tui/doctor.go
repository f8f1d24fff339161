package tui

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/doctor"
	"kdrill/admin/security"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// examined has the findings of the doctor.
type examined struct {
	found []doctor.Finding
	err   error
}

// examine checks the connection to the cluster, as kdrill doctor does.
func (b *backend) examine() ui.Request {
	if b.checkup == nil {
		return ui.Warning("There is no connection to check.")
	}
	return ui.InOrder(ui.Toast{Text: "Checking the connection to the cluster."}, tea.Cmd(func() tea.Msg {
		ctx, cancel := security.WithTimeout(b.ctx, actionTimeout)
		defer cancel()
		var e examined
		e.err = b.checkup(ctx, func(f doctor.Finding) { e.found = append(e.found, f) })
		return e
	}))
}

// show opens the findings in a pager.
func (e examined) show(cluster string) ui.Request {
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
