package manage

import (
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// Menu lists the kinds of lists.
type Menu struct{ table ui.Table }

// NewMenu returns the menu.
func NewMenu() *Menu {
	m := &Menu{table: ui.NewTable(ui.Column{Title: "list", Min: 14}, ui.Column{Title: "shows", Min: 20, Fill: true})}
	return m
}

// Filter implements parts.Filterable.
func (m *Menu) Filter() string { return m.table.Filter() }

// SetFilter implements parts.Filterable.
func (m *Menu) SetFilter(text string) { m.table.SetFilter(text) }

// Selection implements parts.Selector.
func (m *Menu) Selection() string { return m.table.Selection() }

// Update implements parts.Screen.
func (m *Menu) Update(msg any) []ui.Request {
	if d, ok := msg.(parts.Data); ok {
		var rows []ui.Row
		for _, k := range Kinds {
			if k.Example == "" {
				rows = append(rows, ui.Row{ID: k.Name, Cells: []ui.Cell{{Text: k.Title, Role: themes.Strong}, {Text: k.Does}}})
			}
		}
		m.table.SetRows(rows, d.Now, d.Page)
	}
	return nil
}

// Keys implements parts.Screen.
func (m *Menu) Keys() []ui.Key {
	return m.table.With([]ui.Key{{Keys: "enter", Does: "open the list", Hint: "open", Act: func() []ui.Request {
		return []ui.Request{ui.Open{Screen: m.table.Selection()}}
	}}})
}

// Title implements parts.Screen.
func (m *Menu) Title(parts.Frame) (left, right ui.Line) { return m.table.Heading("Manage"), nil }

// View implements parts.Screen.
func (m *Menu) View(f parts.Frame) string { return m.table.View(f.Area()) }
