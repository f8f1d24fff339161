package rules

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/internal/shell"
)

const leastDeadLetters = 60

var failing = Rule{
	Kind: admin.Failing, writes: findFailing, needsSurvey: true,
	When: when("A dead-letter topic is `failing` if it got at least %d records in the last minute. kdrill recognises such a topic "+
		"by `dlq`, `dlt` or `dead-letter` in its name.", leastDeadLetters),
	Twin: "single dead letters; those of an earlier outage",
}

func findFailing(out *Report, s *admin.Snapshot, t *admin.Topic, w *admin.Writes) {
	if w.DeadLetters < leastDeadLetters {
		return
	}
	f := admin.Finding{
		Kind: admin.Failing, Subject: t.Name, Record: &w.Newest,
		Summary: records(w.DeadLetters) + " failed in the last minute",
		Advice:  "Look for the cause in their headers, and in the consumer's log: " + shell.Command("kdrill tail", t.Name).String(),
	}
	reads := func(g admin.Group) bool { return g.HasReadersIn(g.Of(t.Name)) }
	if i := slices.IndexFunc(s.Groups, reads); i >= 0 {
		const evidence = "%s reads this topic. If it sends its own failures here, the same records circle without end."
		f.Evidence = []string{fmt.Sprintf(evidence, s.Groups[i].ID)}
	}
	out.add(f)
}
