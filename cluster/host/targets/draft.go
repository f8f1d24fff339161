package targets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/kclient"
	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/bootstrap"
)

// draft is a targets file that is being written from a cluster that runs.
type draft struct {
	cluster   string
	access    kclient.Config // the route and the login
	listeners []listener
	bootstrap []string
	addresses map[int]string // of brokers, by their ids
	security  string         // the protocol of a listener that did not answer, if it is not PLAINTEXT
	others    []string       // containers without the data of a node, such as Kafka Connect or a schema registry
}

// listener is an address at which a broker tells clients to reach it.
type listener struct{ address, security string }

// Draft returns the text of a targets file for nodes that were found. What could not be observed is a comment that says what to fill in. settings is
// the route and the login for the nodes. If it has brokers, the login goes only to those.
func Draft(ctx context.Context, found []host.Found, settings kclient.Config) (text string, hasBootstrap bool, err error) {
	d := draft{access: settings, addresses: map[int]string{}}
	var nodes []host.Found
	for _, n := range found {
		if len(n.IDs()) == 0 && !n.ZooKeeper() {
			d.others = append(d.others, n.Managed().Terms().Name)
			continue
		}
		nodes = append(nodes, n)
		switch id := n.Get("cluster.id"); {
		case id != "" && d.cluster != "" && id != d.cluster:
			return "", false, fmt.Errorf("these are the nodes of two clusters, %s and %s: write a targets file for each", d.cluster, id)
		case id != "":
			d.cluster = id
		}
		if roleOf(n) == cluster.Broker {
			d.listeners = append(d.listeners, listenersOf(n)...)
		}
	}
	if d.cluster == "" {
		return "", false, errors.New("no broker among them shows its cluster id in meta.properties")
	}
	d.connect(ctx)
	return d.text(ctx, nodes), len(d.bootstrap) > 0, nil
}

func roleOf(n host.Found) cluster.Role {
	roles := n.Get("process.roles")
	switch {
	case n.ZooKeeper():
		return cluster.Coordinator
	case roles != "" && !strings.Contains(roles, "broker"):
		return cluster.Controller
	}
	return cluster.Broker
}

func idOf(n host.Found) int {
	for _, text := range n.IDs() {
		if id, err := strconv.Atoi(text); err == nil {
			return id
		}
	}
	return 1 // a ZooKeeper node without others
}

// listenersOf reads advertised.listeners: INSIDE://kafka1:9092,OUTSIDE://localhost:19092.
func listenersOf(n host.Found) (all []listener) {
	protocols := map[string]string{}
	for pair := range strings.SplitSeq(n.Get("listener.security.protocol.map"), ",") {
		name, protocol, _ := strings.Cut(strings.TrimSpace(pair), ":")
		protocols[name] = protocol
	}
	text := n.Get("advertised.listeners")
	if text == "" {
		text = n.Get("listeners")
	}
	for part := range strings.SplitSeq(text, ",") {
		name, address, _ := strings.Cut(strings.TrimSpace(part), "://")
		if h, _, err := net.SplitHostPort(address); err != nil || h == "" {
			continue
		}
		l := listener{address, name}
		if protocols[name] != "" {
			l.security = protocols[name]
		}
		all = append(all, l)
	}
	return all
}

// connectTime limits the attempt to reach a broker.
const connectTime = 5 * time.Second

// connect finds a listener that answers from here with the right cluster, and the addresses of all brokers there.
func (d *draft) connect(ctx context.Context) {
	for _, l := range d.listeners {
		if l.security != "PLAINTEXT" && d.access.Properties == "" {
			d.security = l.security
			continue
		}
		if len(d.access.Bootstrap) > 0 && !bootstrap.Overlap(d.access.Bootstrap, []string{l.address}) {
			continue
		}
		if !d.reachable(ctx, l.address) {
			continue
		}
		ctx, stop := context.WithTimeout(ctx, connectTime)
		defer stop()
		cfg := d.access
		cfg.Bootstrap = []string{l.address}
		client, err := kclient.Dial(ctx, cfg)
		if err != nil {
			continue
		}
		defer client.Close()
		m, err := client.Brokers(ctx)
		if err != nil || m.ClusterID == nil || *m.ClusterID != d.cluster {
			continue
		}
		for _, b := range m.Brokers {
			d.addresses[int(b.NodeID)] = net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
		}
		for _, id := range slices.Sorted(maps.Keys(d.addresses)) {
			d.bootstrap = append(d.bootstrap, d.addresses[id])
		}
		return
	}
}

