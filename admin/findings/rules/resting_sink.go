package rules

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
)

// resumedSinkCommitsWithin is twice the default of offset.flush.interval.ms.
const resumedSinkCommitsWithin = 2 * time.Minute

// explainedByRest has the findings about a group that are the purpose of pausing its sink. The loss of records is not.
var explainedByRest = []admin.FindingKind{admin.Stuck, admin.Unconsumed, admin.Behind}

// noteRestingSink reports whether the sink of a group is paused or stopped, or was so lately that its first commit is not due.
func noteRestingSink(out *Report, s *admin.Snapshot, g *admin.Group) bool {
	sink := s.Survey.Connect.SinkOf(g.ID)
	switch {
	case sink == nil:
		return false
	case sink.IsAtRest():
		out.doubt("the lag of %s: its connector is "+strings.ToLower(sink.State), g.ID)
		return true
	case s.At.Sub(sink.ResumedAt) < resumedSinkCommitsWithin:
		out.doubt("the lag of %s: its connector was just resumed", g.ID)
		return true
	}
	return false
}

// noteUnknownConnectors notes the parts of Kafka Connect that could not be read.
func noteUnknownConnectors(out *Report, s *admin.Snapshot) {
	connect := &s.Survey.Connect
	isOfSink := func(g admin.Group) bool { return strings.HasPrefix(g.ID, connectstate.SinkGroupPrefix) }
	switch {
	case connect.Error != "":
		out.doubtBecause(admin.Failed, "connectors", connect.Error)
		return
	case connect.At.IsZero() && !s.Survey.At.IsZero() && slices.ContainsFunc(s.Groups, isOfSink):
		out.doubtBecause(admin.Failed, "connectors", "no worker is known: name one with --connect URL")
	}
	for _, w := range connect.Workers {
		if w.Error != "" {
			out.doubt("Connect worker %s: it does not answer", w.Address)
		}
	}
}
