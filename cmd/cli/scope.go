package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/internal/plain"
)

// Scope is what a command acts on. Each top-level command declares it with [ActsOn], also for its subcommands.
type Scope string

// The scopes.
const (
	// Brokers is for commands that send requests to a cluster.
	Brokers Scope = "brokers"
	// Processes is for commands about the nodes, test clients, proxy or recording of a cluster.
	Processes Scope = "processes"
	// TestCluster is for commands that start a temporary cluster, unless the chosen one runs.
	TestCluster Scope = "test cluster"
	// OwnCluster is for commands that always start a temporary cluster. They refuse a command line that names another one.
	OwnCluster Scope = "own cluster"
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

// sendsRequests reports whether a command needs only the addresses of a cluster, and none of its processes.
func (s Scope) sendsRequests() bool { return s == Brokers || s == Services }

// processReaders are the commands about processes that start, stop and disturb none of a cluster.
var processReaders = []string{
	"ps", "logs", "faults", "events", "record", "proxy clients", "proxy waits", "drill list", "drill show", "drill init", "drill check",
}

// changesProcesses reports whether a command line may change a cluster without a request to its servers, which would be checked.
func changesProcesses(c *cobra.Command) bool {
	isDry, _ := c.Flags().GetBool("dry-run")
	isReader := slices.Contains(processReaders, strings.TrimPrefix(c.CommandPath(), "kdrill "))
	return !scopeOf(c).sendsRequests() && scopeOf(c) != NoCluster && !isDry && !isReader
}

// clusterFlags are the flags that name a cluster.
var clusterFlags = []string{"cluster", "context", "bootstrap-server", "zookeeper", "targets", "port-forward"}

// serviceFlags are the flags that name a server beside the brokers.
var serviceFlags = []string{"registry", "connect"}

// RefuseNamedCluster returns an error if the command line names a cluster. reason says why the command cannot use it.
func RefuseNamedCluster(conn *Connection, reason string) error {
	for _, flag := range slices.Concat(clusterFlags, serviceFlags) {
		if conn.Given(flag) {
			return Usagef("--%s: %s: leave out this flag", flag, reason)
		}
	}
	addresses, err := FileBrokers(conn)
	if len(addresses) > 0 {
		const text = "--command-config: %s is for %s, but %s: leave out this flag"
		return Usagef(text, conn.CommandConfig, plain.Line(addresses[0]), reason)
	}
	return err
}
