package records

import (
	"strings"

	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// explainEmpty returns the text of a list without rows.
func (l *list) explainEmpty(ses *session.Session, bar *filterBar, offersWriter bool) string {
	switch {
	case ses.ReadsNewest() && l.explainEmptyNewest(ses, bar) != "":
		return l.explainEmptyNewest(ses, bar)
	case ses.Problem != "":
		return ui.Keyed("Reading has stopped. Press {J} to start at another place.")
	case strings.HasPrefix(bar.text, "partition:"):
		return ui.Keyed("A search looks for this text in records. To read one partition, leave it with esc, and press {J} and p.")
	case ses.IsSearching() && bar.restored != "":
		return "No match yet."
	case ses.IsSearching():
		return "No match yet. Press esc to stop the search."
	case bar.text != "" && bar.text != ses.Filter:
		return "No listed record matches. Press enter to search the topic."
	case ses.IsUnfinished() && ses.Stream == session.Still:
		return ui.Keyed("No match before the search was stopped. Press {j} to continue it, esc to show all records.")
	case bar.correction != "" || (ses.Latest && ses.Progress.Live):
		return describeMiss(ses.Skipped, bar.correction)
	case ses.Filter != "":
		return describeMiss(ses.Skipped, "") + " New matches will appear here. Press esc to show all records."
	case ses.Latest:
		return ui.Keyed("Reading the whole topic. Press {L} to stop.")
	case !ses.Progress.Live && ses.Stream != session.Still:
		return "Looking for records."
	case l.hiddenProbes > 0:
		return "No other records: " + l.describeHiddenProbes() + "."
	case offersWriter:
		return ui.Keyed("No records yet. {p} writes one, and {+} starts a writer.")
	}
	return ui.Keyed("No records yet. New ones appear here. Press {J} to start at another place.")
}

// explainEmptyNewest explains an empty list of several topics or of a range, or returns "" if the usual text applies.
func (l *list) explainEmptyNewest(ses *session.Session, bar *filterBar) string {
	switch {
	case !ses.HasStarted && ses.ReadsAllTopics():
		return ui.Keyed("Press {/} and type what you are looking for, such as the id of an order. ") +
			"Enter searches all topics, the newest records first."
	case ses.Problem != "":
		return ui.Keyed("Reading has stopped. Press {r} to try again.")
	case ses.Latest || bar.text != ses.Filter || l.hiddenProbes > 0:
		return ""
	case ses.IsUnfinished() && ses.Stream == session.Still:
		return ui.Keyed("No match before the search was stopped. Press {r} to start it again.")
	case !ses.Progress.Live:
		return ""
	case ses.Stream == session.Still || !ses.Follows || bar.correction != "":
		return describeMiss(ses.Skipped, bar.correction)
	case ses.Filter == "":
		return "No records yet. New ones appear here."
	}
	return describeMiss(ses.Skipped, "") + " New matches will appear here."
}
