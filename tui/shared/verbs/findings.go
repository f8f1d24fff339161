package verbs

import (
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Evidence opens the evidence of the findings about a subject, with the advice and the commands that help.
func Evidence(d contract.Data, findings ...*admin.Finding) []ui.Request {
	var text []ui.Span
	add := func(role themes.Role, paragraphs ...string) {
		for _, paragraph := range paragraphs {
			text = append(text, ui.Span{Role: role, Text: paragraph})
		}
	}
	for i, f := range findings {
		if i > 0 {
			add(themes.Text, "")
		}
		add(themes.Strong, strings.ToLower(wording.FindingKind(f).Text)+": "+f.Summary)
		add(themes.Text, human.Capital(phrases.Since(f.Beginning(), d.Local(d.Now)))+".", "")
		add(themes.Text, f.Evidence...)
		add(themes.Text, "", d.Advice(f.Advice))
		if o := operate.RemedyFor(f); o != nil {
			add(themes.Text, d.Line(o))
		}
	}
	copied := findings[0].Subject
	for _, paragraph := range text {
		copied += "\n" + paragraph.Text
	}
	return []ui.Request{ui.Ask{Overlay: &ui.Pager{Title: findings[0].Subject, Copy: copied, Lines: func(width int) (lines []ui.Line) {
		for _, paragraph := range text {
			lines = append(lines, ui.Wrap(paragraph.Role, paragraph.Text, width)...)
			if paragraph.Text == "" {
				lines = append(lines, nil)
			}
		}
		return lines
	}}}}
}

// AskRemedy asks before the operation that helps against a finding.
func AskRemedy(f *admin.Finding) []ui.Request {
	switch o := operate.RemedyFor(f).(type) {
	case operate.Elect:
		return AskElect(nil)
	case operate.Mover:
		return []ui.Request{contract.Preview{Title: o.Work.Title(), Verb: "Move", Of: o}}
	case operate.ElectAway:
		return AskElectAway(o.Broker)
	case operate.SkipRecord:
		return AskSkip(o.Group, o.Position)
	case operate.ResetOffsets:
		return []ui.Request{contract.Preview{Title: "Reset the offsets of " + f.Subject, Verb: "Reset", Of: o}}
	case operate.TerminateTransactions:
		return []ui.Request{contract.Preview{Title: "End the transaction of " + f.TransactionalID, Verb: "End", Of: o}}
	case operate.AbortTransaction:
		return []ui.Request{contract.Preview{Title: "Abort the transaction in " + f.Subject, Verb: "Abort", Of: o}}
	}
	return nil
}

// AskElectAway asks before other brokers take over the leaders of a broker.
func AskElectAway(broker int32) []ui.Request {
	name := admin.NodeName(broker)
	return []ui.Request{contract.Preview{
		Title: "Move the leaders away from " + name, Verb: "Elect", Of: operate.ElectAway{Broker: broker},
		Needless: "Nothing would change: " + name + " leads no partition.",
	}}
}

// AskSkip asks before a group skips a record.
func AskSkip(group string, at admin.Position) []ui.Request {
	return []ui.Request{contract.Preview{
		Title: "Let " + group + " skip a record", Verb: "Skip",
		Of: operate.SkipRecord{Group: group, Position: at, Wait: operate.SkipWait},
	}}
}

// SkipKey returns the key that skips the record on which a group is stuck. It only acts if one of the findings has that remedy.
func SkipKey(d contract.Data, findings []*admin.Finding) ui.Key {
	key := ui.Key{Keys: "N", Does: "skip the record on which the group is stuck", Label: "skip the record", Task: ui.Changing}
	key.Not = "first select a stuck group"
	for _, f := range slices.Backward(findings) {
		if f.Remedy == admin.RemedySkip && f.Record != nil {
			key.Hint, key.Not, key.Act = key.Label, d.Access.NoWrites, func() []ui.Request { return AskRemedy(f) }
		}
	}
	return key
}
