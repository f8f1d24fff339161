package local

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/engine/apache"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
)

func NewEngine(w *cli.Streams) *cobra.Command {
	engine := &cobra.Command{
		Use:   "engine",
		Short: "Manage the versions of Apache Kafka that local clusters can run",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return cli.Usagef("engine: the subcommand is missing: use kdrill engine add, list, check or remove")
		},

		Annotations: cli.ActsOn(cli.NoCluster),
	}
	var sha512 string
	var f cli.ChangeFlags
	add := &cobra.Command{
		Use:   "add FOLDER|ARCHIVE",
		Short: "Add a version of Apache Kafka from an archive or a folder",
		Long: "Add a version of Apache Kafka from a downloaded archive, its unpacked folder, or a folder of jars.\n\n" +
			"To see the in-flight records of share groups, put jmx_prometheus_javaagent-*.jar into the folder with Kafka's jars. Brokers then serve\n" +
			"Prometheus metrics on ports from 7071, and kdrill reads them.",
		Example: "  kdrill engine add kafka_2.13-3.9.1.tgz",
		Args:    exactly(1, "engine add: name one archive or folder, such as kdrill engine add kafka_2.13-3.9.1.tgz"),
		RunE: func(c *cobra.Command, args []string) error {
			return withEngines(func(engines apache.Store) error {
				return addEngine(c.Context(), w, engines, args[0], sha512, f.SkipsDone)
			})
		},
	}
	add.Flags().StringVar(&sha512, "sha512", "", "expected SHA-512 checksum of the archive: its digits, or the path of the .sha512 file")
	list := &cobra.Command{
		Use:   "list",
		Short: "List the versions of Kafka that local clusters can run",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return withEngines(func(engines apache.Store) error { return listEngines(w, engines) })
		},
	}
	check := &cobra.Command{
		Use:     "check [ENGINE]",
		Short:   "Check whether an engine (default: all engines) can start on this machine, and list missing parts",
		Example: "  kdrill engine check apache-3.9.1",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			return withEngines(func(engines apache.Store) error { return checkEngines(c.Context(), w, engines, args) })
		},
	}
	remove := &cobra.Command{
		Use:     "remove ENGINE",
		Short:   "Remove a version of Apache Kafka and the files that kdrill unpacked for it",
		Example: "  kdrill engine remove apache-3.9.1",
		Args:    exactly(1, "engine remove: name one engine; kdrill engine list shows them"),
		RunE: func(_ *cobra.Command, args []string) error {
			return withEngines(func(engines apache.Store) error { return removeEngine(w, engines, args[0], f.SkipsDone) })
		},
	}
	engine.AddCommand(f.IfNotExists(add), list, check, f.IfExists(remove))
	return engine
}

func exactly(n int, advice string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) != n {
			return cli.Usagef("%s", advice)
		}
		return nil
	}
}

func withEngines(do func(apache.Store) error) error {
	stateDir, err := cluster.StateDir()
	if err != nil {
		return err
	}
	return do(cluster.Engines(stateDir))
}

func addEngine(ctx context.Context, w *cli.Streams, engines apache.Store, source, sha512 string, ifNotExists bool) error {
	d, err := engines.Add(source, sha512)
	if ifNotExists && errors.Is(err, apache.ErrExists) {
		if w.Output == "json" {
			return w.PrintJSON(d)
		}
		_, err = fmt.Fprintf(w.Out, "kept the existing engine %s, in %s\n", d.Name, d.Folder)
		return err
	}
	if err != nil {
		return err
	}
	if w.Output == "json" {
		err = w.PrintJSON(d)
	} else {
		_, err = fmt.Fprintf(w.Out, "%s added from %s: %s mode; start it with kdrill up --engine %s\n",
			d.Name, source, strings.Join(d.Modes(), " or "), d.Name)
	}
	if err != nil {
		return err
	}
	missing := lacks(ctx, d)
	for _, line := range missing {
		fmt.Fprintf(w.Err, "%s: %s\n", d.Name, line)
	}
	if len(missing) > 0 {
		return nil
	}
	return quicken(ctx, w, d)
}

// quicken runs a broker once to create a class cache, which makes later brokers start faster.
func quicken(ctx context.Context, w *cli.Streams, d apache.Distribution) error {
	java, err := apache.JavaPath()
	if err != nil || d.ClassArchive(java) != "" || d.Supports(apache.KRaftMode) != nil {
		return err
	}
	fmt.Fprintf(w.Err, "%s: preparing a cache so that brokers start faster\n", d.Name)
	limited, cancel := context.WithTimeout(ctx, quickenFor)
	defer cancel()
	if err := d.CreateClassArchive(limited, java); err != nil && ctx.Err() == nil {
		fmt.Fprintf(w.Err, "%s: no cache, so brokers will start more slowly: %v\n", d.Name, err)
	}
	return nil
}

