package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/contexts"
	"kdrill/admin/doctor"
	"kdrill/admin/inspect"
	"kdrill/admin/journal"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/discovery"
	"kdrill/admin/records/schemas"
	"kdrill/admin/security"
	"kdrill/admin/security/identity"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/fault"
	"kdrill/cluster/host/targets"
	"kdrill/internal/bootstrap"
	"kdrill/internal/glob"
	"kdrill/internal/plain"
	"kdrill/internal/route"
	"kdrill/internal/secret"
	"kdrill/internal/shell"
	"kdrill/internal/userfile"
)

// Connection has the global flags that select a cluster and describe the way to it.
type Connection struct {
	Cluster       string                 // --cluster, the local cluster's name
	Context       string                 // --context, a name of either kind of cluster
	Named         *contexts.Context      // settings of --context, nil for local clusters
	Settled       bool                   // settle has run
	OnlyParses    bool                   // a command ends with [ErrOnlyParses] before it chooses a cluster
	Temporary     bool                   // the local cluster is deleted when the command ends
	MayChange     func() error           // a console's check, which replaces that of the context; may be nil
	Given         func(flag string) bool // whether the user gave a global flag
	warnOf        func(text string)      // may be nil
	OnTakeOver    func(text string)      // reports that an older kdrill's supervisor is replaced; may be nil
	Bootstrap     []string
	TLSPrefix     string // that an address had, such as SASL_SSL://
	Route         route.Spec
	Tokens        security.Commands
	Format        schemas.Format
	ZooKeeper     string
	TargetsPath   string        // --targets
	Targets       *targets.File // its contents, after settle
	ZooKeeperAuth string        // digest:user:password, or @ and the file that has it
	AdminPort     uint16        // of ZooKeeper's admin servers
	CommandConfig string
	ZooKeeperTLS  string
	Registry      string   // URL of the schema registry
	Connect       string   // URL of a Kafka Connect worker
	Metrics       []string // URLs of the brokers' metrics

	scope         Scope            // of the command
	scopes        map[string]Scope // of all top-level commands, by name
	shown         *shownCluster    // set by settle
	isNamedByFile bool             // only --command-config has named the brokers, and no context has these addresses
	askedPassword bool             // [AskPasswords] has run
}

// Foreign reports whether the flags name a cluster that kdrill did not start.
func (conn *Connection) Foreign() bool {
	return len(conn.Bootstrap) > 0 || conn.ZooKeeper != "" || conn.Route.PortForward != ""
}

// tidyFlags normalizes addresses and paths. Empty addresses stay and are rejected later, because they may come from an unset variable.
// Apache's clients accept a comma at the end.
func tidyFlags(conn *Connection) {
	var addresses []string
	for i, text := range conn.Bootstrap {
		split := bootstrap.Split(text)
		if isAfterLastComma := i > 0 && i == len(conn.Bootstrap)-1; len(split) == 0 && !isAfterLastComma {
			split = []string{""}
		}
		addresses = append(addresses, split...)
	}
	conn.Bootstrap, conn.TLSPrefix = addresses, bootstrap.TLSPrefix(conn.Bootstrap...)
	conn.CommandConfig = userfile.Expand(conn.CommandConfig)
	conn.ZooKeeperTLS = userfile.Expand(conn.ZooKeeperTLS)
	conn.TargetsPath = userfile.Expand(conn.TargetsPath)
}

// CheckBootstrap returns an error if an address of --bootstrap-server is wrong.
func (conn *Connection) CheckBootstrap() error {
	if err := bootstrap.Check(conn.Bootstrap); err != nil {
		return Usagef("--bootstrap-server %w", err)
	}
	return nil
}

// AdminConfig returns the connection settings for the cluster of the global flags. With --zookeeper alone, ZooKeeper provides the addresses
// of the brokers. On a terminal, it asks for the passwords that the settings lack.
func (a *App) AdminConfig(ctx context.Context) (kclient.Config, error) {
	if _, err := AskPasswords(ctx, a); err != nil {
		return kclient.Config{}, err
	}
	return settledConfig(ctx, a)
}

