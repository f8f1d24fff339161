package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/cluster/host"
	"kdrill/internal/lazy"
	"kdrill/internal/shell"
)

// Spec describes a cluster. It is stored as cluster.yaml, which a user may edit while the cluster is down.
type Spec struct {
	Name      string          `yaml:"name"`
	Engine    string          `yaml:"engine"` // for all roles that Engines does not name
	Engines   map[Role]string `yaml:"engines,omitempty"`
	Mode      Metadata        `yaml:"mode,omitempty"`       // zookeeper if empty
	ClusterID string          `yaml:"cluster_id,omitempty"` // of KRaft
	// Heap is the heap of each JVM: a size such as 256m, options such as -Xms1g -Xmx1g, or apache for the size in Apache's scripts. Empty selects a small
	// heap.
	Heap    string `yaml:"heap,omitempty"`
	Timing  Timing `yaml:"timing"`
	Restart Policy `yaml:"restart"`
	// Listen is the address on which brokers also serve containers and other machines. Advertise is the host name that those clients use, Listen if empty.
	// Without Listen, the cluster is reachable only from this machine.
	Listen    string `yaml:"listen,omitempty"`
	Advertise string `yaml:"advertise,omitempty"`
	// AnyPorts selects free ports instead of the usual ones, for a temporary cluster beside many others.
	AnyPorts bool `yaml:"any_ports,omitempty"`
	// QuorumInRacks puts each ZooKeeper node or controller into the rack of its host.
	QuorumInRacks bool `yaml:"quorum_in_racks,omitempty"`
	// Temporary means that the cluster is deleted when its command ends, so its nodes need not sync. See [TemporaryFile].
	Temporary bool `yaml:"-"`
	// Attached is set for a cluster that kdrill did not start.
	Attached *Attached `yaml:"attached,omitempty"`
	// Recorded keeps the supervisor of an attached cluster running until the user stops it, so that the recording has no gaps.
	Recorded bool   `yaml:"recorded,omitempty"`
	Nodes    []Node `yaml:"nodes"` // coordinators by id, clients, then brokers by id
	// Settings are added to the configuration of a role or a node. They override the supervisor's own values.
	Settings Settings `yaml:"settings,omitempty"`
	// Retired has the ids of removed brokers. No new broker gets one, because Kafka keeps the configs of an id, such as its cordon.
	Retired []int `yaml:"retired,omitempty"`
	// CopyOf is set for a copy of another cluster.
	CopyOf *Origin `yaml:"copy_of,omitempty"`
	// StaticQuorum is set if a Kafka before 3.9 has formatted the controllers. A newer engine leaves their quorum static.
	StaticQuorum bool `yaml:"static_quorum,omitempty"`
}

// Node is one node of a cluster. The supervisor replaces a port of 0 with a free one, and writes it to the spec.
type Node struct {
	Name     string `yaml:"name"`
	Role     Role   `yaml:"role"`
	ID       int    `yaml:"id"`
	Port     int    `yaml:"port"`               // for clients
	Quorum   int    `yaml:"quorum,omitempty"`   // port of ZooKeeper nodes and voting brokers for their quorum
	Election int    `yaml:"election,omitempty"` // port of ZooKeeper nodes for elections
	Voter    bool   `yaml:"voter,omitempty"`    // a broker that is also a KRaft controller
	Metrics  int    `yaml:"metrics,omitempty"`  // port for Prometheus, of Apache's brokers with an exporter

	// Position counts the nodes of a role from 1 on, if their ids do not, as in a copy. It selects their ports, and their
	// host unless Host names one.
	Position int `yaml:"position,omitempty"`

	// For a node on another host:
	host.Place `yaml:",inline"`
	At         string `yaml:"at,omitempty"`   // its address for clients, host:port
	Host       string `yaml:"host,omitempty"` // if the destination of ssh is not its name; in a copy, see Position

	Rack string `yaml:"rack,omitempty"` // of a ZooKeeper node or controller; brokers report theirs

	Engine   string    `yaml:"engine,omitempty"` // if it is not that of its role
	Rollback *Rollback `yaml:"rollback,omitempty"`
}

