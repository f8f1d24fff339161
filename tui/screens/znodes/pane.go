package znodes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// detail shows the changes of the followed znodes, and the selected znode.
func (s *Screen) detail(d *panes.Detail) {
	if s.follow != "" {
		d.Chart(ui.Titled("Changes below "+s.follow), panes.WidePane, d.Height/6, s.addChanges)
	}
	e := s.selected()
	if e == nil {
		return
	}
	facts, data := s.about(e, panes.MediumPane-ui.Margin, d.Frame)
	pane := ui.Titled(e.Path)
	pane.Footer = ui.Hint("d", "shows all")
	d.Text(pane, panes.MediumPane, func(p *panes.Sheet) { p.Indented(facts...) })
	if len(data) > 0 {
		d.Text(ui.Titled("Data"), panes.MediumPane, func(p *panes.Sheet) { p.Indented(data[:min(len(data), p.Height)]...) })
	}
}

// about returns the lines for a znode: its meaning, stat and ACL, and its data.
func (s *Screen) about(e *znodes.Entry, width int, f contract.Frame) (facts, data []ui.Line) {
	if means := znodes.Meaning(s.view.Chroot, e.Path); means != "" {
		facts = append(facts, ui.Styled(themes.Dim, means))
	}
	if e.Error != "" {
		return append(facts, ui.Wrap(themes.Warn, e.Error, width)...), nil
	}
	text, as := s.showData(e)
	facts = append(facts, s.facts(e, as, f)...)
	if len(e.Data) == 0 {
		return facts, []ui.Line{ui.Styled(themes.Faint, "no data")}
	}
	for l := range strings.SplitSeq(text, "\n") {
		data = append(data, ui.Plain(strings.ReplaceAll(l, "\t", "    ")))
	}
	if !e.Whole {
		data = append(data, ui.Styled(themes.Faint, "the first "+human.Bytes(int64(len(e.Data)))+" of "+human.Bytes(int64(e.Stat.Length))))
	}
	return facts, data
}

// showData unpacks only complete data, because a beginning would be reported as damaged.
func (s *Screen) showData(e *znodes.Entry) (string, znodes.Format) {
	if !e.Whole {
		return znodes.Show(e.Data, s.format)
	}
	return znodes.ShowUnpacked(e.Data, s.format)
}

func (s *Screen) facts(e *znodes.Entry, as znodes.Format, f contract.Frame) []ui.Line {
	var lines []ui.Line
	st := e.Stat
	fact := func(name string, value ui.Line) {
		lines = append(lines, append(ui.Line{}.Dim(ui.Fit(name, 9, false)), value...))
	}
	if st.Ephemeral() {
		name, client := s.ownerOf(st.Owner)
		who, session := ui.Line{}.Add(themes.Text, name), znodes.Session(st.Owner)
		if client != "" && client != name {
			who = who.Dim("  " + client)
		}
		if session != name { // otherwise only the session is known
			who = who.Dim("  " + session)
		}
		fact("owner", who)
	} else if kind := kindOf(st); kind != "" {
		fact("kind", ui.Plain(kind))
	}
	fact("data", ui.Plain(fmt.Sprintf("%s, %s", human.Bytes(int64(st.Length)), as)).Dim(fmt.Sprintf("  version %d", st.Version)))
	if st.Modified.UnixMilli() > 0 {
		fact("modified", ui.Plain(moment(f.Data, st.Modified)).Dim("  zxid "+znodes.Session(st.Mzxid)))
	}
	if st.Czxid != 0 {
		fact("created", ui.Plain(moment(f.Data, st.Created)).Dim("  zxid "+znodes.Session(st.Czxid)))
	}
	if e.Total > 0 || st.Cversion > 0 {
		change := fmt.Sprintf("  version %d  zxid %s", st.Cversion, znodes.Session(st.Pzxid))
		fact("children", ui.Plain(human.Count(int64(e.Total))).Dim(change))
	}
	for i, a := range e.ACL {
		name := "acl"
		if i > 0 {
			name = ""
		}
		fact(name, ui.Plain(a.Scheme+":"+a.ID+" "+a.Perms))
	}
	return lines
}

// moment returns a time of today, or a date and time.
func moment(d contract.Data, at time.Time) string {
	if text := d.Clock(at); d.Local(at).Format(time.DateOnly) == d.Local(d.Now).Format(time.DateOnly) {
		return text
	}
	return d.Local(at).Format(time.DateTime)
}

// describe shows the complete znode in a pager.
func (s *Screen) describe() []ui.Request {
	e := s.selected()
	text, _ := s.showData(e)
	f := contract.Frame{Data: s.data}
	return []ui.Request{ui.Ask{Overlay: &ui.Pager{Title: e.Path, Copy: text, Lines: func(width int) []ui.Line {
		facts, data := s.about(cmp.Or(s.selected(), e), width, f)
		return slices.Concat(ui.Wrap(themes.Strong, e.Path, width), facts, []ui.Line{nil}, data)
	}}}}
}

// addChanges adds the changes of the followed znodes, the newest first.
func (s *Screen) addChanges(p *panes.Sheet) {
	newest := slices.SortedStableFunc(slices.Values(s.view.Changes), func(a, b znodes.Change) int { return b.At.Compare(a.At) })
	for _, c := range newest {
		if p.Left() == 0 || c.Path != s.follow && !strings.HasPrefix(c.Path, strings.TrimSuffix(s.follow, "/")+"/") {
			continue
		}
		role := map[znodes.What]themes.Role{znodes.Created: themes.Good, znodes.Deleted: themes.Warn}[c.What]
		line := ui.Line{}.Dim(p.Clock(c.At)).Gap(2).Add(role, ui.Fit(string(c.What), 7, false)).Gap(2).Text(c.Path)
		if c.What != znodes.Deleted {
			line = line.Dim(fmt.Sprintf("  version %d  ", c.Node.Stat.Version)).Dim(znodes.Preview(c.Node.Data, 120))
		}
		p.Indented(line)
	}
	if p.Left() == p.Height {
		p.Note(themes.Faint, "nothing yet")
	}
}
