// Package targets reads the file that names nodes on other hosts, in Docker or in Kubernetes as targets of faults, and tests it without harm.
//
//	cluster_id: ejPHlhgtYPZoPzVwD-oLTg
//	bootstrap: [kafka1:9092, kafka2:9092, kafka3:9092]
//	allow: [kill, stop, pause]
//	max_down: 1
//	revive_after: 10m
//	nodes:
//	  broker-1: {ssh: ubuntu@kafka1, unit: kafka}
//	  broker-2: {docker: kafka2}
//	  broker-3: {pod: kafka/my-cluster-kafka-3}
//
// Only the faults that a file allows are possible. [Read] checks its words, [Check] the hosts. Everything here is a value.
package targets

import (
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/cluster"
	"kdrill/internal/lazy"
	"kdrill/internal/shell"
	"kdrill/internal/spelling"
	"kdrill/internal/strict"

	"go.yaml.in/yaml/v3"
)

// File is the contents of a targets file.
type File struct {
	cluster.Attached
	Nodes []cluster.Node
}

// Read reads a targets file.
func Read(path string) (File, error) {
	text, err := strict.Load(path)
	if err != nil {
		return File{}, err
	}
	f, err := Parse(path, text)
	whole, wrong := filepath.Abs(path)
	if err == nil {
		err = wrong
	}
	f.Flags = "--targets " + shell.Quote(whole)
	if f.Properties != "" && !filepath.IsAbs(f.Properties) { // beside the file
		f.Properties = filepath.Join(filepath.Dir(whole), f.Properties)
	}
	return f, err
}

// mostDown keeps a mistyped number from hurting everything at once.
const mostDown = 10

// Parse reads a targets file from its text. Errors begin with path.
func Parse(path string, text []byte) (File, error) {
	name := strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
	f := File{Attached: cluster.Attached{Name: name, MaxDown: 1, ReviveAfter: 10 * time.Minute}}
	err := strict.Parse(path, text, "cluster", "kdrill targets --help has an example", func(r *strict.Reader, n *yaml.Node) {
		r.Fields(n, "a targets file", []strict.Field{
			strict.Key("cluster_id", func(n *yaml.Node) { f.ID = r.Text(n, "cluster_id") }),
			strict.Key("name", func(n *yaml.Node) { f.Name = r.Text(n, "name") }),
			strict.Key("bootstrap", func(n *yaml.Node) { f.Bootstrap = addresses(r, n, "bootstrap") }),
			strict.Key("zookeeper", func(n *yaml.Node) { f.ZooKeeper = strings.Join(r.List(n, "zookeeper"), ",") }),
			strict.Key("command_config", func(n *yaml.Node) { f.Properties = r.Text(n, "command_config") }),
			strict.Key("allow", func(n *yaml.Node) { f.Allow = allowed(r, n) }),
			strict.Key("max_down", func(n *yaml.Node) { f.MaxDown = r.Number(n, "max_down", 1, mostDown) }),
			strict.Key("revive_after", func(n *yaml.Node) {
				if f.ReviveAfter = r.Time(n, "revive_after"); f.ReviveAfter < 10*time.Second {
					r.Wrong(n, "revive_after: %s is too soon to see anything: write 10s or more", f.ReviveAfter)
				}
			}),
			strict.Key("nodes", func(n *yaml.Node) {
				r.Pairs(n, "nodes", func(name string, at, value *yaml.Node) { f.Nodes = append(f.Nodes, node(r, name, at, value)) })
			}),
		}, nil)
		switch {
		case f.ID == "":
			r.Wrong(n, "cluster_id is missing: it keeps faults from another cluster. Write any word, and kdrill targets check prints the right one")
		case len(f.Bootstrap) == 0:
			r.Wrong(n, "bootstrap is missing: name brokers, such as [kafka1:9092]")
		case len(f.Nodes) == 0:
			r.Wrong(n, "nodes are missing: name them, such as broker-1: {ssh: ubuntu@kafka1, unit: kafka} or broker-1: {docker: kafka1}")
		}
	})
	if err != nil {
		return File{}, err
	}
	for i := range f.Nodes {
		f.Nodes[i].At = f.address(f.Nodes[i])
	}
	return f, nil
}

func addresses(r *strict.Reader, n *yaml.Node, of string) []string {
	all := r.List(n, of)
	for _, a := range all {
		if _, _, err := net.SplitHostPort(a); err != nil {
			r.Wrong(n, "%s: %q: write host:port", of, a)
		}
	}
	return all
}

func allowed(r *strict.Reader, n *yaml.Node) (verbs []cluster.Verb) {
	for _, word := range r.List(n, "allow") {
		verb := cluster.Verb(word)
		if !slices.Contains(cluster.RemoteFaults, verb) {
			r.Wrong(n, "allow: %q is no fault: %s", word, spelling.Meant(word, cluster.RemoteFaults))
		}
		verbs = append(verbs, verb)
	}
	return verbs
}

var nodeName = lazy.Regexp(`^(broker|coordinator|controller)-(0|[1-9][0-9]{0,8})$`)

func node(r *strict.Reader, name string, at, value *yaml.Node) cluster.Node {
	parts := nodeName().FindStringSubmatch(name)
	if parts == nil {
		r.Wrong(at, "nodes: %q: name a node by what it is and its id, such as broker-1, coordinator-2 or controller-3", name)
		return cluster.Node{}
	}
	id, _ := strconv.Atoi(parts[2])
	n := cluster.Node{Name: name, Role: cluster.Role(parts[1]), ID: id}
	var fields []strict.Field
	for word, place := range n.Words() {
		fields = append(fields, strict.Key(word, func(v *yaml.Node) { *place = r.Text(v, word) }))
	}
	fields = append(fields, strict.Key("address", func(v *yaml.Node) { n.At = strings.Join(addresses(r, v, "address"), "") }))
	fields = append(fields, strict.Key("host", func(v *yaml.Node) { n.Host = r.Text(v, "host") }))
	fields = append(fields, strict.Key("rack", func(v *yaml.Node) { n.Rack = r.Text(v, "rack") }))
	r.Fields(value, name, fields, nil)
	if n.Rack != "" && n.Role == cluster.Broker {
		r.Wrong(value, "%s: rack: remove it, because a broker reports its own broker.rack", name)
	}
	if err := n.Valid(); err != nil {
		r.Wrong(value, "%s: %v", name, err)
	}
	return n
}

// address returns where clients reach a node: the address in the file, else the one with the name of its host, container or pod.
func (f *File) address(n cluster.Node) string {
	known := f.Bootstrap
	if n.Role == cluster.Coordinator {
		hosts, _, _ := strings.Cut(f.ZooKeeper, "/")
		known = strings.Split(hosts, ",")
	}
	for _, a := range known {
		if h, _, err := net.SplitHostPort(a); n.At == "" && err == nil && named(h, n.Managed().Terms().Address) {
			return a
		}
	}
	return n.At
}

// named reports whether a host has a name, alone or before its domain.
func named(host, name string) bool { return host == name || strings.HasPrefix(host, name+".") }
