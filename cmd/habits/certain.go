package habits

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// An origin records how a correction has reached its command and its arguments.
type origin struct {
	command    string   // the typed words that name the command
	args       []string // the other typed words that are no flags
	values     []string // arguments that were the values of flags, apart from topics
	modes      int      // flags that have selected a command, such as --delete
	isRespelt  bool     // a word was replaced by one with similar letters
	isKcatMode bool     // -G and -P take topics and files as arguments
}

// isHarmful reports whether a command needs more certainty than one that reads. All that can destroy something have their own --yes,
// which produce, consume and topic create need only in unusual cases.
func isHarmful(c *cobra.Command) bool {
	isEveryday := c.Name() == "produce" || c.Name() == "consume" || c.CommandPath() == "kdrill topic create"
	return (c.LocalNonPersistentFlags().Lookup("yes") != nil && !isEveryday) || c.Name() == "up"
}

// isUnderstood reports whether each typed word has a certain place in the translated line.
//
// The parser cannot decide that, because any word is a valid name: "delete topic config orders" would delete two topics. So a line has
// several arguments only if the user typed them after this very command.
func (l *line) isUnderstood(c *cobra.Command) bool {
	names := slices.Clone(l.args)
	if lookUp(c, "--config") != nil {
		names = slices.DeleteFunc(names, isConfig)
	}
	if !isHarmful(c) {
		return len(names) <= 1 || len(l.origin.args) == 0 || l.isTyped(c) || l.origin.isKcatMode
	}

	isUnchanged := l.isTyped(c) && slices.Equal(l.args, l.origin.args)
	switch {
	case l.origin.isRespelt, len(names) > 1 && !isUnchanged:
		return false
	case l.origin.modes == 0:
		return true
	case len(l.origin.args) > 0: // tools with such flags take no arguments: this is an unknown subcommand, or the value of the flag
		return false
	case c.Name() == "delete": // in "configs --topic orders --delete", the object is a config
		isOwnTool := singular(toolOf(l.origin.command)) == c.Parent().Name()
		return l.origin.modes == 1 && (isOwnTool || l.isTyped(c))
	}
	return true
}

func (l *line) isTyped(c *cobra.Command) bool { return findCommand(l.root, l.origin.command) == c }

// nearestHarmless returns the command whose help to name. It is a harmful one only if the user has typed its name.
func (l *line) nearestHarmless(c *cobra.Command) *cobra.Command {
	if !isHarmful(c) || l.isTyped(c) {
		return c
	}
	if c.HasParent() && c.Parent().HasParent() {
		return c.Parent()
	}
	typed, _, _ := l.root.Find(strings.Fields(l.origin.command)) // the root, if there is no such command
	return typed
}
