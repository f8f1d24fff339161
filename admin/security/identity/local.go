package identity

import (
	"os"
	"path/filepath"
	"strings"

	"kdrill/internal/properties"
)

// Local returns a pin for a cluster that kdrill started. nodes is the folder with the folders of its nodes.
//
// The id comes from the nodes' own disks, and never from a connection: another cluster may have the port of a stopped broker. A broker
// stores the id before it serves, so the pin rejects every server while no id is stored.
func Local(nodes string) *Pin { return &Pin{id: Stored(nodes), nodes: nodes} }

// Stored returns the id that most brokers and controllers in a folder have stored. It is empty before their first start, and after a tie.
func Stored(nodes string) (id string) {
	entries, _ := os.ReadDir(nodes) // it may not exist yet
	votes := map[string]int{}
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), "broker-") || strings.HasPrefix(e.Name(), "controller-") {
			votes[storedByNode(filepath.Join(nodes, e.Name()))]++
		}
	}
	delete(votes, "")
	maxVotes := 0
	for candidate, n := range votes {
		switch {
		case n > maxVotes:
			id = candidate
			maxVotes = n
		case n == maxVotes:
			id = ""
		}
	}
	return id
}

func storedByNode(folder string) string {
	for _, dir := range properties.List(readProperty(filepath.Join(folder, "server.properties"), "log.dirs")) {
		if !filepath.IsAbs(dir) {
			dir = filepath.Join(folder, dir)
		}
		if id := storedInLogDir(dir); id != "" {
			return id
		}
	}
	return storedInLogDir(filepath.Join(folder, "data")) // the folder may have moved since the node's last start
}

func storedInLogDir(dir string) string {
	return readProperty(filepath.Join(dir, "meta.properties"), "cluster.id")
}

// readProperty returns the last value of a key, or "" if the file cannot be read.
func readProperty(path, key string) (value string) {
	data, _ := os.ReadFile(path)
	entries, _ := properties.Parse(data)
	for _, e := range entries {
		if e.Key == key {
			value = strings.TrimSpace(e.Value)
		}
	}
	return value
}

// The settings with which a supervisor names the cluster of a client, a proxy or a registry.
const (
	IDSetting    = "expected.cluster.id"    // for [Expect]
	NodesSetting = "expected.cluster.nodes" // for [Local]
)

// OfNode returns the pin in the configuration of a node, or nil if it names no cluster.
func OfNode(f interface {
	String(key, fallback string) string
},
) *Pin {
	id := f.String(IDSetting, "")
	nodes := f.String(NodesSetting, "")
	switch {
	case nodes != "":
		return Local(nodes)
	case id != "":
		return Expect(id)
	}
	return nil
}
