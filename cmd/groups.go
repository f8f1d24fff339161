package cmd

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/internal/human"
)

func newGroups(a *app) *cobra.Command {
	return &cobra.Command{
		Use:        "groups",
		SuggestFor: []string{"consumers", "lag", "offsets"},
		Short:      "List consumer groups with their lag",
		Args:       noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.withClient(cmd.Context(), func(client *kclient.Client) error {
				s, err := observe.Once(cmd.Context(), client, admin.Interest{Groups: true})
				if err != nil {
					return err
				}
				defer a.warn(s)
				if slices.Contains(s.Hidden, admin.HiddenGroups) && a.output != "json" {
					defer fmt.Fprintln(a.err, "kdrill: the list may be incomplete: it only has groups that you are allowed to describe")
				}
				return printTable(&a.streams, s.Groups, func(g admin.Group) []any {
					return []any{g.ID, g.Type, g.State, admin.NodeName(g.Coordinator), human.Count(g.MemberCount()), g.Behind()}
				}, "GROUP", "TYPE", "STATE", "COORDINATOR", ">MEMBERS", ">LAG")
			})
		},
	}
}
