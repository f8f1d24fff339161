package coordinator

import (
	"crypto/tls"
	"errors"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/node/config"
	"kdrill/node/coordinator/members"
	"kdrill/node/coordinator/state"
	"kdrill/node/coordinator/store"
)

// settings holds the values of a zoo.cfg.
type settings struct {
	id                     uint64
	tick                   time.Duration
	dataDir, logDir        string
	clientAddr             string      // "" if there are only TLS clients
	secureAddr             string      // "" if there are none
	tls                    *tls.Config // for secureAddr
	maxConnections         int         // per address, 0 for no limit
	allConnections         int         // of all addresses, 0 for no limit
	minSession, maxSession time.Duration
	snapCount              uint64
	snapRetain             int
	purgeEvery             time.Duration   // between removals of old snapshots; 0: after each new snapshot
	slowSync               time.Duration   // slower syncs of the log are counted
	words                  map[string]bool // four-letter words that are answered
	maxBuffer              int
	path                   string       // path of the zoo.cfg
	members                members.List // empty for a standalone node
	version                int64        // version of the members in the file
	initLimit              int64        // only displayed: Raft has limits of its own, see electionTicks
	syncLimit              int64        // in ticks, see syncTicks
	logLevel               slog.Level
	readOnly               bool // without a quorum, answer reads of clients that accept read-only mode
	rules                  state.Rules
	superDigest            string        // the super user, as user:base64
	reapEvery              time.Duration // interval of the search for expired containers
	adminAddr              string        // "" for no admin server
	adminURL               string        // URL path of its commands
	metricsAddr            string        // "" for no Prometheus metrics
	unused                 []config.Entry
	repeated               []string // a sentence for each setting that occurs more than once in the file
}

// loginRequirements are the switches with which Apache ZooKeeper refuses a connection without a login.
var loginRequirements = []string{"enforce.auth.enabled", "sessionRequireClientSASLAuth", "quorum.auth.serverRequireSasl"}

// securitySettings lists prefixes of settings that restrict access in Apache ZooKeeper.
var securitySettings = []string{
	"requireClientAuthScheme", "enforce.auth.", "sessionRequireClientSASLAuth", "zookeeper.sessionRequireClientSASLAuth", "zookeeper.enforce.auth.", "quorum.auth.", "authProvider.",
}

var ignoredPrefixes = []string{
	"admin.", "znode.container.", "learner.", "leader.", "observer.", "fastleader.", "commitProcessor.", "requestThrottle", "requestStale",
	"watcherClean", "snapshot.", "netty.", "nio.", "X509AuthenticationProvider.", "DigestAuthenticationProvider.", "metricsProvider.", "ssl.", "quorum.", "kerberos.", "group.", "weight.", "authProvider.", "jvm.", "zookeeper.",
	"audit.", "follower.", "security.", "superUser.", "SASLAuthenticationProvider.", "sasl.", "messageTracker.", "pathStats.",
	"sslQuorum", "multiAddress.", "request_", "throttled", "connection", "throttle",
}

