package overview

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/listing"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// attention is the list of findings. It has a row for each subject, and in the full list one for each finding.
type attention struct {
	list
	byRow       map[string][]*admin.Finding // the worst first
	muted       int
	unexplained string   // why the cluster is broken, if no urgent finding or fault shows it
	unread      []string // why parts of the cluster cannot be read
	showMuted   bool
	full        bool // the user has opened the full list
	record      stuckRecord
}

func newAttention() attention {
	table := ui.NewTable(
		ui.Column{Min: 6},
		ui.Column{Kind: tabular.Name},
		ui.Column{Kind: tabular.Text, Min: 20, Fill: true},
		ui.Column{Kind: tabular.Figure, Priority: 2},
		ui.Column{Kind: tabular.Figure, Min: 3, Priority: 1},
	)
	table.NameColumn = 1
	return attention{list: list{table: table}}
}

// fillsScreen reports whether the full list is open.
func (a *attention) fillsScreen() bool { return a.full || a.table.Filter() != "" }

// selected returns the findings in the row with the cursor.
func (a *attention) selected() []*admin.Finding { return a.byRow[a.table.Selection()] }

func (a *attention) fill(d contract.Data) {
	found := d.Findings()
	shown := found.Shown
	a.muted = len(found.Muted)
	a.byRow = make(map[string][]*admin.Finding, len(a.byRow))
	a.trouble = map[string]themes.Role{}
	if !a.fillsScreen() {
		shown = found.Folded
	}
	rows := a.addRows(d, shown, false)
	if a.showMuted {
		rows = append(rows, a.addRows(d, found.Muted, true)...)
	}
	a.table.SetRows(rows, d.Now, d.Page)
	a.unexplained = ""
	isOnAxis := d.Facts.HasFaults() || !d.Facts.Meaning.IsZero()
	if d.Health.Level == health.Broken && d.Snapshot.Problem == "" && len(a.trouble) == 0 && !isOnAxis {
		a.unexplained = "broken: " + d.Health.Why
	}
	a.unread = nil
	switch {
	case d.Snapshot == nil:
	case d.Snapshot.Problem != "" && d.Facts.HasFaults():
		a.unread = []string{wording.Trouble(d.Snapshot)}
	case d.Snapshot.Problem == "" && (!d.Facts.HasFaults() || d.Status == nil): // a fault that kdrill caused needs no further reasons
		a.unread = d.Snapshot.WhyUnread("")
	}
}

func (a *attention) isEmpty() bool {
	return a.length() == 0 && a.unexplained == "" && len(a.unread) == 0
}

// addRows assigns findings to rows, and returns these rows.
func (a *attention) addRows(d contract.Data, findings []*admin.Finding, muted bool) []ui.Row {
	ids := make([]string, 0, len(findings))
	joinsDown := countDown(findings) >= listing.MostAlike
	alike := map[string]int{}
	for _, f := range findings {
		alike[sharedRowOf(f)]++
	}
	for _, f := range findings {
		id := subjectOf(f).String()
		switch shared := sharedRowOf(f); {
		case muted || a.fillsScreen():
			id = f.Key()
		case f.Kind == admin.Down && joinsDown:
			id = allDown
		case shared != "" && alike[shared] > listing.MostAlike:
			id = shared
		}
		if a.byRow[id] == nil {
			ids = append(ids, id)
		}
		a.byRow[id] = append(a.byRow[id], f)
		if f.Urgent && !muted {
			a.trouble[id] = themes.Bad
		}
	}
	rows := make([]ui.Row, len(ids))
	for i, id := range ids {
		rows[i] = a.newRow(d, id, muted)
	}
	return rows
}

func (a *attention) newRow(d contract.Data, id string, muted bool) ui.Row {
	f := a.byRow[id][0]
	severity := severityOf(f)
	if muted {
		severity.Text = "muted"
	}

	others := ""
	isShared := id == allDown || id == sharedRowOf(f)
	if n := len(a.byRow[id]) - 1; n > 0 && !isShared {
		others = human.More(n, "")
	}

	subject, text := describeRow(d, id, a.byRow[id])
	return ui.Row{ID: id, Old: muted || isUnchecked(d, f) || isOvertaken(d, f), Cells: []ui.Cell{
		severity,
		{Text: subject, Role: themes.Strong},
		{Text: text},
		{Text: others, Role: themes.Warn},
		{Text: ageOf(f.Beginning(), d.Now), Role: themes.Dim},
	}}
}

// ageOf returns an age for a narrow column, with a plus if it is only a lower limit.
func ageOf(began admin.Beginning, now time.Time) string {
	age := human.SteadyAge(now.Sub(began.At()))
	if !began.IsExact() {
		return age + "+"
	}
	return age
}

