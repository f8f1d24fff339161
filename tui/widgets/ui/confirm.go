package ui

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"kdrill/themes"
)

// Confirm asks for confirmation. The first choice cancels, and is the default unless the action is harmless. While it is [Disarmed], no
// key answers it. It then asks again without a default, so that the enter after an ignored y does not cancel.
type Confirm struct {
	Title string
	Intro []Line // above the warnings, for the options of a question
	// Warnings and Subjects must not change once the question is drawn.
	Warnings []Caution
	Subjects Subjects
	Body     []Line // the other effects
	Same     string // the command line that does the same
	// Choices follow Cancel.
	Choices []Choice
	// Cancel is the name of the first choice, "Cancel" if empty.
	Cancel string
	// First is an additional request of the first choice, nil for none.
	First Request
	// FirstOnEsc makes the keys that close the question send First, too.
	FirstOnEsc bool
	// Type is a text that the user must type to confirm, empty for none.
	Type string
	// Other is a key that closes the question without an answer, and acts. With Type, it must not be a letter.
	Other Key

	at         int // 0 is Cancel
	isDisarmed bool
	asksAgain  bool // an answer was ignored
	isStray    bool // the last key has no meaning here
	typed      Input
	parts      questionParts
	viewport   viewport
}

// noChoice is the selection after an ignored answer.
const noChoice = -1

// Choice is an action that the user can confirm.
type Choice struct {
	Name   string
	Danger bool
	Act    Request
}

// PreferAction makes the first action the default. It is for harmless actions.
func (c *Confirm) PreferAction() { c.at = 1 }

// Update implements Updater.
func (c *Confirm) Update(msg tea.Msg) {
	switch msg := msg.(type) {
	case Armed:
		c.isDisarmed = false
	case Disarmed:
		c.isDisarmed = true
	case tea.PasteMsg:
		if c.Type != "" {
			c.typed.Paste(msg.Content)
		}
	}
}

// Press implements Overlay.
func (c *Confirm) Press(k tea.KeyPressMsg) (bool, []Request) {
	if c.isStray = false; k.String() == "esc" {
		return true, c.dismiss()
	}
	if c.Other.Has(KeyName(k)) && !c.isDisarmed {
		return true, c.Other.Act()
	}
	if c.Type != "" {
		return c.pressTyping(k)
	}
	if c.isDisarmed {
		c.at = noChoice
		c.asksAgain = true
		return false, nil
	}
	if c.scrollBy(KeyName(k)) {
		return false, nil
	}
	switch KeyName(k) {
	case "q", "n":
		return true, c.dismiss()
	case "left", "h", "shift+tab":
		c.at = max(0, c.at-1)
	case "right", "l":
		c.at = min(len(c.Choices), c.at+1)
	case "tab":
		c.at = (c.at + 1) % (len(c.Choices) + 1)
	case "y":
		c.at = min(1, len(c.Choices))
	case "enter":
		if c.at == 0 {
			return true, []Request{c.First}
		}
		if c.at == noChoice || k.IsRepeat {
			c.asksAgain = true
			return false, nil
		}
		return true, []Request{c.Choices[c.at-1].Act}
	default:
		c.isStray = true
	}
	return false, nil
}

// dismiss returns the requests of the keys that close the question.
func (c *Confirm) dismiss() []Request {
	if !c.FirstOnEsc {
		return nil
	}
	return []Request{c.First}
}

func (c *Confirm) pressTyping(k tea.KeyPressMsg) (bool, []Request) {
	if c.isDisarmed && (c.asksAgain || k.String() == "enter") {
		c.asksAgain = true
		return false, nil
	}
	if k.String() == "enter" {
		c.isStray = c.typed.Value() != c.Type
		if !c.isStray && !k.IsRepeat {
			return true, []Request{c.Choices[0].Act}
		}
		c.asksAgain = c.asksAgain || !c.isStray
		return false, nil
	}
	if !c.scrollBy(k.String()) {
		c.typed.Key(k)
	}
	return false, nil
}

// reminder returns the line above the answer, which is empty unless a key was ignored.
func (c *Confirm) reminder() Line {
	switch {
	case c.isStray && c.Type != "":
		return Styled(themes.Warn, "Type the quoted text exactly, or press esc.")
	case c.isStray && len(c.Choices) == 1 && c.Cancel == "":
		return Styled(themes.Warn, "Answer first: y and enter, or esc.")
	case c.isStray:
		return Styled(themes.Warn, "Answer first: tab and enter, or esc.")
	case !c.asksAgain:
		return nil
	case c.Type != "":
		return Styled(themes.Warn, "Not confirmed yet: press enter again.")
	}
	return Styled(themes.Warn, "Not confirmed yet: answer again.")
}

// prompt shows the text that the user must type. It is never cut, because the user has to read all of it.
func (c *Confirm) prompt(width int) []Line {
	ask := Line{{themes.Text, `Type "`}, {themes.Strong, c.Type}, {themes.Text, `" to continue:  `}}
	if field := max(Width(c.Type)+2, 24); ask.Width()+field <= width {
		return []Line{append(ask, c.typed.Line(themes.Text, field, true)...)}
	}
	return append(ask.Wrap(width), c.typed.Line(themes.Text, width, true))
}

// buttons marks an action as chosen only when enter would confirm it.
func (c *Confirm) buttons() Line {
	cancel := c.Cancel
	if cancel == "" {
		cancel = "Cancel"
	}
	line := button(cancel, c.at == 0 && (c.Type == "" || c.typed.Value() != c.Type), false)
	for i, choice := range c.Choices {
		chosen := (!c.isDisarmed && c.at == i+1) || (c.Type != "" && c.typed.Value() == c.Type)
		line = append(line.Gap(2), button(choice.Name, chosen, choice.Danger)...)
	}
	return line
}

func button(name string, chosen, danger bool) Line {
	switch {
	case chosen && danger:
		return Styled(themes.Bad, "[ "+name+" ]")
	case chosen:
		return Styled(themes.Accent, "[ "+name+" ]")
	}
	return Styled(themes.Text, "  "+name+"  ")
}

// Keys implements Overlay.
func (c *Confirm) Keys() []Key {
	keys := c.answerKeys()
	if c.viewport.hasMore { // before the way out, where a narrow box drops it first
		keys = slices.Insert(keys, len(keys)-1, Key{Keys: "pgdown", Hint: "scroll", Own: true})
	}
	if c.Other.Keys != "" {
		keys = slices.Insert(keys, 0, c.Other)
	}
	return keys
}

func (c *Confirm) answerKeys() []Key {
	cancel := Key{Keys: "esc", Hint: "cancel", Own: true}
	if c.Type != "" {
		return []Key{{Keys: "enter", Hint: "continue", Own: true}, cancel}
	}
	confirm := Key{Keys: "enter", Hint: "confirm", Own: true}
	if len(c.Choices) == 0 {
		return []Key{confirm, cancel}
	}
	choose := Key{Keys: "tab", Hint: "choose", Own: true}
	if len(c.Choices) == 1 && c.at <= 0 && c.Cancel == "" {
		return []Key{{Keys: "y", Hint: "and then enter to confirm", Own: true}, cancel}
	}
	return []Key{choose, confirm, cancel}
}
