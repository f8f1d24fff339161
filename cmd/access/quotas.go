package access

import (
	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/security/access"
	"kdrill/cmd/cli"
)

func NewQuotas(lister cli.Lister) *cobra.Command {
	var q quotaClient
	c := &cobra.Command{
		Use:   "quotas",
		Short: "List the quotas of users, client ids and addresses",
		Long: "List the quotas of users, client ids and addresses. They apply to each broker.\n\n" +
			"A limit in brackets, such as (1.0 MB/s), is inherited from another quota. " +
			"If another quota overrides a limit, the list shows both: first the overridden limit, then the one that applies.\n\n" +
			"With --user, --client or --ip, this shows the limits that apply to such a client, and which quota sets them.",
		Example: "  kdrill quotas\n  kdrill quotas --user ann --client billing",
		Args:    cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			of, err := q.read()
			if err != nil {
				return err
			}
			if of == (access.Client{}) {
				return lister.List(c, inspect.Quotas{})
			}
			if err := of.Check(""); err != nil {
				return cli.Usage(err)
			}
			return lister.List(c, inspect.QuotaOf{Client: of})
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
	q.flags(c)
	return c
}
