package rules

import (
	"kdrill/admin"
	"kdrill/admin/security/access"
	"kdrill/internal/human"
)

var deniedWrites = Rule{
	Kind: admin.Refused, writes: findDeniedWrites,
	When: when("A topic is also `refused` if it has had no new record for %s, and its writes stopped when it lost an ACL. If "+
		"kdrill did not see the ACLs change, it still blames them for up to %s in these cases:\n"+
		"- An ACL denies writes to the topic.\n"+
		"- No ACL allows writes, and the topic had been written steadily for %s before it stopped.",
		admin.SuspectAfter, deniedFor, busyFor),
	Twin: "a topic that is written without an ACL, or that a super user has filled once; no rule at all, while others work without one",
}

func findDeniedWrites(out *Report, s *admin.Snapshot, t *admin.Topic, w *admin.Writes) {
	quiet := s.Survey.At.Sub(w.QuietSince())
	if w.DatedEnd != t.End() || quiet < admin.SuspectAfter || quiet > admin.SilentAtMost {
		return
	}
	d, found := denialOf(s, admin.GrantKey{Type: access.Topic, Name: t.Name, Operation: access.Write}, w.QuietSince())
	wasSteady := w.Before.For >= busyFor // otherwise nothing shows that a producer still tries: a super user may have filled the topic
	if found && (wasSteady || !d.isOnlyUngranted) && !hasIrregularWrites(t.Name) {
		pause := "It has had no record for " + human.Age(quiet) + "."
		d.add(out, admin.Finding{Kind: admin.Refused, Subject: t.Name, Since: w.QuietSince(), Evidence: []string{pause}})
	}
}
