// Package proxy has the commands proxy and fail, which observe applications and cause faults for them.
package proxy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/apps"
	"kdrill/cluster"
	"kdrill/cmd/cli"
	"kdrill/internal/certs"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/sameuser"
	"kdrill/internal/tabular"
	"kdrill/internal/userfile"
	"kdrill/node/proxy"
)

// proxyFlags describe a new proxy.
type proxyFlags struct {
	port              int
	listen, advertise string
	yes               bool
	allUsers          bool
	usersChosen       bool // --all-users was given, maybe as false
	tls               bool
	tlsCert, tlsKey   string
}

func NewProxy(a *cli.App) *cobra.Command {
	var f proxyFlags
	c := &cobra.Command{
		Use:   "proxy",
		Short: "Start a proxy for your applications, to see the errors and waits of each when a broker fails",
		Long: `Start a proxy between your applications and the cluster, and print its address. Use the address as the bootstrap server of your
applications. They need no other change.

  kdrill proxy            # prints 127.0.0.1:9040, for example
  kdrill kill broker-1
  kdrill proxy clients    # shows how long each application waited
  kdrill proxy waits      # explains why

The proxy changes nothing on the cluster, so it also works on read-only clusters. It runs until "kdrill stop proxy-1" or "kdrill down".

If the brokers require TLS, the proxy uses the certificates of --command-config. Applications connect to the proxy without TLS, or with TLS after
"kdrill proxy --tls", and log in as usual.

Only you and root can use the proxy's HTTP API. If the proxy uses a client certificate or a tunnel, it also accepts only applications
that you or root run. --all-users opens the proxy to the other users of this computer.`,
		Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.usersChosen = cmd.Flags().Changed("all-users")
			return startProxy(cmd.Context(), a, f)
		},

		Annotations: cli.ActsOn(cli.Processes),
	}
	flags := c.Flags()
	flags.IntVar(&f.port, "port", 0, "port for applications (default 9040, or another free one); the ports for brokers follow it")
	flags.StringVar(&f.listen, "listen", "", "address of this machine, such as 172.17.0.1, on which the proxy also accepts connections from containers and other machines")
	flags.StringVar(&f.advertise, "advertise", "", "host name that containers and other machines use for this machine, such as host.docker.internal (default: the address of --listen)")
	flags.BoolVar(&f.tls, "tls", false, "also accept TLS from applications, with a certificate that kdrill creates")
	flags.StringVar(&f.tlsCert, "tls-cert", "", "PEM file with your own certificate for --tls, and the certificates of its authorities")
	flags.StringVar(&f.tlsKey, "tls-key", "", "PEM file with the private key of --tls-cert (default: the same file)")
	flags.BoolVar(&f.allUsers, "all-users", false, "let the other users of this computer cause faults, read reports, and reach the cluster with your client certificate")
	flags.BoolVarP(&f.yes, "yes", "y", false, "do not ask for confirmation of --listen")
	c.AddCommand(&cobra.Command{
		Use:     "clients [CLIENT]",
		Short:   "List the applications that use the proxy, with their topics, errors and longest wait",
		Example: "  kdrill proxy clients\n  kdrill proxy clients billing",
		Args:    cobra.MaximumNArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return proxyClients(cmd.Context(), a, args) },
	})
	c.AddCommand(newWaits(a))
	return c
}

// settings returns the properties of the proxy that the flags describe, nil for the default ones.
func (f proxyFlags) settings() (map[string]string, error) {
	if f.port < 0 || f.port > 65535 {
		return nil, fmt.Errorf("--port %d: must be 1 to 65535", f.port)
	}
	if err := cluster.CheckOutside(f.listen, f.advertise); err != nil {
		return nil, fmt.Errorf("--%w", err)
	}
	all := map[string]string{}
	if f.allUsers {
		all["all.users"] = "true"
	}
	if err := f.secure(all); err != nil {
		return nil, err
	}
	for name, value := range map[string]string{"outside.listen": f.listen, "outside.advertise": f.advertise} {
		if value != "" {
			all[name] = value
		}
	}
	return all, nil
}

