package parts

import (
	"fmt"

	"kdrill/admin/operate"
	"kdrill/themes"
	"kdrill/tui/ui"
)

// Preview asks for confirmation of an operation and shows its changes. If the operation is not possible or the user cancels, the form opens again.
type Preview struct {
	Title string
	Verb  string   // "Reset"
	Of    Action   // an [operate.Operation] or an [operate.OnZnode]
	Form  *ui.Form // where the user typed it, nil for none
	Type  string   // a text that the user must type to confirm, empty for none
}

// Planned is the result of a [Preview].
type Planned struct {
	Preview
	Plan operate.Plan
	Err  error
}

// Requests returns the question, or why there is none.
func (p Planned) Requests(d Data) []ui.Request {
	switch {
	case p.Err != nil && p.Form != nil:
		return []ui.Request{ui.Ask{Overlay: p.Form.Refuse(p.Err)}}
	case p.Err != nil:
		return []ui.Request{ui.Toast{Text: p.Err.Error(), Role: themes.Bad}}
	case len(p.Plan.Changes) == 0:
		return []ui.Request{ui.Toast{Text: "Nothing would change."}}
	}
	body := changes(p.Plan.Changes, max(4, d.Page-6))
	if p.Plan.Cost != "" {
		body = append(append(body, nil), ui.Wrap(themes.Text, p.Plan.Cost, max(54, body[0].Width()))...)
	}
	ask := &ui.Confirm{Title: p.Title, Body: body, Same: d.Line(p.Of), Type: p.Type, Choices: []ui.Choice{{Name: p.Verb, Act: p.Of, Danger: p.Type != ""}}}
	if p.Form != nil {
		ask.First = ui.Ask{Overlay: p.Form.Refuse(nil)}
	}
	return []ui.Request{ui.Ask{Overlay: ask}}
}

// tableWidth is the greatest width for values side by side, so that they fit on 80 columns.
const tableWidth = 64

// changes lists the values before and after, at most most of them.
func changes(all []operate.Change, most int) (lines []ui.Line) {
	shown := all[:min(len(all), most)]
	var what, before, after int
	for _, c := range shown {
		what, before, after = max(what, ui.Width(c.What)), max(before, ui.Width(c.Before)), max(after, ui.Width(c.After))
	}
	stacked := what+before+after > tableWidth
	for _, c := range shown {
		if stacked {
			lines = append(lines, ui.Line{}.Strong(c.What), ui.Line{}.Dim("  now   ").Text(c.Before), ui.Line{}.Dim("  then  ").Text(c.After).Gap(3).Add(themes.Warn, c.Effect))
			continue
		}
		line := ui.Line{}.Strong(ui.Fit(c.What, what, false)).Gap(3)
		if before > 0 {
			line = line.Dim(ui.Fit(c.Before, before, true)).Dim(" -> ")
		}
		line = line.Text(ui.Fit(c.After, after, true))
		if c.Effect != "" {
			line = line.Gap(3).Add(themes.Warn, c.Effect)
		}
		lines = append(lines, line)
	}
	if more := len(all) - len(shown); more > 0 {
		lines = append(lines, ui.Styled(themes.Dim, fmt.Sprintf("and %d more", more)))
	}
	return lines
}
