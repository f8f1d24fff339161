package topic

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// clients returns the clients that kdrill has started, the newest first.
func (s *Screen) clients() (all []cluster.NodeStatus) {
	if s.data.Status == nil {
		return nil
	}
	for _, n := range slices.Backward(s.data.Status.Nodes) {
		if n.Role == cluster.Measuring {
			all = append(all, n)
		}
	}
	return all
}

func (s *Screen) clientKeys() []ui.Key {
	items, not := s.stopItems(), verbs.NoClients(&s.data)
	stop := ui.Key{
		Keys: "-", Does: "stop or kill a consumer or a writer",
		Label: "stop one client", Hint: "stop one", Task: ui.Rehearsing, Not: not,
	}
	stop.Act = func() []ui.Request { return []ui.Request{ui.Ask{Overlay: ui.NewMenu("Stop a client", items)}} }
	if len(items) == 0 {
		stop.Hint = ""
		stop.Not = cmp.Or(stop.Not, ui.Keyed("kdrill runs no client of this topic: {+} starts one"))
	}
	return []ui.Key{ask.ClientKey(s.data, ask.ClientFor{Topic: s.name}), stop}
}

// stopItems returns the menu that ends clients. The newest consumer comes first, and has the usual keys.
func (s *Screen) stopItems() []ui.Key {
	var consumers, writers []ui.Key
	clients := s.clients()
	for _, n := range clients {
		switch {
		case n.PID == 0:
		case slices.ContainsFunc(s.readers, func(g *admin.Group) bool { return g.ID == n.Group }):
			consumers = append(consumers,
				s.orderItem(cluster.Stop, n.Name, ": it leaves its group"),
				s.orderItem(cluster.Kill, n.Name, ": its session times out"))
		case n.Group == "" && !n.Demo && (n.Writes == nil || slices.Contains(n.Writes, s.name)):
			writers = append(writers, s.orderItem(cluster.Stop, n.Name, ""))
		}
	}
	if len(consumers) > 0 {
		consumers[0].Keys = "X -"
		consumers[1].Keys = "K"
	}
	items := slices.Concat(consumers, writers)
	if slices.ContainsFunc(clients, func(n cluster.NodeStatus) bool { return !n.Demo }) {
		items = append(items, verbs.MeasureKey(s.data, s.name, ""))
	}
	return items
}

func (s *Screen) orderItem(verb cluster.Verb, node, effect string) ui.Key {
	return ui.Key{Does: string(verb) + " " + node + effect, Task: ui.Rehearsing, Not: s.data.Access.NoFaults, Act: func() []ui.Request {
		return []ui.Request{cluster.Order{Verb: verb, Nodes: []string{node}}}
	}}
}
