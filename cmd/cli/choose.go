package cli

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"

	"kdrill/admin/contexts"
	"kdrill/admin/kclient"
	"kdrill/admin/records/schemas"
	"kdrill/admin/security"
	"kdrill/admin/security/identity"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/host/destination"
	"kdrill/cluster/host/targets"
	"kdrill/internal/bootstrap"
	"kdrill/internal/plain"
	"kdrill/internal/route"
	"kdrill/internal/shell"
	"kdrill/internal/userfile"
)

// This file chooses the cluster of a command. Local clusters and contexts share one list of names. A command that names no cluster uses
// the current one.

// ContextVariable is the environment variable with the default of --context.
const ContextVariable = cluster.ContextVariable

// ErrOnlyParses ends a command whose arguments were only to be checked.
var ErrOnlyParses = errors.New("the command has no cluster")

// Settle replaces --context, its variable or the current context with the equivalent connection flags.
func (conn *Connection) Settle() error {
	if conn.OnlyParses {
		return ErrOnlyParses
	}
	if conn.shown == nil {
		conn.shown = new(shownCluster)
	}
	if err := conn.ReadTargets(); err != nil {
		return err
	}
	if conn.Settled {
		return nil
	}
	if err := chooseCluster(conn); err != nil {
		return err
	}
	conn.Settled = true
	return cmp.Or(checkKubeContext(conn), checkFileServicesKeepTLS(conn))
}

// chooseCluster takes the cluster that the command line names, or else the current one.
func chooseCluster(conn *Connection) error {
	isNamed := conn.Foreign() || conn.Given("cluster")
	if conn.Context != "" && isNamed {
		return Usagef("--context already names a cluster: use either it, or --cluster, --bootstrap-server and --zookeeper")
	}
	addresses, err := FileBrokers(conn)
	switch {
	case err != nil:
		return err
	case len(addresses) > 0 && conn.scope != NoCluster:
		return chooseByFile(conn, addresses)
	case isNamed:
		return checkSameCluster(conn)
	}

	name := cmp.Or(conn.Context, os.Getenv(ContextVariable))
	if name == "" && os.Getenv(ClusterVariable) != "" {
		return nil
	}
	file, err := LoadContexts()
	if err != nil {
		return err
	}
	if name != "" && name != cluster.DefaultName && !IsKnownCluster(file, name) {
		const text = "there is no cluster %s: see kdrill context list, or name a new local one with --cluster"
		return Usagef(text, plain.Line(name))
	}
	conn.Context = name
	return useContext(conn, file, cmp.Or(name, file.Current))
}

// IsKnownCluster reports whether a context or a local cluster has a name.
func IsKnownCluster(file *contexts.File, name string) bool {
	if file.Contexts[name] != nil {
		return true
	}
	stateDir, err := cluster.StateDir()
	if err != nil || cluster.CheckName(name) != nil {
		return false
	}
	_, err = control.Open(stateDir, name)
	return !errors.Is(err, cluster.ErrNotFound)
}

// checkSameCluster returns an error if --cluster stands beside the addresses of another cluster.
func checkSameCluster(conn *Connection) error {
	if !conn.Given("cluster") || !conn.Foreign() {
		return nil
	}
	ensemble, _, _ := strings.Cut(conn.ZooKeeper, "/")
	addresses := append(bootstrap.Split(ensemble), conn.Bootstrap...)
	if conn.Route.Tunnels() || len(ownAddresses(conn.Cluster, addresses)) < len(addresses) {
		return Usagef("--cluster %s and %s are different clusters: name only one", conn.Cluster, plain.Line(conn.ClusterName()))
	}
	return nil
}

// useContext is [Connection.Choose] with the warnings of a command.
func useContext(conn *Connection, file *contexts.File, name string) error {
	for _, key := range file.Unknown {
		if conn.warnOf != nil && key.Concerns("contexts", name) {
			conn.warnOf(file.Path() + ": " + key.String())
		}
	}
	return conn.Choose(file, name)
}

// Choose sets the connection flags to those of a named cluster.
func (conn *Connection) Choose(file *contexts.File, name string) error {
	c, ok := file.Contexts[name]
	if !ok {
		conn.Cluster, conn.Settled = cmp.Or(name, conn.Cluster), true
		return nil
	}
	if err := useServicesOf(conn, name, c, false); err != nil {
		return err
	}
	if err := destination.BindAtFirstUse(file, name, conn.Route.Kube, conn.warnOf); err != nil {
		return err
	}
	conn.Context, conn.Named, conn.Settled = name, c, true
	conn.Bootstrap, conn.ZooKeeper = bootstrap.Split(c.Bootstrap...), c.ZooKeeper
	conn.TLSPrefix = bootstrap.TLSPrefix(c.Bootstrap...)
	conn.CommandConfig = cmp.Or(conn.CommandConfig, c.PropertiesPath())
	if len(conn.Metrics) == 0 {
		conn.Metrics = c.Metrics
	}
	conn.ZooKeeperAuth = cmp.Or(conn.ZooKeeperAuth, c.ZooKeeperAuth)
	conn.ZooKeeperTLS = cmp.Or(conn.ZooKeeperTLS, userfile.Expand(c.ZooKeeperTLS))
	if !conn.Given("zookeeper-admin-port") && c.AdminPort != 0 {
		conn.AdminPort = c.AdminPort
	}
	conn.Route, conn.Tokens = conn.Route.Over(c.Route), conn.Tokens.Over(c.Tokens)
	if conn.Route.Kube.Context == "" || conn.Route.Kube.Context == c.Destination.Kube.Context {
		conn.Route.Kube = c.Destination.Kube
	}
	rememberClusterID(conn)
	conn.TargetsPath = userfile.Expand(c.Targets)
	if err := conn.ReadTargets(); err != nil {
		return err
	}
	return conn.Destination().CheckBound()
}

