package cluster

import (
	"crypto/sha256"
	"encoding/hex"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/internal/lazy"
	"kdrill/internal/plain"
	"kdrill/internal/properties"
)

// Origin names the cluster whose shape a local cluster has. It is only a label: no process connects to it.
type Origin struct {
	Name string    `yaml:"name" json:"name"`
	At   time.Time `yaml:"at" json:"at"` // when the original was read or recorded
	// Digests stand for the addresses of the original and its services. A copy can recognise them, but not connect to them.
	Digests []string `yaml:"digests,omitempty,flow" json:"-"`
	// HasStaticQuorum is set if the original names its KRaft controllers in controller.quorum.voters (kraft.version 0).
	HasStaticQuorum bool `yaml:"static_quorum,omitempty" json:"static_quorum,omitempty"`
}

// Label returns a text such as "copy of shop".
func (o Origin) Label() string { return "copy of " + plain.Line(o.Name) }

// String returns the label with the local time.
func (o Origin) String() string {
	return o.Label() + ", as of " + o.At.Local().Format("2006-01-02 15:04")
}

// Remember adds the digests of the addresses in some texts, such as host:port, lists and URLs.
func (o *Origin) Remember(texts ...string) {
	for _, address := range findAddresses(strings.Join(texts, " ")) {
		if digest := digestAddress(address); !slices.Contains(o.Digests, digest) {
			o.Digests = append(o.Digests, digest)
		}
	}
}

// FindOriginal returns the first address or flag in a text that names the original of a copy, or "".
func (s *Spec) FindOriginal(text string) string {
	if s.CopyOf == nil {
		return ""
	}
	for _, match := range clusterChoice().FindAllStringSubmatch(text, -1) {
		if match[2] == s.CopyOf.Name && match[2] != s.Name {
			return match[1] + " " + match[2]
		}
	}
	origin := Origin{Digests: slices.Clone(s.CopyOf.Digests)}
	if _, _, err := net.SplitHostPort(s.CopyOf.Name); err == nil { // an older copy has no digests
		origin.Remember(s.CopyOf.Name)
	}
	for _, address := range findAddresses(text) {
		if slices.Contains(origin.Digests, digestAddress(address)) && !s.ListensAt(address) {
			return address
		}
	}
	return ""
}

var (
	clusterChoice = lazy.Regexp(`(--context|--to-context|--cluster|` + ContextVariable + `|` + ClusterVariable + `)[= ]+['"]?([\w.-]+)`)
	// addressForm matches a host with a port, or a host name with dots. The login of a URL is matched to skip it.
	addressForm = lazy.Regexp(`://[^/\s@]*@|((?:\[[\da-fA-F:]+\]|\w[\w.-]*)\\?:\d{1,5}\b|\w[\w-]*(?:\.[\w-]+)+)`)
)

func findAddresses(text string) (addresses []string) {
	for _, match := range addressForm().FindAllStringSubmatch(text, -1) {
		if match[1] != "" {
			addresses = append(addresses, strings.ReplaceAll(match[1], `\`, "")) // Java escapes the colon in properties
		}
	}
	return addresses
}

// digestAddress returns the same digest for all ports of a host, because a broker has several listeners. On this computer, only the
// port distinguishes clusters.
func digestAddress(address string) string {
	name, port, err := net.SplitHostPort(address)
	if err != nil {
		name = address
	}
	if isLoopback(name) {
		name = "localhost:" + port
	}
	sum := sha256.Sum256([]byte(strings.ToLower(strings.TrimSuffix(name, "."))))
	return hex.EncodeToString(sum[:8])
}

func isLoopback(name string) bool {
	return strings.EqualFold(name, "localhost") || net.ParseIP(name).IsLoopback()
}

// ListensAt reports whether an address is one of a node of a local cluster. It connects to nothing.
func (s *Spec) ListensAt(address string) bool {
	wanted := digestAddress(address)
	_, port, _ := net.SplitHostPort(address)
	for _, n := range s.Nodes {
		for _, own := range s.listenersOf(n) {
			if strings.HasSuffix(own, ":"+port) && digestAddress(own) == wanted {
				return true
			}
		}
	}
	return false
}

// listenersOf returns the addresses at which clients reach a node.
func (s *Spec) listenersOf(n Node) []string {
	all := []string{n.Address()}
	if s.Listen != "" && n.Role == Broker {
		all = append(all, s.OutsideOf(n), net.JoinHostPort(s.Listen, strconv.Itoa(n.OutsidePort())))
	}
	settings := s.SettingsOf(n)
	for _, listener := range properties.List(settings["listeners"] + "," + settings["advertised.listeners"]) {
		_, address, _ := strings.Cut(listener, "://")
		name, port, _ := net.SplitHostPort(address)
		if name == "" || net.ParseIP(name).IsUnspecified() {
			address = "localhost:" + port
		}
		all = append(all, address)
	}
	return all
}
