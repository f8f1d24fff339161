package access

import (
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/security/access"
	"kdrill/cmd/cli"
	"kdrill/cmd/complete"
)

func NewACLs(a *cli.App) *cobra.Command {
	var f ruleFilter
	c := &cobra.Command{
		Use:   "acls",
		Short: "List access rules (ACLs): who may do what",
		Long: "List access rules (ACLs): who may do what.\n\n" +
			`To learn whether the rules allow something, use "kdrill acl check".`,
		Example: "  kdrill acls\n  kdrill acls --principal User:ann\n  kdrill acls --topic orders",
		Args:    ruleArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			filter, err := f.read()
			if err != nil {
				return err
			}
			return a.List(c, inspect.ACLs{Filter: filter})
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
	f.flags(c, access.Match)
	return complete.AccessFlags(a, c)
}

// ruleFilter has the flags that select access rules.
type ruleFilter struct{ access.Filter }

func (f *ruleFilter) flags(c *cobra.Command, pattern string) {
	c.Flags().StringArrayVar(&f.Principals, "principal", nil, "only rules for this principal, such as User:ann; may be repeated")
	c.Flags().StringArrayVar(&f.Hosts, "host", nil, "only rules for this host; may be repeated")
	c.Flags().StringArrayVar(&f.Operations, "operation", nil, "only rules for this operation, such as Read; may be repeated")
	targetFlags(c, &f.Targets)
	c.Flags().StringVar(&f.Pattern, "resource-pattern-type", pattern,
		"how a resource name selects rules: literal or prefixed (rules of that type with exactly this name), any (both types), match "+
			"(every rule that applies to the name)")
}

// read checks the flags.
func (f *ruleFilter) read() (filter access.Filter, err error) {
	filter = f.Filter
	if err := checkPattern(filter.Pattern, access.Literal, access.Prefixed, access.AnyPattern, access.Match); err != nil {
		return filter, err
	}
	if filter.Principals, err = each(filter.Principals, access.ParsePrincipal); err != nil {
		return filter, err
	}
	if filter.Operations, err = each(filter.Operations, access.ParseOperation); err != nil {
		return filter, err
	}
	return filter, nil
}

// targetFlags adds the flags that name resources.
func targetFlags(c *cobra.Command, t *access.Targets) {
	c.Flags().StringArrayVar(&t.Topics, "topic", nil, "name of a topic, '*' for all; may be repeated")
	c.Flags().StringArrayVar(&t.Groups, "group", nil, "name of a group, '*' for all; may be repeated")
	c.Flags().StringArrayVar(&t.TransactionalIDs, "transactional-id", nil, "a transactional id, '*' for all; may be repeated")
	c.Flags().StringArrayVar(&t.Tokens, "delegation-token", nil, "a delegation token, '*' for all; may be repeated")
	c.Flags().StringArrayVar(&t.Users, "user-principal", nil, "a user whose tokens others may create or describe; may be repeated")
	c.Flags().BoolVar(&t.Cluster, "kafka-cluster", false, "the cluster itself (the option --cluster of kafka-acls)")
}

// ruleArgs accepts no arguments. It explains --cluster if it was meant as in kafka-acls, where it has no value.
func ruleArgs(c *cobra.Command, args []string) error {
	if f := c.Flag("cluster"); f.Changed && strings.HasPrefix(f.Value.String(), "-") {
		return cli.Usagef("--cluster selects a local cluster: for rules about the cluster itself, write --kafka-cluster")
	}
	return cli.NoArgs(c, args)
}

func checkPattern(pattern string, allowed ...string) error {
	for _, p := range allowed {
		if p == pattern {
			return nil
		}
	}
	return cli.Usagef("--resource-pattern-type %s: must be %s", pattern, strings.Join(allowed, ", "))
}

// each parses values. The first wrong one is an error in the command line.
func each(texts []string, parse func(string) (string, error)) (values []string, err error) {
	for _, text := range texts {
		value, err := parse(text)
		if err != nil {
			return nil, cli.Usage(err)
		}
		values = append(values, value)
	}
	return values, nil
}
