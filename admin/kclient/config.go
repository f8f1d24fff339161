package kclient

import (
	"cmp"
	"context"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/journal"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/kclient/topicformat"
	"kdrill/admin/optional"
	"kdrill/admin/security"
	"kdrill/admin/security/identity"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/internal/route"
)

// Config selects a cluster, and sets timeouts and permissions.
type Config struct {
	Bootstrap []string   // host:port of some brokers; optional for an observer if ZooKeeper is set
	ZooKeeper string     // host:port,…/chroot; empty if there is none
	Mode      admin.Mode // if already known
	// Topics are the subjects of a command that does not change their metadata. [Dial] requests that metadata, which then answers
	// the command's first requests for it, and begins to connect to the leaders.
	Topics []string
	// ListsNames is set for a command that only lists the names of topics. [Dial] sends its requests ahead.
	ListsNames bool
	// Embedded is set if all brokers are kdrill's own, which do not run out of threads.
	Embedded bool
	// Local is set if kdrill started the cluster. Its metrics are not rationed.
	Local bool
	// Supervisor is nil unless kdrill started the cluster.
	Supervisor Supervisor
	// Memos is the folder in which the processes of a user remember costly requests. Without it, each client only knows its own.
	Memos string
	// UnattendedSince is the start of a command that may be a job in a fresh container, and is otherwise zero. Such a command sends no
	// request that can keep a broker's thread, unless Memos shows an earlier command or ZooKeeper lists that broker.
	UnattendedSince time.Time
	// NeedsConfigs limits the caution of an unattended command to a ZooKeeper that is [zkstate.FoundSilent].
	NeedsConfigs bool
	// WithoutFoundZooKeeper forbids connections to the brokers' zookeeper.connect, which are tried if ZooKeeper is empty.
	WithoutFoundZooKeeper bool
	// Announce receives a notice when such a connection first works. It may be nil, and must be safe for concurrent use.
	Announce func(string)
	// ConfirmTimeout is how long a change waits until the brokers report it; 0 for the default.
	ConfirmTimeout time.Duration
	// KeepsRunning is set for a console or a recorder, which can wait for the answer that shows the return of ZooKeeper.
	KeepsRunning bool
	// Route opens the connections to brokers and services; nil connects directly. ZooKeeperAccess has its own.
	Route *route.Route
	// Shortcut lets a model of a cluster answer a request without a connection. If it is nil or returns nil, the request is sent.
	Shortcut func(addr string, req kmsg.Request) kmsg.Response
	// Identity has the id of the cluster, which every connection to a broker must report. Nil accepts every cluster.
	Identity *identity.Pin
	// Copy is nil unless the cluster is a local copy of another one.
	Copy *Copy
	// Fallback replaces advertised addresses that cannot be reached. It may be nil.
	Fallback *Fallback
	// ZooKeeperAccess has the credentials for znodes whose ACLs name users, and the TLS settings.
	ZooKeeperAccess ensemble.Access
	// AdminPort is the port of ZooKeeper's admin servers (admin.serverPort). Empty means Apache's default.
	AdminPort string
	// Companion is the session of the supervisor that observes the same cluster, 0 for none.
	Companion int64
	// Controllers are addresses of KRaft's controllers, which can describe the quorum if no broker runs.
	Controllers []string
	// SecuredQuorum is set if KRaft's controllers require TLS or a login, so that only brokers can describe them.
	SecuredQuorum bool
	// Missing lists nodes that are known to be stopped. A single reading treats them as failed. For an observer, the
	// list must be updated.
	Missing []admin.Missing
	// MayChange is called before each change, and returns an error to forbid it. It may be nil, which allows all
	// changes.
	MayChange func() error
	// Explain returns the reason why no broker answers, given the original error. It may take seconds. With nil, the
	// original error is shown.
	Explain func(ctx context.Context, err error) error
	// Properties is the path of a client.properties for Apache's tools, empty for a plaintext cluster.
	Properties string
	// Tokens are the commands that print tokens for logins.
	Tokens security.Commands
	// Stopped returns the stopped local node with an address, and the command that starts it, or empty strings. It may
	// be nil.
	Stopped func(address string) (node, start string)
	// Warn receives warnings about settings that work here but not with every client. It may be nil, and must be safe
	// for concurrent use.
	Warn     func(string)
	Registry string // URL of the schema registry; the properties may also contain it
	// Formats describe the values that were written without a registry.
	Formats []topicformat.Format
	Connect string // URL of a Kafka Connect worker; the properties may also contain it
	// ThrottleNotes is the folder in which moves of replicas note the settings that they must restore. It may be empty.
	ThrottleNotes string
	// Journal has the user's changes of this cluster. It may be nil.
	Journal *journal.Journal
	// WithoutRecords forbids reading records for findings.
	WithoutRecords bool
	// WithoutPast forbids reading the past of groups and topics from Kafka's logs.
	WithoutPast bool
	// Metrics are the URLs of the brokers' Prometheus metrics; {host} is replaced by the host of each broker.
	Metrics  []string
	Interval time.Duration // between polls of an observer, 1 s if 0
	Deadline time.Duration // how long a broker may be silent after a request, 900 ms if 0, and 3 s through a tunnel
	Hedge    time.Duration // delay before another broker gets the same request, 100 ms if 0
	Log      *slog.Logger  // nil discards the log
}

