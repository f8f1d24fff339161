// Package contexts has the command context, which gives clusters names.
package contexts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/contexts"
	"kdrill/admin/security"
	"kdrill/cluster/host/destination"
	"kdrill/cmd/cli"
	"kdrill/internal/bootstrap"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
	"kdrill/internal/userfile"
)

func NewContext(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "context",
		Short: "Give clusters names, and choose the default cluster for commands",
		Long: "Give clusters names, and choose the default cluster for commands.\n\n" +
			"Without a subcommand, it lists all clusters, local and others. Every command accepts a name from this list in --context or " +
			cli.ContextVariable + ".\n" +
			"In the console, press C to switch clusters.",
		Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return listContexts(cmd.Context(), a) },

		Annotations: cli.ActsOn(cli.NoCluster),
	}
	list := &cobra.Command{
		Use: "list", Short: "List all clusters, local and others", Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return listContexts(cmd.Context(), a) },
	}
	choose := &cobra.Command{
		Use:     "use CLUSTER",
		Short:   "Choose the default cluster for commands",
		Example: "  kdrill context use staging",
		Args:    cli.OneArg("name of a cluster"),
		RunE:    func(cmd *cobra.Command, args []string) error { return useContext(cmd.Context(), a, args[0]) },
	}
	var f cli.ChangeFlags
	remove := &cobra.Command{
		Use:     "remove CLUSTER",
		Short:   "Remove a cluster from the list; the cluster itself does not change",
		Example: "  kdrill context remove staging",
		Args:    cli.OneArg("name of a cluster"),
		RunE:    func(_ *cobra.Command, args []string) error { return removeContext(a, args[0], f.SkipsDone) },
	}
	c.AddCommand(newContextAdd(a), list, choose, f.IfExists(remove), newContextImport(a))
	return c
}

func newContextAdd(a *cli.App) *cobra.Command {
	var c contexts.Context
	var f cli.ChangeFlags
	readOnly := true
	add := &cobra.Command{
		Use:   "add NAME",
		Short: "Add a cluster to the list, or change its settings",
		Long: "Add a cluster to the list, or change its settings. " +
			"Add the flags that kdrill needs to connect to it, such as --bootstrap-server.\n" +
			"A new cluster is read-only for commands and the console. To allow changes, use --read-only=false.",
		Example: "  kdrill context add staging --bootstrap-server kafka1:9092,kafka2:9092 --read-only=false\n" +
			"  kdrill context add prod --bootstrap-server kafka:9093 --command-config client.properties --production",
		Args: cli.OneArg("name"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if c.Theme == "none" {
				c.Theme = ""
			}
			if err := cli.CheckTheme(c.Theme); err != nil {
				return cli.Usagef("--%w", err)
			}
			if file, err := cli.LoadContexts(); f.SkipsDone && err == nil && file.Contexts[args[0]] != nil {
				return a.Done("kept", args[0])
			}
			return addContext(cmd.Context(), a, args[0], func(to *contexts.Context) {
				given := cmd.Flags().Changed
				if given("read-only") {
					to.ReadOnly = &readOnly
				}
				if given("production") {
					to.Production = c.Production
				}
				if given("theme") {
					to.Theme = storedTheme(c.Theme)
				}
				to.Colour = cmp.Or(c.Colour, to.Colour)
			})
		},
	}
	flags := add.Flags()
	flags.BoolVar(&readOnly, "read-only", true, "disable changes and faults on this cluster")
	flags.BoolVar(&c.Production, "production", false, "show the cluster's name in red, and require typing that name before every change")
	flags.StringVar(&c.Theme, "theme", "", "theme of the console for this cluster: a name such as ember, or a file; none removes it")
	flags.StringVar(&c.Colour, "colour", "", "colour of the name in the console: "+strings.Join(contexts.Colours, ", "))
	a.AddFormat(flags)
	flags.StringVar(&a.Format.Topic, "topic", "",
		"topics to which --schema or --decoder applies: a name, or a pattern such as 'orders.*' (default: all)")
	return f.IfNotExists(add)
}

