package palette

import (
	"slices"
	"strings"

	"kdrill/tui/widgets/ui"
)

// Command is one command of the command line.
type Command struct {
	Names string // separated by spaces; completion uses the first one
	Does  string
	Args  func() []string // suggestions for the argument, nil if it takes none
	Run   func(arg string) ui.Request
}

// Run runs the command that a line names.
func Run(all []Command, line string) ui.Request {
	word, arg, _ := strings.Cut(strings.TrimSpace(strings.TrimPrefix(line, ":")), " ")
	if word == "" {
		return nil
	}
	for _, o := range all {
		if slices.Contains(strings.Fields(o.Names), word) {
			return o.Run(strings.TrimSpace(arg))
		}
	}
	return ui.Warning("There is no command or name " + word + ui.Keyed(". Press {:} to see the commands."))
}
