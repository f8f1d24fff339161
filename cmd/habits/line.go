package habits

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/internal/lazy"
	"kdrill/internal/shell"
	"kdrill/internal/spelling"
)

// noCommand is the command of a line that has only flags.
const noCommand = "kdrill"

// A line is a command line in the middle of its correction.
type line struct {
	root    *cobra.Command
	command string // such as "topic create"; it need not exist
	args    []string
	flags   []flag
	rest    []string // from "--" on
	remarks []string
	origin  origin

	pipe, redirect string // the standard input, quoted for a shell
}

type flag struct {
	name, value string // the name has its dashes
	hasValue    bool
	typed       string // the name before a correction of its spelling
	addedBy     *rule
}

var flagForm = lazy.Regexp(`^--?[A-Za-z]`)

func isFlag(word string) bool { return flagForm().MatchString(word) }

// split reads a command line. All its words are arguments at first.
func split(root *cobra.Command, words []string) *line {
	l := &line{root: root, command: noCommand}
	if end := slices.Index(words, "--"); end >= 0 {
		words, l.rest = words[:end], words[end:]
	}
	for len(words) > 0 {
		word := words[0]
		words = words[1:]
		if !isFlag(word) {
			l.args = append(l.args, word)
			continue
		}
		l.flags = append(l.flags, l.splitFlags(word)...)
		last := &l.flags[len(l.flags)-1]
		if !last.hasValue && len(words) > 0 && l.takes(last.name, words[0]) {
			last.value, last.hasValue = words[0], true
			words = words[1:]
		}
	}
	return l
}

// splitFlags reads a word such as --topic=orders, -topic, -qe or -K:.
func (l *line) splitFlags(word string) (flags []flag) {
	name, value, hasValue := strings.Cut(word, "=")
	if len(name) > 2 && slices.Contains(l.knownFlags(), "-"+name) {
		name = "-" + name
	}
	if strings.HasPrefix(name, "--") || (hasValue && len(name) == 2) {
		return []flag{{name: name, value: value, hasValue: hasValue}}
	}
	for i, letter := range word[1:] {
		f := flag{name: "-" + string(letter)}
		if rest := word[1+i+len(string(letter)):]; rest != "" && l.takes(f.name, rest) {
			f.value, f.hasValue = rest, true
			return append(flags, f)
		}
		flags = append(flags, f)
	}
	return flags
}

// takes reports whether the next word is the value of a flag. The command is not certain yet, so the flags of all commands count.
func (l *line) takes(name, next string) bool {
	typed, _, _ := l.root.Find(l.args)
	switch own := lookUp(typed, name); {
	case name == "-f": // kcat's format, or --follow
		return strings.Contains(next, "%")
	case own != nil:
		return own.NoOptDefVal == "" && !strings.HasPrefix(next, "--")
	case isFlag(next):
		return false
	}
	if known := l.knownFlags(); !slices.Contains(known, name) {
		name = cmp.Or(nearestFlag(name, known), name)
	}
	for _, r := range rules() {
		if i := slices.IndexFunc(r.typed, func(p pattern) bool { return slices.Contains(p.names, name) }); i >= 0 {
			return r.typed[i].value != ""
		}
	}
	return slices.ContainsFunc(allCommands(l.root), func(c *cobra.Command) bool {
		other := lookUp(c, name)
		return other != nil && other.NoOptDefVal == ""
	})
}

// knownFlags returns the flags of all commands and rules.
func (l *line) knownFlags() (names []string) {
	for _, c := range allCommands(l.root) {
		c.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
	}
	for _, r := range rules() {
		names = append(names, r.flagNames()...)
	}
	return append(names, flagsOf(l.root)...)
}

func (r rule) flagNames() (names []string) {
	for _, p := range r.typed {
		names = append(names, p.names...)
	}
	return names
}

func allCommands(c *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{c}
	for _, child := range c.Commands() {
		all = append(all, allCommands(child)...)
	}
	return all
}

// flagsOf returns the long flags that the help shows for a command, its own first.
func flagsOf(c *cobra.Command) (names []string) {
	add := func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, "--"+f.Name)
		}
	}
	c.LocalFlags().VisitAll(add)
	c.InheritedFlags().VisitAll(add)
	return append(names, "--help")
}

// lookUp returns the flag of a command, or nil. The command may be nil.
func lookUp(c *cobra.Command, name string) *pflag.Flag {
	if c == nil {
		return nil
	}
	c.InitDefaultHelpFlag() // also adds the global flags
	if long, isLong := strings.CutPrefix(name, "--"); isLong {
		return c.Flags().Lookup(long)
	}
	if len(name) != 2 {
		return nil
	}
	return c.Flags().ShorthandLookup(name[1:])
}

// nearestFlag returns the flag with almost the same letters, or else the only one that begins with them. It returns "" without one.
func nearestFlag(name string, known []string) string {
	letters := len(strings.TrimLeft(name, "-"))
	if letters < 3 {
		return ""
	}
	if near := spelling.Nearest(name, known, min(2, letters/3)); near != "" {
		return near
	}
	longer := slices.DeleteFunc(slices.Clone(known), func(other string) bool { return !strings.HasPrefix(other, name) })
	if longer = slices.Compact(slices.Sorted(slices.Values(longer))); len(longer) == 1 {
		return longer[0]
	}
	return ""
}

// find returns the command of the line, or nil if kdrill has none with this name.
func (l *line) find() *cobra.Command { return findCommand(l.root, l.command) }

func findCommand(root *cobra.Command, name string) *cobra.Command {
	if name == noCommand {
		return root
	}
	c, rest, err := root.Find(strings.Fields(name))
	if err != nil || len(rest) > 0 {
		return nil
	}
	return c
}

func (l *line) has(name string) bool {
	return slices.ContainsFunc(l.flags, func(f flag) bool { return f.name == name })
}

// words returns the line without the name of the program. A flag that is repeated with the same value appears once.
func (l *line) words() []string {
	words := slices.Clone(l.args)
	if l.command != noCommand {
		words = append(strings.Fields(l.command), words...)
	}
	for i, f := range l.flags {
		own := lookUp(l.find(), f.name)
		switch {
		case slices.ContainsFunc(l.flags[:i], func(before flag) bool { return before.name == f.name && before.value == f.value }):
		case !f.hasValue:
			words = append(words, f.name)
		case own != nil && own.NoOptDefVal != "":
			words = append(words, f.name+"="+f.value)
		default:
			words = append(words, f.name, f.value)
		}
	}
	return append(words, l.rest...)
}

// String returns the line for a shell.
func (l *line) String() string {
	words := []string{l.pipe, "kdrill"}
	for _, word := range l.words() {
		words = append(words, shell.Quote(word))
	}
	return strings.TrimSpace(strings.Join(append(words, l.redirect), " "))
}
