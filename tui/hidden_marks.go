package tui

import (
	"fmt"
	"slices"

	"kdrill/admin/operate"
	"kdrill/internal/human"
	"kdrill/tui/contract"
)

// warnOfHiddenMarks returns a warning if an action deletes marked rows that the filter of the open screen hides.
func (r *router) warnOfHiddenMarks(a contract.Action) string {
	s, hasTables := r.screen().(contract.Tabular)
	if !hasTables {
		return ""
	}
	deleted := deletedNames(a)
	var hidden []string
	for _, table := range s.Tables() {
		hidden = append(hidden, slices.DeleteFunc(table.HiddenMarks(), func(id string) bool { return !slices.Contains(deleted, id) })...)
	}
	if len(hidden) == 0 {
		return ""
	}
	return fmt.Sprintf("This includes %s that the filter hides: %s.", human.Plural(len(hidden), "marked row"), human.And(hidden))
}

// deletedNames returns the names of the rows that an action deletes or empties.
func deletedNames(a contract.Action) []string {
	switch a := a.(type) {
	case operate.DeleteTopics:
		return a.Topics
	case operate.TruncateTopics:
		return a.Topics
	case operate.DeleteGroups:
		return a.Groups
	case operate.DeleteConnectors:
		return a.Names
	}
	return nil
}