// addContext creates a context from the global flags, or changes the given parts of an existing one.
func addContext(ctx context.Context, a *cli.App, name string, change func(*contexts.Context)) error {
	if a.Context != "" || a.Given("cluster") {
		flag := "--cluster"
		if a.Context != "" {
			flag = "--context"
		}
		return cli.Usagef("context add %s: leave out %s, which names another cluster: --bootstrap-server describes the new one", name, flag)
	}
	if err := a.CheckBootstrap(); err != nil {
		return err
	}
	file, err := cli.LoadContexts()
	if err != nil {
		return err
	}
	result := "added"
	if file.Contexts[name] != nil {
		result = "changed"
	}
	if err := file.Update(func() error { return putContext(ctx, a, file, name, change) }); err != nil {
		return err
	}
	return a.Done(result, name)
}

func putContext(ctx context.Context, a *cli.App, file *contexts.File, name string, change func(*contexts.Context)) error {
	c, before := file.Contexts[name]
	if !before {
		if err := freeName(ctx, a, file, name); err != nil {
			return err
		}
		c = &contexts.Context{}
	}
	if err := keepConnection(&a.Connection, file, name, c); err != nil {
		return err
	}
	formats, err := a.GivenFormat(ctx)
	if err != nil {
		return err
	}
	for _, f := range formats {
		c.KeepFormat(f)
	}
	change(c)
	if err := c.Check(); err != nil {
		return cli.Usagef("context add %s: %w", name, err)
	}
	notice, err := destination.Store(ctx, name, c, a.Route, a.Targets)
	if err != nil {
		return cli.Usage(err)
	}
	a.PrintWarning(notice)
	file.Contexts[name] = c
	return nil
}

// keepConnection stores the given connection flags in a context.
func keepConnection(conn *cli.Connection, file *contexts.File, name string, c *contexts.Context) error {
	if err := conn.ReadTargets(); err != nil {
		return err
	}
	if err := cmp.Or(checkLoginStays(conn, name, c), cli.CheckServiceLogins(*conn, name, c)); err != nil {
		return err
	}
	c.Route, c.Tokens = conn.Route.Over(c.Route), conn.Tokens.Over(c.Tokens)
	if err := keepProperties(conn, c); err != nil {
		return cli.Usagef("--command-config: %w", err)
	}
	if err := security.CheckTLS(conn.TLSPrefix, c.PropertiesPath()); err != nil {
		return cli.Usage(err)
	}
	auth := conn.ZooKeeperAuth
	if path, ok := strings.CutPrefix(auth, "@"); ok {
		auth = "@" + userfile.Absolute(userfile.Expand(path))
	}
	c.ZooKeeperTLS = cmp.Or(userfile.Absolute(conn.ZooKeeperTLS), c.ZooKeeperTLS)
	c.Targets = cmp.Or(userfile.Absolute(conn.TargetsPath), c.Targets)
	c.ZooKeeper, c.ZooKeeperAuth = cmp.Or(conn.ZooKeeper, c.ZooKeeper), cmp.Or(auth, c.ZooKeeperAuth)
	if len(conn.Bootstrap) > 0 {
		c.Bootstrap = conn.Bootstrap
	}
	if err := keepURLs(conn, file, name, c); err != nil {
		return cli.Usagef("context add %s: %w", name, err)
	}
	if conn.Given("zookeeper-admin-port") {
		c.AdminPort = conn.AdminPort
	}
	if len(c.Bootstrap) == 0 && c.Properties != "" { // the file may have the addresses
		addresses, err := security.Brokers(c.PropertiesPath())
		if err != nil && c.ZooKeeper == "" && c.Route.PortForward == "" {
			return cli.Usagef("--command-config: %w", err)
		}
		c.Bootstrap = addresses
	}
	return nil
}

// checkLoginStays returns an error if a change of a context would send a login to other brokers than those that it was given for.
func checkLoginStays(conn *cli.Connection, name string, c *contexts.Context) error {
	brokers := c.Bootstrap
	if len(conn.Bootstrap) > 0 {
		brokers = conn.Bootstrap
	}
	if len(brokers) == 0 {
		return nil
	}
	inFile, err := cli.FileBrokers(conn)
	if err != nil {
		return err
	}
	if len(inFile) > 0 && !bootstrap.Overlap(inFile, brokers) {
		return cli.OtherBrokersError(conn, inFile, name)
	}

	isMoved := len(c.Bootstrap) > 0 && !bootstrap.Overlap(brokers, c.Bootstrap)
	if !isMoved || conn.CommandConfig != "" || c.Properties == "" {
		return nil
	}
	if settings, err := c.Tokens.Load(c.PropertiesPath()); err == nil && settings.Login == nil {
		return nil
	}
	return cli.Usagef("context add %s: its login is for %s: to send it to %s, add --command-config %s",
		name, c.Bootstrap[0], brokers[0], shell.Quote(c.PropertiesPath()))
}