// baseName returns the name without its number.
func (n Node) baseName() string { return strings.TrimSuffix(n.Name, fmt.Sprintf("-%d", n.ID)) }

// Address returns the node's address for clients, empty if no port is chosen yet.
func (n Node) Address() string {
	if n.IsRemote() || n.Port == 0 {
		return n.At
	}
	return fmt.Sprintf("%s:%d", host.Loopback, n.Port)
}

// NewSpec describes a cluster in ZooKeeper mode with embedded nodes.
func NewSpec(name string, coordinators, brokers int, timing Timing) Spec {
	s := Spec{Name: name, Engine: Embedded, Timing: timing, Restart: RestartNo}
	for id := range coordinators {
		s.add(Coordinator, id+1)
	}
	for id := range brokers {
		s.add(Broker, id+1)
	}
	return s
}

// add appends a node with a role and an id, which must be free.
func (s *Spec) add(role Role, id int) Node {
	n := Node{Name: fmt.Sprintf("%s-%d", role, id), Role: role, ID: id}
	others := s.Role(role)
	if len(others) > 0 && !slices.ContainsFunc(others, func(other Node) bool { return other.Engine != others[0].Engine }) {
		n.Engine = others[0].Engine // in KRaft mode, a role gets a new engine only together with the other one
	}
	s.Nodes = append(s.Nodes, n)
	return n
}

// AddBroker appends a broker with the next id, in the smallest rack if there are racks.
func (s *Spec) AddBroker() Node {
	n := s.addNext(Broker)
	s.joinRack(n)
	return n
}

// autoJoin is the property that makes a controller join the running ones.
const autoJoin = "controller.quorum.auto.join.enable"

// AddController appends a controller with the next id, which joins the others.
func (s *Spec) AddController() (Node, error) {
	if s.CopyOf != nil && s.CopyOf.HasStaticQuorum {
		return Node{}, errors.New("the original has a static quorum (kraft.version 0), to which Kafka cannot add a voter while it runs: " +
			"upgrade kraft.version there first")
	}
	if s.StaticQuorum {
		return Node{}, errors.New("the cluster has a static quorum (kraft.version 0), to which Kafka cannot add a voter while it runs")
	}
	if len(s.Role(Controller)) == 0 {
		return Node{}, fmt.Errorf("cluster %s has no controllers of its own: only a new cluster can have them, with --mode kraft", s.Name)
	}
	n := s.addNext(Controller)
	s.set(n.Name, map[string]string{autoJoin: "true"})
	return n, nil
}

// AddCoordinator appends a ZooKeeper node with the next id. Each other one learns of it at its next start.
func (s *Spec) AddCoordinator() (Node, error) {
	switch others := len(s.Role(Coordinator)); {
	case s.Attached != nil:
		return Node{}, fmt.Errorf("kdrill did not start cluster %s: it cannot add ZooKeeper nodes there", s.Attached.Name)
	case others == 0:
		problem := fmt.Errorf("cluster %s is in KRaft mode, and has no ZooKeeper", s.Name)
		return Node{}, shell.Suggest(problem, "use", shell.Command("kdrill add controller"))
	case others < 3:
		const text = "cluster %s would lose its quorum while its ZooKeeper nodes restart, because it has fewer than 3: " +
			"start another cluster, with --coordinators 3 and a new name for --cluster"
		return Node{}, fmt.Errorf(text, s.Name)
	}
	return s.addNext(Coordinator), nil
}

// Joins reports whether a controller was added to running ones.
func (s *Spec) Joins(n Node) bool { return s.Settings[n.Name][autoJoin] == "true" }

