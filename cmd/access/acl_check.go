package access

import (
	"fmt"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/admin/security/access"
	"kdrill/cmd/cli"
	"kdrill/cmd/complete"
)

func newACLCheck(a *cli.App) *cobra.Command {
	var principal, host string
	var operations []string
	var t access.Targets
	c := &cobra.Command{
		Use:   "check",
		Short: "Say whether a user may do something, and which rule decides",
		Long: `Say whether a user may do something, and which rule decides.

Without --operation, this checks all operations. Without a resource, it lists everything that the rules allow or deny to the user.

The answer follows the rules of Apache's authorizers: a denial is stronger than any permission, and Read, Write, Delete and Alter
include Describe. Super users may do everything, but Kafka does not show who they are, so a "no" does not hold for them. With one
--operation and one resource, the exit status is 1 unless the answer is yes.`,
		Example: "  kdrill acl check --principal User:ann --operation Read --topic orders\n  kdrill acl check --principal User:ann",
		Args:    ruleArgs,
	}
	c.Flags().StringVar(&principal, "principal", "", "the user, such as User:ann")
	c.Flags().StringArrayVar(&operations, "operation", nil, "operation, such as Read; may be repeated")
	c.Flags().StringVar(&host, "host", "", "address of the client (default: an address that no rule names)")
	targetFlags(c, &t)
	c.RunE = func(c *cobra.Command, _ []string) (err error) {
		if principal == "" {
			return cli.Usagef("acl check: name the user with --principal User:ann")
		}
		if principal, err = access.ParsePrincipal(principal); err != nil {
			return cli.Usage(err)
		}
		if err := access.CheckPrincipal(principal); err != nil {
			return cli.Usage(err)
		}
		if operations, err = each(operations, access.ParseOperation); err != nil {
			return err
		}
		questions, err := t.Questions(principal, host, operations)
		if err != nil {
			return cli.Usage(err)
		}
		switch len(questions) {
		case 0:
			return a.List(c, inspect.Access{Principal: principal})
		case 1:
			return mayDo(a, c, questions[0])
		}
		return a.List(c, inspect.Verdicts{Questions: questions})
	}
	return complete.AccessFlags(a, c)
}

// mayDo answers a single question.
func mayDo(a *cli.App, c *cobra.Command, q access.Question) error {
	return a.WithClient(c.Context(), func(client *kclient.Client) error {
		rules, err := client.AccessRules(c.Context())
		if err != nil {
			return err
		}
		verdict := rules.Decide(q)
		if a.Output == "json" {
			err = a.PrintJSON(inspect.Answered{Question: q, Verdict: verdict})
		} else {
			_, err = fmt.Fprintln(a.Out, verdict.Sentence())
		}
		if err == nil && verdict.Answer != access.Yes {
			return cli.CommandStatus(cli.ExitFailed)
		}
		return err
	})
}
