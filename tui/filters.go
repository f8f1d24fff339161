package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/contexts"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// filters are the earlier filters, the oldest first. Rows and records have separate lists, because their syntax differs.
type filters struct {
	rows, records []string
	restored      bool
}

// The limits of a list of filters: their number, and the bytes of one.
const (
	mostFilters    = 30
	mostFilterSize = 1000
)

// filtersPlace is where the layouts keep the filters of records.
func (m *Model) filtersPlace() contexts.Place {
	return contexts.Place{Cluster: m.cfg.Cluster, Screen: "filters"}
}

func (m *Model) earlierFilters(ofRecords bool) *[]string {
	if !ofRecords {
		return &m.filters.rows
	}
	if !m.filters.restored && m.cfg.Layouts != nil {
		m.filters.restored = true
		m.filters.records = slices.DeleteFunc(slices.Clone(m.cfg.Layouts.Of(m.filtersPlace()).History), func(text string) bool { return ui.Clean(text) != text })
	}
	return &m.filters.records
}

// rememberFilter adds a filter to its list. Those of records are also saved for the next console.
func (m *Model) rememberFilter(ofRecords bool, filter string) tea.Cmd {
	if strings.TrimSpace(filter) == "" || len(filter) > mostFilterSize {
		return nil
	}
	list := m.earlierFilters(ofRecords)
	all := append(slices.DeleteFunc(slices.Clone(*list), func(text string) bool { return text == filter }), filter)
	if *list = all[max(0, len(all)-mostFilters):]; !ofRecords || m.cfg.Layouts == nil {
		return nil
	}
	return m.saveLayout(m.filtersPlace(), parts.Layout{History: *list})
}
