package lookback

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

const (
	// inFlight is how long before a failure a producer may have created a record that only the next leader stored.
	inFlight = time.Second
	// widestEnd is the longest pause around an end that still dates a cohort.
	widestEnd = 10 * time.Minute
)

// epochChange is the end of an epoch, with the range in which it happened by this computer's clock.
type epochChange struct {
	admin.EpochEnd
	span
	track int // its index
}

// cohort has the ends of epochs that happened together. Its span is the time that all of them allow.
type cohort struct {
	span
	first   span                // of its most exact change
	changed map[int]epochChange // by track
	// unsure has the tracks that may have changed in it, or just after it. All others have kept their epoch.
	unsure map[int]bool
	// concernsAll reports that partitions of all preferred leaders have changed. No election does that: some broker has led all the time.
	concernsAll bool
	// witnessedDown and witnessedUp have the brokers that have failed in it, and those that have not, according to their witnesses.
	witnessedDown, witnessedUp []int32
}

func (s span) overlaps(other span) bool { return !s.from.After(other.to) && !other.from.After(s.to) }

func (s span) within(other span) span {
	return span{latest(s.from, other.from), slices.MinFunc([]time.Time{s.to, other.to}, time.Time.Compare)}
}

// cohortsOf joins the changes of some tracks, and returns the oldest cohort first. The most exact changes found the cohorts. A vague
// one that fits several belongs to none.
func cohortsOf(tracks []*track) (all []*cohort) {
	var unassigned []epochChange
	for _, own := range changesOf(tracks) {
		fitting := those(all, func(c *cohort) bool { return c.overlaps(own.span) && !c.has(own.track) })
		switch {
		case len(fitting) > 1 || own.to.Sub(own.from) > widestEnd:
			unassigned = append(unassigned, own)
		case len(fitting) == 1:
			fitting[0].span, fitting[0].changed[own.track] = fitting[0].within(own.span), own
		default:
			changed := map[int]epochChange{own.track: own}
			all = append(all, &cohort{span: own.span, first: own.span, changed: changed, unsure: map[int]bool{}})
		}
	}
	slices.SortStableFunc(all, func(a, b *cohort) int { return cmp.Or(a.from.Compare(b.from), a.to.Compare(b.to)) })
	all = joinPieces(all, tracks)

	for n, c := range all {
		reach := span{c.from, time.Now()}
		if n+1 < len(all) {
			reach.to = latest(c.to, all[n+1].from.Add(-time.Millisecond))
		}
		for _, own := range unassigned {
			if reach.overlaps(own.span) && !c.has(own.track) {
				c.unsure[own.track] = true
			}
		}
		c.compareWith(tracks)
	}
	return all
}

// joinPieces joins neighbours in which other partitions of the same brokers changed. A broker that is slow before it fails leaves each
// writer with another backlog, whose records keep their timestamps. So its epochs seem to end one by one, and all of them too early.
func joinPieces(all []*cohort, tracks []*track) (joined []*cohort) {
	var last span // of the piece before
	for _, c := range all {
		n := len(joined) - 1
		isPiece := n >= 0 && c.from.Sub(last.to) < sessionSpread && joined[n].isContinuedBy(c, tracks)
		if last = c.span; !isPiece {
			joined = append(joined, c)
			continue
		}

		whole := joined[n]
		maps.Copy(whole.changed, c.changed)
		whole.to = latest(whole.to, c.to.Add(c.from.Sub(whole.from)))
		for i, own := range whole.changed {
			own.span = whole.span
			whole.changed[i] = own
		}
	}
	return joined
}

// isContinuedBy reports whether the next cohort has only other partitions, of brokers whose partitions have changed in this one.
func (c *cohort) isContinuedBy(next *cohort, tracks []*track) bool {
	isNew := func(i int) bool {
		return c.has(i) || !c.hasAny(func(own int) bool { return tracks[own].preferred() == tracks[i].preferred() })
	}
	return !next.hasAny(isNew)
}

func (c *cohort) hasAny(matches func(track int) bool) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(c.changed)), matches)
}

func (c *cohort) compareWith(tracks []*track) {
	var changed []*track
	for i, t := range tracks {
		if c.has(i) {
			changed = append(changed, t)
		} else if t.sightings[0].at.Add(t.behind).After(c.from) { // it has no record from before
			c.unsure[i] = true
		}
	}
	concerned := len(countByPreferred(changed))
	c.concernsAll = concerned > 1 && concerned == len(countByPreferred(tracks))
}

func (c *cohort) has(track int) bool {
	_, isChanged := c.changed[track]
	return isChanged
}

func (c *cohort) keeps(track int) bool { return !c.has(track) && !c.unsure[track] }

// changesOf returns the ends of epochs, the most exact first.
func changesOf(tracks []*track) (all []epochChange) {
	for i, t := range tracks {
		for _, e := range t.ends() {
			to := e.First
			if t.steady[e.Epoch] {
				to = e.Last.Add(steadyPause)
			}
			all = append(all, epochChange{e, span{e.Last.Add(-t.ahead), to.Add(t.behind + inFlight)}, i})
		}
	}
	slices.SortStableFunc(all, func(a, b epochChange) int {
		return cmp.Or(cmp.Compare(a.to.Sub(a.from).Round(time.Second), b.to.Sub(b.from).Round(time.Second)), a.from.Compare(b.from))
	})
	return all
}
