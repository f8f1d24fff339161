package rules

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/security/access"
	"kdrill/internal/human"
)

var deniedGroup = Rule{
	Kind: admin.Denied, group: findDeniedGroup, needsSurvey: true,
	When: when("A group is `denied` if it has read nothing for %s, and stopped when it lost an ACL for the group or its topic. If "+
		"kdrill did not see the ACLs change, it still blames an ACL that is missing or denies access, but only for up to "+
		"%s.", admin.SuspectAfter, deniedFor),
	Twin: "a group that reads without an ACL; a removed ACL that was not in use; no rule at all, while others work without one",
}

func findDeniedGroup(out *Report, s *admin.Snapshot, g *admin.Group) {
	if len(s.Survey.Grants) == 0 {
		return
	}
	p := longestStandstill(g)
	if p == nil || p.Waited() < max(admin.SuspectAfter, 2*p.Trend.Longest, 2*g.History.Pause, 2*g.History.Interval) {
		return
	}
	if slices.ContainsFunc(g.Of(p.Topic), func(other admin.GroupLag) bool { return other.IsMoving() }) {
		return
	}
	stoppedAt := g.At.Add(-p.Waited())
	d, found := denialOf(s, admin.GrantKey{Type: access.Group, Name: g.ID, Operation: access.Read}, stoppedAt)
	ofTopic, isTopicDenied := denialOf(s, admin.GrantKey{Type: access.Topic, Name: p.Topic, Operation: access.Read}, stoppedAt)
	switch {
	case !isTopicDenied || d.isChanged:
	case found && !ofTopic.isChanged:
		d.summary += ", and " + ofTopic.summary
	default:
		d = ofTopic
		found = true
	}
	if !found || !d.isChanged && p.Waited() <= admin.TrendOver { // until then, the past that shows its pauses is not read
		return
	}
	waits := fmt.Sprintf("The next record of %s has waited for %s.", p.At(), human.Age(p.Waited()))
	signal := d.add(out, admin.Finding{Kind: admin.Denied, Subject: g.ID, Since: stoppedAt, Evidence: []string{waits}})
	if d.isChanged {
		signal.Reach.Groups = []string{g.ID}
	}
}