// secure adds the properties for TLS.
func (f proxyFlags) secure(all map[string]string) error {
	if f.tlsCert == "" {
		if f.tlsKey != "" {
			return errors.New("--tls-key needs --tls-cert with the certificate")
		}
		if f.tls {
			all["tls"] = "true"
		}
		return nil
	}
	chain, err := userfile.Read(f.tlsCert)
	if err != nil {
		return fmt.Errorf("--tls-cert: %w", err)
	}
	key := cmp.Or(f.tlsKey, f.tlsCert)
	secret, err := userfile.Read(key)
	if err != nil {
		return fmt.Errorf("--tls-key: %w", err)
	}
	if _, err := certs.FromPEM(chain, secret, ""); err != nil {
		return fmt.Errorf("--tls-cert %s: %w", f.tlsCert, err)
	}
	if all["tls.certificate"], err = filepath.Abs(f.tlsCert); err == nil {
		all["tls.key"], err = filepath.Abs(key)
	}
	return err
}

// askProxyListen asks for confirmation of --listen. Without a terminal, it requires --yes.
func askProxyListen(ctx context.Context, w *cli.Streams, f proxyFlags) error {
	if f.listen != "" && !f.yes && !w.Asks(f.yes) {
		return cli.Usagef("--listen %s lets other machines use the cluster through the proxy: add --yes to confirm", f.listen)
	}
	if f.listen == "" {
		return nil
	}
	return w.Confirm(ctx, f.yes, fmt.Sprintf("Every program that reaches %s can use the cluster through the proxy, "+
		"like your programs on this machine, and with your client certificate if you have one. Continue?", f.listen))
}

func startProxy(ctx context.Context, a *cli.App, f proxyFlags) error {
	settings, err := f.settings()
	if err != nil {
		return cli.Usage(err)
	}
	cli.NameCluster(a)
	if err := askProxyListen(ctx, &a.Streams, f); err != nil {
		return err
	}
	c, err := a.Supervisor(ctx)
	if err != nil {
		return err
	}
	var n cluster.NodeStatus
	if f.port == 0 && len(settings) == 0 && !f.usersChosen {
		n, err = c.OpenProxy(ctx, "command line")
	} else {
		n, err = c.ConfigureProxy(ctx, f.port, settings, "command line")
	}
	if err != nil {
		return a.Advise(err)
	}
	spec, err := c.Spec()
	if err != nil {
		return err
	}
	warnOfUsers(&a.Streams, &spec, n.Name)
	outside, authority := spec.OutsideOfProxy(n.Name), ""
	if spec.Settings[n.Name]["tls"] != "" {
		authority = filepath.Join(filepath.Dir(n.Log), proxy.AuthorityFile)
	}
	if a.Output == "json" {
		return a.PrintJSON(struct {
			Node      string `json:"node"`
			Bootstrap string `json:"bootstrap_servers"`
			Outside   string `json:"outside,omitempty"`
			Authority string `json:"ca,omitempty"`
		}{n.Name, n.Address, outside, authority})
	}
	fmt.Fprintf(a.Out, "applications reach the cluster at %s: use it as their bootstrap server\n", n.Address)
	if outside != "" {
		fmt.Fprintf(a.Out, "containers and other machines use %s\n", outside)
	}
	if authority != "" {
		fmt.Fprintf(a.Out, "with TLS, they must trust %s:\n  Java        ssl.truststore.type=PEM  ssl.truststore.location=%[1]s\n"+
			"  librdkafka  ssl.ca.location=%[1]s\n", authority)
	}
	_, err = fmt.Fprintf(a.Out, "%s shows them, %s ends the proxy\n", a.Command("kdrill proxy clients"), a.Command("kdrill stop", n.Name))
	return err
}

