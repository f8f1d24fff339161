package tui

import (
	"net"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/listing"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/feed"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// leastHealth is the least number of cells for the health of the cluster.
const leastHealth = 12

// header is the first line, which names the cluster and its health.
type header struct {
	cfg   *Config
	feed  *feed.Feed
	width int
	// predicted is not nil while the screen shows what a fault would do.
	predicted *contract.Prediction
}

func (h header) line() ui.Line {
	behind := h.origin()
	if h.cfg.Production {
		behind = behind.Add(themes.Bad, "  production")
	}
	if h.cfg.ReadOnly {
		behind = behind.Add(themes.Warn, "  read-only")
	} else if h.cfg.Guard != nil {
		behind = behind.Add(themes.Accent, "  changes allowed")
	}
	if s := h.feed.Shown().Status; s != nil && len(s.Outside) > 0 {
		host, _, _ := net.SplitHostPort(s.Outside[0])
		behind = behind.Add(themes.Warn, "  open at "+host)
	}
	age := append(h.freshness(), moveBadge(h.feed.Shown())...).Gap(2)
	left := ui.Line{}.Gap(1).Add(themes.Strong, "kdrill")
	// The verdict is most important: a long name is cut for it.
	room := h.width - left.Width() - behind.Width() - age.Width() - 2
	left = append(left.Add(h.nameRole(), ui.Cut("  "+h.cfg.Cluster, max(room-leastHealth-12, 10), true)), behind...)
	right := append(age, h.badge(h.width-left.Width()-age.Width()-3)...).Gap(1)
	for _, more := range h.particulars() {
		if left.Width()+ui.Width(more)+right.Width()+4 <= h.width {
			left = left.Dim("  " + more)
		}
	}
	return ui.Justify(left, right, h.width)
}

// origin marks a copy. A narrow header has only the time of day, or the day of an older copy.
func (h header) origin() ui.Line {
	o := h.feed.Origin()
	if o == nil {
		return nil
	}
	layout := "Jan 2 15:04"
	switch {
	case h.width >= 120:
	case h.feed.Now().Sub(o.At) < 24*time.Hour:
		layout = "15:04"
	default:
		layout = "Jan 2"
	}
	text := ui.Cut(o.Label(), h.width*3/10, true) + ", as of " + h.feed.Shown().Local(o.At).Format(layout)
	return ui.Line{}.Gap(1).Add(themes.Flash, " "+text+" ")
}

// particulars returns the address of a local cluster, and its engine unless that is the usual one.
func (h header) particulars() (all []string) {
	s := h.feed.Shown().Status
	if s == nil || s.Attached != nil || len(s.Bootstrap) == 0 {
		return nil
	}
	if s.IsEmbedded() {
		return s.Bootstrap[:1]
	}
	return []string{s.Bootstrap[0], s.Engine}
}

// badge draws the verdict in at most width cells.
func (h header) badge(width int) ui.Line {
	width = min(width-2, max(h.width*2/3, 40))
	facts := &h.feed.Shown().Facts
	loss, isCertain := facts.LossLabel(), facts.Loss.IsCommitted

	room := width
	if loss != "" {
		room -= ui.Width(loss + "; ")
	}
	level, reasons, role := h.verdict(room, isCertain)
	switch {
	case loss == "":
	case role == themes.GoodBadge:
		level, role = loss, themes.WarnBadge
	default:
		level = loss + "; " + level
	}
	if isCertain {
		role = themes.BadBadge
	}
	return ui.Styled(role, " "+fitVerdict(level, reasons, width)+" ")
}

// fitVerdict leaves out the last clauses of the reasons, if the level and the first clause then fit.
func fitVerdict(level, reasons string, width int) string {
	if reasons == "" {
		return ui.Shorten(level, width)
	}
	level += ": "
	if short, fits := human.FirstClauses(reasons, func(text string) bool { return ui.Width(level+text) <= width }); fits {
		return level + short
	}
	if isFull := ui.Width(level) > width*2/3; isFull { // a few letters of the reasons would say nothing
		return ui.Shorten(strings.TrimSuffix(level, ": "), width)
	}
	return ui.Cut(level+reasons, width, true)
}

// nameRole returns the colour of the cluster's name.
func (h header) nameRole() themes.Role {
	roles := map[string]themes.Role{"red": themes.Bad, "amber": themes.Warn, "green": themes.Good, "blue": themes.Accent}
	if role, ok := roles[h.cfg.Colour]; ok {
		return role
	}
	if h.cfg.Production {
		return themes.Bad
	}
	return themes.Strong
}

// verdict describes the cluster. Next to findings, it does not call the cluster healthy.
func (h header) verdict(width int, namesLoss bool) (level, reasons string, role themes.Role) {
	s := h.feed.Shown().Snapshot
	switch {
	case h.feed.IsStopped():
		return "stopped", "", themes.WarnBadge
	case h.isStarting():
		return "starting", "", themes.Dim
	case s == nil:
		return "connecting", "", themes.Dim
	case s.LoginRefused:
		return "login refused", ui.Keyed("{r} tries again"), themes.BadBadge
	case s.Problem != "" && h.feed.OtherAnswers():
		return "another cluster answers", "", themes.BadBadge
	case s.Problem != "":
		return "unreachable", "", themes.BadBadge
	}
	checked := h.feed.Shown().Health
	failing := countFailing(h.feed.Shown(), width-len(checked.Level)-len(": "))
	urgent, risks := countFindings(h.feed.Shown(), namesLoss)
	muted := countMutedUrgent(h.feed.Shown())
	role = themes.WarnBadge
	if urgent > 0 || checked.Level == health.Broken {
		role = themes.BadBadge
	}
	switch waiting := h.feed.Shown().Facts.Waiting; {
	case failing != "":
		return string(checked.Level), failing, role
	case checked.Level != health.Healthy && urgent+muted > 0:
		level = " " + themes.Upright + " " + string(checked.Level)
		named := nameProblem(h.feed.Shown(), namesLoss, width-ui.Width(level+": "+checked.Why))
		switch {
		case urgent > 1 || muted > 0 || named == "":
			return countProblems(urgent, 0, muted) + level, checked.Why, role
		case strings.Contains(checked.Why, named):
			return string(checked.Level), checked.Why, role
		}
		return named + level, checked.Why, role
	case checked.Level != health.Healthy:
		return string(checked.Level), checked.Why, role
	case len(waiting) > 0 && urgent == 0:
		return waiting[0].Text, "", role
	case muted > 0:
		return countProblems(urgent, risks, muted), "", role
	case urgent+risks > 0:
		return describeProblems(h.feed.Shown(), namesLoss, width), "", role
	case len(s.Bugs)+len(s.Judgement.Bugs) > 0:
		return string(health.Unjudged), feed.StoppedByBug, role
	case len(s.Hidden) > 0:
		return string(checked.Level) + " as far as visible", "", themes.GoodBadge
	}
	return string(checked.Level), "", themes.GoodBadge
}

// describeProblems names the only urgent problem or the only risk, and otherwise counts them.
func describeProblems(d *contract.Data, namesLoss bool, width int) string {
	urgent, risks := countFindings(d, namesLoss)
	var before, after string
	switch {
	case urgent == 0 && risks == 1:
		before = "risk: "
	case urgent != 1:
		return countProblems(urgent, risks, 0)
	case risks > 0:
		after = "; " + countProblems(0, risks, 0)
	}
	if named := nameProblem(d, namesLoss, width-ui.Width(before+after)); named != "" {
		return before + named + after
	}
	return countProblems(urgent, risks, 0)
}

// adjectives are the kinds of findings that can follow "is".
var adjectives = []admin.FindingKind{
	admin.Behind, admin.Damaged, admin.Down, admin.Failing, admin.Flapping, admin.Fragile, admin.Full, admin.Hanging, admin.Hot, admin.Idle,
	admin.Isolated, admin.Offline, admin.Rebalancing, admin.Restless, admin.Silent, admin.Slow, admin.Stuck, admin.Throttled,
}

// nameProblem returns a text such as "billing is stuck" for the worst finding that [countFindings] counts, or "" without room.
func nameProblem(d *contract.Data, namesLoss bool, width int) string {
	isNamed := func(f *admin.Finding) bool { return namesLoss && f.Kind == admin.Truncated }
	all := slices.DeleteFunc(slices.Clone(d.Findings().Folded), isNamed)
	if len(all) == 0 {
		return ""
	}
	f := all[max(slices.IndexFunc(all, func(f *admin.Finding) bool { return f.Urgent }), 0)]
	before, state := "", strings.ToLower(wording.FindingKind(f).Text)
	switch {
	case slices.Contains(adjectives, f.Kind) && contract.SubjectTypeOf(f) != admin.OfCluster:
		state = " is " + state
	case f.Urgent:
		before, state = "urgent: ", " ("+state+")"
	default:
		state = " (" + state + ")"
	}
	room := width - ui.Width(before+state)
	if room < min(ui.Width(f.Subject), ui.MinNameWidth) {
		return ""
	}
	return before + d.Names.Short(f.Subject, room) + state
}

func countProblems(urgent, risks, mutedUrgent int) string {
	var words []string
	if urgent > 0 {
		words = append(words, human.Counted(urgent, "urgent problem"))
	}
	if risks > 0 {
		words = append(words, human.Counted(risks, "risk"))
	}
	if mutedUrgent > 0 {
		words = append(words, human.Counted(mutedUrgent, "urgent problem")+" muted")
	}
	return strings.Join(words, ", ")
}

// isStarting reports whether the screens show a cluster that is incomplete because kdrill is starting it.
func (h header) isStarting() bool {
	d := h.feed.Shown()
	if d.Snapshot == nil {
		return d.Status.IsStarting(d.Now)
	}
	return d.IsPast && d.Health.Impaired() && d.Status.IsStarting(d.Snapshot.At)
}

// countFailing counts the failing partitions in each state, or all together if that is too wide. It is empty if they do not decide the
// health.
func countFailing(d *contract.Data, width int) string {
	failing := d.Facts.Failing
	if len(failing) == 0 {
		return ""
	}

	cause := ""
	if d.Snapshot.Failover().State == admin.FailoverLost {
		cause = d.Snapshot.LostQuorum() + ", "
	}

	all := failing[0].Partitions
	text := human.Counted(all, "partition") + " " + failing[0].State.Predicate(all)
	for _, c := range failing[1:] {
		text, all = text+", "+human.Count(int64(c.Partitions))+" "+c.State.Predicate(c.Partitions), all+c.Partitions
	}
	for _, sum := range []string{human.Counted(all, "partition") + " take no writes", human.Count(int64(all)) + " take no writes"} {
		if len(failing) > 1 && ui.Width(cause+text) > width {
			text = sum
		}
	}

	addIfItFits := func(more string) {
		if ui.Width(cause+text+more) <= width {
			text += more
		}
	}
	if topic := d.Facts.FailingTopic; topic != "" {
		addIfItFits(" in topic " + ui.Clean(topic))
	}
	if len(failing) == 1 && failing[0].State == admin.TooFewInSync {
		addIfItFits(", so acks=all fails")
	}
	return cause + text
}

// freshness returns the age of the data, unless it is current, or that the screen shows a prediction.
func (h header) freshness() ui.Line {
	switch s := h.feed.Shown().Snapshot; {
	case h.predicted != nil:
		return ui.Styled(themes.Warn, "preview below").Dim("; now:")
	case h.feed.IsEarlier():
		return ui.Styled(themes.Warn, "past state:")
	case h.feed.IsHeld():
		return ui.Styled(themes.Warn, "frozen")
	case s == nil, s.Problem != "" && s.TopicsAt.IsZero():
		return ui.Styled(themes.Dim, "no answer yet")
	case h.feed.Shown().Stale(s.TopicsAt) > 0:
		return ui.Styled(themes.Warn, human.Old(h.feed.Shown().Stale(s.TopicsAt)))
	case h.feed.Shown().Stale(s.At) > 0:
		return ui.Styled(themes.Warn, human.Old(h.feed.Shown().Stale(s.At)))
	case s.QuietEvery > 0:
		return ui.Styled(themes.Dim, "read every "+human.Age(s.QuietEvery))
	}
	return nil
}

// countFindings counts the findings that are not muted. A loss that the header names is no further problem.
func countFindings(d *contract.Data, namesLoss bool) (urgent, risks int) {
	for _, f := range d.Findings().Folded {
		switch {
		case namesLoss && f.Kind == admin.Truncated:
		case f.Urgent:
			urgent++
		default:
			risks++
		}
	}
	return urgent, risks
}

func countMutedUrgent(d *contract.Data) (count int) {
	for _, f := range listing.Fold(d.Findings().Muted) {
		if f.Urgent {
			count++
		}
	}
	return count
}

// moveBadge returns the progress of a plan for the header.
func moveBadge(d *contract.Data) ui.Line {
	move := d.Move
	if move == nil || d.IsPast || !move.IsActive() {
		return nil
	}
	word, role := "moving", themes.Changed
	switch {
	case move.State == reassign.PlanPaused || move.State == reassign.PlanInterrupted:
		word, role = "move "+string(move.State), themes.Warn
	case move.Hold != "":
		word, role = "move waits", themes.Warn
	}
	return ui.Styled(role, "  "+word+" "+human.Percent(move.Percent))
}