// noRecordsVariable is the environment variable that sets [Config.WithoutRecords].
const noRecordsVariable = "KDRILL_FINDINGS_WITHOUT_RECORDS"

// ForbidsRecords reports whether the environment forbids reading records that the user has not asked for.
func ForbidsRecords() bool { return Config{}.WithDefaults().WithoutRecords }

// noPastVariable is the environment variable that sets [Config.WithoutPast].
const noPastVariable = "KDRILL_WITHOUT_PAST"

// WithDefaults returns the configuration with defaults for unset fields.
func (c Config) WithDefaults() Config {
	if c.Interval <= 0 {
		c.Interval = time.Second
	}
	if c.Deadline <= 0 {
		c.Deadline = 900 * time.Millisecond
		if c.Route.Tunnel() != "" { // a new connection takes several round trips
			c.Deadline = 3 * time.Second
		}
	}
	if os.Getenv(noRecordsVariable) != "" {
		c.WithoutRecords = true
	}
	if os.Getenv(noPastVariable) != "" {
		c.WithoutPast = true
	}
	if os.Getenv(WithoutZooKeeperVariable) != "" {
		c.WithoutFoundZooKeeper = true
	}
	if c.Hedge <= 0 {
		c.Hedge = 100 * time.Millisecond
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	return c
}

// HasTopics reports whether some topics are [Config.Topics], in any order.
func (c Config) HasTopics(topics ...string) bool {
	sorted := func(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
	return len(topics) > 0 && slices.Equal(sorted(topics), sorted(c.Topics))
}

func (c Config) hasOnlyTopic(topics []string) bool { return len(topics) == 1 && c.HasTopics(topics...) }

// Bare reports whether only ZooKeeper is set, and no broker.
func (c Config) Bare() bool { return len(c.Bootstrap) == 0 && c.ZooKeeper != "" }

// Prober returns a client for the single servers of the ensemble.
func (c Config) Prober() *ensemble.Prober {
	p := ensemble.NewProber()
	p.AdminPort, p.Access = cmp.Or(c.AdminPort, p.AdminPort), c.ZooKeeperAccess
	return p
}

// Security returns the settings for TLS and logins.
func (c Config) Security() (security.Settings, error) {
	s, err := c.Tokens.Load(c.Properties)
	s.Registry.Route, s.Connect.Route = c.Route, c.Route
	return s, err
}

// ClientID returns the client id that brokers see.
func (c Config) ClientID() string {
	secure, _ := c.Security()
	return cmp.Or(secure.ClientID, software)
}

// connect returns a client for Kafka Connect.
func (c Config) connect() (*connect.Client, error) {
	secure, err := c.Security()
	if err != nil {
		return nil, err
	}
	if secure.Connect.URL = cmp.Or(c.Connect, secure.Connect.URL); secure.Connect.URL == "" {
		return nil, optional.UnsetError(
			"no worker of Kafka Connect is known: name one with --connect URL, or with connect.url in the file of --command-config",
		)
	}
	return connect.New(secure.Connect, c.Warn)
}

// ClientOptions returns the options for all connections to brokers of the cluster.
func ClientOptions(c Config) ([]kgo.Opt, error) {
	if err := c.Fallback.err(); err != nil {
		return nil, err
	}
	secure, err := c.clientSecurity()
	if err != nil {
		return nil, err
	}
	dial := dialOption(c, secure, max(defaultConnectTimeout, c.Deadline), nil)
	return append(loginOptions(secure), kgo.MaxVersions(security.MaxVersions()), kgo.WithHooks(routeWarner{c.Warn}), dial), nil
}

// clientSecurity is [Config.Security] for a new client. It logs the properties that are ignored.
func (c Config) clientSecurity() (security.Settings, error) {
	secure, err := c.Security()
	if err != nil {
		return security.Settings{}, err
	}
	for _, name := range secure.Ignored {
		c.Log.Info("client property has no effect here", "file", c.Properties, "key", name)
	}
	return secure, nil
}

// loginOptions returns the options with which a client identifies itself.
func loginOptions(secure security.Settings) []kgo.Opt {
	opts := []kgo.Opt{kgo.ClientID(cmp.Or(secure.ClientID, software)), kgo.SoftwareNameAndVersion(software, softwareVersion())}
	opts = append(opts, kgo.DisableClientMetrics())
	if secure.Login != nil {
		opts = append(opts, kgo.SASL(secure.Login))
	}
	return opts
}