// AddProxy appends a proxy. With port 0, the supervisor chooses one.
func (s *Spec) AddProxy(port int, settings map[string]string) Node {
	s.addNext(Proxying)
	n := &s.Nodes[len(s.Nodes)-1]
	n.Port = port
	s.set(n.Name, settings)
	return *n
}

// set replaces the settings of a node.
func (s *Spec) set(node string, settings map[string]string) {
	s.Settings = maps.Clone(s.Settings)
	if s.Settings == nil {
		s.Settings = Settings{}
	}
	if s.Settings[node] = settings; len(settings) == 0 {
		delete(s.Settings, node)
	}
}

// AddClient appends a measuring client. Its name gets the next free number, such as reader-1.
func (s *Spec) AddClient(name string, settings map[string]string) Node {
	n := Node{Name: name + "-1", Role: Measuring, ID: 1}
	for slices.ContainsFunc(s.Nodes, func(other Node) bool { return other.Name == n.Name }) {
		n.ID++
		n.Name = fmt.Sprintf("%s-%d", name, n.ID)
	}
	s.Nodes = append(s.Nodes, n)
	s.set(n.Name, settings)
	return n
}

func (s *Spec) addNext(role Role) Node {
	next, position := 0, 0
	if role == Broker && len(s.Retired) > 0 {
		next = slices.Max(s.Retired)
	}
	for _, n := range s.Role(role) {
		next = max(next, n.ID)
		position = max(position, n.Position)
	}
	for _, client := range s.Role(Measuring) { // it may be named like the role
		if client.baseName() == string(role) {
			next = max(next, client.ID)
		}
	}
	hasNextID := func(n Node) bool { return n.Role.Member() && n.ID == next+1 }
	sharesIDs := s.Metadata() == KRaft && role.Member()
	for sharesIDs && slices.ContainsFunc(s.Nodes, hasNextID) {
		next++
	}
	if position > 0 {
		return *s.AddAt(role, next+1, position+1)
	}
	return s.add(role, next+1)
}

// AddAt appends a node with any free id. See [Node.Position].
func (s *Spec) AddAt(role Role, id, position int) *Node {
	s.add(role, id)
	n := &s.Nodes[len(s.Nodes)-1]
	n.Position = position
	return n
}

// hasValidID reports whether the node has a place in the rows of ports.
func (n Node) hasValidID() bool { return n.ID > 0 || n.ID == 0 && n.Position > 0 }

// Remove removes a node and its settings.
func (s *Spec) Remove(name string) {
	if n, _ := s.Node(name); n.Role == Broker {
		s.Retired = append(slices.Clone(s.Retired), n.ID)
	}
	s.Nodes = slices.DeleteFunc(slices.Clone(s.Nodes), func(n Node) bool { return n.Name == name })
	s.Settings = maps.Clone(s.Settings)
	delete(s.Settings, name)
}

func (s *Spec) Role(role Role) []Node {
	return slices.DeleteFunc(slices.Clone(s.Nodes), func(n Node) bool { return n.Role != role })
}

func (s *Spec) Node(name string) (Node, error) {
	i := slices.IndexFunc(s.Nodes, func(n Node) bool { return n.Name == name })
	if i < 0 {
		names := make([]string, len(s.Nodes))
		for i, n := range s.Nodes {
			names[i] = n.Name
		}
		return Node{}, fmt.Errorf("cluster %s has no node %q, it has %s", s.Name, name, strings.Join(names, ", "))
	}
	return s.Nodes[i], nil
}

var validClient = lazy.Regexp(`^[a-z][a-z0-9_-]{0,30}$`)

var validName = lazy.Regexp(`^[a-z0-9][a-z0-9._-]{0,62}$`)

// CheckName returns an error if the name of a cluster is invalid.
func CheckName(name string) error {
	if !validName().MatchString(name) {
		return fmt.Errorf("cluster name %q: use up to 63 lower-case letters, digits, dots, dashes and underscores", name)
	}
	return nil
}

