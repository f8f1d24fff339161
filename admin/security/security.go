// Package security converts a client.properties file of Apache Kafka or librdkafka into the settings of a Kafka client,
// and the settings of Apache's ZooKeeper tools into those of a ZooKeeper connection.
//
// The file names a protocol, certificates and a login; the result is a TLS configuration and a SASL mechanism. Unknown
// keys are ignored with a warning, as in Apache's clients. An error names file, line and key, and never repeats a
// value.
//
// All clients of a process share one [Login] for a file, and one source for a token. A source gets its credentials once,
// in a goroutine of its own. Every login passes a limit on failed attempts: after a refusal, nothing is sent again until
// [Retry] is called or a file of the login changes.
//
// The logins for AWS and Kerberos need [Libraries], which the program supplies.
package security

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/security/identity"
	"kdrill/internal/bootstrap"
	"kdrill/internal/properties"
	"kdrill/internal/route"
)

// Settings are the settings of a client.properties for a Kafka client.
type Settings struct {
	Protocol string      // security.protocol: PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL
	TLS      *tls.Config // nil without TLS
	Login    *Login      // nil without SASL
	User     string      // the user that logs in; empty if it is only part of a token
	ClientID string      // client.id; empty if it is not set
	Registry Server      // schema registry
	Connect  Server      // Kafka Connect
	Brokers  []string    // bootstrap.servers
	Metrics  string      // name:password for the brokers' metrics, empty for none
	Ignored  []string    // valid keys without effect here, in the order of the file
	Warnings []string    // probable mistakes, each with its position

	Committed bool // isolation.level=read_committed: skip records of aborted and open transactions

	// Identity has the id of the cluster for [Settings.Options]. The caller sets it; nil accepts every cluster.
	Identity *identity.Pin
}

// Load reads the file at path, and adds the tokens of the commands. Without a path, there is no TLS and no login.
func (c Commands) Load(path string) (s Settings, err error) {
	if path != "" {
		if s, err = c.read(path); err != nil {
			return s, err
		}
	}
	if s.Login != nil {
		s.Login = s.Login.share(c)
	}
	if c.Token != "" && (s.Login == nil || !slices.Contains([]string{"PLAIN", "OAUTHBEARER"}, s.Login.Name())) {
		return s, errors.New("--token-command needs a file for --command-config with security.protocol=SASL_SSL, and sasl.mechanism=OAUTHBEARER or PLAIN")
	}
	if stampOf(path) != (stamp{}) { // a pipe cannot be read again
		s.Registry.retries = retries.Load()
		s.Registry.reload = func() (Server, error) {
			again, err := c.Load(path)
			return again.Registry, err
		}
	}
	if c.RegistryToken != "" {
		s.Registry.NewToken = commandFor("--registry-token-command", c.RegistryToken).get
	}
	return s, nil
}

func (c Commands) read(path string) (Settings, error) {
	data, err := readFile(path)
	if err != nil {
		return Settings{}, err
	}
	s, err := c.parse(path, data)
	if len(data) == 0 && isPipe(path) {
		s.Warnings = append(s.Warnings, path+" is empty, so kdrill uses no TLS and no login: check the command that writes to this pipe")
	}
	return s, err
}

// Brokers returns the checked bootstrap.servers of the file at path. It needs no password, and reads no certificate.
func Brokers(path string) ([]string, error) {
	f, err := readProvided(path)
	if err != nil {
		return nil, err
	}
	key, addresses := f.brokers()
	if _, isSet := f.values[key]; isSet && len(addresses) == 0 {
		return nil, f.errorf(key, "it is empty: name the brokers, or remove the line")
	}
	if err := bootstrap.Check(addresses); err != nil {
		return nil, f.errorf(key, "%v", err)
	}
	if err := f.checkOwnAddresses(); err != nil {
		return nil, err
	}
	return addresses, nil
}

// Service is a schema registry, Kafka Connect or the brokers' metrics in a client.properties.
type Service struct {
	URL      string // empty if the file has none
	HasLogin bool   // the file has a password, a token or a source of tokens for it
}