// load reads a zoo.cfg and the myid file beside the data.
func load(path string) (*settings, error) {
	f, err := config.Load(path)
	if err != nil {
		return nil, err
	}
	s := &settings{path: path}
	s.tick = time.Duration(f.Int("tickTime", 3000, 10, 600_000)) * time.Millisecond
	f.Require("dataDir")
	s.dataDir = f.String("dataDir", "")
	s.logDir = f.String("dataLogDir", s.dataDir)
	s.maxConnections = int(f.Int("maxClientCnxns", 60, 0, 1<<30))
	s.snapCount = uint64(f.Int("snapCount", 10_000, 2, 1<<30))
	s.snapRetain = int(f.Int("autopurge.snapRetainCount", 3, 1, 1000))
	if s.purgeEvery = time.Duration(f.Int("autopurge.purgeInterval", 0, 0, 1_000_000)) * time.Hour; f.Has("autopurge.purgeInterval") && s.purgeEvery == 0 {
		s.purgeEvery = store.Never // an explicit 0 turns purging off, as in Apache; without the line, old snapshots are removed with each new one
	}
	s.allConnections = int(f.Int(prefixed(f, "maxCnxns"), 0, 0, 1<<30))
	s.slowSync = time.Duration(f.Int(prefixed(f, "fsync.warningthresholdms"), 1000, -1, 1<<31-1)) * time.Millisecond
	s.initLimit = f.Int("initLimit", 10, 0, 1<<31-1)
	s.syncLimit = f.Int("syncLimit", 5, 0, 1<<31-1)
	s.maxBuffer = int(f.Int("jute.maxbuffer", 0xfffff, 1024, 1<<28))
	s.minSession = sessionLimit(f, "minSessionTimeout", 2*s.tick)
	s.maxSession = sessionLimit(f, "maxSessionTimeout", 20*s.tick)
	if s.minSession > s.maxSession {
		f.Reject("minSessionTimeout", "%d ms is more than maxSessionTimeout, %d ms", s.minSession.Milliseconds(), s.maxSession.Milliseconds())
	}
	s.words = map[string]bool{}
	for _, word := range f.List("4lw.commands.whitelist", "srvr") {
		s.words[word] = true
	}
	s.reapEvery = time.Duration(f.Int("znode.container.checkIntervalMs", 60_000, 10, 1<<31-1)) * time.Millisecond
	s.superDigest = f.String(prefixed(f, "DigestAuthenticationProvider.superDigest"), "")
	for key, rule := range map[string]state.Rules{
		"extendedTypesEnabled": state.AllowTTL, "enforceQuota": state.EnforceHard, "reconfigEnabled": state.AllowReconfig,
	} {
		if f.Bool(prefixed(f, key), false) {
			s.rules |= rule
		}
	}
	if f.OneOf(prefixed(f, "skipACL"), "no", "yes", "true", "false") == "yes" { // Apache accepts only this word
		s.rules |= state.SkipACL
	}
	for _, key := range loginRequirements {
		if f.Bool(prefixed(f, key), false) {
			f.Reject(prefixed(f, key), "this node cannot require a login: use Apache ZooKeeper, or remove the line to accept everyone")
		}
	}
	s.readLogLevel(f)
	s.readOnly = f.Bool(prefixed(f, "readonlymode.enabled"), false)
	s.readHTTP(f)
	s.readMembers(f)
	s.readTLS(f)
	s.readClientPort(f)
	s.unused, s.repeated = f.Unused(), f.Repeated
	for _, e := range s.unused {
		hasPrefix := func(p string) bool { return strings.HasPrefix(e.Key, p) }
		if !slices.Contains(config.UnusedByZooKeeper, e.Key) && !slices.ContainsFunc(ignoredPrefixes, hasPrefix) {
			f.Reject(e.Key, "unknown key")
		}
	}
	if err := f.Err(); err != nil {
		return nil, err
	}
	if err := s.readID(); err != nil {
		return nil, err
	}
	if m, ok := s.members.Find(s.id); ok && s.clientAddr == "" {
		s.clientAddr = m.ClientAddr()
		if !m.HasClientHost {
			s.clientAddr = net.JoinHostPort(f.String("clientPortAddress", "127.0.0.1"), m.ClientPort)
		}
	}
	return s, nil
}

// readClientPort reads the address for clients, which the node's own server line may also contain.
func (s *settings) readClientPort(f *config.File) {
	host, port := f.String("clientPortAddress", "127.0.0.1"), strconv.FormatInt(f.Int("clientPort", 0, 0, 65535), 10)
	if f.Has("clientPort") {
		s.clientAddr = net.JoinHostPort(host, port)
		return
	}
	missing := func(m members.Member) bool { return m.ClientPort == "" }
	if s.secureAddr == "" && (len(s.members) == 0 || slices.ContainsFunc(s.members, missing)) {
		f.Require("clientPort")
	}
}

