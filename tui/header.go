package tui

import (
	"net"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/failover"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// leastHealth is the least number of cells for the health of the cluster.
const leastHealth = 12

// header names the cluster and its health.
func (m *Model) header() string {
	var behind ui.Line
	if m.cfg.Production {
		behind = behind.Add(themes.Bad, "  production")
	}
	if m.cfg.ReadOnly {
		behind = behind.Add(themes.Warn, "  read-only")
	}
	if s := m.data.Status; s != nil && len(s.Outside) > 0 {
		host, _, _ := net.SplitHostPort(s.Outside[0])
		behind = behind.Add(themes.Warn, "  open at "+host)
	}
	age := m.freshness().Gap(2)
	left := ui.Line{}.Gap(1).Add(themes.Accent, "kdrill")
	// The verdict is most important: a long name is cut for it.
	room := m.width - left.Width() - behind.Width() - age.Width() - 2
	left = append(left.Add(m.nameRole(), ui.Cut("  "+m.cfg.Cluster, max(room-leastHealth-12, 10), true)), behind...)
	right := append(age, m.badge(m.width-left.Width()-age.Width()-3)...).Gap(1)
	for _, more := range m.particulars() {
		if left.Width()+ui.Width(more)+right.Width()+4 <= m.width {
			left = left.Dim("  " + more)
		}
	}
	return ui.Justify(left, right, m.width).Render(m.theme, m.width)
}

// particulars returns the address of a local cluster, and its engine unless that is the usual one.
func (m *Model) particulars() (all []string) {
	s := m.data.Status
	if s == nil || s.Attached != nil || len(s.Bootstrap) == 0 {
		return nil
	}
	if s.IsEmbedded() {
		return s.Bootstrap[:1]
	}
	return []string{s.Bootstrap[0], s.Engine}
}

// badge draws the verdict in at most width cells.
func (m *Model) badge(width int) ui.Line {
	text, role := m.verdict()
	return ui.Styled(role, " "+ui.Cut(text, min(width-2, max(m.width*2/3, 40)), true)+" ")
}

// nameRole returns the colour of the cluster's name.
func (m *Model) nameRole() themes.Role {
	roles := map[string]themes.Role{"red": themes.Bad, "amber": themes.Warn, "green": themes.Good, "blue": themes.Accent}
	if role, ok := roles[m.cfg.Colour]; ok {
		return role
	}
	if m.cfg.Production {
		return themes.Bad
	}
	return themes.Strong
}

// verdict describes the cluster. Next to findings, it claims no more than that the brokers are up.
func (m *Model) verdict() (string, themes.Role) {
	s := m.data.Snapshot
	switch {
	case s == nil:
		return "connecting", themes.Dim
	case s.LoginRefused:
		return "login refused: r tries again", themes.BadBadge
	case s.Problem != "" && m.otherAnswers:
		return "another cluster answers", themes.BadBadge
	case s.Problem != "":
		return "unreachable", themes.BadBadge
	}
	h := m.data.Health
	h.Why = failover.WhyWithInternal(s, h)
	urgent, risks := m.countFindings()
	role := themes.WarnBadge
	if urgent > 0 || h.Level == admin.Broken {
		role = themes.BadBadge
	}
	switch waiting := m.data.Story.Waiting(); {
	case h.Level != admin.Healthy && urgent > 0:
		return admin.CountSeverities(urgent, 0) + "; " + string(h.Level) + ": " + h.Why, role
	case h.Level != admin.Healthy:
		return string(h.Level) + ": " + h.Why, role
	case len(waiting) > 0 && urgent == 0:
		return waiting[0].Client + " cannot " + waiting[0].Does + failover.UnreadShare(&m.data.Story.Clock, waiting[0]), role
	case urgent+risks > 0:
		return admin.CountSeverities(urgent, risks) + "; " + human.Plural(s.Members(), "broker") + " up", role
	}
	return string(h.Level), themes.GoodBadge
}

// freshness returns the age of the data, unless it is current.
func (m *Model) freshness() ui.Line {
	switch s := m.data.Snapshot; {
	case m.past.shown(), m.study != nil:
		return ui.Styled(themes.Warn, "past")
	case m.held != nil:
		return ui.Styled(themes.Warn, "frozen")
	case s == nil, s.Problem != "" && s.TopicsAt.IsZero():
		return ui.Styled(themes.Dim, "no answer yet")
	case m.data.Stale(s.TopicsAt) > 0:
		return ui.Styled(themes.Warn, human.Old(m.data.Stale(s.TopicsAt)))
	case m.data.Stale(s.At) > 0:
		return ui.Styled(themes.Warn, human.Old(m.data.Stale(s.At)))
	case s.QuietEvery > 0:
		return ui.Styled(themes.Dim, "read every "+human.Age(s.QuietEvery))
	}
	return nil
}

// drawTabs draws the tabs. If there is no room for all titles, the last tabs show only their keys.
func (m *Model) drawTabs(a ui.Area) string {
	labels := make([]ui.Line, len(tabs))
	width := 0
	for i, t := range tabs {
		labels[i] = ui.Styled(themes.Faint, " "+t.key(i)).Dim(" " + m.longTitle(t) + " ")
		if t.name == m.here().tab() {
			labels[i] = ui.Styled(themes.Flash, labels[i].String())
		}
		width += labels[i].Width()
	}
	for i := len(tabs) - 1; i >= 0 && width > m.width; i-- {
		width -= labels[i][1:].Width()
		labels[i] = labels[i][:1]
	}
	var b strings.Builder
	for i, label := range labels {
		open := func() []ui.Request { return []ui.Request{ui.Open{Screen: tabs[i].name}} }
		b.WriteString(a.Clickable(label.Render(m.theme, label.Width()), open))
	}
	return b.String() + ui.Line{}.Render(m.theme, m.width-width)
}

// longTitle returns the title of a tab. The one of the coordinators depends on where the cluster keeps its metadata.
func (m *Model) longTitle(s tab) string {
	if s.name == parts.CoordinatorsScreen && m.data.Snapshot != nil && m.data.Snapshot.Mode == admin.ModeKRaft {
		return "KRaft"
	}
	return s.title
}