// warnOfUsers reports what others can do with a proxy.
func warnOfUsers(w *cli.Streams, spec *cluster.Spec, name string) {
	can := "cause faults and read reports"
	with := ""
	if s, err := spec.Attached.Security(); err == nil && s.HasCertificate() {
		with = "with your client certificate"
	} else if spec.Attached != nil && spec.Attached.Route.Tunnels() {
		with = "through your tunnel"
	}
	if with != "" {
		can = "cause faults, read reports, and use the cluster " + with
		if outside := spec.OutsideOfProxy(name); outside != "" {
			fmt.Fprintf(w.Err, "kdrill: every program that reaches %s uses the cluster %s\n", outside, with)
		}
	}
	switch {
	case spec.Settings[name]["all.users"] != "":
		fmt.Fprintf(w.Err, "kdrill: all users of this computer can %s (--all-users)\n", can)
	case !sameuser.Supported():
		fmt.Fprintf(w.Err, "kdrill: all users of this computer can %s: this system does not report the user of a connection\n", can)
	}
}

func proxyClients(ctx context.Context, a *cli.App, clients []string) error {
	p, err := a.ServingProxy(ctx)
	if err != nil {
		return err
	}
	report, err := p.Clients(ctx)
	if err != nil {
		return err
	}
	if report.Clients, err = chooseClients(report, clients); err != nil {
		return err
	}
	if a.Output == "json" {
		defer printOmitted(&a.Streams, report)
		for _, client := range report.Clients {
			if err := a.PrintJSON(client); err != nil {
				return err
			}
		}
		return nil
	}
	if len(report.Clients) == 0 {
		fmt.Fprintf(a.Out, "no application has used the proxy yet: use %s as bootstrap server\n", p.Address)
	}
	PrintClients(&a.Streams, report, cli.ColumnsOf(a.Out))
	return nil
}

// PrintClients prints a row for each client, within a width unless that is 0, and what the proxy has not seen.
func PrintClients(w *cli.Streams, report apps.Report, width int) {
	list := func(title string, priority int) tabular.Column {
		return tabular.Column{Title: title, Kind: tabular.Text, Max: 20, Priority: priority}
	}
	table := document.NewTable(
		tabular.Name.Titled("client"), tabular.Value.Titled("software").Optional(4), tabular.Value.Titled("process").Optional(5),
		tabular.Value.Titled("user").Optional(6), list("group", 3), list("writes", 1), list("reads", 2), list("errors", 0),
		list("longest wait", 0), list("now", 0),
	)
	for _, client := range report.Clients {
		table.Add(client.Client, cli.OrDash(client.Software), cli.OrDash(client.Process.String()), cli.OrDash(client.User),
			listed(client.Groups), listed(client.Writes), listed(client.Reads),
			errorsOf(client), longest(client), nowOf(client))
	}
	if len(report.Clients) > 0 {
		cli.PrintTableWithin(w.Out, table, width)
	}
	for _, client := range report.Clients {
		if client.Unread > 0 {
			fmt.Fprintf(w.Out, "%s of %s could not be read, and only passed through the proxy\n",
				human.Plural(int(client.Unread), "request"), client.Name())
		}
	}
	printDirect(w, report)
	printOmitted(w, report)
}

func printOmitted(w *cli.Streams, r apps.Report) {
	if omitted := r.Omitted(); omitted != "" {
		fmt.Fprintf(w.Err, "kdrill: %s\n", omitted)
	}
}

// printDirect names the programs that the proxy cannot see, because they are connected to the brokers.
func printDirect(w *cli.Streams, r apps.Report) {
	var all []string
	for _, p := range r.Direct {
		all = append(all, p.String())
	}
	if len(all) > 0 {
		fmt.Fprintf(w.Out, "connected to brokers directly, and not observed: %s\n", strings.Join(all, ", "))
	}
}

// listed returns names for a column.
func listed(names []string) string { return cli.OrDash(apps.Some(names)) }

func errorsOf(c apps.Client) string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(c.Errors)) {
		all = append(all, fmt.Sprintf("%d %s", c.Errors[name], name))
	}
	return listed(all)
}

// longest describes the longest wait that is over.
func longest(c apps.Client) string {
	if s, found := c.Longest(); found {
		return s.String()
	}
	return "-"
}

func nowOf(c apps.Client) string {
	switch {
	case c.Connections == 0:
		return "ended"
	case len(c.Waits) == 0:
		return "ok"
	}
	return "waits " + c.Waits[0].String()
}