// shownCluster has the ids with which a cluster first answered this process.
type shownCluster struct {
	brokers, zookeeper identity.Pin
	client             atomic.Pointer[kclient.Client] // of the running command, or nil
}

// pinsOf returns the ids of the chosen cluster. A local cluster has its id in its folder, and a command may use several of them.
func pinsOf(conn *Connection) *shownCluster {
	if conn.shown == nil || !conn.Foreign() {
		return new(shownCluster)
	}
	return conn.shown
}

// Destination returns the chosen cluster, as far as it depends on kubectl and docker.
func (conn *Connection) Destination() destination.Choice {
	return destination.Choice{Name: conn.Context, Context: conn.Named, Route: conn.Route, Targets: conn.Targets}
}

func checkKubeContext(conn *Connection) error {
	if !conn.Given("kube-context") {
		return nil
	}
	if err := conn.Destination().CheckKubeContext(); err != nil {
		return Usage(err)
	}
	return nil
}

// Leave resets the connection flags.
func (conn *Connection) Leave() {
	conn.Format, conn.TLSPrefix = schemas.Format{}, ""
	conn.askedPassword, conn.isNamedByFile, conn.MayChange = false, false, nil
	conn.shown = new(shownCluster)
	conn.TargetsPath, conn.Targets, conn.Route, conn.Tokens = "", nil, route.Spec{}, security.Commands{}
	conn.Context, conn.Named, conn.Bootstrap, conn.ZooKeeper, conn.CommandConfig = "", nil, nil, "", ""
	conn.ZooKeeperAuth, conn.ZooKeeperTLS, conn.Registry, conn.Connect, conn.Metrics, conn.AdminPort = "", "", "", "", nil, defaultAdminPort
}

func LoadContexts() (*contexts.File, error) {
	dir, err := contexts.Dir()
	if err != nil {
		return nil, err
	}
	file, err := contexts.Load(dir)
	if err != nil {
		return nil, Usage(err)
	}
	return file, nil
}

// UseCluster makes a cluster the current one.
func UseCluster(file *contexts.File, name string) error {
	if name == cluster.DefaultName {
		name = ""
	}
	if file.Current == name {
		return nil
	}
	return file.Update(func() error {
		file.Current = name
		return nil
	})
}

var errReadOnly = errors.New("--read-only allows no changes: leave it out to change the cluster")

// changeCheck returns the check that runs before every change of the cluster; nil allows every change.
func changeCheck(a *App) func() error {
	if a.MayChange != nil {
		return a.MayChange
	}
	if a.ReadOnly {
		return func() error { return errReadOnly }
	}
	own := contextCheck(a)
	if hasAddresses := a.Named == nil && a.Foreign() || a.scope == Services && namesService(&a.Connection); !hasAddresses {
		return own
	}
	return sync.OnceValue(func() error {
		if own != nil {
			if err := own(); err != nil {
				return err
			}
		}
		return protectionByAddresses(a)
	})
}

// contextCheck is [changeCheck] for the chosen context alone.
func contextCheck(a *App) func() error {
	switch name := a.Context; {
	case a.Named == nil:
		return nil
	case a.Named.Locked():
		return func() error { return fmt.Errorf("cluster %s is read-only: %s", name, a.Unlock()) }
	case a.Named.Production:
		return sync.OnceValue(func() error { return typeName(a) })
	}
	return nil
}

// Allowed runs the check of mayChange now, for changes that other processes make. It names their cluster.
func (a *App) Allowed() error {
	err := checkChange(a)
	if err == nil {
		NameCluster(a)
	}
	return err
}

func checkChange(a *App) error {
	if may := changeCheck(a); may != nil {
		return may()
	}
	return nil
}

// Unlock returns how to allow changes of a read-only context. For production it has no command, which a user in a hurry would paste.
func (conn *Connection) Unlock() string {
	if conn.Named.Production {
		return "it is in production, and its context allows no changes"
	}
	return "to allow changes, use " + shell.Command("kdrill context add", conn.Context).Add("--read-only=false").String()
}

// typeName asks the user to type the name of a production cluster. Without a terminal, --context must name it.
func typeName(a *App) error {
	name := a.Context
	if !IsTerminal(a.In) || !IsTerminal(a.Err) {
		if a.Given("context") {
			return nil
		}
		return Usagef("cluster %s is in production: to change it, add --context %s", name, name)
	}
	fmt.Fprintf(a.Err, "Cluster %s is in production. Type its name to change it: ", name)
	line, err := bufio.NewReader(a.In).ReadString('\n')
	if err != nil {
		return ErrDeclined
	}
	if typed := strings.TrimSpace(line); typed != name {
		return fmt.Errorf("you typed %q, not %s: %w", typed, name, ErrDeclined)
	}
	return nil
}

// ClusterVariable is the environment variable with the default of --cluster.
const ClusterVariable = cluster.ClusterVariable

// ReadTargets sets the connection flags from the file of --targets.
func (conn *Connection) ReadTargets() error {
	if conn.TargetsPath == "" || conn.Targets != nil {
		return nil
	}
	if conn.Given("bootstrap-server") || conn.Given("zookeeper") || conn.Given("cluster") {
		return Usagef("--targets already names a cluster: use either it, or --cluster, --bootstrap-server and --zookeeper")
	}
	file, err := targets.Read(conn.TargetsPath)
	if err != nil {
		return Usage(err)
	}
	conn.Targets = &file
	if conn.Named == nil { // otherwise the context has the addresses
		conn.Bootstrap, conn.ZooKeeper, conn.CommandConfig = file.Bootstrap, file.ZooKeeper, cmp.Or(conn.CommandConfig, file.Properties)
	}
	return nil
}