// logLevels maps the levels of log4j.
var logLevels = map[string]slog.Level{
	"ALL": slog.LevelDebug, "TRACE": slog.LevelDebug, "DEBUG": slog.LevelDebug, "INFO": slog.LevelInfo, "WARN": slog.LevelWarn,
	"ERROR": slog.LevelError, "FATAL": slog.LevelError, "OFF": slog.LevelError + 1,
}

// readLogLevel reads a log4j setting: a level, followed by appenders, which are ignored.
func (s *settings) readLogLevel(f *config.File) {
	const key = "zookeeper.root.logger"
	word, _, _ := strings.Cut(f.String(key, "INFO"), ",")
	level, ok := logLevels[strings.ToUpper(strings.TrimSpace(word))]
	if !ok {
		f.Reject(key, "%q is not one of TRACE, DEBUG, INFO, WARN, ERROR, OFF", word)
	}
	s.logLevel = level
}

// readHTTP reads the addresses of the HTTP servers. The admin server is off by default, because several nodes on one
// machine would compete for its default port.
func (s *settings) readHTTP(f *config.File) {
	s.adminURL = f.String("admin.commandURL", "/commands")
	addr, port := f.String("admin.serverAddress", "127.0.0.1"), f.Int("admin.serverPort", 8080, 0, 65535)
	if f.Bool("admin.enableServer", f.Has("admin.serverPort")) {
		s.adminAddr = net.JoinHostPort(addr, strconv.FormatInt(port, 10))
	}
	class := f.String("metricsProvider.className", "")
	addr, port = f.String("metricsProvider.httpHost", "127.0.0.1"), f.Int("metricsProvider.httpPort", 7000, 0, 65535)
	f.Bool("metricsProvider.exportJvmInfo", true)
	switch class {
	case prometheusProvider:
		s.metricsAddr = net.JoinHostPort(addr, strconv.FormatInt(port, 10))
	case "", "org.apache.zookeeper.metrics.impl.DefaultMetricsProvider":
	default:
		f.Reject("metricsProvider.className", "%q is not supported; use %s", class, prometheusProvider)
	}
}

// prefixed returns the name that the file uses for key. Settings that are system properties in Apache may have the
// prefix "zookeeper.".
func prefixed(f *config.File, key string) string {
	if whole := "zookeeper." + key; f.Has(whole) {
		return whole
	}
	return key
}

func sessionLimit(f *config.File, key string, fallback time.Duration) time.Duration {
	ms := f.Int(key, -1, -1, 1<<31-1)
	if ms == -1 { // -1 means unset, as in Apache
		return fallback
	}
	return time.Duration(ms) * time.Millisecond
}

// readID determines which of the members this node is.
func (s *settings) readID() error {
	if len(s.members) == 0 {
		s.id = 1
		return nil
	}
	path := filepath.Join(s.dataDir, "myid")
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return config.Errorf("%s is missing: write the number of this node's server line into it", path)
	}
	if err != nil {
		return config.Errorf("myid: %w", err)
	}
	text := strings.TrimSpace(string(b))
	s.id, err = strconv.ParseUint(text, 10, 8)
	if err != nil || s.id == 0 {
		return config.Errorf("%s holds %.20q: it must be a number from 1 to 255", path, text)
	}
	if _, ok := s.members.Find(s.id); !ok {
		return config.Errorf("%s contains %d, but the configuration has no server.%d", path, s.id, s.id)
	}
	return nil
}

// membership returns the data of /zookeeper/config, which is empty for a standalone node.
func (s *settings) membership() []byte {
	if len(s.members) == 0 {
		return []byte{}
	}
	return []byte(s.members.Text(s.version))
}

// electionTicks returns how long a leader may be silent before an election, in units of raftTick. It depends on
// tickTime only within narrow limits, because clients wait during an election.
func (s *settings) electionTicks() int {
	return int(max(300*time.Millisecond, min(s.tick/4, 500*time.Millisecond)) / raftTick)
}

// syncTicks returns syncLimit in units of raftTick.
func (s *settings) syncTicks() int {
	return int(min(s.syncLimit*s.tick.Milliseconds()/raftTick.Milliseconds(), 1<<30))
}

const raftTick = 25 * time.Millisecond
