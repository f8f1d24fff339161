package cli

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/internal/lazy"
)

// UseDecimalNumbers makes the whole numbers in all flags of a command and its subcommands decimal. pflag reads 010 as octal, but
// the names of segment files and the output of seq -w have leading zeros.
func UseDecimalNumbers(c *cobra.Command) {
	for _, flags := range []*pflag.FlagSet{c.Flags(), c.PersistentFlags()} {
		flags.VisitAll(func(f *pflag.Flag) {
			_, isPartition := f.Value.(*PartitionFlag) // it also takes names
			if !integerType().MatchString(f.Value.Type()) || isPartition {
				return
			}
			f.Value = decimalValue{f.Value}
			if f.DefValue == "[]" { // the help recognises an empty list only by its type
				f.DefValue = ""
			}
		})
	}
	for _, below := range c.Commands() {
		UseDecimalNumbers(below)
	}
}

var (
	integerType   = lazy.Regexp(`^u?int\d*(Slice)?$`)
	decimalNumber = lazy.Regexp(`^([+-]?)0*(\d+)$`)
)

// decimalValue is the value of a flag for a whole number, or a list of them.
type decimalValue struct{ pflag.Value }

func (v decimalValue) Set(text string) error {
	numbers := strings.Split(text, ",")
	for i, number := range numbers {
		parts := decimalNumber().FindStringSubmatch(number)
		if parts == nil || (len(numbers) > 1 && !strings.HasSuffix(v.Type(), "Slice")) {
			return errors.New("write a whole number in decimal digits")
		}
		numbers[i] = parts[1] + parts[2]
	}
	return v.Value.Set(strings.Join(numbers, ","))
}
