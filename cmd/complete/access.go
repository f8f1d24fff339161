package complete

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"kdrill/admin/kclient"
	"kdrill/admin/security/access"
	"kdrill/cmd/cli"
)

// AccessFlags adds completion to the flags of a command about access.
func AccessFlags(a *cli.App, c *cobra.Command) *cobra.Command {
	for flag, names := range map[string]nameSource{
		"principal": principalNames, "allow-principal": principalNames, "deny-principal": principalNames,
		"topic": topicNames, "group": groupNames,
		"operation": fixedNames(access.Operations()...), "mechanism": fixedNames(access.Mechanisms[1:]...),
	} {
		if c.Flags().Lookup(flag) != nil {
			_ = c.RegisterFlagCompletionFunc(flag, completeWith(a, names)) // fails only for an unknown flag
		}
	}
	return c
}

// principalNames returns the principals of all access rules and the users that log in with SCRAM.
func principalNames(ctx context.Context, a *cli.App) (names []string) {
	_ = a.WithClient(ctx, func(client *kclient.Client) error {
		rules, _ := client.ACLs(ctx)
		for _, r := range rules {
			names = append(names, r.Principal)
		}
		users, _ := client.Accounts(ctx)
		for _, u := range users {
			names = append(names, "User:"+u.User)
		}
		return nil
	})
	slices.Sort(names)
	return slices.Compact(names)
}
