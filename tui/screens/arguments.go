package screens

import (
	"slices"

	"kdrill/admin"
	"kdrill/cluster/fault"
	"kdrill/tui/contract"
)

// This file has the suggestions for the arguments of commands.

func nodeNames(d *contract.Data) []string {
	var names []string
	if d.Status != nil {
		for _, n := range d.Status.Nodes {
			names = append(names, n.Name)
		}
	}
	return names
}

// SeenNodes returns all nodes, also those that kdrill did not start.
func SeenNodes(d *contract.Data) (names []string) {
	for _, n := range contract.Nodes(*d) {
		names = append(names, n.Name)
	}
	return names
}

// domainRoles returns the roles of all racks and hosts.
func domainRoles(d *contract.Data) (roles []string) {
	for _, domain := range fault.Domains(d.Status, d.Snapshot) {
		roles = append(roles, domain.Role())
	}
	return roles
}

// lossNames returns the racks, hosts and brokers that can die.
func lossNames(d *contract.Data) (names []string) {
	if s := d.Snapshot; s != nil {
		names = domainRoles(d)
		for _, b := range s.Brokers {
			names = append(names, admin.NodeName(b.ID))
		}
	}
	return names
}

// znodePaths returns suggestions; the user can type any other path.
func znodePaths(d *contract.Data) []string {
	s := d.Snapshot
	if s == nil {
		return []string{"/"}
	}
	var paths []string
	if !s.Bare {
		for _, at := range []string{"/brokers/ids", "/brokers/topics", "/controller", "/config", "/admin"} {
			paths = append(paths, s.Chroot+at)
		}
	}
	return append(paths, "/", "/zookeeper")
}

func TopicNames(d *contract.Data) []string {
	var names []string
	if d.Snapshot != nil {
		for i := range d.Snapshot.Topics {
			names = append(names, d.Snapshot.Topics[i].Name)
		}
	}
	return names
}

func GroupNames(d *contract.Data) []string {
	var names []string
	if d.Snapshot != nil {
		for i := range d.Snapshot.Groups {
			names = append(names, d.Snapshot.Groups[i].ID)
		}
	}
	return names
}

func ClientNames(d *contract.Data) (names []string) {
	for _, c := range d.Apps.Clients {
		names = append(names, c.Name())
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// NodesAndRoles returns suggestions. It leaves out the roles of many nodes, so that "broker" is never completed to "brokers".
func NodesAndRoles(d *contract.Data) []string {
	words := append(nodeNames(d), "controller", "coordinator-leader")
	words = append(words, domainRoles(d)...)
	for _, topic := range TopicNames(d) {
		words = append(words, "leader:"+topic+"/0", "follower:"+topic+"/0")
	}
	for _, group := range GroupNames(d) {
		words = append(words, "group-coordinator:"+group)
	}
	return words
}