// Services returns the services in the file at path. Like [Brokers], it needs no password. A file that cannot be read has none, and
// [Commands.Load] reports why.
func Services(path string) (registry, connect, metrics Service) {
	f, err := readProvided(path)
	if err != nil {
		return registry, connect, metrics
	}
	registry.URL, connect.URL = f.get(registryPrefix+"url"), f.get(connectPrefix+"url")
	registry.HasLogin = strings.Contains(registry.URL, "@") || slices.ContainsFunc(f.keys, func(key string) bool {
		return isHTTPLogin(strings.TrimPrefix(key, registryPrefix))
	})
	connect.HasLogin = slices.ContainsFunc(f.keys, func(key string) bool {
		name, isOfConnect := strings.CutPrefix(key, connectPrefix)
		return isOfConnect && isHTTPLogin(name)
	})
	metrics.HasLogin = f.get(metricsInfo) != ""
	return registry, connect, metrics
}

func isHTTPLogin(key string) bool {
	return strings.HasPrefix(key, "basic.auth.") || strings.HasPrefix(key, "bearer.auth.")
}

// readProvided returns a file with the values of its providers.
func readProvided(path string) (*file, error) {
	data, err := readFile(path)
	if err != nil {
		return nil, err
	}
	f, err := read(path, data)
	if err != nil {
		return nil, err
	}
	return f, f.provide()
}

func (f *file) brokers() (key string, addresses []string) {
	key, list := f.first("bootstrap.servers", "metadata.broker.list")
	return key, bootstrap.Split(list)
}

// Options returns the options for connections to a broker.
func Options(s Settings, over *route.Route) (opts []kgo.Opt) {
	opts = append(opts, kgo.MaxVersions(MaxVersions()))
	if !s.IsPlain(over) || s.Identity != nil {
		opts = append(opts, Dialer(s, over, DialTimeout))
	}
	if s.Login != nil {
		opts = append(opts, kgo.SASL(s.Login))
	}
	return opts
}

// PinnedDialer returns the option with which a client without route, TLS and login connects only to the cluster of a pin.
func PinnedDialer(pin *identity.Pin) kgo.Opt {
	return Dialer(Settings{Identity: pin}, nil, DialTimeout)
}

// DialTimeout is the default of franz-go.
const DialTimeout = 10 * time.Second

// IsPlain reports whether connections need no route, TLS or login.
func (s Settings) IsPlain(over *route.Route) bool {
	return s.TLS == nil && s.Login == nil && over == nil
}

// Dialer returns the option with which a client connects to brokers.
func Dialer(s Settings, over *route.Route, timeout time.Duration) kgo.Opt {
	return kgo.Dialer(Dial(s, over, timeout))
}

// DialFunc opens a connection to a broker.
type DialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// Dial returns the function behind [Dialer].
func Dial(s Settings, over *route.Route, timeout time.Duration) DialFunc {
	return func(ctx context.Context, _, address string) (net.Conn, error) {
		if err := s.Identity.Rejected(address); err != nil {
			return nil, err
		}
		if err := s.Login.Await(ctx, address); err != nil {
			return nil, err
		}
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		conn, err := over.DialTLS(ctx, address, s.TLSTo(address, nil))
		if err != nil {
			return nil, err
		}
		return s.Identity.Guard(s.Login.Watch(conn, address, nil), address, nil, nil, nil), nil
	}
}

// HasCertificate reports whether the client identifies itself with a certificate.
func (s Settings) HasCertificate() bool { return s.TLS != nil && len(s.TLS.Certificates) > 0 }

// TLSTo returns the configuration for a connection to host:port, or nil without TLS. It calls warn with a sentence if
// Java's clients accept the certificate and most others do not; warn may be nil.
func (s Settings) TLSTo(address string, warn func(string)) *tls.Config {
	if s.TLS == nil {
		return nil
	}
	return toHost(s.TLS, address, warn)
}

// CommonName returns the warning for a certificate that has the host only as its common name.
func CommonName(host string) string {
	return "the certificate of " + host + " has the host name only as common name (CN): Java accepts this, but most other clients require a subjectAltName"
}

// metricsInfo is kdrill's own setting for the login to the brokers' metrics.
const metricsInfo = "metrics.basic.auth.user.info"

// file is a parsed properties file with the lines of its keys.
type file struct {
	path   string
	keys   []string // in the order of the file
	values map[string]string
	lines  map[string]int
	token  tokenSource // replaces the file's password or source of tokens; nil for none

	unprovided []unprovided
}

// SettingError is a mistake in one setting of a file. It never contains a value that may be a secret.
type SettingError struct{ Place, Key, Problem string }

func (e *SettingError) Error() string { return e.Place + ": " + e.Key + ": " + e.Problem }

