package contract

import (
	"strings"

	"kdrill/themes"
)

const (
	plainArrow = " -> "
	Arrow      = " " + themes.Arrow + " "
)

// WithArrows gives the console's arrows to a text that the command line also prints.
func WithArrows(text string) string { return strings.ReplaceAll(text, plainArrow, Arrow) }