// settledConfig is [App.AdminConfig] without questions, for a cluster that is chosen.
func settledConfig(ctx context.Context, a *App) (kclient.Config, error) {
	cfg := kclient.Config{
		ThrottleNotes: throttleNotes(),

		Bootstrap: a.Bootstrap, ZooKeeper: a.ZooKeeper, Properties: a.CommandConfig, Registry: a.Registry, Connect: a.Connect,
		Metrics:   a.Metrics,
		MayChange: changeCheck(a), Route: route.For(a.Route), Tokens: a.Tokens, Identity: &pinsOf(&a.Connection).brokers,
	}
	access, err := a.ZooKeeperAccess()
	if err != nil {
		return cfg, err
	}
	formats, err := allFormats(ctx, &a.Connection)
	if err != nil {
		return cfg, err
	}
	cfg.Journal = Journal(&a.Connection, cfg.Identity)
	cfg.ZooKeeperAccess, cfg.AdminPort, cfg.Formats = access, strconv.Itoa(int(a.AdminPort)), formats
	cfg.Stopped = func(address string) (node, start string) { return stopped(ctx, address) }
	if a.Foreign() {
		return foreignConfig(ctx, a, cfg)
	}
	if err := CheckLocalFlags(&a.Connection); err != nil {
		return cfg, err
	}
	client, err := a.OpenLocal()
	if err != nil {
		return cfg, err
	}
	status, err := client.Status(ctx)
	if err != nil {
		return cfg, a.Advise(err)
	}
	whoStopped, mayChange := cfg.Stopped, cfg.MayChange
	cfg = fault.Observed(status)
	cfg.Registry, cfg.Connect, cfg.Metrics = cmp.Or(a.Registry, cfg.Registry), a.Connect, append(cfg.Metrics, a.Metrics...)
	cfg.Supervisor = client
	cfg.Copy = describeCopy(a)
	cfg.Stopped, cfg.MayChange, cfg.Formats = whoStopped, mayChange, formats
	cfg.ThrottleNotes, cfg.Journal = throttleNotes(), Journal(&a.Connection, cfg.Identity)
	cfg.ZooKeeperAccess, cfg.AdminPort = access, strconv.Itoa(int(a.AdminPort))
	if strings.Contains(status.Engine, "apache-") {
		cfg.Deadline = coldDeadline
	}
	if len(cfg.Bootstrap) == 0 {
		return cfg, shell.Suggest(fmt.Errorf("cluster %s has no brokers", a.Cluster), "add one with", shell.Command("kdrill add broker"))
	}
	return cfg, nil
}

// CheckLocalFlags returns an error if a flag for other clusters is given for a local one.
func CheckLocalFlags(conn *Connection) error {
	const advice = "name another cluster with --bootstrap-server or --zookeeper"
	switch flags := conn.RouteFlags(); {
	case conn.CommandConfig != "":
		addresses, err := security.Brokers(conn.CommandConfig)
		if err != nil {
			return Usagef("--command-config: %w", err)
		}
		if len(addresses) == 0 {
			return Usagef("--command-config: %s has no bootstrap.servers: name the brokers with --bootstrap-server", conn.CommandConfig)
		}
		return Usagef("--command-config does not apply to the local cluster %s: name the brokers with --bootstrap-server", conn.Cluster)
	case conn.ZooKeeperTLS != "":
		return Usagef("--zk-tls-config-file does not apply to local clusters: " + advice)
	case len(flags) > 0:
		return Usagef("--%s does not apply to local clusters: "+advice, flags[0][0])
	}
	return nil
}

