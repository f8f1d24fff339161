package ui

import "kdrill/themes"

// Request is what a screen or a dialog asks the root model for: a value such as [Open] or [Toast].
type Request any

// ScreenName identifies a screen. Package contract has the names.
type ScreenName string

// Open opens a screen. Arg is its subject, such as the name of a topic.
type Open struct {
	Screen ScreenName
	Arg    string
}

// Back returns to the previous screen.
type Back struct{}

// Ask opens an overlay.
type Ask struct{ Overlay Overlay }

// Toast shows a sentence at the bottom for a few seconds.
type Toast struct {
	Text string
	Role themes.Role
	// Refusal is the unchanged reason if the toast reports that an action is not allowed.
	Refusal string
}

// Copy copies text to the clipboard.
type Copy struct{ Text string }

// Save writes text to a file in the working directory.
type Save struct {
	Name, Text string
	What       string // names the text in the notice; may be empty
}

// Press acts like a key of the open screen.
type Press struct{ Key string }

// Next continues after the requests before it.
type Next func() Request

// InOrder returns one request for several.
func InOrder(requests ...Request) []Request { return requests }

// Warning returns an amber toast.
func Warning(text string) Toast { return Toast{Text: text, Role: themes.Warn} }

// Failure returns the toast for an error.
func Failure(err error) Toast { return Toast{Text: err.Error(), Role: themes.Bad} }

// Refusal returns the toast for an action that is not allowed.
func Refusal(why string) Toast {
	return Toast{Text: "Not done: " + why + ".", Role: themes.Warn, Refusal: why}
}

// RefusalOf is [Refusal] for a command or a fault.
func RefusalOf(what, why string) Toast {
	return Toast{Text: what + ": " + why, Role: themes.Warn, Refusal: why}
}
