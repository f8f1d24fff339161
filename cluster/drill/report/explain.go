package report

import (
	"slices"
	"time"

	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster/drill/play"
)

// long is the length from which a wait is explained.
const long = time.Second

// Stalls explains the long waits of a case, the longest first. Similar waits share a line.
func Stalls(c play.Case) []string { return describeWaits(LongWaits(c)) }

func describeWaits(all []waits.Group) (lines []string) {
	for _, g := range all {
		scope := ": "
		if len(g.Partitions()) > 1 && !g.Cluster { // the others may have waited for a follower instead
			scope = ". On " + g.Partition.String() + ": "
		}
		lines = append(lines, g.Headline()+scope+g.Because())
	}
	return lines
}

// ShownWaits is [LongWaits] beside the lines of the faults. Those have the outages, for which a reader must not get a second figure.
func ShownWaits(c play.Case) []waits.Group {
	return slices.DeleteFunc(LongWaits(c), func(g waits.Group) bool { return g.Cluster && hasOutage(c) })
}

func hasOutage(c play.Case) bool {
	failing := c.Failure.Spans.In(failure.Failing...).Notable().WithoutInternal()
	return len(failing.Where(func(s *failure.Span) bool { return s.Cause != "" })) > 0
}

// LongWaits returns the waits that [Stalls] describes.
func LongWaits(c play.Case) []waits.Group {
	if c.Measured == nil {
		return nil
	}
	all := waits.Past(slices.Values(c.Timeline)).ExplainAll(c.Stalls) // a wait from the timeline may have no parts yet
	writers := map[waits.Partition][]waits.Wait{}
	for _, w := range all {
		if !w.Cluster && w.Does == waits.Write {
			writers[w.Partition] = append(writers[w.Partition], w)
		}
	}
	all = slices.DeleteFunc(all, func(w waits.Wait) bool {
		return w.Took() < long || w.Cluster && slices.ContainsFunc(writers[w.Partition], func(o waits.Wait) bool { // the client's wait includes it
			return o.Overlaps(w) && o.Took() >= max(long, w.Took()-long)
		})
	})
	return waits.Fold(all)
}
