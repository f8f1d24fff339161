package cmd

import (
	"github.com/spf13/cobra"

	"kdrill/admin/access"
	"kdrill/admin/inspect"
)

func newQuotas(a *app) *cobra.Command {
	var q quotaClient
	c := &cobra.Command{
		Use:   "quotas",
		Short: "List the quotas of users, client ids and addresses",
		Long: "List the quotas of users, client ids and addresses. They apply to each broker.\n\n" +
			"With --user, --client or --ip, this shows the limits that apply to such a client, and which quota sets them.",
		Example: "  kdrill quotas\n  kdrill quotas --user ann --client billing",
		Args:    noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			of, err := q.read()
			if err != nil {
				return err
			}
			if of == (access.Client{}) {
				return a.list(c, inspect.Quotas{})
			}
			if err := of.Check(""); err != nil {
				return usageError{err}
			}
			return a.list(c, inspect.QuotaOf{Client: of})
		},
	}
	q.flags(c)
	return c
}