// allDown is the row for the brokers of a dead rack, which would hide all other findings.
const allDown = "down"

// sharedRowOf returns the row for the equal findings of many groups, or "" for a finding about something else.
func sharedRowOf(f *admin.Finding) string {
	if subjectOf(f).is != admin.OfGroup {
		return ""
	}
	return "groups " + string(f.Kind) + " " + severityOf(f).Text
}

// isOnSharedRow reports whether the selected row stands for several groups.
func (a *attention) isOnSharedRow() bool {
	all := a.selected()
	return len(all) > 0 && a.table.Selection() == sharedRowOf(all[0])
}

// describeRow returns the subject and the text for the findings of a row.
func describeRow(d contract.Data, id string, all []*admin.Finding) (subject, text string) {
	kind := wording.FindingKind(all[0]).Text + ": "
	if n, _ := d.Node(all[0].Subject); all[0].Kind == admin.Slow && len(n.PausedFollowers) > 0 && !all[0].Urgent {
		kind = "" // the user has paused it
	}
	if id == sharedRowOf(all[0]) {
		return human.Counted(len(all), "group"), kind + "such as " + all[0].Subject + ": " + summaryOf(d, all[0])
	}
	if id != allDown {
		return all[0].Subject, kind + summaryOf(d, all[0])
	}
	var brokers []int32
	for _, f := range all {
		brokers = append(brokers, admin.ParseBroker(f.Subject))
	}
	slices.Sort(brokers)
	return human.Plural(len(brokers), "broker"), kind + strings.ReplaceAll(admin.IDs(brokers), ",", ", ")
}

func countDown(findings []*admin.Finding) (n int) {
	for _, f := range findings {
		if f.Kind == admin.Down {
			n++
		}
	}
	return n
}

// isUnchecked reports whether a finding is from the time before the cluster became unreachable.
func isUnchecked(d contract.Data, f *admin.Finding) bool {
	return d.Snapshot.Problem != "" && f.Summary != d.Snapshot.Problem
}

// summaryOf returns the summary of a finding, or only its age if it cannot be checked again.
func summaryOf(d contract.Data, f *admin.Finding) string {
	if isUnchecked(d, f) {
		return "not checked for " + human.Age(d.Now.Sub(d.Snapshot.TopicsAt))
	}
	if isOvertaken(d, f) {
		return f.Summary + " (checked before the fault)"
	}
	return f.Summary
}

// isOvertaken reports whether a fault may have changed the numbers in a finding that cannot be checked during it.
func isOvertaken(d contract.Data, f *admin.Finding) bool {
	return !f.OutdatedAt.IsZero() && d.Health.Impaired()
}

func severityOf(f *admin.Finding) ui.Cell {
	if f.Urgent {
		return ui.Cell{Text: "URGENT", Role: themes.Bad}
	}
	return ui.Cell{Text: "risk", Role: themes.Warn}
}

// drawFindings draws the pane of the findings.
func (s *Screen) drawFindings(f contract.Frame) string {
	a := &s.attention
	if f.Height == 1 {
		return s.drawFindingLine(f)
	}
	pane := ui.Titled("Problems")
	pane.Focused = s.focus() == findingsPane
	pane.Note = a.remarks()
	if more := a.length() - 1; more > 0 && f.Height == leastPane { // the list has no line for this
		pane.Footer = countOthers(more)
	}
	if a.fillsScreen() {
		pane.Title = a.table.Heading("All problems")
		if found := f.Findings(); len(found.Shown) > len(found.Folded) && a.table.Filter() == "" {
			pane.Title = pane.Title.Dim(" grouped into " + human.Count(int64(len(found.Folded))) + " on the Overview")
		}
	}
	return s.drawPane(f, pane, findingsPane, func(p *panes.Sheet) {
		switch _, all := a.table.Counts(); {
		case all > 0 && a.length() == 0:
			addSentence(p, themes.Dim, "No problem matches. Press esc to see all.")
		case a.unexplained != "" && (p.Left() > 1 || all == 0):
			addSentence(p, themes.Bad, a.unexplained)
		case a.isEmpty():
			addSentence(p, themes.Faint, describeNoFindings(&f.Data))
		}
		room := max(p.Left()-a.length(), p.Left()/2)
		for _, why := range a.unread {
			lines := ui.Styled(themes.Warn, why).WrapInto(p.Width-2*ui.Indent, room)
			p.Indented(lines...)
			room -= len(lines)
		}
		a.draw(p, pane.Focused, a.describeHidden)
	})
}

// countOthers begins with the number, because the key would read as an article.
func countOthers(findings int) ui.Line {
	return append(ui.Line{}.Dim(human.More(findings, "")+": "), ui.Hint("A", "lists all")...)
}

