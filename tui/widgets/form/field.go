package form

import (
	"encoding/json"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// The usual values of [Field.Width].
const (
	NumberWidth   = 6
	QuantityWidth = 12 // a number with a unit
)

// Field is a text or a choice in a [Form]. [Form.OnChange] may change all exported fields but Name.
type Field struct {
	Name  string // for [Values], and the label
	Label string // replaces the name on the screen
	// Value is the text at the start. If it is Proposed, typed text replaces it.
	Value    string
	Proposed bool
	// Placeholder is shown faintly in an empty field. It describes what applies then.
	Placeholder string
	Note        string // a few words beside the field
	Help        string // shown while the field has the focus

	Width     int  // in cells; 0 for all the room
	Beside    bool // it shares the row of the field before it
	Hidden    bool // it is neither shown nor checked
	KeepsRoom bool // the form has a row for it also while it is hidden, so that nothing below the fields moves
	Aside     bool // tab skips it, because it rarely needs a change
	Required  bool // enter leads to it while it is empty; only ctrl+s submits the form without it
	Secret    bool // only the length of the value is shown
	Verbatim  bool // pasted text keeps its line breaks and tabs
	Multiline bool // it takes the free rows of the form, and is verbatim

	// Choices are the only values, if there are any. The field may be empty until the user chooses.
	Choices []string
	// TypesInto names the field that gets text typed on this choice. Without it, text selects a choice by its beginning.
	TypesInto string
	// Completions are offered for the whole text, or for its last word.
	Completions []string

	// Check returns what is wrong with the value. The error is shown when the user leaves the field, unless ChecksAtOnce is set.
	Check        func(text string) error
	ChecksAtOnce bool
	// Highlight returns a role for each byte of a multiline text. err is the result of Check.
	Highlight func(text string, err error) []themes.Role
	// Expand replaces the placeholders of a multiline text, so that enter can tell whether its JSON is complete. It may be nil.
	Expand func(text string) string

	input     ui.Input
	err       error
	roles     []themes.Role
	isEdited  bool
	isSettled bool   // the user has left it after the last change
	typed     string // on a choice
	match     int    // the offered one among the completions that match
}

// Text returns the current value.
func (f *Field) Text() string { return f.input.Value() }

// IsEdited reports whether the user has changed the value since the last call of [Field.Set].
func (f *Field) IsEdited() bool { return f.isEdited }

// Set replaces the value. Typed text replaces a proposed one.
func (f *Field) Set(text string, isProposed bool) {
	f.input = ui.NewInput(text)
	if isProposed {
		f.input = ui.NewProposal(text)
	}
	if f.Multiline {
		f.input.AllowLines()
	}
	f.isEdited = false
	f.isSettled = false
}

func (f *Field) check() {
	f.err = nil
	if f.Check != nil && !f.Hidden {
		f.err = f.Check(f.Text())
	}
	if f.Highlight != nil {
		f.roles = f.Highlight(f.Text(), f.err)
	}
}

// paste reports whether the field takes text.
func (f *Field) paste(text string) bool {
	switch {
	case f.Choices != nil:
		return false
	case f.Verbatim || f.Multiline:
		f.input.PasteVerbatim(text)
	default:
		f.input.Paste(text)
	}
	return true
}

// isMissing reports whether the form still needs a value here.
func (f *Field) isMissing() bool { return !f.Hidden && f.Text() == "" && (f.Required || f.err != nil) }

// takesEnter reports whether enter begins a line. In a value that is complete in one line, it submits the form.
func (f *Field) takesEnter() bool {
	if !f.Multiline {
		return false
	}
	text := f.Text()
	if f.Expand != nil {
		text = f.Expand(text)
	}
	isOpenJSON := (strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[")) && !json.Valid([]byte(text))
	return isOpenJSON || strings.Contains(text, "\n")
}

func (f *Field) press(k tea.KeyPressMsg) {
	if f.Choices != nil {
		f.choose(ui.KeyName(k))
		return
	}

	rests := f.completions()
	switch name := k.String(); {
	case len(rests) > 0 && name == "right":
		f.input.Paste(rests[f.match%len(rests)])
	case len(rests) > 0 && name == "ctrl+n":
		f.match++
		return
	default:
		f.input.Key(k)
	}
	f.match = 0
}

func (f *Field) choose(key string) {
	n := len(f.Choices)
	at := slices.Index(f.Choices, f.Text())
	switch key {
	case "right", "space":
		f.typed = ""
		at = (max(at, 0) + 1) % n // a default that is still being read is usually the first choice
	case "left":
		f.typed = ""
		at = (max(at, 0) + n - 1) % n
	default:
		at = f.findTyped(key)
	}
	if at >= 0 {
		f.input = ui.NewInput(f.Choices[at])
	}
}

// findTyped returns the first choice that begins with the typed letters, or else with the last one. It returns -1 if there is none.
func (f *Field) findTyped(key string) int {
	if ui.Width(key) != 1 {
		f.typed = ""
		return -1
	}
	for _, typed := range []string{f.typed + key, key} {
		begins := func(choice string) bool { return strings.HasPrefix(strings.ToLower(choice), strings.ToLower(typed)) }
		if i := slices.IndexFunc(f.Choices, begins); i >= 0 {
			f.typed = typed
			return i
		}
	}
	return -1
}

// completions returns the texts that could follow the cursor.
func (f *Field) completions() []string {
	if len(f.Completions) == 0 || !f.input.IsAtEnd() {
		return nil
	}
	text := f.Text()
	if rests := restsOf(text, f.Completions); len(rests) > 0 {
		return rests
	}
	return restsOf(text[strings.LastIndexAny(text, " ,")+1:], f.Completions)
}

// restsOf returns the rest of each candidate that begins with a word. Values after name= are offered once the name is complete.
func restsOf(word string, candidates []string) (rests []string) {
	if word == "" {
		return nil
	}
	for _, candidate := range candidates {
		rest, matches := strings.CutPrefix(candidate, word)
		_, value, _ := strings.Cut(rest, "=")
		if matches && rest != "" && value == "" {
			rests = append(rests, rest)
		}
	}
	return rests
}

// keys returns the hints that only apply to this field.
func (f *Field) keys() []ui.Key {
	hint := func(key, text string) ui.Key { return ui.Key{Keys: key, Hint: text, Own: true} }
	switch matches := len(f.completions()); {
	case f.Choices != nil:
		return []ui.Key{hint("space", "choose")}
	case matches > 1:
		return []ui.Key{hint("right", "complete"), hint("ctrl+n", "next match")}
	case matches == 1:
		return []ui.Key{hint("right", "complete")}
	case f.Multiline && !f.takesEnter():
		return []ui.Key{hint("ctrl+j", "new line")}
	}
	return nil
}
