package cluster

import (
	"fmt"
	"maps"
	"net"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/phrases"
)

// Settings maps a role or a node to its properties.
//
//	broker: {num.partitions: "6"}
//	coordinator-1: {admin.enableServer: "true"}
type Settings map[string]map[string]string

// ParseSettings reads lines such as broker.num.partitions=6 or coordinator-1.admin.enableServer=true.
func ParseSettings(lines []string) (Settings, error) {
	all := Settings{}
	for _, line := range lines {
		key, value, valued := strings.Cut(line, "=")
		target, name, named := strings.Cut(strings.TrimSpace(key), ".")
		if !valued || !named || target == "" || name == "" {
			return nil, fmt.Errorf("%q: write ROLE.NAME=VALUE or NODE.NAME=VALUE, such as broker.num.partitions=6 or coordinator-1.admin.enableServer=true", line)
		}
		if all[target] == nil {
			all[target] = map[string]string{}
		}
		all[target][name] = withoutUnit(name, value)
	}
	return all, nil
}

// withoutUnit converts a value such as 2MB or 3d for a node's file. Any other value stays, because it may be for a plugin.
func withoutUnit(name, value string) string {
	if number, err := phrases.ParseConfig(name, value); err == nil {
		return number
	}
	return strings.TrimSpace(value)
}

// portSettings lists the settings with ports. Each node needs its own, since all run on one machine.
var portSettings = []string{
	"admin.serverPort", "metricsProvider.httpPort", "secureClientPort", "kdrill.http.listener", "listeners", "advertised.listeners",
}

// SettingsOf returns the user's properties for a node. Its own properties override those for its role. Ports in the properties for a role are for the first
// node; each other node gets the next port.
func (s *Spec) SettingsOf(n Node) map[string]string {
	all := maps.Clone(s.Settings[string(n.Role)])
	for _, key := range portSettings {
		if value, ok := all[key]; ok {
			all[key] = shiftPorts(value, n.Offset())
		}
	}
	if all == nil {
		return s.Settings[n.Name]
	}
	maps.Copy(all, s.Settings[n.Name])
	return all
}

// shiftPorts adds a number to every port in a list such as 8080 or localhost:8080,SSL://localhost:9092. Port 0 stays, as it means any free port.
func shiftPorts(value string, by int) string {
	all := strings.Split(value, ",")
	for i, one := range all {
		at := strings.LastIndexByte(one, ':') + 1
		if port, err := strconv.Atoi(one[at:]); err == nil && port != 0 {
			all[i] = one[:at] + strconv.Itoa(port+by)
		}
	}
	return strings.Join(all, ",")
}

// checkSettings returns errors for settings of unknown roles or nodes, and for listeners that lack kdrill's own.
func (s *Spec) checkSettings() (errs []error) {
	for target := range s.Settings {
		if _, err := s.Node(target); err != nil && len(s.Role(Role(target))) == 0 {
			errs = append(errs, fmt.Errorf("settings of %q: the cluster has no such role or node: name %s, %s, or a node such as broker-1", target, Broker, s.QuorumRole()))
		}
	}
	for _, n := range s.Role(Broker) {
		switch own, set := s.SettingsOf(n)["listeners"]; {
		case !set || strings.Contains(own+",", fmt.Sprintf(":%d,", n.Port)):
		case n.Address() == "": // the ports of a new cluster are chosen later
			const text = "listeners of %s: add PLAINTEXT://127.0.0.1:PORT if they lack it, and name the port of broker-1 with --port"
			errs = append(errs, fmt.Errorf(text, n.Name))
		default:
			errs = append(errs, fmt.Errorf("listeners of %s: add PLAINTEXT://%s, which kdrill uses", n.Name, n.Address()))
		}
	}
	return errs
}

// checkAddresses returns an error if a setting moves a node away from the port at which kdrill and the other nodes look for it.
func (s *Spec) checkAddresses() error {
	for _, n := range s.Nodes {
		settings := s.SettingsOf(n)
		port := strconv.Itoa(n.Port)
		var key string
		var keepsPort bool
		switch n.Role {
		case Coordinator:
			key = "clientPort"
			keepsPort = settings[key] == port
		case Controller, Registry:
			key = "listeners"
			keepsPort = strings.Contains(strings.ReplaceAll(settings[key], " ", "")+",", ":"+port+",")
		default:
			continue
		}
		if value, set := settings[key]; set && !keepsPort {
			return fmt.Errorf("%s=%s: kdrill expects %s on port %s: leave the setting out, and use --port to move all ports of the cluster",
				key, value, n.Name, port)
		}
		if address := settings["clientPortAddress"]; excludesLoopback(address) {
			return fmt.Errorf("clientPortAddress=%s: kdrill expects %s at %s: leave the setting out", address, n.Name, n.Address())
		}
	}
	return nil
}

// excludesLoopback reports whether a server that listens on an IP address cannot be reached at 127.0.0.1.
func excludesLoopback(address string) bool {
	ip := net.ParseIP(address)
	return ip != nil && !ip.IsUnspecified() && !ip.Equal(net.IPv4(127, 0, 0, 1))
}

// Consumer returns the consumer group of a client that reads, and its session timeout. The group is empty for all other nodes.
func (s *Spec) Consumer(node string) (group string, session time.Duration) {
	settings := s.Settings[node]
	if settings["consume"] == "" {
		return "", 0
	}
	millis, _ := strconv.Atoi(settings["session.timeout.ms"]) // 0 without the setting
	return settings["group.id"], time.Duration(millis) * time.Millisecond
}

// UntilSetting is the time at which a client ends by itself, in milliseconds since 1970.
const UntilSetting = "until"

// HasExpired reports whether the settings of a client have a limit that has passed.
func HasExpired(settings map[string]string, now time.Time) bool {
	until, err := strconv.ParseInt(settings[UntilSetting], 10, 64)
	return err == nil && now.UnixMilli() >= until
}

// Settings of a single test client.
const (
	CountSetting        = "count"            // the number of records after which it ends
	MaxRateSetting      = "max.rate"         // the records that a consumer reads in a second, at most
	StartOffsetsSetting = "start.offsets"    // of a group that began after the other clients, as JSON
	SampleSetting       = "sample"           // what a writer sends instead of test records, as JSON
	EncodingsSetting    = "sample.encodings" // the schemas of that sample, as JSON
	TwinsSetting        = "twins"            // the topics that were created for all clients
	KeepGroupSetting    = "keep.group"       // its group remains after it
)

// DemoSetting names the service of the demo shop that a client runs.
const DemoSetting = "demo"

// Settings of a client that runs the user's program.
const (
	RunSetting     = "run"     // a shell command
	FolderSetting  = "folder"  // its working directory
	RestartSetting = "restart" // a [Policy], besides the one of the cluster
	ProxySetting   = "proxy"   // the address at which it reaches the brokers, by default their own
)
