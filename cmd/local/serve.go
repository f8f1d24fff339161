package local

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/apps"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/host"
	"kdrill/cluster/serve"
	"kdrill/cmd/cli"
	"kdrill/cmd/proxy"
	"kdrill/internal/background"
	"kdrill/internal/shell"
)

// NewServe returns the command for the test packages. version is that of this program.
func NewServe(a *cli.App, version string) *cobra.Command {
	f := UpFlags{forTests: true}
	var packageVersion string
	c := &cobra.Command{
		Use:   "serve",
		Short: "Run a temporary cluster for tests, until the standard input ends",
		Long: `Run a temporary cluster for tests, until the standard input ends. kdrill's packages for Go, Python, Java and JavaScript use this command.

The cluster has free ports, a proxy for applications, and a schema registry. When it is ready, kdrill prints one line of JSON with the fields
format, version, cluster, bootstrap_servers, schema_registry_url, api and console_command.
The cluster is deleted at the end, even if kdrill is killed.

The HTTP API is at the URL in api. On Linux, only you and root can use it:

  POST   /v1/topics           create a topic: {"name": "orders", "partitions": 3}
  DELETE /v1/topics/NAME      delete a topic
  POST   /v1/nodes/FAULT      cause a fault such as kill or pause: {"args": ["leader:orders/0"]}
  POST   /v1/faults           cause a fault for applications: {"request": "produce", "error": "NOT_ENOUGH_REPLICAS"}
  POST   /v1/heal             heal all faults, and wait until the cluster has recovered
  POST   /v1/clean            heal all faults, and delete all topics, groups and schemas
  GET    /v1/hits             count the requests that each fault for applications has hit
  POST   /v1/warnings         list the faults that have hit no request, and were not listed before
  GET    /v1/health?wait=30s  wait until the cluster is healthy
  GET    /v1/report           describe the faults, and the waits of clients
  GET    /v1/clients          list the clients`,
		Example: "  kdrill serve\n  kdrill serve --brokers 1 --schemas=false",
		Args:    cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			f.Given = c.Flags().Changed
			if err := cli.CheckPackageVersion(packageVersion, version); err != nil {
				return err
			}
			return runServe(c.Context(), a, f, version)
		},

		Annotations: cli.ActsOn(cli.OwnCluster),
	}
	f.Define(c.Flags())
	// With a controller of its own, the cluster keeps its quorum when a test kills most brokers.
	for name, value := range map[string]string{"mode": string(cluster.KRaft), "coordinators": "1", "schemas": "true"} {
		flag := c.Flags().Lookup(name)
		flag.DefValue = value
		_ = flag.Value.Set(value) // the values are valid
	}
	c.Flags().Lookup("port").Usage = "port of broker-1; all other ports shift by the same amount (default: free ports)"
	c.Flags().StringVar(&packageVersion, "package-version", "",
		"version of the package that runs this command; kdrill refuses to start if its own release differs")
	return c
}

func runServe(ctx context.Context, a *cli.App, f UpFlags, version string) (err error) {
	if isNull(a.In) {
		return cli.Usagef("serve: the standard input is %s, so the cluster would end at once: "+
			"connect a pipe and keep it open, or use kdrill run", os.DevNull)
	}
	if err := AskListen(ctx, &a.Streams, f); err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	background.Go(func() {
		_, _ = io.Copy(io.Discard, a.In) // an error ends the input, too
		stop()
	})
	// The name has no process id, because containers can share a state directory.
	a.Cluster, a.Settled, cluster.LinkProgram = "serve-"+strings.ToLower(rand.Text()[:8]), true, true
	_, end, err := RemoveAfter(&a.Connection)
	if err != nil {
		return err
	}
	defer func() {
		if left := end(); left != nil {
			err = errors.Join(err, left)
		}
	}()
	client, err := StartQuietly(ctx, a, f)
	if err != nil {
		return err
	}
	status, err := client.Status(ctx)
	if err != nil {
		return a.Advise(err)
	}
	listener, err := net.Listen("tcp", net.JoinHostPort(host.Loopback, "0"))
	if err != nil {
		return err
	}
	defer listener.Close()
	proxyNode, _ := status.Proxy()
	if err := a.PrintJSON(serve.Ready{
		Format: serve.Format, Version: strings.TrimPrefix(version, "v"), Cluster: a.Cluster,
		Bootstrap: proxyNode.Address, Registry: status.Registry, API: "http://" + listener.Addr().String(),
		Console: consoleCommand(client),
	}); err != nil {
		return err
	}
	api := serve.API{Cluster: client, Proxy: apps.Proxy{Address: proxyNode.Address}}
	api.Waits = func(ctx context.Context, clients []apps.Client) (string, error) {
		return proxy.DescribeWaits(ctx, a, clients)
	}
	return api.Serve(ctx, listener)
}

// consoleCommand returns a command that opens the console on a cluster, in a shell that has neither kdrill nor this environment.
func consoleCommand(client *control.Client) string {
	stateHome := filepath.Dir(filepath.Dir(client.Directory()))
	program := cluster.ProgramPath(client.Directory())
	return fmt.Sprintf("env XDG_STATE_HOME=%s %s --cluster %s", shell.Quote(stateHome), shell.Quote(program), client.Name())
}

// isNull reports whether the input is the null device.
func isNull(in io.Reader) bool {
	file, ok := in.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	null, missing := os.Stat(os.DevNull)
	return err == nil && missing == nil && os.SameFile(info, null)
}