// errorf returns a [*SettingError].
func (f *file) errorf(key, format string, args ...any) error {
	return &SettingError{f.place(key), key, fmt.Sprintf(format, args...) + f.copyingHint(key)}
}

// copyingHint names the characters that a value may have got from a web page or a shell script. They are hard to see as its mistake.
func (f *file) copyingHint(key string) string {
	value := f.get(key)
	mayHaveQuotes := isPathKey(key) || key == "bootstrap.servers"
	switch {
	case strings.ContainsAny(value, "\u00a0“”‘’"):
		return "; the value has a non-breaking space or typographic quotes"
	case strings.IndexAny(value, `"'`) == 0 && !mayHaveQuotes:
		return "; in a properties file, quotes are part of the value"
	}
	return ""
}

func isPathKey(key string) bool {
	return strings.HasSuffix(key, ".location") || strings.HasSuffix(key, ".ca")
}

// place returns the file, and the line of key if the file contains it. Properties in memory have no lines.
func (f *file) place(key string) string {
	if line := f.lines[key]; line > 0 && !isTyped(f.path) {
		return fmt.Sprintf("%s:%d", f.path, line)
	}
	return f.path
}

func (f *file) get(key string) string { return strings.TrimSpace(f.values[key]) }

// first returns the first of keys that is set, with its value, or the first key if none is set.
func (f *file) first(keys ...string) (key, value string) {
	for _, key := range keys {
		if value := f.get(key); value != "" {
			return key, value
		}
	}
	return keys[0], ""
}

func read(path string, data []byte) (*file, error) {
	entries, err := properties.Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	f := &file{path: path, values: map[string]string{}, lines: map[string]int{}}
	for _, e := range entries {
		if _, again := f.values[e.Key]; !again {
			f.keys = append(f.keys, e.Key)
		}
		f.values[e.Key], f.lines[e.Key] = e.Value, e.Line // as in Java, the last one applies
	}
	return f, nil
}

func (c Commands) parse(path string, data []byte) (Settings, error) {
	f, err := read(path, data)
	if err != nil {
		return Settings{}, err
	}
	if c.Token != "" {
		f.token = commandFor("--token-command", c.Token)
	}
	var s Settings
	s.Ignored, s.Warnings = f.unused()
	if err := f.provide(); err != nil {
		return Settings{}, err
	}
	_, s.Brokers = f.brokers()
	if err := f.checkProvided(metricsInfo); err != nil {
		s.Warnings = append(s.Warnings, err.Error())
	} else {
		s.Metrics = f.get(metricsInfo)
	}
	s.ClientID = f.get("client.id")
	if err := f.options(&s); err != nil {
		return Settings{}, err
	}
	s.Warnings = append(s.Warnings, f.securityWarnings(s)...)
	switch level := strings.ToLower(f.get("isolation.level")); level {
	case "", "read_uncommitted":
	case "read_committed":
		s.Committed = true
	default:
		s.Warnings = append(s.Warnings, f.errorf("isolation.level", "must be read_committed or read_uncommitted; kdrill ignores this value").Error())
	}
	if s.Registry, err = f.registry(); err != nil { // everything except schemas works without it
		s.Warnings = append(s.Warnings, err.Error()+"; records are shown without their schemas")
	}
	if s.Connect, err = f.connect(); err != nil {
		s.Warnings = append(s.Warnings, err.Error())
	}
	return s, nil
}

// options adds the settings for the security protocol.
func (f *file) options(s *Settings) (err error) {
	protocol := cmp.Or(strings.ToUpper(f.get("security.protocol")), "PLAINTEXT")
	s.Protocol = protocol
	switch protocol {
	case "PLAINTEXT":
		return nil
	case "SSL", "SASL_PLAINTEXT", "SASL_SSL":
	default:
		return f.errorf("security.protocol", "must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL")
	}
	if strings.HasSuffix(protocol, "SSL") {
		if s.TLS, err = f.tls("ssl."); err != nil {
			return err
		}
	}
	if strings.HasPrefix(protocol, "SASL") {
		if err := cmp.Or(f.checkOwnAddresses(), f.checkProvided("sasl.")); err != nil { // also if a flag replaces these brokers
			return err
		}
		m, err := f.sasl()
		if err != nil {
			return err
		}
		m.file = f
		s.Login = newLogin(m)
		s.User = m.user
	}
	return nil
}
