package cli

import (
	"fmt"
	"slices"

	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/internal/plain"
)

// A change names its cluster if the command line does not: at the end of its result, or else on standard error.

// ChangedCluster returns the end of a change's result, which names the cluster unless that is obvious.
func ChangedCluster(a *App) string {
	if isObvious(&a.Connection) {
		return ""
	}
	a.isClusterNamed = true
	return " (cluster " + plain.Line(a.Name()) + ")"
}

// NameCluster prints the cluster of a change once, unless that is obvious. Call it before the question, if there is one.
func NameCluster(a *App) {
	if a.isClusterNamed || a.Settle() != nil || isObvious(&a.Connection) {
		return
	}
	a.isClusterNamed = true

	source := ""
	if a.Foreign() && a.Named == nil {
		source = ", from " + a.CommandConfig
	}
	fmt.Fprintln(a.Err, plain.Line("kdrill: using cluster "+a.Name()+source))
}

// isObvious reports whether a flag names the target of a change, or the user has no other cluster than the default local one.
func isObvious(conn *Connection) bool {
	if conn.Temporary || slices.ContainsFunc(clusterFlags, conn.Given) || conn.scope == Services && namesService(conn) {
		return true
	}
	if conn.Foreign() || conn.Given("command-config") {
		return false
	}

	stateDir, _ := cluster.StateDir()
	local, _ := cluster.ClusterNames(stateDir) // without the folder, there is no local cluster
	file, err := LoadContexts()
	hasContexts := err == nil && len(file.Contexts) > 0
	return conn.Cluster == cluster.DefaultName && len(local) < 2 && !hasContexts
}

// namesService reports whether the command line has the URL of a schema registry or of Kafka Connect.
func namesService(conn *Connection) bool {
	if slices.ContainsFunc(serviceFlags, conn.Given) {
		return true
	}
	registry, connect, _ := security.Services(conn.CommandConfig)
	return conn.Given("command-config") && registry.URL+connect.URL != ""
}
