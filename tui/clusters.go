package tui

import (
	"context"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/cluster"
	"kdrill/internal/shell"
	"kdrill/themes"
	"kdrill/tui/ui"
)

// choicesMsg has the clusters that the user can switch to.
type choicesMsg []Choice

// readChoices reads which clusters exist now. Others may have added or removed some since the console opened.
func (m *Model) readChoices() tea.Cmd {
	read, b := m.cfg.ReadContexts, m.backend
	if read == nil {
		return nil
	}
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(b.ctx, actionTimeout)
		defer cancel()
		return choicesMsg(read(ctx))
	}
}

func (m *Model) onChoices(all []Choice) tea.Cmd {
	m.cfg.Contexts = all
	if p, ok := m.dialogs.top().(*palette); ok {
		p.made = nil
	}
	return nil
}

// movedAway reports whether a status shows a new cluster with other addresses. A cluster that only grows keeps its old addresses.
func (m *Model) movedAway(s *cluster.Status) bool {
	if s.Problem != "" || len(s.Bootstrap) == 0 {
		return false
	}
	before := m.addresses
	m.addresses = s.Bootstrap
	return len(before) > 0 && !slices.ContainsFunc(before, func(a string) bool { return slices.Contains(s.Bootstrap, a) })
}

// wasRecreated reports whether a new cluster has taken over the name and the addresses of the local one. The observer does not show it.
func (m *Model) wasRecreated() bool { return m.cfg.Recreated != nil && m.cfg.Recreated() }

// reopen opens the console again, with new connections and without the data of the deleted cluster.
func (m *Model) reopen() tea.Cmd {
	m.outcome = Outcome{Context: m.cfg.Cluster, Anew: true}
	return tea.Quit
}

// clusterNames reads the clusters when they are first needed. That asks each local one, which would delay the first row.
func clusterNames(m *Model) []string {
	if m.cfg.Contexts == nil && m.cfg.ReadContexts != nil {
		m.cfg.Contexts = m.cfg.ReadContexts(m.backend.ctx)
	}
	var names []string
	for _, c := range m.cfg.Contexts {
		names = append(names, c.Name)
	}
	return names
}

func (m *Model) changeContext(arg string) tea.Cmd {
	switch {
	case arg == "":
		return m.toast(ui.Toast{Text: "This is " + m.cfg.Cluster + ". Others: " + strings.Join(clusterNames(m), ", ") + "."})
	case arg == m.cfg.Cluster:
		return m.toast(ui.Toast{Text: "This is " + arg + "."})
	case !slices.Contains(clusterNames(m), arg):
		return m.toast(ui.Toast{Text: "There is no cluster " + arg + ": " + shell.Command("kdrill context add", arg).String() + " adds an existing one, " + shell.Command("kdrill up").With("--cluster", arg).String() + " starts a new one.", Role: themes.Warn})
	}
	m.outcome = Outcome{Context: arg}
	return tea.Quit
}

// where describes the cluster that a name stands for, if the command takes one.
func (m *Model) where(word, name string) string {
	for _, c := range m.cfg.Contexts {
		if c.Name == name && (word == "ctx" || word == "context") {
			return c.Where
		}
	}
	return ""
}