// quickenFor limits the run that creates the class cache.
const quickenFor = 2 * time.Minute

func listEngines(w *cli.Streams, engines apache.Store) error {
	names, err := engines.Names()
	if err != nil {
		return err
	}
	rows := []cli.Row{cli.NewRow(nil, cluster.Embedded, "3.9", "3.9", apache.ZooKeeperMode+","+apache.KRaftMode, "this program")}
	for _, name := range names {
		d, err := engines.Get(name)
		if err != nil {
			fmt.Fprintln(w.Err, err)
			if w.Output != "json" {
				continue
			}
		}
		zookeeper := d.ZooKeeper
		if zookeeper == "" {
			zookeeper = "-"
		}
		rows = append(rows, cli.NewRow(d, d.Name, d.Version, zookeeper, strings.Join(d.Modes(), ","), d.Folder))
	}
	return cli.PrintLines(w, rows,
		tabular.Name.Titled("name"), tabular.Value.Titled("kafka"), tabular.Value.Titled("zookeeper"),
		tabular.Value.Titled("modes"), tabular.Value.Titled("folder").Optional(1),
	)
}

// engineReport is the JSON output of engine check.
type engineReport struct {
	apache.Distribution
	Modes []string `json:"modes"`
	Lacks []string `json:"lacks"` // one sentence each; empty if it can be started
}

func checkEngines(ctx context.Context, w *cli.Streams, engines apache.Store, names []string) error {
	if len(names) == 0 {
		var err error
		if names, err = engines.Names(); err != nil {
			return err
		}
	}
	if len(names) == 0 {
		_, err := engines.Newest(apache.KRaftMode)
		return err
	}
	unfit := 0
	for _, name := range names {
		r := engineReport{Lacks: []string{}}
		var err error
		if r.Distribution, err = engines.Get(name); err != nil {
			r.Lacks = append(r.Lacks, err.Error())
		} else {
			r.Modes, r.Lacks = r.Distribution.Modes(), append(r.Lacks, lacks(ctx, r.Distribution)...)
		}
		if len(r.Lacks) > 0 {
			unfit++
		}
		if err := reportEngine(ctx, w, name, r); err != nil {
			return err
		}
	}
	if unfit > 0 {
		return fmt.Errorf("%s cannot be started yet", human.Plural(unfit, "engine"))
	}
	return nil
}

func reportEngine(ctx context.Context, w *cli.Streams, name string, r engineReport) error {
	if w.Output == "json" {
		return w.PrintJSON(r)
	}
	if r.Version != "" {
		fmt.Fprintf(w.Out, "%s: Kafka %s, ZooKeeper %s, in %s; %s mode\n",
			name, r.Version, dash(r.ZooKeeper), r.Folder, strings.Join(r.Modes, " or "))
	}
	if java, err := apache.FindJava(ctx); err == nil && r.Version != "" {
		fmt.Fprintf(w.Out, "%s: Java %s (%s)\n", name, java.Version, java.Path)
	}
	for _, line := range r.Lacks {
		fmt.Fprintf(w.Out, "%s: %s\n", name, line)
	}
	if len(r.Lacks) == 0 {
		fmt.Fprintf(w.Out, "%s: can be started\n", name)
	}
	return nil
}

func dash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

// lacks returns the reasons why a distribution cannot start on this machine, one sentence each.
func lacks(ctx context.Context, d apache.Distribution) (sentences []string) {
	java, err := apache.FindJava(ctx)
	if err == nil {
		err = java.Runs(d)
	}
	if err != nil {
		sentences = append(sentences, err.Error())
	}
	if d.Logging == "" {
		sentences = append(sentences, fmt.Sprintf("%s has neither reload4j nor log4j-core, so its nodes would not log anything: add slf4j-reload4j and reload4j", d.Libs))
	}
	return sentences
}

func removeEngine(w *cli.Streams, engines apache.Store, name string, ifExists bool) error {
	stateDir, err := cluster.StateDir()
	if err != nil {
		return err
	}
	if users := control.EngineUsers(stateDir, name); len(users) > 0 {
		err := fmt.Errorf("%s is in use by cluster %s", name, strings.Join(users, ", "))
		return shell.Advise(err, "first run", cli.PurgeCommand(users[0]))
	}
	if d, err := engines.Get(name); err == nil {
		if java, err := apache.JavaPath(); err == nil {
			_ = os.Remove(d.ClassArchive(java))
		}
	}
	if err := engines.Remove(name); ifExists && errors.Is(err, apache.ErrNoEngine) {
		name += " was already"
	} else if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w.Out, "%s removed\n", name)
	return err
}