// drawFindingLine draws the selected finding or the worst one, and counts the others.
func (s *Screen) drawFindingLine(f contract.Frame) string {
	a := &s.attention
	var line, others ui.Line
	if more := a.length() - 1; more > 0 {
		others = countOthers(more).Gap(1)
	} else if muted := a.remarks(); muted != nil {
		others = muted.Gap(1)
	}
	room := f.Width - others.Width() - 3

	id := a.table.Selection()
	if rows := a.table.Rows(); s.focus() != findingsPane && len(rows) > 0 {
		id = rows[0].ID
	}
	switch {
	case a.unexplained != "":
		line = ui.Styled(themes.Bad, a.unexplained)
	case len(a.byRow[id]) > 0:
		line = s.findingLine(f, id, room)
	case len(a.unread) > 0:
		line = ui.Styled(themes.Warn, a.unread[0])
	default:
		line = ui.Styled(themes.Faint, describeNoFindings(&f.Data))
	}
	line = append(ui.Line{}.Gap(1), f.Names.Shorten(line, room)...)
	return f.Area().Clickable(ui.Justify(line, others, f.Width).Render(f.Theme, f.Width), func() []ui.Request {
		s.choose(findingsPane)
		return nil
	})
}

// findingLine gives the subject of a row all the room that its text leaves.
func (s *Screen) findingLine(f contract.Frame, id string, width int) ui.Line {
	all, isFocused := s.attention.byRow[id], s.focus() == findingsPane
	subject, text := describeRow(f.Data, id, all)
	severity := severityOf(all[0])
	if isFocused {
		severity = ui.Cell{Text: "> " + severity.Text, Role: themes.Flash}
	}

	width -= len(severity.Text) + 2*ui.Indent
	words := f.Names.Abridge(ui.Plain(ui.Clean(text)), width-min(ui.Width(subject), f.Width/3))
	name := ui.Span{Role: themes.Strong, Text: f.Names.Short(subject, width-words.Width())}
	if isFocused {
		f.Selected.Note(subject, name.Text)
		name.Role = themes.Flash
	}
	return slices.Concat(ui.Styled(severity.Role, severity.Text+"  "), ui.Line{name}.Gap(2), words)
}

// describeNoFindings says only what was found, because some checks may still lack data. The menu lists those.
func describeNoFindings(d *contract.Data) string {
	switch {
	case d.Facts.IsOfStep():
		return ""
	case d.Snapshot == nil || d.Snapshot.Problem != "" || d.Snapshot.Judgement.At.IsZero():
		return "Problems: not checked yet"
	}

	unchecked := describeUnchecked(d)
	switch waiting := d.Facts.Waiting; {
	case len(waiting) > 0:
		return ui.Clean(waiting[0].Client) + " is waiting"
	case !d.Health.Impaired() && !d.Facts.Loss.IsZero():
		return ui.Clean(d.Facts.LossLabel())
	case d.Health.Impaired(): // the header has the reason
		return unchecked
	case unchecked != "":
		return "No problems found so far. " + unchecked
	}
	return "No problems found"
}

// describeUnchecked names what no check has seen, or is empty.
func describeUnchecked(d *contract.Data) string {
	switch s := d.Snapshot; {
	case s.GroupsAt.IsZero():
		return "The groups are not checked yet"
	case d.Services.Connect != "" && s.Survey.Connect.At.IsZero():
		return "The connectors are not checked yet"
	case len(s.Hidden) > 0:
		return "Only the " + human.And(s.Hidden) + " that this login may see are checked"
	}
	return ""
}

// wanted is [list.wanted] with the line about the health.
func (a *attention) wanted() int {
	if a.unexplained != "" && a.length() > 0 {
		return a.list.wanted() + 1
	}
	return a.list.wanted()
}

func (a *attention) describeHidden(count, urgent int) (line ui.Line) {
	if urgent > 0 {
		line = line.Add(themes.Bad, human.More(urgent, "")+" urgent").Gap(3)
	}
	if risks := count - urgent; risks > 0 && a.showMuted {
		line = line.Dim(human.More(risks, "")).Gap(3)
	} else if risks > 0 {
		line = line.Add(themes.Warn, human.Plural(risks, "more risk")).Gap(3)
	}
	if a.fillsScreen() {
		return line
	}
	return line.Add(themes.Key, ui.KeyFor("A")).Dim(" shows all")
}

// remarks counts the muted findings, with the key that shows them.
func (a *attention) remarks() ui.Line {
	if a.muted == 0 || a.showMuted {
		return nil
	}
	return ui.Hint("H", human.Count(int64(a.muted))+" muted")
}