// foreignConfig completes the settings for a cluster that kdrill did not start, and opens the route to it.
func foreignConfig(ctx context.Context, a *App, cfg kclient.Config) (_ kclient.Config, err error) {
	cfg.Warn = warnOnce(&a.Streams)
	cfg.Announce = cfg.Warn
	cfg.Memos = cluster.Memos()
	cfg.UnattendedSince = a.unattendedSince
	cfg.NeedsConfigs = a.needsConfigs
	settings := a.Settings()
	for _, text := range settings.Warnings {
		cfg.Warn(text)
	}
	cfg.Metrics = slices.Clone(a.Metrics)
	for i := range cfg.Metrics {
		cfg.Metrics[i] = plain.WithLogin(cfg.Metrics[i], settings.Metrics)
	}
	cfg.Explain = func(ctx context.Context, err error) error { return doctor.Explain(ctx, cfg, err) }
	if err := a.CheckBootstrap(); err != nil {
		return cfg, err
	}
	if err := security.CheckTLS(a.TLSPrefix, a.CommandConfig); err != nil {
		return cfg, Usage(err)
	}
	if err := openRoute(ctx, a, &cfg); err != nil {
		return cfg, unrouted{err}
	}
	if len(cfg.Bootstrap) == 0 {
		looking, cancel := context.WithTimeout(ctx, zookeeperPatience)
		defer cancel()
		if cfg.Bootstrap, err = discovery.Registered(looking, cfg); err != nil {
			return cfg, UnregisteredError{err}
		}
	}
	return cfg, nil
}

// Name returns the name of the current cluster.
func (conn *Connection) Name() string {
	if conn.Named == nil && conn.Targets != nil {
		return conn.Targets.Name
	}
	return conn.ClusterName()
}

// TargetFlags returns the flags that select the same cluster and its services in another command line.
func (conn *Connection) TargetFlags() string {
	return shell.Command(conn.ClusterFlags()).Add(conn.ServiceFlags()).String()
}

// ServiceFlags returns the flags that select the schema registry and Kafka Connect. A context and a targets file have them.
func (conn *Connection) ServiceFlags() (registry, connect string) {
	if conn.Named != nil || conn.Targets != nil {
		return "", ""
	}
	if url := plain.URLs(conn.Registry); url != "" {
		registry = "--registry " + shell.Quote(url)
	}
	if url := plain.URLs(conn.Connect); url != "" {
		connect = "--connect " + shell.Quote(url)
	}
	return registry, connect
}

// ClusterFlags returns the flags that select the same cluster in another command line.
func (conn *Connection) ClusterFlags() string {
	var words []string
	add := func(flag, value string) {
		if value != "" {
			words = append(words, flag+" "+shell.Quote(value))
		}
	}
	switch {
	case conn.Named != nil:
		return "--context " + shell.Quote(conn.Context)
	case conn.Targets != nil:
		return conn.Targets.Flags
	}
	if conn.Foreign() {
		add("--bootstrap-server", strings.Join(conn.Bootstrap, ","))
		for _, f := range conn.RouteFlags() {
			add("--"+f[0], secret.HideInCommand(f[1]))
		}
		add("--zookeeper", conn.ZooKeeper)
		if security.IsHeld(conn.CommandConfig) {
			add("--command-config", "FILE")
		} else {
			add("--command-config", conn.CommandConfig)
		}
	} else if conn.Cluster != "default" {
		add("--cluster", conn.Cluster)
	}
	if strings.HasPrefix(conn.ZooKeeperAuth, "@") { // a file name is not a secret
		add("--zookeeper-auth", conn.ZooKeeperAuth)
	}
	add("--zk-tls-config-file", conn.ZooKeeperTLS)
	add("--metrics", plain.URLs(strings.Join(conn.Metrics, ",")))
	if conn.AdminPort != defaultAdminPort {
		add("--zookeeper-admin-port", strconv.Itoa(int(conn.AdminPort)))
	}
	return strings.Join(words, " ")
}

// ClusterName returns the name of the cluster, or its first address.
func (conn *Connection) ClusterName() string {
	switch {
	case conn.Named != nil:
		return conn.Context
	case len(conn.Bootstrap) > 0:
		return conn.Bootstrap[0]
	case conn.Route.PortForward != "":
		return conn.Route.PortForward
	case conn.ZooKeeper != "":
		first, _, _ := strings.Cut(conn.ZooKeeper, ",")
		return first
	}
	return conn.Cluster
}

// Settings returns the settings of --command-config, none if the file has an error: the connection reports it.
func (conn *Connection) Settings() security.Settings {
	settings, _ := conn.Tokens.Load(conn.CommandConfig)
	return settings
}