func (d *draft) reachable(ctx context.Context, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, max(time.Second, d.access.WithDefaults().Deadline))
	defer cancel()
	conn, err := d.access.Route.Dial(ctx, address)
	if err != nil {
		return false
	}
	return conn.Close() == nil
}

// text returns the file.
func (d *draft) text(ctx context.Context, nodes []host.Found) string {
	slices.SortFunc(nodes, func(a, b host.Found) int {
		return cmp.Or(strings.Compare(string(roleOf(a)), string(roleOf(b))), cmp.Compare(idOf(a), idOf(b)))
	})
	var faults, places, zookeeper []string
	for _, n := range nodes {
		address := d.address(ctx, n)
		if roleOf(n) == cluster.Coordinator && address != "" {
			zookeeper = append(zookeeper, address)
		}
		places = append(places, place(n, address))
		faults = append(faults, n.Faults...)
	}
	for _, id := range slices.Sorted(maps.Keys(d.addresses)) {
		if !slices.ContainsFunc(nodes, func(n host.Found) bool { return roleOf(n) == cluster.Broker && idOf(n) == id }) {
			places = append(places, fmt.Sprintf("  # broker-%d at %s is in none of the containers: fill in its place", id, d.addresses[id]))
		}
	}
	if len(d.others) > 0 {
		places = append(places, "  # left out, because they have no data folder of Kafka or ZooKeeper: "+strings.Join(d.others, ", "))
	}
	lines := []string{"cluster_id: " + d.cluster}
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	switch {
	case len(d.bootstrap) > 0:
		add("bootstrap: [%s]", strings.Join(d.bootstrap, ", "))
	default:
		add("# bootstrap: [HOST:PORT]   # fill in where brokers answer this computer. They advertise %s", d.advertised())
	}
	if len(zookeeper) > 0 {
		add("zookeeper: [%s]", strings.Join(zookeeper, ", "))
	}
	if d.access.Properties != "" {
		path, _ := filepath.Abs(d.access.Properties)
		add("command_config: %q", path)
	} else if d.security != "" && len(d.bootstrap) == 0 {
		add("# command_config: client.properties   # fill in the client settings for %s", d.security)
	}
	var allow []string
	for _, v := range cluster.RemoteFaults {
		if slices.Contains(faults, string(v)) {
			allow = append(allow, string(v))
		}
	}
	add("allow: [%s]", strings.Join(allow, ", "))
	add("max_down: 1")
	add("revive_after: 10m")
	add("nodes:")
	return strings.Join(append(lines, places...), "\n") + "\n"
}

func (d *draft) advertised() string {
	addresses := make([]string, len(d.listeners))
	for i, l := range d.listeners {
		addresses[i] = l.address
	}
	return strings.Join(addresses, ", ")
}

// address returns where clients here reach a node, empty if that is unknown or if it has none.
func (d *draft) address(ctx context.Context, n host.Found) string {
	switch roleOf(n) {
	case cluster.Broker:
		return d.addresses[idOf(n)]
	case cluster.Coordinator:
		if a := n.Reach(cmp.Or(n.Get("clientPort"), "2181")); d.reachable(ctx, a) {
			return a
		}
	}
	return ""
}

// place returns the line of a node. A ZooKeeper node without an address is a comment, since a file needs one.
func place(n host.Found, address string) string {
	name := fmt.Sprintf("%s-%d", roleOf(n), idOf(n))
	var words []string
	for word, value := range n.Words() {
		if *value != "" {
			words = append(words, word+": "+*value)
		}
	}
	if address == "" && roleOf(n) == cluster.Coordinator {
		return fmt.Sprintf("  # %s: {%s, address: \"HOST:PORT\"}   # fill in where this computer reaches it", name, strings.Join(words, ", "))
	}
	if address != "" {
		words = append(words, fmt.Sprintf("address: %q", address))
	}
	return fmt.Sprintf("  %s: {%s}", name, strings.Join(words, ", "))
}
