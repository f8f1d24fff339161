// Package access has the commands for ACLs, users and quotas.
package access

import (
	"github.com/spf13/cobra"

	"kdrill/admin/operate"
	"kdrill/admin/security/access"
	"kdrill/cmd/cli"
	"kdrill/cmd/complete"
)

func NewACL(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "acl",
		Short: "Add, delete or check access rules (ACLs)",
		Args:  cli.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.AddCommand(complete.AccessFlags(a, newACLAdd(a)), complete.AccessFlags(a, newACLDelete(a)), newACLCheck(a))
	return c
}

// ruleOptions has the flags that describe access rules, as in kafka-acls.
type ruleOptions struct{ access.Options }

func (o *ruleOptions) flags(c *cobra.Command) {
	c.Flags().StringArrayVar(&o.Allowed, "allow-principal", nil,
		"user that is allowed the operation, such as User:ann, or 'User:*' for everyone; may be repeated")
	c.Flags().StringArrayVar(&o.Denied, "deny-principal", nil,
		"user that is denied the operation, even if other rules allow it; may be repeated")
	c.Flags().StringArrayVar(&o.AllowHosts, "allow-host", nil,
		"client address from which the operation is allowed (default: any); may be repeated")
	c.Flags().StringArrayVar(&o.DenyHosts, "deny-host", nil,
		"client address from which the operation is denied (default: any); may be repeated")
	c.Flags().BoolVar(&o.Producer, "producer", false, "the operations that a producer needs: Write, Describe and Create for topics, Write and Describe for transactional ids")
	c.Flags().BoolVar(&o.Consumer, "consumer", false, "the operations that a consumer needs: Read and Describe for topics, Read for groups")
	c.Flags().BoolVar(&o.Idempotent, "idempotent", false, "with --producer: also IdempotentWrite for the cluster, which brokers before Kafka 2.8 require")
}

// read checks the flags.
func (o *ruleOptions) read() (options access.Options, err error) {
	options = o.Options
	if options.Allowed, err = each(options.Allowed, access.ParsePrincipal); err != nil {
		return options, err
	}
	if options.Denied, err = each(options.Denied, access.ParsePrincipal); err != nil {
		return options, err
	}
	if options.Operations, err = each(options.Operations, access.ParseOperation); err != nil {
		return options, err
	}
	if _, err = options.Rules(); err != nil {
		err = cli.Usage(err)
	}
	return options, err
}

func newACLAdd(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var o ruleOptions
	c := &cobra.Command{
		Use:   "add",
		Short: "Allow or deny something to users",
		Long: "Allow or deny something to users. The options are the same as in Apache's kafka-acls, except for --kafka-cluster.\n\n" +
			"In a terminal, kdrill first shows the new rules. A denial is stronger than any permission.",
		Example: "  kdrill acl add --allow-principal User:ann --operation Read --topic orders\n" +
			"  kdrill acl add --allow-principal User:billing --consumer --topic orders --group billing\n" +
			"  kdrill acl add --allow-principal User:shop --producer --topic shop- --resource-pattern-type prefixed",
		Args: ruleArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			options, err := o.read()
			if err != nil {
				return err
			}
			add := operate.AddACLs{Options: options}
			if err := add.Check(); err != nil {
				return cli.Usage(err)
			}
			return changer.Change(c, f, add)
		},
	}
	o.flags(c)
	c.Flags().StringArrayVar(&o.Operations, "operation", nil, "operation, such as Read, Write or AlterConfigs (default All); may be repeated")
	targetFlags(c, &o.Targets)
	c.Flags().StringVar(&o.Pattern, "resource-pattern-type", access.Literal, "literal, or prefixed for all names that begin with the given ones")
	return f.IfNotExists(f.Define(c))
}

func newACLDelete(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var o ruleOptions
	var by ruleFilter
	c := &cobra.Command{
		Use:   "delete",
		Short: "Delete access rules",
		Long: `Delete access rules.

With --allow-principal or --deny-principal, this deletes exactly the rules that "kdrill acl add" adds with the same options. Otherwise, it deletes all rules
that match --principal, --host, --operation and the named resources. In a terminal, kdrill first shows these rules.`,
		Example: "  kdrill acl delete --allow-principal User:ann --operation Read --topic orders\n" +
			"  kdrill acl delete --principal User:ann\n" +
			"  kdrill acl delete --topic orders --dry-run",
		Args: ruleArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			filter, err := by.read()
			if err != nil {
				return err
			}
			o.Targets, o.Operations = filter.Targets, filter.Operations
			described := false
			for _, flag := range []string{"allow-principal", "deny-principal", "allow-host", "deny-host", "producer", "consumer", "idempotent"} {
				described = described || c.Flags().Changed(flag)
			}
			switch {
			case !described && filter.Empty():
				return cli.Usagef("acl delete: name the rules with --principal, --topic, --group or another option")
			case !described:
				return changer.Change(c, f, operate.DeleteACLs{Matching: filter})
			case len(filter.Principals)+len(filter.Hosts) > 0:
				return cli.Usagef("--principal and --host select rules, " +
					"so they exclude --allow-principal and the other options that describe rules")
			}
			options, err := o.read()
			if err != nil {
				return err
			}
			return changer.Change(c, f, operate.DeleteACLs{Exactly: options})
		},
	}
	o.flags(c)
	by.flags(c, access.Literal)
	return f.IfExists(f.Define(c))
}
