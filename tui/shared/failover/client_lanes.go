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

// clientLane draws all waits of a client. w is its worst.
func (s *Story) clientLane(w waits.Wait, now time.Duration) lane {
	l := lane{name: cmp.Or(w.Client, "a client"), usual: works, key: waiting}
	if w.Open {
		l.key = stopped
		from := w.From.Sub(s.Begin)
		l.add(from, now, stopped)
		l.result = append(timed(themes.Bad, "unable to "+w.Does+" for", w.Took()), plain(themes.Bad, "cannot "+w.Does)...)
		if unread := recovery.UnreadPartitions(s.All, w); unread > 0 && s.Group == w.Client {
			l.causes = []string{s.Fault.Subject + "'s " + human.Plural(unread, "partition")}
		}
	} else {
		l.result = append(timed(themes.Text, "waited to "+w.Does+" for", w.Took()), timed(themes.Text, "waited", w.Took())...)
		l.causes = describeCauses(w)
	}
	if w.Unfinished && !w.Open { // the proxy has lost sight of the client
		l.result = append(timed(themes.Text, "waited at least", w.Took()), timed(themes.Text, "at least", w.Took())...)
	}
	for _, other := range s.AllWaits {
		if other.Client == w.Client && other.Does == w.Does && !other.Open {
			l.add(other.From.Sub(s.Begin), other.End().Sub(s.Begin), waiting)
		}
	}
	if len(l.parts) > 1 && !w.Open && !w.Unfinished && len(s.Together) > 1 { // it need not be that of the shown fault
		l.result = append(timed(themes.Text, "longest wait", w.Took()), timed(themes.Text, "longest", w.Took())...)
	}
	if exit, hasExited := s.Exits[w.Client]; hasExited {
		l.add(exit.Sub(s.Begin), forever, nothing)
	}
	return l
}

// clientLanes returns at most n lanes for the clients that had to wait. The last one folds those with the shortest waits.
func (s *Story) clientLanes(n int, now time.Duration) (all []lane) {
	own := s.Waits
	var rest []waits.Wait
	if len(own) > n && n > 0 {
		worst := slices.SortedStableFunc(slices.Values(own), recovery.WorseFirst)
		own, rest = worst[:n-1], worst[n-1:]
	}
	for _, w := range own[:min(len(own), n)] {
		all = append(all, s.clientLane(w, now))
	}
	if len(rest) > 0 {
		all = append(all, s.foldClients(rest, now))
	}
	return all
}

// foldClients returns one lane for several waits, the worst first.
func (s *Story) foldClients(all []waits.Wait, now time.Duration) lane {
	l := lane{usual: works, key: waiting, result: timed(themes.Text, "longest wait", all[0].Took())}
	l.result = append(l.result, timed(themes.Text, "longest", all[0].Took())...)
	clients := map[string]bool{}
	blocked := map[string]bool{}
	verb := all[0].Does
	for _, w := range all {
		clients[w.Client] = true
		l.parts = append(l.parts, slices.DeleteFunc(s.clientLane(w, now).parts, func(p lanePart) bool { return p.look == nothing })...)
		if w.Open {
			blocked[w.Client] = true
		}
		if w.Open && w.Does != verb {
			verb = "work"
		}
	}
	noun := map[string]string{waits.Write: "writer", waits.Read: "reader"}[all[0].Does]
	if noun == "" || slices.ContainsFunc(all, func(w waits.Wait) bool { return w.Does != all[0].Does }) {
		noun = "client"
	}
	l.name = all[0].Client
	if len(clients) > 1 {
		l.name = human.Plural(len(clients), noun)
	}
	if n := len(blocked); n > 0 {
		l.key = stopped
		l.result = plain(themes.Bad, human.Plural(n, "client")+" cannot "+verb)
		l.result = append(l.result, plain(themes.Bad, human.Plural(n, "client")+" blocked")...)
	}
	return l
}

// describeCauses divides a wait between its main cause in the cluster and the client's own delay.
func describeCauses(w waits.Wait) []string {
	var own time.Duration
	var main waits.Part
	for _, part := range w.Parts {
		switch {
		case part.Cause == waits.MetadataAge, part.Cause == waits.RetryBackoff:
			own += part.Took()
		case part.Seconds > main.Seconds:
			main = part
		}
	}
	var causes []string
	if main.Seconds > 0 || own == 0 {
		causes = append(causes, cmp.Or(main.Cause.Words(), "cause unknown"))
	}
	if own > 0 {
		causes = append(causes, "client paused "+human.Seconds(own))
	}
	return causes
}