// stopped returns the local node that has an address and does not run, and the command that starts it.
func stopped(ctx context.Context, address string) (node, start string) {
	stateDir, err := cluster.StateDir()
	if err != nil {
		return "", ""
	}
	all, _ := control.List(ctx, stateDir)
	for _, c := range all {
		for _, n := range c.Status.Nodes {
			if n.Address != address || n.IsRemote() || n.State != cluster.Stopped && n.State != cluster.Exited {
				continue
			}
			// The flag comes first, so that [App.Advice] does not add those of the address that failed.
			command := shell.Command("kdrill --cluster "+shell.Quote(c.Name)+" restart", n.Name)
			return n.Name + " of the local cluster " + c.Name, command.String()
		}
	}
	return "", ""
}

// UnregisteredError is the error when ZooKeeper provides no addresses of brokers.
type UnregisteredError struct{ error }

// unrouted is the error when the tunnel or the token for a cluster is not available.
type unrouted struct{ error }

func (e unrouted) Unwrap() error { return e.error }

// zookeeperPatience limits the search for brokers in ZooKeeper.
const zookeeperPatience = 5 * time.Second

// defaultAdminPort is the default of admin.serverPort in Apache ZooKeeper.
const defaultAdminPort = 8080

// ZooKeeperAccess returns the credentials and TLS settings for ZooKeeper.
func (a *App) ZooKeeperAccess() (access ensemble.Access, err error) {
	access.MayChange, access.Route = changeCheck(a), route.For(a.Route)
	access.Identity = &pinsOf(&a.Connection).zookeeper
	if access.Auth, err = credentials(&a.Connection); err != nil || a.ZooKeeperTLS == "" {
		return access, err
	}
	var ignored []string
	if access.TLS, ignored, err = security.LoadZooKeeper(a.ZooKeeperTLS); err != nil {
		return access, Usagef("--zk-tls-config-file: %w", err)
	}
	for _, key := range ignored {
		fmt.Fprintf(a.Err, "kdrill: %s: %s has no effect here\n", a.ZooKeeperTLS, key)
	}
	return access, nil
}

// credentials returns the credentials of --zookeeper-auth.
func credentials(conn *Connection) ([]ensemble.Credential, error) {
	text := conn.ZooKeeperAuth
	if text == "" {
		return nil, nil
	}
	if file, ok := strings.CutPrefix(text, "@"); ok {
		data, err := userfile.Text(userfile.Expand(file))
		if err != nil {
			return nil, Usagef("--zookeeper-auth: %w", err)
		}
		text = strings.TrimSpace(string(data))
	}
	c, err := ensemble.ParseCredential(text)
	if err != nil {
		return nil, Usagef("--zookeeper-auth: %w", err)
	}
	return []ensemble.Credential{c}, nil
}

// coldDeadline allows for the slow first responses of a new JVM.
const coldDeadline = 4 * time.Second

// WithClientFor is [App.WithClient] for a list or an operation. If that needs no broker, the client connects to none, and the cluster may
// be down.
func (a *App) WithClientFor(ctx context.Context, work any, do func(*kclient.Client) error) error {
	if !inspect.IsOutside(work) {
		return a.WithClient(ctx, do)
	}
	cfg, err := outsideConfig(ctx, a)
	if err != nil {
		return err
	}
	c, err := kclient.Open(cfg)
	if err != nil {
		return err
	}
	defer c.Close()
	return do(c)
}

// outsideConfig is [App.AdminConfig] for work that needs no broker. Without a running cluster, it has no addresses of brokers.
func outsideConfig(ctx context.Context, a *App) (kclient.Config, error) {
	if err := a.Settle(); err != nil {
		return kclient.Config{}, err
	}
	if !a.Foreign() && (a.CommandConfig != "" || len(a.RouteFlags()) > 0) { // the settings are for the other server
		cfg := kclient.Config{
			Properties: a.CommandConfig, Registry: a.Registry, Connect: a.Connect, MayChange: changeCheck(a), Warn: warnOnce(&a.Streams),
			Route: route.For(a.Route), Tokens: a.Tokens, Copy: describeCopy(a),
		}
		return cfg, cfg.Route.Open(ctx, IsTerminal(a.Err))
	}
	cfg, err := a.AdminConfig(ctx)
	if _, wrong := errors.AsType[UsageError](err); wrong || route.Failure(err) != nil {
		return cfg, err
	}
	cfg.Copy = describeCopy(a) // also if it is down
	return cfg, nil
}

