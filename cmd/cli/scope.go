package cli

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/shell"
	"kdrill/internal/userfile"
)

// This file decides whether a command acts on the cluster in the bootstrap.servers of --command-config, or on a local one.
//
// Without a local cluster, all commands that act on an existing cluster use the file's. Beside a local cluster, scripts pass the same
// file to commands for its processes, which have always ignored the file's brokers. They still do, and warn of it.

// Scope is what a command acts on. Each top-level command declares it with [ActsOn], also for its subcommands.
type Scope string

// The scopes.
const (
	// Brokers is for commands that send requests to a cluster.
	Brokers Scope = "brokers"
	// Processes is for commands about the nodes, test clients, proxy or recording of a cluster.
	Processes Scope = "processes"
	// StartedProcesses is like Processes, for a command that succeeds without a connection if kdrill has started none.
	StartedProcesses Scope = "started processes"
	// TestCluster is for commands that start a temporary cluster, unless the chosen one runs.
	TestCluster Scope = "test cluster"
	// NewCluster is for commands that start a local cluster. The file is for the original of a copy.
	NewCluster Scope = "new cluster"
	// Services is for commands about the schema registry or Kafka Connect, whose addresses are other settings of the file.
	Services Scope = "services"
	// NoCluster is for commands that ignore the chosen cluster.
	NoCluster Scope = "no cluster"
)

// ScopeKey is the annotation with the scope of a command.
const ScopeKey = "scope"

// ActsOn returns the annotations that declare the scope of a command.
func ActsOn(scope Scope) map[string]string { return map[string]string{ScopeKey: string(scope)} }

// scopeOf returns the scope of a command. Cobra's own commands, such as help, declare none.
func scopeOf(c *cobra.Command) Scope {
	return cmp.Or(Scope(topLevel(c).Annotations[ScopeKey]), NoCluster)
}

// Prepare gives the connection the scope of the command that is run, or completed.
func Prepare(conn *Connection, c *cobra.Command) {
	conn.scope = scopeOf(c)
	conn.scopes = map[string]Scope{}
	for _, other := range c.Root().Commands() {
		conn.scopes[other.Name()] = scopeOf(other)
	}
}

// useFileBrokers selects the cluster in the file's bootstrap.servers. The current context wins, because it may be read-only.
func useFileBrokers(conn *Connection) error {
	if !conn.Given("command-config") {
		return nil
	}
	addresses, err := security.Brokers(conn.CommandConfig)

	switch takesFile, warns := decide(conn, addresses); {
	case takesFile && err != nil:
		return Usagef("--command-config: %w", err)
	case takesFile:
		conn.Bootstrap = addresses
	case warns:
		warnOfUnusedBrokers(conn, addresses)
	}
	return nil
}

// decide reports whether the command acts on the file's brokers, and else whether its user may expect that.
func decide(conn *Connection, addresses []string) (takesFile, warns bool) {
	_, hasLocal := localSpec(conn.Cluster)
	switch conn.scope {
	case Brokers:
		return conn.Named == nil, true
	case Processes:
		return conn.Named == nil && !hasLocal, true
	case StartedProcesses:
		hasOther := conn.Named != nil || hasLocal
		return !hasOther && len(attachedAt(addresses)) > 0, hasOther
	case TestCluster:
		return false, true
	}
	return false, false
}

// warnOfUnusedBrokers warns if the file's brokers belong to another cluster than the chosen one.
func warnOfUnusedBrokers(conn *Connection, addresses []string) {
	spec, _ := localSpec(conn.Cluster)
	chosen, isChosen := "a local cluster", spec.ListensAt
	if conn.Named != nil {
		chosen = "the current cluster " + conn.Context
		isChosen = func(address string) bool { return slices.Contains(conn.Bootstrap, address) }
	}
	if len(addresses) == 0 || slices.ContainsFunc(addresses, isChosen) {
		return
	}

	first := plain.Line(addresses[0])
	const text = "using %s, not the bootstrap.servers of %s: for those, add --bootstrap-server %s"
	conn.warnOf(fmt.Sprintf(text, chosen, conn.CommandConfig, first))

	if clients := testClientsAt(addresses); len(clients) > 0 {
		stop := shell.Command("kdrill client stop").With("--bootstrap-server", strings.Join(addresses, ","))
		stop = stop.With("--command-config", conn.CommandConfig)
		conn.warnOf(fmt.Sprintf("cluster %s keeps its test clients (%s): remove them with %s", first, human.And(clients), stop))
	}
}

// LocalLogin returns the path of --command-config for the test clients of a local cluster, whose brokers have a separate listener for
// logins. The addresses replace those in the file, so that the login stays in that cluster. Both are empty for any other cluster, and if
// the file belongs to one. The connection must be settled.
func LocalLogin(conn *Connection) (path string, addresses []string) {
	if conn.CommandConfig == "" || conn.Foreign() {
		return "", nil
	}
	path = userfile.Absolute(conn.CommandConfig)
	spec, _ := localSpec(conn.Cluster)
	listed, err := security.Brokers(conn.CommandConfig)
	if err != nil {
		return path, spec.Bootstrap() // the clients report a file that they cannot read
	}
	if len(listed) == 0 {
		return path, nil
	}

	addresses = slices.DeleteFunc(listed, func(address string) bool { return !spec.ListensAt(address) })
	if len(addresses) == 0 {
		conn.warnOf("the test clients use no login or other setting of " + conn.CommandConfig)
		return "", nil
	}
	return path, addresses
}

// localSpec returns the spec of a local cluster, which is empty if it cannot be read.
func localSpec(name string) (spec cluster.Spec, exists bool) {
	stateDir, err := cluster.StateDir()
	if err != nil || cluster.CheckName(name) != nil {
		return spec, false
	}
	dir := filepath.Join(stateDir, name)
	if _, err := os.Stat(filepath.Join(dir, cluster.SpecFile)); err != nil {
		return spec, false
	}
	spec, _ = cluster.ReadSpec(dir) // the command reports a mistake
	return spec, true
}

// attachedAt returns the specs of the processes that kdrill has started for the cluster with some brokers.
func attachedAt(addresses []string) []cluster.Spec {
	stateDir, err := cluster.StateDir()
	if err != nil || len(addresses) == 0 {
		return nil
	}
	return cluster.FindAttachedSpecs(stateDir, cluster.Attached{Bootstrap: addresses})
}

func testClientsAt(addresses []string) (names []string) {
	for _, spec := range attachedAt(addresses) {
		for _, n := range spec.Role(cluster.Measuring) {
			names = append(names, n.Name)
		}
	}
	return names
}
