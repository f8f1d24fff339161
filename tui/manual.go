package tui

import (
	"cmp"
	"slices"

	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/widgets/ui"
)

// KeyTable has the keys of one screen and its parts.
type KeyTable struct {
	Title string
	Keys  []ui.Key
}

// Keys returns the keys of the console and of every screen, for a cluster with this data.
func Keys(d contract.Data) (console []ui.Key, tables []KeyTable) {
	for _, row := range screens.All {
		s := row.Create(row.Example, nil)
		s.Update(d)
		one := records.Batch{Progress: records.Progress{To: records.Place{}}, Records: []records.Record{{Value: []byte("{}")}}}
		s.Update(contract.Batch{Name: row.Example, Batch: one})
		table := KeyTable{Title: cmp.Or(row.Title, row.Tab)}
		for _, press := range []string{"", "right", "right", "enter"} { // the parts of a topic, then an open record
			k, _ := ui.Find(s.Keys(), press)
			k.Press()
			for _, k := range s.Keys() {
				if !slices.ContainsFunc(table.Keys, func(have ui.Key) bool { return have.Keys == k.Keys && have.Does == k.Does }) {
					table.Keys = append(table.Keys, k)
				}
			}
		}
		slices.SortStableFunc(table.Keys, func(a, b ui.Key) int { return cmp.Compare(a.Task, b.Task) })
		tables = append(tables, table)
	}
	return New(Config{}).keys(), tables
}

// Words returns the commands that the console takes after a colon, each with its description.
func Words() (words [][2]string) {
	for _, o := range New(Config{}).commands.Commands() {
		words = append(words, [2]string{o.Names, o.Does})
	}
	return words
}
