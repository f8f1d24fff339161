package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/internal/plain"
)

// pflag keeps only the last value of a repeated flag, so "--off 1 --off 2" would leave broker-1 its replicas. Here, the values of a list
// add up, and every other flag refuses a second value.

// lastWins has the flags that select nothing. A user may override them after an alias, as in: alias kj='kdrill -o json'.
var lastWins = []string{"output", "theme", "glyphs", "refresh", "lines", "timeout"}

// isSizeOfCluster reports whether a flag counts the nodes that up starts. A script's wrapper may have a default that a caller overrides.
func isSizeOfCluster(f *pflag.Flag) bool {
	return f.Value.Type() == "int" && (f.Name == "brokers" || f.Name == "coordinators")
}

// RefuseSecondValues applies these rules to all flags of a command and its subcommands.
func RefuseSecondValues(c *cobra.Command) {
	c.Flags().VisitAll(refuseSecondValue)
	c.PersistentFlags().VisitAll(refuseSecondValue)
	for _, below := range c.Commands() {
		RefuseSecondValues(below)
	}
}

func refuseSecondValue(f *pflag.Flag) {
	single := &singleValue{Value: f.Value, flag: f}
	switch value := f.Value.(type) {
	case *singleValue, singleList: // a subcommand shares a global flag with its parent
	case pflag.SliceValue:
		if f.Name == "bootstrap-server" { // the addresses of two clusters must not add up
			f.Value, f.DefValue = singleList{single, value}, "" // the help would show [] as the default
		}
	default:
		// A switch has no value to lose, and --yes=false overrides an alias.
		isList, isSwitch := strings.HasSuffix(value.Type(), "Slice"), value.Type() == "bool"
		if !isList && !isSwitch && !isSizeOfCluster(f) && !slices.Contains(lastWins, f.Name) {
			f.Value = single
		}
	}
}

// singleValue is a flag that may be repeated only with the same value.
type singleValue struct {
	pflag.Value
	flag  *pflag.Flag
	first string
}

// singleList is a [singleValue] whose elements [RefuseEmpty] can still see.
type singleList struct {
	*singleValue
	pflag.SliceValue
}

func (v *singleValue) Set(text string) error {
	switch {
	case !v.flag.Changed:
		v.first = text
		return v.Value.Set(text)
	case text != v.first:
		return secondValueError{v.flag, v.first, text}
	}
	return nil
}

// secondValueError is the error of a [singleValue].
type secondValueError struct {
	flag          *pflag.Flag
	first, second string
}

// Error shows only the values that name a cluster or a server, without the login in a URL. Any other value may have a password.
func (e secondValueError) Error() string {
	others := []string{"command-config", "ssh", "socks", "kube-context", "to-context", "like"}
	if !slices.Contains(slices.Concat(clusterFlags, serviceFlags, others), e.flag.Name) {
		return fmt.Sprintf("--%s has two different values: give it once, or run the command for each value", e.flag.Name)
	}

	advice := "name only one"
	if _, isList := e.flag.Value.(singleList); isList {
		advice += " cluster, with commas between its addresses"
	}
	return plain.Line(fmt.Sprintf("--%s %s: it already names %s: %s", e.flag.Name, plain.URLs(e.second), plain.URLs(e.first), advice))
}

// flagError returns the error for a wrong flag. pflag would repeat a second value with its password.
func flagError(_ *cobra.Command, err error) error {
	if second, isSecond := errors.AsType[secondValueError](err); isSecond {
		return Usage(second)
	}
	return Usage(err)
}

// ListFlag is a flag of the type string whose values add up.
type ListFlag struct{ values *[]string }

// NewListFlag returns a flag that appends to a list.
func NewListFlag(values *[]string) ListFlag { return ListFlag{values} }

// Set implements pflag.Value.
func (f ListFlag) Set(value string) error { return f.Append(value) }

// String implements pflag.Value.
func (f ListFlag) String() string { return strings.Join(*f.values, ",") }

// Type implements pflag.Value.
func (ListFlag) Type() string { return "string" }

// Append implements pflag.SliceValue.
func (f ListFlag) Append(value string) error { return f.Replace(append(*f.values, value)) }

// Replace implements pflag.SliceValue.
func (f ListFlag) Replace(values []string) error {
	*f.values = values
	return nil
}

// GetSlice implements pflag.SliceValue.
func (f ListFlag) GetSlice() []string { return *f.values }
