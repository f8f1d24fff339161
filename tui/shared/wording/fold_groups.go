package wording

import (
	"cmp"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
)

func movesCoordinator(e *admin.Event) bool {
	_, isMove := e.Detail.(admin.CoordinatorMoved)
	return isMove
}

func subjectOf(e *admin.Event) string { return e.Subject }

func isOfSeveralGroups(events []admin.Event) bool {
	first := &events[0]
	isGroupFinding := first.Kind() == admin.KindFinding && admin.FindingKind(phrases.EventChange(*first)).Subject() == admin.OfGroup
	isOfGroup := first.Kind() == admin.KindGroup || isGroupFinding
	return isOfGroup && distinct(events, subjectOf) > 1
}

// ofGroups describes the same event of several groups.
func ofGroups(events []admin.Event) EventText {
	first := &events[0]
	t := Describe(*first)
	t.Subject = human.Counted(distinct(events, subjectOf), "group")
	t.Note = "such as " + first.Subject

	switch {
	case movesCoordinator(first):
		t.What = "coordinators moved to " + tally(events, func(e admin.Event) string { return e.Next() })
		t.Note = "from " + tally(events, func(e admin.Event) string { return e.Former() })
	case first.Found().HasEnded:
		t.What = "no longer " + string(first.Found().Kind)
	default:
		t.What = cmp.Or(first.Words().New, t.What)
	}
	return t
}
