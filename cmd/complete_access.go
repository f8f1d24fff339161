package cmd

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"kdrill/admin/access"
	"kdrill/admin/kclient"
)

// completeAccess adds completion to the flags of a command about access.
func (a *app) completeAccess(c *cobra.Command) *cobra.Command {
	fixed := func(names []string) func(context.Context) []string {
		return func(context.Context) []string { return names }
	}
	for flag, names := range map[string]func(context.Context) []string{
		"principal": a.principalNames, "allow-principal": a.principalNames, "deny-principal": a.principalNames,
		"topic": a.topicNames, "group": a.groupNames, "operation": fixed(access.Operations()), "mechanism": fixed(access.Mechanisms[1:]),
	} {
		if c.Flags().Lookup(flag) != nil {
			_ = c.RegisterFlagCompletionFunc(flag, completeWith(names)) // fails only for an unknown flag
		}
	}
	return c
}

// principalNames returns the principals of all access rules and the users that log in with SCRAM.
func (a *app) principalNames(ctx context.Context) (names []string) {
	_ = a.withClient(ctx, func(client *kclient.Client) error {
		rules, _ := access.List(ctx, client)
		for _, r := range rules {
			names = append(names, r.Principal)
		}
		users, _ := access.Accounts(ctx, client)
		for _, u := range users {
			names = append(names, "User:"+u.User)
		}
		return nil
	})
	slices.Sort(names)
	return slices.Compact(names)
}
