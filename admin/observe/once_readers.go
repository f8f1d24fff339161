package observe

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/lookback"
)

// maxUndecidedGroups limits the logs that [look.readReaders] replays. The budget for their bytes is that of any past.
const maxUndecidedGroups = 200

// readReaders completes a single reading with the commits of groups. It sends no request if each partition has a member,
// or is inactive.
func (l *look) readReaders(ctx context.Context, c *kclient.Client, interest interests.Interest) {
	w := l.world
	w.groupHistory.ResetByKdrill = c.ResetTimes
	before := w.snapshot(time.Now())
	groups := undecidedGroups(before, interest)
	if len(groups) == 0 {
		return
	}

	var head lookback.Head
	certain := slices.DeleteFunc(groups, func(g *admin.Group) bool { return !needsLog(g, interest) })
	if len(certain) > 0 && readsHead(c, interest) {
		l.ask(func() { head = lookback.ReadHead(ctx, c, before, certain) })
	} else {
		l.prepareForCommits(ctx, c)
	}
	l.readBacklog(ctx, c, leastFetches)
	l.waiting.Wait()
	for _, g := range w.Groups { // the ends were read after the groups
		if g.Intact == nil {
			w.groupHistory.ContinueGroup(g, nil)
		}
	}
	s := w.snapshot(time.Now())
	groups = undecidedGroups(s, interest)
	if c.Config().WithoutPast {
		for _, g := range groups {
			w.Groups[g.ID].History.Past = &admin.GroupPast{}
		}
		return
	}
	found := head.ReadLogs(ctx, c, s, groups)
	for _, g := range groups {
		applyLog(c, s, g, found, l.post)
	}
}

// needsLog reports whether no probe can decide a group: it is the named one and has no member, or its consumers never join.
func needsLog(g *admin.Group, interest interests.Interest) bool {
	return len(g.Partitions) > 0 && len(g.Members) == 0 && (g.IsStandalone || g.ID == interest.Group)
}

// readsHead reports whether the logs of such groups are begun beside the probes. Inline searches pay for the second connections.
func readsHead(c *kclient.Client, interest interests.Interest) bool {
	return searchesInline(c, interest) && !c.Config().WithoutPast
}

// prepareForHead begins the check and the connections that [lookback.ReadHead] needs.
func (l *look) prepareForHead(ctx context.Context, c *kclient.Client, interest interests.Interest) {
	coordinators := map[int32]bool{}
	for _, g := range l.world.Groups {
		if needsLog(&g.Group, interest) {
			coordinators[g.Coordinator] = true
		}
	}
	if len(coordinators) == 0 || !readsHead(c, interest) || !l.prepareForCommits(ctx, c) {
		return
	}
	for id := range coordinators {
		c.ConnectAhead(kmsg.Fetch, id, id) // one for the probes
	}
}

// undecidedGroups returns the groups whose commits would show more than their members, those with a lag first.
func undecidedGroups(s *admin.Snapshot, interest interests.Interest) []*admin.Group {
	var lagging, others []*admin.Group
	for i := range s.Groups {
		switch g := &s.Groups[i]; {
		case len(g.Partitions) == 0, g.Error != "", g.Type == admin.Share:
		case !hasUndecidedPartition(g) && (g.ID != interest.Group || len(g.Members) > 0):
		case g.Lag > 0:
			lagging = append(lagging, g)
		default:
			others = append(others, g)
		}
	}
	all := slices.Concat(lagging, others)
	return all[:min(len(all), maxUndecidedGroups)]
}

func hasUndecidedPartition(g *admin.Group) bool {
	return slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool {
		return g.ReaderStateOf(&p).Activity() == admin.GroupUnknown && p.End >= 0
	})
}

// needsWholeCluster reports whether a named group looks wrong, so that its findings may depend on more than its own offsets.
func (l *look) needsWholeCluster(name string) bool {
	s := l.world.snapshot(time.Now())
	g, exists := s.Group(name)
	if !exists || g.Error != "" || g.ReaderState() == admin.ReaderInactive {
		return false
	}

	isEmpty := func(topic string) bool {
		t, exists := s.Topic(topic)
		return !exists || t.End() == 0
	}
	awaitsEmptyTopic := slices.ContainsFunc(g.Members, func(m admin.Member) bool { return slices.ContainsFunc(m.Subscribed, isEmpty) })
	isBlocked := slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool { return p.Next.State == admin.NextBlocked })
	return awaitsEmptyTopic || isBlocked || g.LongestWait() >= admin.SuspectAfter
}

// seekFormerGroup reads whether a named group that does not exist has lately lost its offsets.
func (l *look) seekFormerGroup(ctx context.Context, c *kclient.Client, name string) {
	w := l.world
	if name == "" || w.Groups[name] != nil || w.otherGroups[name] != "" || c.Config().WithoutPast {
		return
	}

	g := &admin.Group{ID: name}
	lost := lookback.ReadLogs(ctx, c, w.snapshot(time.Now()), []*admin.Group{g}).LostOffsets(g)
	former := &w.groupHistory.Former
	isKnown := slices.ContainsFunc(former.Vanished, func(v admin.VanishedGroup) bool { return v.ID == name })
	if len(lost.Partitions) > 0 && !isKnown {
		former.Vanished = append(slices.Clip(former.Vanished), admin.VanishedGroup{ID: name, Offsets: lost})
	}
}
