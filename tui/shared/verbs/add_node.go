package verbs

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/cluster"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

var additions = map[cluster.Role]struct{ key, noun, effect string }{
	cluster.Broker: {"b", "broker", "It starts empty. New topics use it, and existing replicas stay where they are until you move them."},
	cluster.Coordinator: {
		"z", "ZooKeeper node",
		"The other ZooKeeper nodes are restarted one at a time, so that they count its vote. Brokers use it after their next start.",
	},
	cluster.Controller: {"c", "controller", "It copies the metadata, and then joins the quorum."},
	cluster.Registry:   {"s", "schema registry", "Applications can register and fetch schemas there."},
}

// AddableRoles returns the kinds of nodes that the cluster can get.
func AddableRoles(d *contract.Data) []string {
	if !d.IsLocal() {
		return nil
	}
	var roles []string
	for _, role := range []cluster.Role{cluster.Broker, cluster.Coordinator, cluster.Controller, cluster.Registry} {
		exists := slices.ContainsFunc(d.Status.Nodes, func(n cluster.NodeStatus) bool { return n.Role == role })
		if exists == role.Member() { // a cluster keeps its kind of quorum, and has one registry at most
			roles = append(roles, string(role))
		}
	}
	return roles
}

// AddNodeKey returns the key that adds a node after a question. Without a role, it opens a menu.
func AddNodeKey(d contract.Data, role string) ui.Key {
	k := ui.Key{
		Keys: "n", Does: "add a broker, a ZooKeeper node or a controller", Label: "add a node", Task: ui.Changing,
		Hint: "add a node",
	}
	if !d.IsLocal() {
		k.Not = "kdrill adds nodes only to clusters that it started"
	}
	k.Not = cmp.Or(k.Not, d.Access.NoWrites)
	if k.Not != "" {
		k.Hint = ""
	}
	k.Act = func() []ui.Request {
		roles := AddableRoles(&d)
		if slices.Contains(roles, role) {
			return askAddNode(d, cluster.Role(role))
		}
		if role != "" {
			text := "This cluster cannot get a " + role + ": use " + strings.Join(roles, " or ") + "."
			return []ui.Request{ui.Toast{Text: text, Role: themes.Warn}}
		}
		menu := &ui.Menu{Title: "Add a node"}
		for _, role := range roles {
			a := additions[cluster.Role(role)]
			ask := func() []ui.Request { return askAddNode(d, cluster.Role(role)) }
			menu.Items = append(menu.Items, ui.Key{Keys: a.key, Does: a.noun, Act: ask})
		}
		return []ui.Request{ui.Ask{Overlay: menu}}
	}
	return k
}

func askAddNode(d contract.Data, role cluster.Role) []ui.Request {
	const width = 54
	action := contract.AddNode{Role: role}
	question := &ui.Confirm{
		Title: "Add a " + additions[role].noun, Body: ui.Wrap(themes.Text, additions[role].effect, width), Same: d.Line(action),
		Choices: []ui.Choice{{Name: "Add", Act: action}},
	}
	if role != cluster.Coordinator {
		question.PreferAction()
	}
	return []ui.Request{ui.Ask{Overlay: question}}
}