// keepProperties stores the path of --command-config, and checks the file if it or the command for its token is new.
func keepProperties(conn *cli.Connection, c *contexts.Context) error {
	if conn.CommandConfig == "" && conn.Tokens.Token == "" {
		return nil
	}
	if err := contexts.CheckLasting(conn.CommandConfig); err != nil {
		return err
	}
	c.Properties = cmp.Or(userfile.Absolute(conn.CommandConfig), c.Properties)
	return c.CheckProperties()
}

// keepURLs sets the URLs of the schema registry, of Kafka Connect and of the metrics. It moves logins from the URLs to the client
// properties.
func keepURLs(conn *cli.Connection, file *contexts.File, name string, c *contexts.Context) error {
	var logins []contexts.Setting
	if conn.Registry != "" {
		logins = append(logins, c.SetRegistry(conn.Registry)...)
	}
	if conn.Connect != "" {
		logins = append(logins, c.SetConnect(conn.Connect)...)
	}
	if len(conn.Metrics) > 0 {
		if len(plain.Logins(strings.Join(conn.Metrics, ","))) > 1 {
			return errors.New("--metrics: use one login for all brokers")
		}
		logins = append(logins, c.SetMetrics(conn.Metrics)...)
	}
	if len(logins) == 0 {
		return nil
	}
	return file.Keep(name, c, logins)
}

// freeName returns an error if a new context cannot have this name.
func freeName(ctx context.Context, a *cli.App, file *contexts.File, name string) error {
	if err := contexts.CheckName(name); err != nil {
		return cli.Usage(err)
	}
	all, err := a.AllClusters(ctx, file)
	if err != nil {
		return err
	}
	if cli.HasCluster(all, name) {
		return cli.Usagef("there is already a cluster %s: choose another name", name)
	}
	return nil
}

func listContexts(ctx context.Context, a *cli.App) error {
	file, err := cli.LoadContexts()
	if err != nil {
		return err
	}
	all, err := a.AllClusters(ctx, file)
	if err != nil {
		return err
	}
	return cli.PrintFields(&a.Streams, tabular.Fields[cli.KnownCluster]{
		tabular.TextField(tabular.Value.Titled(""), func(k *cli.KnownCluster) string { return map[bool]string{true: ">"}[k.InUse] }),
		tabular.TextField(tabular.Name.Titled("name"), func(k *cli.KnownCluster) string { return k.Name }),
		tabular.TextField(tabular.Text.Titled("where"), (*cli.KnownCluster).Where),
		tabular.TextField(tabular.Text.Titled("access"), (*cli.KnownCluster).Access),
	}, all)
}

func useContext(ctx context.Context, a *cli.App, name string) error {
	file, err := cli.LoadContexts()
	if err != nil {
		return err
	}
	all, err := a.AllClusters(ctx, file)
	if err != nil {
		return err
	}
	if !cli.HasCluster(all, name) {
		return cli.Usagef("there is no cluster %s: %w", name, errNoSuchCluster)
	}
	if err := cli.UseCluster(file, name); err != nil {
		return err
	}
	for _, variable := range []string{cli.ContextVariable, cli.ClusterVariable} {
		if other := os.Getenv(variable); other != "" && other != name {
			fmt.Fprintf(a.Err, "kdrill: the environment variable %s=%s overrides this choice: unset it\n", variable, other)
		}
	}
	return a.Done("using", name)
}

func removeContext(a *cli.App, name string, ifExists bool) error {
	file, err := cli.LoadContexts()
	if err != nil {
		return err
	}
	if ifExists && !cli.IsKnownCluster(file, name) {
		return a.Done("already removed", name)
	}
	if file.Contexts[name] == nil {
		return shell.Advise(cli.Usagef("there is no context %s", name), "to remove a local cluster, use", cli.PurgeCommand(name))
	}
	if err := file.Remove(name); err != nil {
		return err
	}
	cli.ForgetLayouts(name)
	return a.Done("removed", name)
}

