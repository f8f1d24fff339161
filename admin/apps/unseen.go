package apps

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/spelling"
)

// Omitted returns a sentence about the clients that the report lacks, or "" if it has all.
func (r Report) Omitted() string {
	if r.Forgotten == 0 {
		return ""
	}
	return fmt.Sprintf("not shown: %s that had disconnected, and made room for newer ones in the proxy", human.Plural(r.Forgotten, "client"))
}

// Unseen returns a sentence for each name in a fault that the proxy has not seen yet. Such a fault is valid, since
// clients and topics may appear later.
func (r Report) Unseen(f Injection) (warnings []string) {
	clients, groups, topics := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, c := range r.Clients {
		clients[c.Client], clients[c.Application] = true, true
		for _, all := range []struct {
			names []string
			set   map[string]bool
		}{{c.Groups, groups}, {c.Writes, topics}, {c.Reads, topics}} {
			for _, name := range all.names {
				all.set[name] = true
			}
		}
	}
	for _, of := range []struct {
		what, name string
		seen       map[string]bool
	}{{"client", f.Client, clients}, {"group", f.Group, groups}, {"topic", f.Topic, topics}} {
		if of.name == "" || of.seen[of.name] {
			continue
		}
		text := fmt.Sprintf("no application has used the proxy with the %s %s yet", of.what, of.name)
		if near := spelling.Nearest(of.name, slices.Sorted(maps.Keys(of.seen)), len(of.name)/2); near != "" {
			text += ": did you mean " + near + "?"
		}
		warnings = append(warnings, text)
	}
	if f.Broker != nil && len(r.Brokers) > 0 && !slices.Contains(r.Brokers, *f.Broker) {
		var names []string
		for _, id := range r.Brokers {
			names = append(names, admin.NodeName(id))
		}
		warnings = append(warnings, fmt.Sprintf("the proxy does not know broker-%d yet, only %s", *f.Broker, strings.Join(names, ", ")))
	}
	return warnings
}