// describeCopy returns nil unless the chosen cluster is a copy.
func describeCopy(a *App) *kclient.Copy {
	if a.Foreign() {
		return nil
	}
	client, _ := a.OpenLocal() // a registry can be used without a cluster
	if client == nil {
		return nil
	}
	spec, err := client.Spec()
	if err != nil || spec.CopyOf == nil {
		return nil
	}
	status := client.Idle()
	return &kclient.Copy{Name: spec.Name, Identity: status.Identity(), ListensAt: spec.ListensAt}
}

// WithClient runs do with a connection to the cluster that the flags name.
func (a *App) WithClient(ctx context.Context, do func(*kclient.Client) error) error {
	return WithClientForTopics(ctx, a, nil, do)
}

// WithClientForTopics is [App.WithClient] with [kclient.Config.Topics], unless a word is a pattern or empty.
func WithClientForTopics(ctx context.Context, a *App, words []string, do func(*kclient.Client) error) error {
	cfg, err := a.AdminConfig(ctx)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(words, glob.HasWildcard) && !slices.Contains(words, "") {
		cfg.Topics = words
	}
	return a.WithClientOf(ctx, cfg, do)
}

// WithClientOf is [App.WithClient] with settings that the caller has adjusted.
func (a *App) WithClientOf(ctx context.Context, cfg kclient.Config, do func(*kclient.Client) error) error {
	cfg.ConfirmTimeout = a.confirmTimeout
	c, err := kclient.Dial(ctx, cfg)
	if err != nil {
		return err
	}
	defer c.Close()
	if pins := pinsOf(&a.Connection); cfg.Identity == &pins.brokers && pins.client.CompareAndSwap(nil, c) {
		defer pins.client.Store(nil)
	}
	err = do(c)
	if quota := c.DescribeThrottle(ctx, a.Settings().User); quota != "" {
		fmt.Fprintln(a.Err, "kdrill: "+quota)
	}
	return understood(ctx, &a.Connection, c.Config(), err)
}

// understood adds the cause to an error of a cluster that kdrill did not start.
func understood(ctx context.Context, conn *Connection, cfg kclient.Config, err error) error {
	if err == nil || !conn.Foreign() {
		return err
	}
	return doctor.Understand(ctx, cfg, err)
}

// statusDeadline is how long a broker of a foreign cluster may be silent. A console asks again a second later, but the exit status
// from cron wakes an operator, so a short pause of a broker or of this computer must not count as a failure.
const statusDeadline = 4 * time.Second

// WithStatusClient is [App.WithClient] for commands that judge whether brokers are up.
func (a *App) WithStatusClient(ctx context.Context, do func(*kclient.Client) error) error {
	cfg, err := a.StatusConfig(ctx)
	if err != nil {
		return err
	}
	return a.WithClientOf(ctx, cfg, do)
}

func (a *App) StatusConfig(ctx context.Context) (kclient.Config, error) {
	cfg, err := a.AdminConfig(ctx)
	if a.Foreign() {
		cfg.Deadline = statusDeadline
	}
	return cfg, err
}

// Journal returns the journal of the chosen cluster, or nil if there is no state folder. pin may be nil.
func Journal(conn *Connection, pin *identity.Pin) *journal.Journal {
	state, err := cluster.StateDir()
	if err != nil {
		return nil
	}
	address := "local " + conn.Cluster
	if conn.Foreign() {
		address = cmp.Or(strings.Join(conn.Bootstrap, ","), conn.ZooKeeper)
	}
	return &journal.Journal{Folder: filepath.Join(state, ".journal"), ClusterID: pin.ID, Address: address}
}

// throttleNotes returns the folder for [kclient.Config.ThrottleNotes], or "" if there is none.
func throttleNotes() string {
	state, err := cluster.StateDir()
	if err != nil {
		return ""
	}
	return filepath.Join(state, ".throttles")
}