func newContextImport(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "import [FILE]…",
		Short: "Import clusters from kaf, rpk or a client.properties file",
		Long: "Import clusters from kaf, rpk or a client.properties file of Apache's tools. " +
			"Without FILE, it reads the usual configuration files of kaf and rpk.\n" +
			"Imported clusters are read-only. To allow changes, use \"kdrill context add NAME --read-only=false\".",
		Example: "  kdrill context import\n  kdrill context import client.properties",
		RunE: func(cmd *cobra.Command, files []string) error {
			if len(files) == 0 {
				files = usualFiles()
			}
			if len(files) == 0 {
				return cli.Usagef("there is no configuration of kaf or rpk in the usual places: name a file")
			}
			refused := 0
			for _, path := range files {
				n, err := importContexts(cmd.Context(), a, path)
				if err != nil {
					return err
				}
				refused += n
			}
			if refused > 0 {
				return fmt.Errorf("context import: %s could not be imported", human.Plural(refused, "cluster"))
			}
			return nil
		},
	}
}

// usualFiles returns the existing configuration files of kaf and rpk.
func usualFiles() (files []string) {
	home, _ := os.UserHomeDir()
	config, _ := os.UserConfigDir()
	for _, path := range []string{filepath.Join(home, ".kaf", "config"), filepath.Join(config, "rpk", "rpk.yaml")} {
		if _, err := os.Lstat(path); !errors.Is(err, os.ErrNotExist) { // the import reports why it cannot be read
			files = append(files, path)
		}
	}
	return files
}

// importContexts adds the clusters of a file, and counts the refused ones. If a name is in use for other brokers, it gets a number.
func importContexts(ctx context.Context, a *cli.App, path string) (refused int, err error) {
	found, err := contexts.Import(path)
	if err != nil {
		return 0, cli.Usage(err)
	}
	file, err := cli.LoadContexts()
	if err != nil {
		return 0, err
	}
	var added []string
	err = file.Update(func() (err error) {
		added, refused, err = takeContexts(ctx, a, file, path, found)
		return err
	})
	if err != nil {
		return 0, err
	}
	for _, name := range added {
		if err := a.Done("added", name); err != nil {
			return 0, err
		}
	}
	return refused, nil
}

// takeContexts adds the clusters that were found at path, and returns their names.
func takeContexts(
	ctx context.Context, a *cli.App, file *contexts.File, path string, found []contexts.Found,
) (added []string, refused int, err error) {
	all, err := a.AllClusters(ctx, file)
	if err != nil {
		return nil, 0, err
	}
	taken := map[string][]string{}
	for _, k := range all {
		taken[k.Name] = k.Bootstrap
	}
	for _, f := range found {
		name := contexts.Name(f.Title)
		if file.Contexts[name] != nil && slices.Equal(taken[name], f.Bootstrap) {
			fmt.Fprintf(a.Err, "kdrill: skipped in %s: cluster %s already exists with the same brokers\n", path, name)
			continue
		}
		name = contexts.Free(name, func(name string) bool { _, is := taken[name]; return is })
		if err := file.Take(name, f); err != nil {
			fmt.Fprintf(a.Err, "kdrill: skipped in %s: %v\n", path, err)
			refused++
			continue
		}
		if name != f.Title {
			fmt.Fprintf(a.Err, "kdrill: %s was imported as %s\n", shell.Quote(f.Title), name)
		}
		for _, lost := range f.Lost {
			fmt.Fprintf(a.Err, "kdrill: %s: %s\n", name, lost)
		}
		taken[name] = f.Bootstrap
		added = append(added, name)
	}
	return added, refused, nil
}

var errNoSuchCluster = errors.New("kdrill context list shows all clusters, kdrill context add names a new one")

// storedTheme returns a name or a path that works in every folder.
func storedTheme(name string) string {
	if _, err := os.Stat(name); err != nil || slices.Contains(cli.ThemeCatalog().Names(), name) {
		return name
	}
	return userfile.Absolute(name)
}
