// Package form is the dialog that asks for several values. Package ask has the forms that several screens share.
//
// Keys, clicks and pasted text change a field. After each change, the form calls its OnChange, checks its fields and builds its command
// line, so that drawing only arranges what is known. The frame depends on the size of the terminal and on the fields at the
// start, and never on their values.
//
// A form belongs to the goroutine of the root model.
package form

import (
	"cmp"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// Values are the texts of all fields, by name.
type Values map[string]string

// Raw returns the text of a field as it was typed. An unknown name is a bug, and must not pass for an empty field.
func (v Values) Raw(name string) string {
	text, exists := v[name]
	if !exists {
		panic("the form has no field " + name)
	}
	return text
}

// Get returns the text of a field without the spaces around it.
func (v Values) Get(name string) string { return strings.TrimSpace(v.Raw(name)) }

// Form asks for several values. Only Title, Verb, Fields and Submit are required.
type Form struct {
	Title  string
	Verb   string // "create"
	Fields []Field
	// Line returns the equivalent command line.
	Line func(Values) string
	// Submit returns the requests for valid values, or an error that keeps the form open.
	Submit func(Values) ([]ui.Request, error)
	// Repeats adds [RepeatKey], which submits the form and leaves it open.
	Repeats bool
	// Other is a key for another use of the values, which Else handles.
	Other ui.Key
	Else  func(Values) ([]ui.Request, error)
	// Next is a key that closes the form, and continues elsewhere with its values. Its hint is in the frame.
	Next ui.Key

	// OnChange adapts fields to the others. name is the field that the user has changed, or "" after other events.
	OnChange func(f *Form, name string) []ui.Request
	// OnAnswer gets the answers to requests, also those of other forms.
	OnAnswer func(f *Form, answer any)

	// Preview returns at most height lines about the effect of the values. It gets up to PreviewHeight lines.
	Preview       func(width, height int) []ui.Line
	PreviewHeight int

	at       int    // the focused field
	refusal  string // why the last submission has failed
	wasTried bool   // the user has tried to submit
	line     string
	frame    struct{ width, height int } // that it wants
	subject  string

	hasRepeated bool
	result      ui.Span // of the last submission that left it open
}

// RepeatKey has a control character of its own. Most terminals cannot tell ctrl+enter from enter.
const RepeatKey = "ctrl+r"

var _ ui.Overlay = (*Form)(nil)

// New returns a form with the values of its fields.
func New(spec Form) *Form {
	f := &spec
	f.Fields = slices.Clone(f.Fields)
	for i := range f.Fields {
		f.Fields[i].Set(f.Fields[i].Value, f.Fields[i].Proposed)
	}
	f.refresh("")
	f.at = max(0, slices.IndexFunc(f.Fields, func(field Field) bool { return !field.Hidden && !field.Aside }))

	f.subject = f.Title + "\n" + f.line
	for i := range f.Fields {
		f.subject += "\n" + f.Fields[i].Name + "=" + f.Fields[i].Value
	}
	return f
}

// Subject identifies what the form is about, by its state at the start. Forms for different things may share a title.
func (f *Form) Subject() string { return f.subject }

// HasRepeated reports whether the user has submitted the form with [RepeatKey].
func (f *Form) HasRepeated() bool { return f.hasRepeated }

// ShowResult shows the result of such a submission until the next one.
func (f *Form) ShowResult(role themes.Role, text string) { f.result = ui.Span{Role: role, Text: text} }

func (f *Form) repeat() []ui.Request {
	if !f.Repeats {
		return nil
	}
	isValid, requests := f.submit()
	f.hasRepeated = f.hasRepeated || isValid
	return requests
}

// Field returns a field by its name, which must exist.
func (f *Form) Field(name string) *Field { return &f.Fields[f.index(name)] }

func (f *Form) index(name string) int {
	i := slices.IndexFunc(f.Fields, func(field Field) bool { return field.Name == name })
	if i < 0 {
		panic("the form has no field " + name)
	}
	return i
}

func (f *Form) focused() *Field { return &f.Fields[f.at] }

// Values returns the texts of all fields, also of hidden ones.
func (f *Form) Values() Values {
	values := make(Values, len(f.Fields))
	for i := range f.Fields {
		values[f.Fields[i].Name] = f.Fields[i].Text()
	}
	return values
}

// Refuse shows an error in the form when it opens again; nil removes the last one.
func (f *Form) Refuse(why error) *Form {
	f.refusal = ""
	if why != nil {
		f.refusal = why.Error()
	}
	return f
}

// WasTried reports whether the user has tried to submit the form.
func (f *Form) WasTried() bool { return f.wasTried }

// Answer passes the answer to a request to the form, and returns the requests that follow from it.
func (f *Form) Answer(answer any) []ui.Request {
	if f.OnAnswer == nil {
		return nil
	}
	f.OnAnswer(f, answer)
	return f.refresh("")
}

// Paste inserts text from the clipboard into the focused field.
func (f *Form) Paste(text string) []ui.Request {
	if target := f.focused().TypesInto; target != "" {
		f.startTyping(target)
	}
	if !f.focused().paste(text) {
		return nil
	}
	return f.changed()
}

// Press implements ui.Overlay.
func (f *Form) Press(k tea.KeyPressMsg) (done bool, requests []ui.Request) {
	switch k.String() {
	case "esc":
		return true, nil
	case "ctrl+s":
		return f.submit()
	case RepeatKey:
		return false, f.repeat()
	case f.Other.Keys:
		return f.finish(f.Else)
	case f.Next.Keys:
		return true, f.Next.Act()
	case "tab":
		f.focus(f.neighbour(1, true))
	case "shift+tab":
		f.focus(f.neighbour(-1, false))
	case "down":
		f.move(1)
	case "up":
		f.move(-1)
	case "enter":
		return f.enter(k)
	default:
		return false, f.edit(k)
	}
	return false, nil
}

// Scroll moves by a line or a field, like the keys up and down. It stops at the first and at the last field.
func (f *Form) Scroll(by int) {
	wraps := (f.neighbour(by, false)-f.at)*by <= 0
	if !f.focused().input.MoveLines(by) && !wraps {
		f.focus(f.neighbour(by, false))
	}
}

func (f *Form) move(by int) {
	if !f.focused().input.MoveLines(by) {
		f.focus(f.neighbour(by, false))
	}
}

// neighbour returns the next visible field in a direction. The last field is followed by the first.
func (f *Form) neighbour(by int, skipsAsides bool) int {
	n := len(f.Fields)
	for i := (f.at + by + n) % n; i != f.at; i = (i + by + n) % n {
		isSkipped := f.Fields[i].Hidden || skipsAsides && f.Fields[i].Aside
		if !isSkipped {
			return i
		}
	}
	return f.at
}

func (f *Form) focus(i int) {
	if left := f.focused(); i != f.at {
		left.isSettled = left.isEdited
		left.typed = ""
	}
	f.at = i
}

// enter submits the form as soon as its required fields are filled.
func (f *Form) enter(k tea.KeyPressMsg) (bool, []ui.Request) {
	switch field, next := f.focused(), f.nextRequired(); {
	case field.takesEnter():
		return false, f.edit(k)
	case field.err != nil:
	case field.isMissing():
		f.refusal = "Type the " + strings.TrimSpace(cmp.Or(field.Label, field.Name)) + ", or leave it empty with ctrl+s."
		return false, nil
	case next >= 0:
		f.focus(next)
		return false, nil
	}
	return f.submit()
}

// nextRequired returns the next other field that needs the user, or -1. A required field below the focus does so while it has only a
// proposal, such as the example of a schema.
func (f *Form) nextRequired() int {
	for by := 1; by < len(f.Fields); by++ {
		i := (f.at + by) % len(f.Fields)
		field := &f.Fields[i]
		isUnseen := i > f.at && field.Required && !field.Hidden && field.input.IsProposal()
		if isUnseen || field.isMissing() {
			return i
		}
	}
	return -1
}

// FrameKeys returns the keys in the frame. The first is the easiest that submits the form from the focused field.
func (f *Form) FrameKeys() []ui.Key {
	key := ui.Key{Keys: "enter", Hint: cmp.Or(f.Verb, "submit"), Own: true}
	if f.focused().takesEnter() {
		key.Keys = "ctrl+s"
	} else if f.nextRequired() >= 0 {
		key.Hint = "next field"
	}
	return []ui.Key{key, f.Next}
}

func (f *Form) edit(k tea.KeyPressMsg) []ui.Request {
	if target := f.focused().TypesInto; target != "" && strings.TrimSpace(k.Text) != "" {
		f.startTyping(target)
	}
	field := f.focused()
	before := field.Text()
	if field.press(k); field.Text() == before {
		return nil
	}
	return f.changed()
}

// startTyping leaves a choice without a selection, for the field that takes its text.
func (f *Form) startTyping(target string) {
	f.focused().Set("", false)
	f.focus(f.index(target))
	f.focused().Set("", false)
}

// changed follows each change of the focused field.
func (f *Form) changed() []ui.Request {
	f.refusal = ""
	f.focused().isEdited = true
	f.focused().isSettled = false
	return f.refresh(f.focused().Name)
}

func (f *Form) refresh(changed string) (requests []ui.Request) {
	if f.OnChange != nil {
		requests = f.OnChange(f, changed)
	}
	for i := range f.Fields {
		f.Fields[i].check()
	}
	if f.focused().Hidden {
		f.at = f.neighbour(1, false)
	}
	if f.Line != nil {
		f.line = f.Line(f.Values())
	}
	return requests
}

func (f *Form) submit() (bool, []ui.Request) {
	f.wasTried = true
	f.result = ui.Span{}
	f.refusal = ""
	if i := slices.IndexFunc(f.Fields, func(field Field) bool { return field.err != nil }); i >= 0 {
		f.focus(i)
		return false, nil
	}
	return f.finish(f.Submit)
}

// finish closes the form unless the values are wrong.
func (f *Form) finish(use func(Values) ([]ui.Request, error)) (bool, []ui.Request) {
	requests, err := use(f.Values())
	if err != nil {
		f.refusal = err.Error()
		return false, nil
	}
	return true, requests
}

// isWrong reports whether the error of a field is shown. That of an unfinished value is not.
func (f *Form) isWrong(field *Field) bool {
	return field.err != nil && (f.wasTried || field.isSettled || field.ChecksAtOnce)
}

// problem returns the error to show, or "". The focused field comes first.
func (f *Form) problem() string {
	if f.refusal != "" {
		return f.refusal
	}
	if f.isWrong(f.focused()) {
		return f.focused().err.Error()
	}
	for i := range f.Fields {
		if f.isWrong(&f.Fields[i]) {
			return f.Fields[i].err.Error()
		}
	}
	return ""
}

// Keys implements ui.Overlay. The first hints stay the same while the form is open.
func (f *Form) Keys() []ui.Key {
	keys := []ui.Key{{Keys: "ctrl+s", Hint: cmp.Or(f.Verb, "submit"), Own: true}}
	if f.Repeats {
		keys = append(keys, ui.Key{Keys: RepeatKey, Hint: f.Verb + " and stay", Own: true})
	}
	if len(f.Fields) > 1 {
		keys = append(keys, ui.Key{Keys: "tab", Hint: "next field", Own: true})
	}
	if f.Other.Keys != "" {
		keys = append(keys, f.Other)
	}
	keys = append(keys, ui.Key{Keys: "esc", Hint: "cancel", Own: true})
	return append(keys, f.focused().keys()...)
}
