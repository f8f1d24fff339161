package operate

import (
	"context"
	"slices"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/verdict"
	"kdrill/internal/shell"
)

// readMembers reads what an operation on groups needs when it runs. Only its plan needs their commits.
func readMembers(ctx context.Context, c *kclient.Client, interest interests.Interest) (*admin.Snapshot, error) {
	interest.Readers = false
	return observe.Once(ctx, c, interest)
}

// warnOfStandalone returns a warning if a consumer may commit for a group without being a member, or else the zero value. Kafka accepts
// a change of such a group, and the next commit undoes it. The text has no times, because a confirmation compares it.
func warnOfStandalone(s *admin.Snapshot, name string) Consequence {
	g, exists := s.Group(name)
	switch {
	case !exists || len(g.Members) > 0:
		return Consequence{}
	case g.CommitsWithoutMembers():
		return Consequence{
			Text:   "A consumer commits for group " + name + " without members, as Flink and assign() do.",
			Detail: "While it runs, it ignores this change, and its next commit overwrites it: stop it first.",
			Kind:   "groups have a consumer that commits without members", Names: []string{name},
		}
	case g.MayCommitWithoutMembers():
		return Consequence{
			Text:   "Group " + name + " has never had members, and too little is known about its commits.",
			Detail: "If a consumer commits for it without members, as Flink does, it overwrites this change: stop it first.",
			Kind:   "groups may have a consumer that commits without members", Names: []string{name},
		}
	}
	return Consequence{}
}

// isContested reports whether the offsets of a group keep changing, although it has no members.
func isContested(g *admin.Group) bool { return g != nil && g.CommitsWithoutMembers() }

// adviseOnStaticMembers returns the end of an error about members that must stop. A static member stays after it has stopped.
func adviseOnStaticMembers(group string, members []admin.Member) string {
	var instances []string
	for _, m := range members {
		if m.InstanceID != "" {
			instances = append(instances, m.InstanceID)
		}
	}
	if len(instances) == 0 {
		return ""
	}

	slices.Sort(instances)
	remove := shell.Command("kdrill group remove-members", append([]string{group}, instances...)...)
	return "; a static member stays until its session timeout, unless you remove it with " + remove.String()
}

// sinksIn returns the connectors whose tasks are members of a group.
func sinksIn(s *admin.Snapshot, g *admin.Group) (names []string) {
	if sink := s.Survey.Connect.SinkOf(g.ID); sink != nil && len(sink.Tasks) > 0 { // its client ids may be its own
		names = append(names, sink.Name)
	}
	for i := range g.Members {
		if name, _, isSink := verdict.SinkTask(&g.Members[i]); isSink && !g.Members[i].IsAway() {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
