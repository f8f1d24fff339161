package transaction

import (
	"regexp"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
)

func NewTransactions(lister cli.Lister) *cobra.Command {
	var longer, pattern string
	c := &cobra.Command{
		Use:     "transactions [TRANSACTIONAL-ID…]",
		Short:   "List transactions with their state, age and coordinator",
		Example: "  kdrill transactions --duration-filter 1m\n  kdrill transactions billing-1",
		RunE: func(c *cobra.Command, ids []string) (err error) {
			page := inspect.Transactions{IDs: ids}
			if page.Longer, err = period("duration-filter", longer, time.Millisecond); err != nil {
				return err
			}
			if pattern != "" {
				if page.Match, err = regexp.Compile("^(?:" + pattern + ")$"); err != nil {
					return cli.Usagef("--transactional-id-pattern: %w", err)
				}
			}
			return lister.List(c, page)
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.Flags().StringVar(&longer, "duration-filter", "", "only transactions that have been open for longer, such as 1m; a number without a unit is in milliseconds")
	c.Flags().StringVar(&pattern, "transactional-id-pattern", "", "only transactional IDs that match this regular expression")
	return c
}

// period parses the value of a flag: a duration, or a number of units as in Apache's tools.
func period(flag, text string, unit time.Duration) (time.Duration, error) {
	if n, err := strconv.ParseInt(text, 10, 32); err == nil {
		return max(0, time.Duration(n)*unit), nil
	}
	if text == "" {
		return 0, nil
	}
	d, err := human.ParseDuration(text)
	if err != nil || d < 0 {
		return 0, cli.Usagef("--%s %s: write a duration such as 90s or 15m", flag, text)
	}
	return d, nil
}
