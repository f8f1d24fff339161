package observe

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/groupoffsets"
)

// Some services, such as Event Hubs, do not list idle groups. So a group is only missing if it has no offsets either.

const askUnlisted = "unlisted/"

// unlistedAtOnce limits the groups in one request.
const unlistedAtOnce = 200

// askUnlisted reads the groups that their coordinators have stopped listing.
func (o *observation) askUnlisted(ctx context.Context) {
	byCoordinator := map[int32][]string{}
	for id, g := range o.world.Groups {
		if !g.Missing.IsZero() && !g.WasSought && o.world.hasListedGroups(g.Coordinator) {
			g.WasSought = !o.busy[askUnlisted+roundKey(g.Coordinator)]
			byCoordinator[g.Coordinator] = append(byCoordinator[g.Coordinator], id)
		}
	}
	for broker, names := range byCoordinator {
		o.start(ctx, askUnlisted+roundKey(broker), func(ctx context.Context, post func(func(*world))) {
			readUnlisted(ctx, o.client, broker, names, post)
		})
	}
}

// seekNamedGroup reads a group if no broker has listed it. It asks each broker, because FindCoordinator can create a topic.
func (l *look) seekNamedGroup(ctx context.Context, c *kclient.Client, name string) {
	w := l.world
	if name == "" || w.otherGroups[name] != "" || w.Groups[name] != nil {
		return
	}
	for _, broker := range slices.DeleteFunc(w.registeredIDs(), func(id int32) bool { return !w.hasListedGroups(id) }) {
		l.ask(func() { readUnlisted(ctx, c, broker, []string{name}, l.post) })
	}
	l.waiting.Wait()
}

// seekRecordedGroups reads the groups of the recorded moment that no broker has listed.
func (l *look) seekRecordedGroups(ctx context.Context, c *kclient.Client) {
	w := l.world
	r := w.usable()
	if r == nil {
		return
	}
	byCoordinator := map[int32][]string{}
	for i := range r.Groups {
		if g := &r.Groups[i]; w.Groups[g.ID] == nil && w.hasListedGroups(g.Coordinator) {
			byCoordinator[g.Coordinator] = append(byCoordinator[g.Coordinator], g.ID)
		}
	}
	for broker, names := range byCoordinator {
		l.ask(func() { readUnlisted(ctx, c, broker, names, l.post) })
	}
	l.waiting.Wait()
}

func (w *world) hasListedGroups(broker int32) bool {
	return w.Answers(broker) && w.unread["groups of "+admin.NodeName(broker)] == ""
}

// readUnlisted adds those of the named groups that have offsets at a broker.
func readUnlisted(ctx context.Context, c *kclient.Client, broker int32, names []string, post func(func(*world))) {
	for some := range slices.Chunk(names, unlistedAtOnce) {
		if readSomeUnlisted(ctx, c, broker, some, post) != nil { // the rounds report a broker that does not answer
			return
		}
	}
}

func readSomeUnlisted(ctx context.Context, c *kclient.Client, broker int32, names []string, post func(func(*world))) error {
	committed, err := groupoffsets.FetchCommits(ctx, c, c.Addr(broker), names, nil)
	if err != nil {
		return err
	}
	var existing []kmsg.ListGroupsResponseGroup
	for _, name := range names {
		if found := committed[name]; found.Err == nil && len(found.Offsets) > 0 {
			existing = append(existing, kmsg.ListGroupsResponseGroup{Group: name})
		}
	}
	groups, err := round{broker: broker, addr: c.Addr(broker)}.describeGroups(ctx, c, existing)
	if err != nil || len(existing) == 0 {
		return err
	}
	for _, idle := range existing {
		if !slices.ContainsFunc(groups, func(g admin.Group) bool { return g.ID == idle.Group }) {
			groups = append(groups, admin.Group{
				ID: idle.Group, Type: admin.Classic, State: "Empty", Coordinator: broker, Lag: -1, PerSecond: -1,
				Partitions: groupoffsets.LagOf(committed[idle.Group], nil),
			})
		}
	}
	at := time.Now()
	post(func(w *world) { w.groupHistory.Apply(broker, groups, false, at) })
	return nil
}
