package failover

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin/apps/waits"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/human"
	"kdrill/themes"
)

// clientLanes has a lane for each client and group that has waited, the worst first.
func (c *Chart) clientLanes(now time.Duration) (all []lane) {
	if c.late != nil {
		return c.late.pauseLanes(c.States.begin)
	}
	if c.Story == nil {
		return nil
	}

	for _, w := range slices.SortedStableFunc(slices.Values(c.Story.Waits), recovery.WorseFirst) {
		all = append(all, c.Story.clientLane(w, now))
	}
	return c.Story.withPauses(all)
}

// withPauses adds the times in which groups made no commit, because they had lost their coordinator.
func (s *Story) withPauses(lanes []lane) []lane {
	var pauses []recovery.GroupResult
	for i := range s.Together {
		pauses = append(pauses, s.Together[i].WorstGroups()...)
	}
	slices.SortStableFunc(pauses, func(g, h recovery.GroupResult) int {
		return cmp.Compare(h.Commit.Duration.Length, g.Commit.Duration.Length)
	})

	waited := len(lanes) // the waits of a measured group say more than its commits
	for _, g := range pauses {
		took, i := g.Commit.Duration.Length, slices.IndexFunc(lanes, func(l lane) bool { return l.name == g.Name })
		if took == 0 || i >= 0 && i < waited {
			continue
		}
		if i < 0 {
			i, lanes = len(lanes), append(lanes, lane{name: g.Name, usual: works, result: timed(themes.Text, "no commit", took)})
		}
		lanes[i].add(g.From.Sub(s.Begin), g.From.Sub(s.Begin)+took, waiting)
	}
	return lanes
}

// clientLane draws all waits of a client. w is its worst.
func (s *Story) clientLane(w waits.Wait, now time.Duration) lane {
	l := lane{name: cmp.Or(w.Client, "a client"), usual: works, result: timed(themes.Text, "waited", w.Took())}
	switch {
	case w.Open:
		l.add(w.From.Sub(s.Begin), now, stopped)
		l.result = append(timed(themes.Bad, "cannot "+w.Does+" for", w.Took()), plain(themes.Bad, "cannot "+w.Does)...)
	case w.Unfinished: // the proxy has lost sight of the client
		l.result = append(timed(themes.Text, "waited at least", w.Took()), timed(themes.Text, "at least", w.Took())...)
	}

	for _, other := range s.AllWaits {
		if other.Client == w.Client && other.Does == w.Does && !other.Open {
			l.add(other.From.Sub(s.Begin), other.End().Sub(s.Begin), waiting)
		}
	}
	if exit, hasExited := s.Exits[w.Client]; hasExited {
		l.add(exit.Sub(s.Begin), forever, nothing)
	}
	return l
}

// foldClients returns at most n lanes. The last one has the waits of all others, and the result of their worst.
func foldClients(all []lane, n int) []lane {
	if len(all) <= n || n == 0 {
		return all[:min(len(all), n)]
	}

	rest := lane{name: human.Plural(len(all)-n+1, "client"), usual: works, result: all[n-1].result}
	for _, l := range all[n-1:] {
		rest.parts = append(rest.parts, slices.DeleteFunc(l.parts, func(p lanePart) bool { return p.look == nothing })...)
	}
	return append(all[:n-1], rest)
}
