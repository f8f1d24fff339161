package cmd

import (
	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
)

func newSchemas(a *app) *cobra.Command {
	var page inspect.Subjects
	c := &cobra.Command{
		Use:   "schemas",
		Short: "List the subjects of the schema registry",
		Long:  "List the subjects of the schema registry, with their latest versions. Name the registry with --registry.",
		Args:  noArgs,
		RunE:  func(c *cobra.Command, _ []string) error { return a.list(c, page) },
	}
	c.Flags().BoolVar(&page.Deleted, "deleted", false, "also list deleted subjects that can be restored")
	return c
}
