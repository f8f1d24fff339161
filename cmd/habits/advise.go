package habits

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/cmd/cli"
	"kdrill/internal/secret"
)

// Advise returns the error for a refused command line, with what to type instead. newRoot returns commands whose flags are not parsed
// yet. The error stays as it is if nothing better is known. hasInput reports that standard input is a pipe or a file.
func Advise(newRoot func() *cobra.Command, words []string, hasInput bool, refusal error) error {
	if slices.Contains(words, "") { // a variable is unset, and no line can be guessed without its value
		return refusal
	}
	l := split(newRoot(), words)
	if hasInput {
		l.assumeProducer()
	}
	problem := refusal.Error()
	if word, isWord := errors.AsType[cli.WordError](refusal); isWord {
		problem = word.Problem
	}
	unknown, isUnknownFlag := errors.AsType[*pflag.NotExistError](refusal)
	if isUnknownFlag {
		problem = describeUnknown(l, unknown)
	}

	if explanation := l.correct(); explanation != "" {
		return describe("%s: %s", problem, explanation)
	}
	c := l.find()
	if c == nil { // the refusal may be about one of its flags
		return cli.NoArgs(l.root, []string{l.command})
	}
	if l.isSame(split(l.root, words)) && !isUnknownFlag {
		return refusal
	}
	nearest := l.nearestHarmless(c)
	if i := slices.IndexFunc(l.flags, func(f flag) bool { return lookUp(c, f.name) == nil }); i >= 0 && nearest == c {
		return describe("%s for %s: %s", unknownFlag(cmp.Or(l.flags[i].typed, l.flags[i].name)), c.CommandPath(), helpOf(c))
	}
	if err := check(newRoot(), l.words()); err != nil {
		return describe("%s: %s", problem, helpOf(nearest))
	}
	return describe("%s. Try:\n  %s", problem, strings.Join(append([]string{l.String()}, l.remarks...), "\n"))
}

// assumeProducer adds the mode that kcat chooses for a line without one, if it has input. A flag for reading shows that the input is
// only inherited from a script.
func (l *line) assumeProducer() {
	isKcat := len(l.args) == 0 || slices.Contains([]string{"kcat", "kafkacat"}, l.args[0])
	hasMode := slices.ContainsFunc([]string{"-P", "-C", "-G", "-L", "-Q", "-o", "-f", "-J", "--list", "--create", "--describe"}, l.has)
	if isKcat && l.has("-t") && !hasMode {
		l.flags = append(l.flags, flag{name: "-P"})
	}
}

// correct changes the line to the one that the user meant, or explains why kdrill has none.
func (l *line) correct() (explanation string) {
	isKcat := l.has("-P") && !l.has("-l")
	typed := l.args
	l.takeCommand()
	l.origin.command = strings.Join(typed[:max(0, len(typed)-len(l.args))], " ")
	l.origin.args = slices.Clone(l.args)
	l.origin.isKcatMode = l.has("-G") || l.has("-P")

	l.respellFlags(l.knownFlags())
	l.pairEntities()
	if explanation := translate(l); explanation != "" {
		return explanation
	}

	c := l.find()
	if c == nil {
		return ""
	}
	l.respellFlags(flagsOf(c))
	if !l.isUnderstood(c) {
		return helpOf(l.nearestHarmless(c))
	}
	if l.command == "produce" && len(l.args) > 0 {
		return l.placeRecords(isKcat)
	}
	l.placeArguments()
	return ""
}

// respellFlags replaces each flag that is not among the known ones with the nearest one. The flags of the command come first.
func (l *line) respellFlags(known []string) {
	c := l.find()
	for i, f := range l.flags {
		if lookUp(c, f.name) != nil || slices.Contains(known, f.name) {
			continue
		}
		near := ""
		if c != nil {
			near = nearestFlag(f.name, flagsOf(c))
		}
		near = cmp.Or(near, nearestFlag(f.name, known))
		if near == "" || near == "--yes" || near == "--force" {
			continue
		}

		l.flags[i].typed = cmp.Or(f.typed, f.name)
		l.flags[i].name = near
		if near != "--dry-run" {
			l.origin.isRespelt = true
		}
	}
}

// isSame reports whether the correction has left a line as it was typed, apart from the order of its flags.
func (l *line) isSame(typed *line) bool {
	return slices.Equal(l.parts(), typed.parts())
}

func (l *line) parts() []string {
	parts := slices.Clone(l.args)
	if l.command != noCommand {
		parts = append(strings.Fields(l.command), parts...)
	}
	var flags []string
	for _, f := range l.flags {
		flags = append(flags, f.name+"="+f.value)
	}
	return append(parts, slices.Compact(slices.Sorted(slices.Values(flags)))...)
}

// describeUnknown blames the command instead of the flag if kdrill knows neither.
func describeUnknown(l *line, unknown *pflag.NotExistError) string {
	if len(l.args) > 0 && findCommand(l.root, l.args[0]) == nil && !l.beginsWithArgument() {
		return "there is no command kdrill " + l.args[0]
	}
	if unknown.GetSpecifiedShortnames() != "" {
		return unknownFlag("-" + unknown.GetSpecifiedName())
	}
	return unknown.Error()
}

// unknownFlag begins like the errors of the parser, for which scripts may search.
func unknownFlag(name string) string {
	if strings.HasPrefix(name, "--") {
		return "unknown flag: " + name
	}
	return "unknown shorthand flag: " + name
}

func helpOf(c *cobra.Command) string {
	if !c.HasParent() {
		return "kdrill help lists the commands, and kdrill help all the flags of the console"
	}
	if c.HasAvailableSubCommands() {
		return c.CommandPath() + " --help lists its commands"
	}
	return c.CommandPath() + " --help shows its arguments and flags"
}

// check returns an error if kdrill would refuse the flags or the arguments of a line.
func check(root *cobra.Command, words []string) error {
	c, rest, err := root.Find(words)
	if err != nil {
		return err
	}
	c.InitDefaultHelpFlag()
	if err := c.ParseFlags(rest); err != nil {
		return err
	}
	if wantsHelp, _ := c.Flags().GetBool("help"); wantsHelp {
		return nil
	}
	if err := cli.CheckOutput(c, root.Flag("output").Value.String()); err != nil {
		return err
	}
	args := c.Flags().Args()
	return errors.Join(c.ValidateArgs(args), c.ValidateRequiredFlags(), c.ValidateFlagGroups(), cli.RefuseEmpty(c, args))
}

// describe returns a usage error whose commands get no further flags, because they have those that the user typed.
func describe(format string, args ...any) error {
	return cli.Usage(cli.DescribedError{Text: secret.Hide(fmt.Sprintf(format, args...))})
}

// RefuseFormats lets tail and consume refuse kcat's -f FORMAT. They would follow the topics, and take the format for one of them.
func RefuseFormats(root *cobra.Command) {
	refuseFormats(findCommand(root, "tail"))
	refuseFormats(findCommand(root, "consume"))
}

func refuseFormats(tail *cobra.Command) {
	checkTopics := tail.Args
	tail.Args = func(c *cobra.Command, topics []string) error {
		if i := slices.IndexFunc(topics, func(topic string) bool { return strings.ContainsRune(topic, '%') }); i >= 0 {
			return cli.ExtraWord(c, topics[i])
		}
		return checkTopics(c, topics)
	}
}
