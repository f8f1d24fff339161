// Package container turns the environment variables of Apache's image apache/kafka into the server.properties of a node.
//
// The package holds pure functions.
package container

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io/fs"
	"maps"
	"math"
	"net"
	"path"
	"regexp"
	"slices"
	"strings"

	"kdrill/internal/lazy"
	"kdrill/internal/properties"
	"kdrill/node/config"
	"kdrill/node/kafka/settings"
)

// The files of Apache's image.
const (
	mountedFile   = "/mnt/shared/config/server.properties"
	secretsFolder = "/etc/kafka/secrets"
)

// defaultClusterID is the one of Apache's image, so that several controllers without CLUSTER_ID form a cluster.
const defaultClusterID = "5L6g3nShT-eMCtK--X86sw"

// notProperties matches the variables that configure a JVM or its log.
var notProperties = lazy.Regexp(`^KAFKA_(VERSION|(.*_)?OPTS|(TOOLS_)?LOG4J_.*|JMX_.*)$`)

// singleNode has the properties of a container that is not told its roles.
var singleNode = Properties{
	"process.roles": "broker,controller", "controller.listener.names": "CONTROLLER",
	"listeners": "PLAINTEXT://:9092,CONTROLLER://:9093", "advertised.listeners": "PLAINTEXT://localhost:9092",
	"listener.security.protocol.map":   "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL",
	"log.dirs":                         "/tmp/kraft-combined-logs",
	"offsets.topic.replication.factor": "1", "transaction.state.log.replication.factor": "1", "transaction.state.log.min.isr": "1",
	"share.coordinator.state.topic.replication.factor": "1", "share.coordinator.state.topic.min.isr": "1",
}

// Properties are the settings of a node.
type Properties map[string]string

