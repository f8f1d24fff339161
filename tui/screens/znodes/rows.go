package znodes

import (
	"path"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// fill creates the rows from the latest view.
func (s *Screen) fill() {
	if s.view == nil {
		return
	}
	var rows []ui.Row
	s.add(&rows, "/", 0)
	s.table.SetRows(rows, s.data.Now, s.data.Page)
	if s.start != "" {
		if s.table.Select(s.start); s.table.Selection() == s.start {
			s.start = ""
		}
	}
}

// add appends the row of a znode, and of its children if it is open.
func (s *Screen) add(rows *[]ui.Row, at string, depth int) {
	e := s.view.Entries[at]
	if e == nil {
		return
	}
	limit := s.open[at]
	*rows = append(*rows, s.row(e, depth, limit > 0))
	if limit == 0 {
		return
	}
	shown := e.Children[:min(len(e.Children), limit)]
	for _, name := range shown {
		s.add(rows, path.Join(at, name), depth+1)
	}
	for _, child := range s.pinned(at, shown) {
		s.add(rows, child, depth+1)
	}
	if hidden := e.Total - len(shown); hidden > 0 && e.Opened {
		text := indent(depth+1) + "+ " + human.More(hidden, "")
		cells := make([]ui.Cell, len(s.fields))
		cells[0] = ui.Cell{Text: text, Role: themes.Faint}
		*rows = append(*rows, ui.Row{ID: at + moreMark, Cells: cells})
	}
}

// pinned returns children that the user has opened and that are not among those that were read.
func (s *Screen) pinned(at string, shown []string) []string {
	var all []string
	for child := range s.open {
		all = append(all, child)
	}
	all = append(all, s.pin)
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(child string) bool {
		return child == "/" || path.Dir(child) != at || slices.Contains(shown, path.Base(child))
	})
}

// moreMark ends the ID of a row that stands for unread children. No path ends with it.
const moreMark = "/+"

func indent(depth int) string { return strings.Repeat("  ", depth) }

func (s *Screen) row(e *znodes.Entry, depth int, open bool) ui.Row {
	sign := "  "
	switch {
	case open:
		sign = "- "
	case e.Total > 0:
		sign = "+ "
	}
	cells := s.fields.Cells(e)
	if s.table.Filter() == "" && !s.table.Sorted() { // only rows in the order of the tree show their parents
		cells[0].Text = indent(depth) + sign + path.Base(e.Path)
	}
	return ui.Row{ID: e.Path, Old: !s.view.Online, Cells: cells}
}

func (s *Screen) newFields() tabular.Fields[znodes.Entry] {
	return tabular.Fields[znodes.Entry]{
		columns.ZnodePath.In(ui.Column{Min: 20, Max: 64}).Edited(func(e *znodes.Entry, c *ui.Cell) {
			if e.Total > 0 {
				c.Role = themes.Strong
			}
		}),
		columns.ZnodeData.In(ui.Column{Min: 24, Fill: true, Priority: 1}).Edited(func(e *znodes.Entry, c *ui.Cell) {
			c.Text = znodes.Preview(e.Data, 120)
			if e.Error != "" {
				*c = ui.Cell{Text: e.Error, Role: themes.Warn}
			}
		}),
		columns.ZnodeVersion.In(ui.Column{Min: 4, Watch: true, Priority: 4}),
		columns.Children.In(ui.Column{Watch: true, Priority: 2}).Edited(func(e *znodes.Entry, c *ui.Cell) {
			if e.Total == 0 {
				c.Text = ""
			}
		}),
		columns.ZnodeOwner.In(ui.Column{Max: 22, Watch: true, Priority: 3}).Edited(s.nameOwner),
		columns.Modified.In(ui.Column{Priority: 5}).Edited(func(e *znodes.Entry, c *ui.Cell) { c.Text = s.modified(e.Stat) }),
	}
}

// nameOwner replaces the session of an ephemeral znode with the name of its owner.
func (s *Screen) nameOwner(e *znodes.Entry, c *ui.Cell) {
	switch c.Text = kindOf(e.Stat); {
	case e.Stat.Owner == 0:
		*c = ui.Cell{}
	case c.Text == "":
		c.Text, _ = s.ownerOf(e.Stat.Owner)
		c.Role = themes.Text
	}
}

// kindOf returns the kind of a znode that ZooKeeper deletes by itself although no session owns it, or "".
func kindOf(st znodes.Stat) string {
	switch {
	case st.Container():
		return "container"
	case st.TTL():
		return "time to live"
	}
	return ""
}

// ownerOf returns the owner of a session and the address of its client.
func (s *Screen) ownerOf(session int64) (name, client string) {
	name = znodes.Session(session)
	d := s.data.Snapshot
	if d == nil {
		return name, ""
	}
	if one, ok := d.Session(session); ok {
		client = one.Client
		if client != "" {
			name = client
		}
		if owner := wording.OwnerName(one); owner != "" {
			return owner, client
		}
	}
	for i := range d.Brokers {
		if b := &d.Brokers[i]; b.SessionID == session && b.Registered {
			return admin.NodeName(b.ID), client
		}
	}
	return name, client
}

// modified returns the time of the last change, or its date if it was not today. A znode that was never set has none.
func (s *Screen) modified(st znodes.Stat) string {
	if st.Modified.UnixMilli() <= 0 {
		return ""
	}
	at, now := s.data.Local(st.Modified), s.data.Local(s.data.Now)
	if at.Format("2006-01-02") == now.Format("2006-01-02") {
		return at.Format("15:04:05")
	}
	return at.Format("2006-01-02")
}
