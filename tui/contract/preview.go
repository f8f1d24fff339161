package contract

import (
	"cmp"

	"kdrill/admin/operate"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/themes"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// Preview asks for confirmation of an operation and shows its changes. If the operation is not possible or the user cancels, the
// form opens again.
type Preview struct {
	Title string
	Verb  string     // "Reset"
	Of    Action     // an [operate.Operation] or an [operate.OnZnode]
	Form  *form.Form // where the user typed it, nil for none
	Type  string     // a text that the user must type to confirm, empty for none
	// Warning is shown above the plan. It may be empty.
	Warning string
	// Needless explains a plan without changes. It may be empty.
	Needless string
	// Outdated is the plan of the previous question, if the cluster changed while that was open.
	Outdated *operate.Plan
}

// IfPermitted passes on a request, unless the brokers report that the user lacks the permission for an operation.
type IfPermitted struct {
	Operation operate.Operation // as far as it is known before the user's input
	Then      ui.Request
}

// Confirmed is an operation with the plan that the user has confirmed. The console carries out that plan, or asks again.
type Confirmed struct {
	Preview
	Plan operate.Plan
}

// Line implements Action.
func (c Confirmed) Line() shell.Line { return c.Of.Line() }

// Again returns the request to ask again, after the cluster has changed.
func (c Confirmed) Again() Preview {
	c.Outdated = &c.Plan
	return c.Preview
}

// Unwrap returns the operation of a [Confirmed], and other actions unchanged.
func Unwrap(a Action) Action {
	if c, ok := a.(Confirmed); ok {
		return c.Of
	}
	return a
}

// Planned is the result of a [Preview].
type Planned struct {
	Preview
	Plan operate.Plan
	Err  error
	// Record is the record that would be skipped, or why it cannot be shown. It is nil for other operations.
	Record ui.Line
}

// Requests returns the question, or why there is none.
func (p Planned) Requests(d Data) []ui.Request {
	repeated := p.Outdated != nil
	if repeated {
		p.Plan = p.Plan.Replacing(*p.Outdated)
	}
	switch {
	case p.Err != nil && p.Form != nil:
		return []ui.Request{ui.Ask{Overlay: p.Form.Refuse(p.Err)}}
	case p.Err != nil:
		return []ui.Request{ui.Toast{Text: p.Err.Error(), Role: themes.Bad}}
	case len(p.Plan.Changes) == 0 && repeated:
		return []ui.Request{ui.Toast{Text: "The cluster changed while the question was open: nothing is left to do.", Role: themes.Warn}}
	case len(p.Plan.Changes) == 0:
		return []ui.Request{ui.Toast{Text: cmp.Or(p.Needless, "Nothing would change.")}}
	}
	body := changes(p.Plan.Changes, max(4, d.Page-6))
	if p.Record != nil {
		body = append(append(body, nil), p.Record.Wrap(tableWidth)...)
	}
	if p.Plan.Cost != "" {
		body = append(append(body, nil), ui.Wrap(themes.Text, p.Plan.Cost, max(54, body[0].Width()))...)
	}
	body = append(ui.Wrap(themes.Warn, p.Warning, 54), body...)
	if repeated {
		body = append(ChangedLines(), body...)
	}
	p.Outdated = nil
	confirm := ui.Choice{Name: p.Verb, Act: Confirmed{p.Preview, p.Plan}, Danger: p.Type != ""}
	ask := &ui.Confirm{Title: p.Title, Body: body, Same: d.Line(p.Of), Type: p.Type, Choices: []ui.Choice{confirm}}
	if p.Form != nil {
		ask.First = ui.Ask{Overlay: p.Form.Refuse(nil)}
	}
	return []ui.Request{ui.Ask{Overlay: ask}}
}

// ChangedLines returns the first lines of a question that is repeated.
func ChangedLines() []ui.Line { return []ui.Line{ui.Styled(themes.Warn, operate.ChangedNotice), nil} }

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
		if stacked && before == 0 {
			lines = append(lines, ui.Line{}.Strong(c.What), ui.Line{}.Gap(2).Text(c.After).Gap(3).Add(themes.Warn, WithArrows(c.Effect)))
			continue
		}
		if stacked {
			lines = append(lines, ui.Line{}.Strong(c.What), ui.Line{}.Dim("  now   ").Text(c.Before),
				ui.Line{}.Dim("  then  ").Text(c.After).Gap(3).Add(themes.Warn, WithArrows(c.Effect)))
			continue
		}
		line := ui.Line{}.Strong(ui.Fit(c.What, what, false)).Gap(3)
		if before > 0 {
			line = line.Dim(ui.Fit(c.Before, before, true)).Dim(Arrow)
		}
		line = line.Text(ui.Fit(c.After, after, true))
		if c.Effect != "" {
			line = line.Gap(3).Add(themes.Warn, WithArrows(c.Effect))
		}
		lines = append(lines, line)
	}
	if more := len(all) - len(shown); more > 0 {
		lines = append(lines, ui.Styled(themes.Dim, "and "+human.More(more, "")))
	}
	return lines
}