// Read returns the properties for an environment. Variables override the mounted file. readFile reads a file of the container.
func Read(environment []string, readFile func(string) ([]byte, error)) (Properties, error) {
	p, variables := Properties{}, map[string]string{}
	if data, err := readFile(mountedFile); err == nil {
		file, err := config.Parse(mountedFile, data)
		if err != nil {
			return nil, err
		}
		maps.Copy(p, file.All())
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, variable := range environment {
		name, value, _ := strings.Cut(variable, "=")
		variables[name] = value
		if key, ok := strings.CutPrefix(name, "KAFKA_"); ok && !notProperties().MatchString(name) {
			p[strings.NewReplacer("___", "-", "__", "_", "_", ".").Replace(strings.ToLower(key))] = value
		}
	}
	if p["process.roles"] == "" && p["zookeeper.connect"] == "" {
		id := cmp.Or(p["node.id"], p["broker.id"], "1")
		p.setDefaults(singleNode)
		p.setDefaults(Properties{"node.id": id, "controller.quorum.voters": id + "@localhost:9093"})
	}
	p.unifyIDs()
	if advertised := p["advertised.listeners"]; advertised != "" {
		p.setDefaults(Properties{"listeners": regexp.MustCompile(`://[^,]*:`).ReplaceAllString(advertised, "://0.0.0.0:")})
	}
	if names := properties.List(strings.ToUpper(p["controller.listener.names"])); len(names) > 0 { // Kafka's default, if the map is not set
		p.setDefaults(Properties{"listener.security.protocol.map": strings.Replace(singleNode["listener.security.protocol.map"], "CONTROLLER", names[0], 1)})
	}
	if p.HasRole("controller") {
		id := cmp.Or(strings.TrimSpace(variables["CLUSTER_ID"]), p.newClusterID()) // Apache's nodes accept any text, too
		if len(id) > math.MaxInt16 {
			return nil, config.Errorf("CLUSTER_ID has %d bytes, but Kafka's protocol allows %d: use a shorter one", len(id), math.MaxInt16)
		}
		p["kdrill.cluster.id"] = id
	}
	return p, errors.Join(p.readStores(readFile), p.readLogin(variables["KAFKA_OPTS"], readFile))
}

// newClusterID returns the id for an empty log directory. The only controller of a cluster has no other one to agree with, and
// its brokers ask it.
func (p Properties) newClusterID() string {
	if len(properties.List(p["controller.quorum.voters"])) != 1 {
		return defaultClusterID
	}
	const letters = 21 // and a last one that completes 16 bytes in base64
	return rand.Text()[:letters] + "A"
}

// unifyIDs sets the name of the id that the node reads. For Apache's nodes, broker.id and node.id are synonyms.
func (p Properties) unifyIDs() {
	id := cmp.Or(p["node.id"], p["broker.id"])
	switch {
	case id == "":
	case p["process.roles"] == "":
		p.setDefaults(Properties{"broker.id": id})
	default:
		p.setDefaults(Properties{"node.id": id})
	}
}

func (p Properties) setDefaults(defaults Properties) {
	for key, value := range defaults {
		if p[key] == "" {
			p[key] = value
		}
	}
}

// HasRole reports whether process.roles has a role.
func (p Properties) HasRole(role string) bool {
	return slices.Contains(properties.List(p["process.roles"]), role)
}

// readStores replaces the names of files in the folder of secrets by the paths of key stores, and by their passwords.
func (p Properties) readStores(readFile func(string) ([]byte, error)) error {
	for _, store := range []string{"ssl.keystore", "ssl.truststore", "ssl.key"} {
		if name := p[store+".filename"]; name != "" {
			p[store+".location"] = path.Join(secretsFolder, name)
		}
		if name := p[store+".credentials"]; name != "" {
			password, err := readFile(path.Join(secretsFolder, name))
			if err != nil {
				return config.Errorf("KAFKA_%s_CREDENTIALS: %v: mount the file there", strings.ToUpper(strings.ReplaceAll(store, ".", "_")), err)
			}
			p[store+".password"] = strings.TrimRight(string(password), "\r\n")
		}
		delete(p, store+".filename")
		delete(p, store+".credentials")
	}
	return nil
}

var (
	loginOption  = lazy.Regexp(`-Djava\.security\.auth\.login\.config==?(\S+)`)
	loginSection = lazy.Regexp(`(?m)^\s*KafkaServer\s*\{((?:"(?:[^"\\]|\\.)*"|[^"}])*)\}`)
)

// readLogin reads the login module of the brokers from the JAAS file that the options of a JVM name.
func (p Properties) readLogin(options string, readFile func(string) ([]byte, error)) error {
	option := loginOption().FindStringSubmatch(options)
	if option == nil {
		return nil
	}
	text, err := readFile(option[1])
	if err != nil {
		return config.Errorf("KAFKA_OPTS: %v: mount the file there", err)
	}
	section := loginSection().FindSubmatch(text)
	if section == nil {
		return config.Errorf("KAFKA_OPTS: %s has no section KafkaServer: add one, or set the login modules with variables", option[1])
	}
	p.setDefaults(Properties{"sasl.jaas.config": strings.TrimSpace(string(section[1]))})
	return nil
}

// DropUnknown removes the properties that brokers do not have, and returns their names. Apache's brokers ignore them, and platforms add variables such
// as KAFKA_PORT.
func (p Properties) DropUnknown() []string {
	if p["process.roles"] != "" && !p.HasRole("broker") { // controllers ignore them, too
		return nil
	}
	names := settings.Unknown(p)
	for _, name := range names {
		delete(p, name)
	}
	return names
}

// File returns the text of server.properties.
func (p Properties) File() []byte {
	var entries []properties.Entry
	for _, key := range slices.Sorted(maps.Keys(p)) {
		entries = append(entries, properties.Entry{Key: key, Value: p[key]})
	}
	return properties.Format(entries)
}

// Listener returns the address and the security protocol of the listener that best shows whether the node serves. For a broker, that is one for
// clients, and if possible one without TLS and login.
func (p Properties) Listener() (address, protocol string) {
	protocols := map[string]string{}
	for _, pair := range properties.List(strings.ToUpper(p["listener.security.protocol.map"])) {
		name, protocol, _ := strings.Cut(pair, ":")
		protocols[name] = protocol
	}
	controllers := properties.List(strings.ToUpper(p["controller.listener.names"]))
	for _, listener := range properties.List(cmp.Or(p["listeners"], "PLAINTEXT://:9092")) {
		name, at, _ := strings.Cut(listener, "://")
		name = strings.ToUpper(name)
		host, port, err := net.SplitHostPort(at)
		if err != nil || p.HasRole("broker") && slices.Contains(controllers, name) {
			continue
		}
		if host == "" || net.ParseIP(host).IsUnspecified() {
			host = "127.0.0.1"
		}
		if own := cmp.Or(protocols[name], name); address == "" || own == "PLAINTEXT" && protocol != own {
			address, protocol = net.JoinHostPort(host, port), own
		}
	}
	return address, protocol
}
