package settings

import (
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/internal/properties"
	"kdrill/node/config"
	"kdrill/node/kafka/wire"
)

// Settings are the settings in a broker's server.properties.
type Settings struct {
	Values // all properties, by Apache's names

	BrokerID            int32
	Rack                string
	Listening           // the initial listeners
	InterBrokerListener string
	Dialer              wire.Dialer // for connections to the listener between brokers
	LogDirs             []string
	HTTP                string // host:port of /metrics and /healthz, empty to disable them
	ZooKeeper           ZooKeeper
	Controllers         []string    // host:port of KRaft's controllers; empty with ZooKeeper
	ControllerDialer    wire.Dialer // for connections to them
	Repeated            []string    // a sentence for each property that occurs more than once in the file

	storeless error // errors of the key and trust stores named in the file; /config/brokers may name others
}

// ZooKeeper is the address of the ensemble.
type ZooKeeper struct {
	Servers           []string // host:port
	Chroot            string   // such as /kafka, or empty
	SessionTimeout    time.Duration
	ConnectionTimeout time.Duration
}

// Load reads server.properties. The error contains all mistakes, one per line. Mistakes that concern only key and trust
// stores are returned by [Settings.Begin] instead, because ZooKeeper may name other stores.
func Load(path string) (*Settings, error) { return loadAs(path, brokerRole) }

// LoadCombined is Load for a process that is a controller as well.
func LoadCombined(path string) (*Settings, error) { return loadAs(path, brokerRole, controllerRole) }

func loadAs(path string, roles ...string) (*Settings, error) {
	file, err := config.Load(path)
	if err != nil {
		return nil, err
	}
	return read(file, roles...)
}

func read(file *config.File, roles ...string) (*Settings, error) {
	s := &Settings{Values: checked(file), Repeated: file.Repeated}
	id := "broker.id"
	if s.Has(rolesKey) {
		id = "node.id"
	}
	s.BrokerID = int32(s.Int(id))
	switch {
	case !file.Has(id):
		file.Require(id)
	case s.Has(id) && s.BrokerID < 0:
		file.Reject(id, "%d: must be 0 or more", s.BrokerID)
	}
	s.Rack = s.Text("broker.rack")
	s.readListeners(file)
	s.readSecurity(file)
	s.readLogDir(file)
	if s.Has(rolesKey) {
		s.readControllers(file, roles)
	} else {
		s.readZooKeeper(file)
	}
	s.readHTTP(file)
	s.agree(file)
	if class := s.Text("replica.selector.class"); class != "" && class != rackSelector {
		file.Reject("replica.selector.class", "%q is not supported, only %s", class, rackSelector)
	}
	wrong := file.Err() != nil
	s.readStores(s.Values, file.Reject)
	if s.storeless = file.Err(); wrong {
		return nil, s.storeless
	}
	return s, nil
}

// rackSelector is Kafka's class that lets consumers read from a replica in their rack.
const rackSelector = "org.apache.kafka.common.replica.RackAwareReplicaSelector"

func (s *Settings) readListeners(file *config.File) {
	s.Listening = readListeningOf(brokerRole, s.Values, file.Reject)
	if len(s.Listeners) == 0 && file.Err() == nil {
		file.Reject("listeners", "all are listeners of controllers (%s): a broker needs one for its clients", controllerListeners)
	}
	s.InterBrokerListener = strings.ToUpper(s.Text("inter.broker.listener.name"))
	if s.InterBrokerListener != "" && s.Has("security.inter.broker.protocol") {
		file.Reject("security.inter.broker.protocol", "cannot be combined with inter.broker.listener.name: set only one of them")
	}
	if s.InterBrokerListener == "" {
		s.InterBrokerListener = s.Text("security.inter.broker.protocol")
		if s.InterBrokerListener == "PLAINTEXT" && len(s.Advertised) > 0 && !s.advertises("PLAINTEXT") {
			s.InterBrokerListener = s.Advertised[0].Name
		}
	}
	if len(s.Advertised) > 0 && !s.advertises(s.InterBrokerListener) {
		file.Reject("inter.broker.listener.name", "no advertised listener is named %s", s.InterBrokerListener)
	}
}

func (s *Settings) readHTTP(file *config.File) {
	if s.HTTP = s.Text(HTTPListener); s.HTTP == "" {
		return
	}
	if _, port, err := net.SplitHostPort(s.HTTP); err != nil {
		file.Reject(HTTPListener, "%q is not host:port, such as 127.0.0.1:9404", s.HTTP)
	} else if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		file.Reject(HTTPListener, "%q is not a port", port)
	}
}

func (s *Settings) readLogDir(file *config.File) {
	key := "log.dirs"
	if !s.Has(key) {
		key = "log.dir"
	}
	dirs := properties.List(s.Text(key))
	if len(dirs) == 0 {
		file.Reject(key, "names no directory")
		return
	}
	for i, dir := range dirs {
		if slices.Contains(dirs[:i], dir) {
			file.Reject(key, "%s is listed twice", dir)
		}
	}
	s.LogDirs = dirs
}

func (s *Settings) readZooKeeper(file *config.File) {
	const key = "zookeeper.connect"
	servers, chroot, _ := strings.Cut(s.Text(key), "/")
	s.ZooKeeper = ZooKeeper{
		Servers:        properties.List(servers),
		SessionTimeout: s.Millis("zookeeper.session.timeout.ms"),
	}
	s.ZooKeeper.ConnectionTimeout = s.ZooKeeper.SessionTimeout
	if s.Has("zookeeper.connection.timeout.ms") {
		s.ZooKeeper.ConnectionTimeout = s.Millis("zookeeper.connection.timeout.ms")
	}
	if chroot = strings.Trim(chroot, "/"); chroot != "" {
		s.ZooKeeper.Chroot = "/" + chroot
	}
	if s.ZooKeeper.SessionTimeout <= 0 {
		file.Reject("zookeeper.session.timeout.ms", "must be more than 0")
	}
	if !file.Has(key) {
		file.Require(key)
		return
	}
	for i, server := range s.ZooKeeper.Servers {
		if !strings.Contains(server, ":") {
			server += ":2181"
			s.ZooKeeper.Servers[i] = server
		}
		host, port, err := net.SplitHostPort(server)
		if _, bad := strconv.ParseUint(port, 10, 16); err != nil || bad != nil || host == "" {
			file.Reject(key, "%q is not host:port", server)
		}
	}
	if len(s.ZooKeeper.Servers) == 0 {
		file.Reject(key, "names no server")
	}
}
