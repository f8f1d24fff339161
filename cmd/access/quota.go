package access

import (
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/operate"
	"kdrill/admin/security/access"
	"kdrill/cmd/cli"
)

// quotaClient has the flags that name what a quota applies to, as in kafka-configs.
type quotaClient struct {
	access.Client
	users, clients, ips bool // the defaults
}

func (q *quotaClient) flags(c *cobra.Command) {
	c.Flags().StringVar(&q.User, "user", "", "name of a user, without \"User:\"")
	c.Flags().StringVar(&q.ClientID, "client", "", "client.id of an application; with --user, only for this user")
	c.Flags().StringVar(&q.IP, "ip", "", "IP address")
	c.Flags().BoolVar(&q.users, "user-defaults", false, "all users without a quota of their own")
	c.Flags().BoolVar(&q.clients, "client-defaults", false, "all client ids without a quota of their own")
	c.Flags().BoolVar(&q.ips, "ip-defaults", false, "all addresses without a quota of their own")
}

// read checks the flags.
func (q *quotaClient) read() (access.Client, error) {
	of := q.Client
	for _, part := range []struct {
		flag     string
		name     *string
		standard bool
	}{{"user", &of.User, q.users}, {"client", &of.ClientID, q.clients}, {"ip", &of.IP, q.ips}} {
		if part.standard && *part.name != "" {
			return of, cli.Usagef("--%s and --%s-defaults exclude each other", part.flag, part.flag)
		}
		if part.standard {
			*part.name = access.Default
		}
	}
	of.User = strings.TrimPrefix(of.User, "User:")
	return of, nil
}

func NewQuota(changer cli.Changer) *cobra.Command {
	c := &cobra.Command{
		Use:   "quota",
		Short: "Limit how much users, client ids and addresses may use",
		Args:  cli.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.AddCommand(newQuotaSet(changer), newQuotaDelete(changer))
	return c
}

func newQuotaSet(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var q quotaClient
	var set, remove []string
	c := &cobra.Command{
		Use:   "set",
		Short: "Change the quota of a user, a client id or an address",
		Long: "Change the quota of a user, a client id or an address. It applies to each broker.\n\n" +
			"Users and client ids have the limits producer_byte_rate, consumer_byte_rate, request_percentage and controller_mutation_rate. Addresses have\n" +
			"connection_creation_rate. The options are those of Apache's kafka-configs.",
		Example: "  kdrill quota set --user ann --add-config producer_byte_rate=1MB,consumer_byte_rate=2MB\n" +
			"  kdrill quota set --client-defaults --add-config request_percentage=50\n" +
			"  kdrill quota set --user ann --delete-config producer_byte_rate",
		Args: cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			of, err := q.read()
			if err != nil {
				return err
			}
			o := operate.AlterQuota{Of: of, Set: map[string]float64{}, Remove: remove}
			for _, text := range set {
				name, value, err := access.ParseLimit(text)
				if err != nil {
					return cli.Usage(err)
				}
				o.Set[name] = value
			}
			if err := o.Check(); err != nil {
				return cli.Usage(err)
			}
			return changer.Change(c, f, o)
		},
	}
	q.flags(c)
	c.Flags().StringSliceVar(&set, "add-config", nil, "limits to set, as NAME=VALUE,…, such as producer_byte_rate=1MB")
	c.Flags().StringSliceVar(&remove, "delete-config", nil, "names of limits to remove")
	return f.Define(c)
}

func newQuotaDelete(changer cli.Changer) *cobra.Command {
	var f cli.ChangeFlags
	var q quotaClient
	c := &cobra.Command{
		Use:     "delete",
		Short:   "Delete the quota of a user, a client id or an address",
		Example: "  kdrill quota delete --user ann",
		Args:    cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			of, err := q.read()
			if err != nil {
				return err
			}
			o := operate.AlterQuota{Of: of, All: true}
			if err := o.Check(); err != nil {
				return cli.Usage(err)
			}
			return changer.Change(c, f, o)
		},
	}
	q.flags(c)
	return f.IfExists(f.Define(c))
}
