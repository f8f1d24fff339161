package manage

import (
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// MoreTitle is the title of the menu, and of its tab.
const MoreTitle = "More"

// clustersRow leads to a dialog, and not to a screen.
const clustersRow = "clusters"

// Tab is a tab that the bar leaves out.
type Tab struct {
	Screen           ui.ScreenName
	Key, Title, Does string
}

// Menu lists the hidden tabs, and the kinds of lists.
type Menu struct {
	hidden   func(*contract.Data) []Tab
	table    ui.Table
	data     contract.Data
	previews map[ui.ScreenName]*Screen // they also get the answers for the open lists
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Selector
	contract.Refreshable
} = (*Menu)(nil)

// NewMenu returns the menu.
func NewMenu(hidden func(*contract.Data) []Tab) *Menu {
	m := &Menu{
		hidden: hidden,
		table:  ui.NewTable(ui.Column{Title: "list", Min: 14}, ui.Column{Title: "shows", Kind: tabular.Text, Min: 20, Fill: true}),
	}
	m.previews = map[ui.ScreenName]*Screen{}
	for _, kind := range Kinds {
		m.previews[kind.Name] = New(kind, "")
		m.previews[kind.Name].table.Still = true
	}
	return m
}

// Filter implements contract.Filterable.
func (m *Menu) Filter() string { return m.table.Filter() }

// SetFilter implements contract.Filterable.
func (m *Menu) SetFilter(text string) { m.table.SetFilter(text) }

// Selection implements contract.Selector.
func (m *Menu) Selection() string { return m.table.Selection() }

// Update implements contract.Screen.
func (m *Menu) Update(msg any) []ui.Request {
	if d, ok := msg.(contract.Data); ok {
		var rows []ui.Row
		for _, t := range m.hidden(&d) {
			title := ui.Cell{Text: ui.KeyFor(t.Key) + " " + t.Title, Role: themes.Strong}
			rows = append(rows, ui.Row{ID: string(t.Screen), Cells: []ui.Cell{title, {Text: t.Does}}})
		}
		for _, k := range Kinds {
			if k.Example == "" {
				rows = append(rows, ui.Row{ID: string(k.Name), Cells: []ui.Cell{{Text: k.Title, Role: themes.Strong}, {Text: k.Does}}})
			}
		}
		cells := []ui.Cell{{Text: "Clusters", Role: themes.Strong}, {Text: "local and saved clusters; connect to another one"}}
		rows = append(rows, ui.Row{ID: clustersRow, Cells: cells})
		m.table.SetRows(rows, d.Now, d.Page)
		m.data = d
		return m.readPreview()
	}
	if answer, ok := msg.(contract.Inspected); ok {
		for _, preview := range m.previews {
			preview.data.Now = m.data.Now
			preview.Update(answer)
		}
	}
	return nil
}

func (m *Menu) preview() *Screen { return m.previews[ui.ScreenName(m.table.Selection())] }

// readPreview reads the selected list without a key, if it is cheap and the cluster is local and healthy.
func (m *Menu) readPreview() []ui.Request {
	p := m.preview()
	isHarmless := m.data.IsLocal() && m.data.Snapshot != nil && !m.data.Health.Impaired()
	isShown := p != nil && m.data.IsTall() && !m.data.IsPast
	if !isShown || !isHarmless || p.kind.Every > 0 {
		return nil
	}
	p.data.Now = m.data.Now
	return p.read()
}

// Refresh implements contract.Refreshable.
func (m *Menu) Refresh() []ui.Request {
	if p := m.preview(); p != nil {
		return p.Refresh()
	}
	return nil
}

// Keys implements contract.Screen.
func (m *Menu) Keys() []ui.Key {
	return m.table.With([]ui.Key{{Keys: "enter", Does: "open the list", Hint: "open", Act: func() []ui.Request {
		if m.table.Selection() == clustersRow {
			return contract.OpenClusters()
		}
		return []ui.Request{ui.Open{Screen: ui.ScreenName(m.table.Selection())}}
	}}})
}

// Title implements contract.Screen.
func (m *Menu) Title(contract.Frame) (left, right ui.Line) {
	return m.table.Heading(MoreTitle), nil
}

// View implements contract.Screen.
func (m *Menu) View(f contract.Frame) string {
	return panes.List{Pane: panes.MainPane(f, m), Table: &m.table, Detail: m.detail}.Draw(f)
}

// DrawsPanes implements contract.Paned.
func (m *Menu) DrawsPanes() {}

// detail shows what the selected list offers, and its first rows.
func (m *Menu) detail(d *panes.Detail) {
	kind, found := Find(ui.ScreenName(m.table.Selection()))
	if !found {
		return
	}
	d.Text(panes.Named(kind.Title, ":"+string(kind.Name)), panes.WidePane, func(p *panes.Sheet) {
		p.Note(themes.Text, human.Sentence(kind.Does))
		if kind.Keys == nil || m.preview().whyAbsent() != "" {
			return
		}
		name := "actions"
		for _, key := range kind.Keys(Selection{Data: p.Data, None: "the list is not open"}) {
			p.Fact(name, key.Does, themes.Text)
			name = ""
		}
	})
	if d.IsTall() && !d.IsPast {
		m.preview().addPreview(d)
	}
}

func (s *Screen) addPreview(d *panes.Detail) {
	pane := ui.Titled("Preview")
	if age := d.Now.Sub(s.at); s.list != nil && age > 2*readAgain {
		pane.Note = ui.Styled(themes.Dim, human.Old(age)).Gap(3).Add(themes.Key, ui.KeyFor("r")).Dim(" reads it again")
	}
	d.Chart(pane, panes.WidePane, d.Height/4, func(p *panes.Sheet) {
		switch {
		case s.err != nil:
			p.Note(themes.Text, human.Sentence(s.err.Error()))
		case s.list == nil:
			p.Note(themes.Dim, ui.Keyed("Press {r} to read the list, or enter to open it."))
		default:
			for _, note := range s.list.Notes {
				p.Note(themes.Warn, note)
			}
			p.Draw(s.table.View(p.Area().Sized(p.Width, max(p.Left(), 1))))
		}
	})
}
