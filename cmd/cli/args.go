package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/internal/bootstrap"
)

// RefuseEmpty returns an error for an empty flag or argument. An unset shell variable must not select the default cluster, topic or file.
func RefuseEmpty(c *cobra.Command, args []string) (err error) {
	c.Flags().Visit(func(f *pflag.Flag) { // visits only flags that were given
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		if err == nil && (len(values) == 0 || slices.Contains(values, "")) {
			err = Usagef("--%s is empty: give it a value (is a variable unset?)", f.Name)
		}
	})
	if c.Hidden || strings.Contains(c.Use, " -- ") { // completion by a shell, or the arguments of another program
		return err
	}
	names := strings.Fields(c.Use) // the command, then its arguments
	for i, arg := range args {
		name := names[min(i+1, len(names)-1)]
		mayBeEmpty := strings.Contains(name, "DATA") || name == "GROUP…" // see [Matcher.Groups]
		if arg == "" && err == nil && !mayBeEmpty {
			err = Usagef("%s: %s is empty (is a variable unset?)", c.CommandPath(), strings.Trim(name, "[].…"))
		}
	}
	return err
}

// IsChosen reports whether a flag was given. A switch with the value false, as in --to-latest=false, chooses nothing.
func IsChosen(c *cobra.Command, name string) bool {
	flag := c.Flags().Lookup(name)
	isOff := flag.Value.Type() == "bool" && flag.Value.String() == "false"
	return flag.Changed && !isOff
}

// NoArgs returns an error for arguments. For a command with subcommands, the argument is an unknown subcommand.
func NoArgs(c *cobra.Command, args []string) error {
	switch {
	case len(args) == 0:
		return nil
	case !c.HasAvailableSubCommands():
		return ExtraWord(c, args[0])
	}
	problem := fmt.Sprintf("there is no command %s %s", c.CommandPath(), args[0])
	if near := c.SuggestionsFor(args[0]); len(near) > 0 {
		return Usage(WordError{problem, "did you mean " + strings.Join(near, " or ") + "?"})
	}
	if !c.HasParent() {
		return Usage(WordError{problem, "kdrill help all lists them"})
	}
	return Usage(WordError{problem, c.CommandPath() + " --help lists them"})
}

// TakeAddress is [NoArgs] for the console, which takes the value of --bootstrap-server as its argument.
func TakeAddress(c *cobra.Command, args []string) error {
	if len(args) != 1 || !strings.Contains(args[0], ":") || bootstrap.Check(bootstrap.Split(args[0])) != nil {
		return NoArgs(c, args)
	}
	if err := c.Flags().Set("bootstrap-server", args[0]); err != nil {
		return flagError(c, err)
	}
	return nil
}

// SameAs annotates a command with the name of the command that it repeats.
const SameAs = "same-as"

// AsList turns a command such as topics into the subcommand list of its noun.
func AsList(c *cobra.Command) *cobra.Command {
	c.Annotations[SameAs], c.Short = c.Name(), "The same as kdrill "+c.Name()
	c.Example = strings.ReplaceAll(c.Example, "kdrill "+c.Name(), "kdrill "+strings.TrimSuffix(c.Name(), "s")+" list")
	c.Use, c.Aliases, c.SuggestFor = strings.Replace(c.Use, c.Name(), "list", 1), []string{"ls"}, nil
	return c
}

// WordError is the error for a word that a command does not take. Its advice is general, and the corrected line may replace it.
type WordError struct{ Problem, Advice string }

func (e WordError) Error() string { return e.Problem + ": " + e.Advice }

// ExtraWord returns the error for an argument that a command does not take. It never advises dropping the word: the user meant
// something by it, and the rest of the line may act on something else.
func ExtraWord(c *cobra.Command, word string) error {
	problem := fmt.Sprintf("%s does not take the argument %q", c.CommandPath(), word)
	return Usage(WordError{problem, c.CommandPath() + " --help shows what it takes"})
}

// ParseConfigs parses name=value pairs. Like Kafka, it ignores spaces around both. A value of only spaces stays: it may be a separator.
func ParseConfigs(pairs []string) (map[string]string, error) {
	set := map[string]string{}
	for _, pair := range pairs {
		name, value, ok := strings.Cut(pair, "=")
		if name = strings.TrimSpace(name); !ok || name == "" {
			return nil, Usagef("--config %s: write name=value", pair)
		}
		value = cmp.Or(strings.TrimSpace(value), value)
		if earlier, isSet := set[name]; isSet && earlier != value {
			return nil, Usagef("the config %s has two different values: give it once", name)
		}
		set[name] = value
	}
	return set, nil
}

// ParseConfigNames parses the values of --delete-config. Each may be a list, as in Apache's kafka-configs.
func ParseConfigNames(lists []string) (names []string, err error) {
	for _, list := range lists {
		for name := range strings.SplitSeq(list, ",") {
			if name = strings.TrimSpace(name); name == "" || strings.Contains(name, "=") {
				return nil, Usagef("--delete-config takes only names, such as retention.ms,segment.ms")
			}
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names, nil
}

// SomeArgs requires at least one argument.
func SomeArgs(what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, names []string) error {
		if len(names) == 0 {
			return Usagef("%s: name at least one %s", cmd.CommandPath(), what)
		}
		return nil
	}
}

// OneArg requires exactly one argument.
func OneArg(what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) != 1 {
			return Usagef("%s: give one %s", cmd.CommandPath(), what)
		}
		return nil
	}
}
