package overview

import (
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// explanation has the lines about the findings of a row.
type explanation struct {
	summary  []ui.Line
	evidence []ui.Line
	advice   []ui.Line
	remedy   []ui.Line
}

// explain describes the worst finding of a subject, and names the others.
func explain(d contract.Data, findings []*admin.Finding, width int) explanation {
	worst := findings[0]
	e := explanation{summary: wrap(headline(worst, themes.Strong), width)}
	for _, text := range worst.Evidence {
		e.evidence = append(e.evidence, wrap(ui.Plain(ui.Clean(text)), width)...)
	}
	for _, other := range findings[1:] {
		e.evidence = append(e.evidence, wrap(append(ui.Styled(themes.Dim, "also "), headline(other, themes.Text)...), width)...)
	}
	if worst.Advice != "" {
		e.advice = wrap(ui.Styled(themes.Dim, ui.Clean(d.Advice(worst.Advice))), width)
	}
	if f := repairable(findings); f != nil && d.Access.NoWrites == "" {
		key := "e"
		if f.Remedy == admin.RemedySkip {
			key = "N"
		}
		e.remedy = []ui.Line{ui.Styled(themes.Key, ui.KeyFor(key)).Add(themes.Strong, " "+remedyHint(f))}
	}
	return e
}

func headline(f *admin.Finding, role themes.Role) ui.Line {
	return ui.Styled(severityOf(f).Role, strings.ToLower(wording.FindingKind(f).Text)+": ").Add(role, ui.Clean(f.Summary))
}

func wrap(line ui.Line, width int) []ui.Line { return line.Wrap(width - ui.Margin) }

func (e explanation) height() int {
	return len(e.summary) + len(e.evidence) + len(e.advice) + len(e.remedy)
}

// fit returns at most height lines, and whether some were left out. The evidence is cut first, but never whole.
func (e explanation) fit(width, height int) (lines []ui.Line, cut bool) {
	if e.height()+2 <= height {
		return slices.Concat(e.summary, []ui.Line{nil}, e.evidence, []ui.Line{nil}, e.advice, e.remedy), false
	}
	if e.height() > height {
		e.remedy = nil // the hints have it, too
	}
	cut = e.height() > height
	shorten := func(part *[]ui.Line, least int) {
		keep := max(len(*part)-(e.height()-height), least)
		if keep < len(*part) {
			*part = ui.CutLines(*part, width-ui.Margin, keep)
		}
	}
	shorten(&e.evidence, max(height/2, 1))
	shorten(&e.advice, 1)
	shorten(&e.summary, 1)
	shorten(&e.evidence, 1)
	return slices.Concat(e.summary, e.evidence, e.advice, e.remedy), cut
}

// drawEvidence draws the pane about the selected row of the findings.
func (s *Screen) drawEvidence(f contract.Frame) string {
	findings := s.attention.selected()
	if len(findings) == 0 || f.Snapshot.Problem != "" {
		return ui.Titled("Evidence").Lines(f.Area())
	}
	worst := findings[0]
	e := explain(f.Data, findings, f.Width)
	if record := s.attention.record; record.line != nil && record.at == s.stuckAt() {
		e.evidence = append(wrap(record.line, f.Width), e.evidence...)
	}
	lines, cut := e.fit(f.Width, f.Height-ui.Border)
	note := ui.Styled(themes.Dim, phrases.Since(worst.Beginning(), f.Local(f.Now)))
	if cut {
		note = note.Gap(3).Add(themes.Key, ui.KeyFor("d")).Dim(" more")
	}
	return ui.Pane{Title: ui.Styled(themes.Strong, worst.Subject), Note: note}.Lines(f.Area(), lines...)
}