// MaxNodes protects the machine from a mistyped number. It is below 255, the highest id of a ZooKeeper node.
const MaxNodes = 100

// Check returns all mistakes in the spec, one per line.
func (s *Spec) Check() error {
	if s.Attached != nil {
		return CheckName(s.Name)
	}
	errs := []error{CheckName(s.Name)}
	wrong := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	errs = append(errs, s.checkEngines()...)
	errs = append(append(errs, s.checkSettings()...), s.checkOutside(), s.checkLinks())
	if s.Timing != Brisk && s.Timing != Apache {
		wrong("timing %q: must be %s or %s", s.Timing, Brisk.Name(), Apache)
	}
	if _, err := ParsePolicy(string(s.Restart)); err != nil {
		errs = append(errs, err)
	}
	members := len(s.Role(Coordinator))
	if s.Metadata() == KRaft {
		members = len(s.Voters())
	}
	if members < 1 || members > MaxNodes {
		wrong("%d %ss: must be 1 to %d", members, s.QuorumRole(), MaxNodes)
	}
	if b := len(s.Role(Broker)); b < 1 || b > MaxNodes {
		wrong("%d brokers: must be 1 to %d", b, MaxNodes)
	}
	if r := len(s.Role(Registry)); r > 1 {
		wrong("%d schema registries: a cluster can have only one", r)
	}
	names, ports := map[string]bool{}, map[int]string{0: ""}
	for _, n := range s.Nodes {
		switch name, numbered := strings.CutSuffix(n.Name, fmt.Sprintf("-%d", n.ID)); {
		case n.Role == Measuring && (!numbered || n.ID < 1 || !validClient().MatchString(name) || IsReserved(name)):
			wrong("client %q: the name must be a word, other than a role, and a number, such as reader-1", n.Name)
		case n.Role != Measuring && (name != string(n.Role) || !numbered || !n.hasValidID() ||
			n.Role.Member() && n.Role != Broker && n.Role != s.QuorumRole()):
			wrong("node %q: must be named after its role and id, such as broker-1 or coordinator-1", n.Name)
		}
		if names[n.Name] {
			wrong("node %q appears twice", n.Name)
		}
		names[n.Name] = true
		for _, port := range n.Ports() {
			if *port < 0 || *port > 65535 {
				wrong("node %q: port %d is not between 0 and 65535", n.Name, *port)
			}
			if other := ports[*port]; other != "" {
				wrong("node %q: port %d belongs to %s", n.Name, *port, other)
			}
			if *port != 0 {
				ports[*port] = n.Name
			}
		}
	}
	return errors.Join(errs...)
}

// Ports returns pointers to the ports of a node on this host.
func (n *Node) Ports() []*int {
	switch {
	case n.IsRemote():
		return nil
	case n.Role == Coordinator:
		return []*int{&n.Port, &n.Quorum, &n.Election}
	case !n.Role.Member() && n.Role != Proxying && n.Role != Registry:
		return nil
	}
	ports := []*int{&n.Port}
	if n.Voter {
		ports = append(ports, &n.Quorum)
	}
	if n.Metrics != 0 {
		ports = append(ports, &n.Metrics)
	}
	return ports
}

// Listens returns the ports of a node on this host.
func (n *Node) Listens() (all []int) {
	for _, port := range n.Ports() {
		all = append(all, *port)
	}
	return all
}

func (s *Spec) Sort() {
	slices.SortFunc(s.Nodes, func(a, b Node) int {
		return cmp.Or(-strings.Compare(string(a.Role), string(b.Role)), -strings.Compare(a.baseName(), b.baseName()), cmp.Compare(a.ID, b.ID))
	})
}

// Clone returns a copy whose nodes can be changed.
func (s *Spec) Clone() Spec {
	c := *s
	c.Nodes = slices.Clone(s.Nodes)
	return c
}
