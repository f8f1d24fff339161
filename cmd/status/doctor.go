package status

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"kdrill/admin/doctor"
	"kdrill/cmd/cli"
	"kdrill/internal/route"
)

func NewDoctor(a *cli.App) *cobra.Command {
	var write bool
	c := &cobra.Command{
		Use:   "doctor [FILE]…",
		Short: "Find out why a cluster is unreachable or unusable, and how to fix it",
		Long: "Find out why a cluster is unreachable or unusable, and how to fix it. The command checks host names, connections, TLS, login and the addresses that\n" +
			"brokers advertise to clients, and the login to a known schema registry. With --write, it also writes and reads a record.\n\n" +
			"FILE is the server.properties or zoo.cfg file of a node. The command checks each FILE, and compares them with each other.\n\n" +
			"The exit status is 1 if something is wrong.",
		Example: "  kdrill doctor --bootstrap-server kafka1:9092,kafka2:9092 --write\n  kdrill doctor kafka1/server.properties kafka2/server.properties kafka1/zoo.cfg",
		RunE:    func(cmd *cobra.Command, files []string) error { return runDoctor(cmd.Context(), a, files, write) },

		Annotations: cli.ActsOn(cli.Brokers),
	}
	c.Flags().BoolVar(&write, "write", false, "also create a temporary topic, write and read a record there, and delete the topic (in a terminal, kdrill first asks for confirmation)")
	return c
}

var errIll = errors.New("something is wrong: follow the lines that begin with \"do\", from top to bottom")

func runDoctor(ctx context.Context, a *cli.App, files []string, write bool) error {
	well := true
	tell := func(f doctor.Finding) {
		well = well && f.Wrong == ""
		tellFinding(&a.Streams, f)
	}
	if len(files) > 0 {
		if err := doctor.Files(files, tell); err != nil {
			return cli.Usage(err)
		}
		if !a.Foreign() && a.Context == "" && !a.Given("cluster") && !a.Given("targets") && !a.Given("command-config") {
			return ill(well)
		}
	}
	cfg, err := a.AdminConfig(ctx)
	if err != nil && route.Failure(err) == nil { // the examination reports a tunnel as one of its steps
		return err
	}
	if err := doctor.Examine(ctx, cfg, tell); err != nil {
		return err
	}
	if well && !write && a.Asks(false) && len(cfg.Bootstrap) > 0 && a.RefuseEarly() == nil {
		cli.NameCluster(a)
		write = a.Confirm(ctx, false, "Create a temporary topic, write and read a record there, and delete the topic?") == nil
	}
	if well && write {
		cli.NameCluster(a)
		if err := doctor.Write(ctx, cfg, tell); err != nil {
			return err
		}
	}
	return ill(well)
}

func ill(well bool) error {
	if well {
		return nil
	}
	return errIll
}

func tellFinding(w *cli.Streams, f doctor.Finding) {
	if w.Output == "json" {
		_ = w.PrintJSON(f)
		return
	}
	fmt.Fprintln(w.Out, f.String())
}
