package history

import (
	"time"

	"kdrill/internal/tabular"
	"kdrill/themes"
)

// The columns of the list of faults, for the shell and the console.
var (
	IDField      = tabular.RoleField(tabular.Value.Titled("fault"), themes.Dim, func(f *Entry) string { return f.ID })
	WhatField    = tabular.RoleField(tabular.Text.Titled("what"), themes.Strong, (*Entry).Name)
	ImpactField  = tabular.TextField(tabular.Value.Titled("impact"), (*Entry).Impact)
	ClientsField = tabular.TextField(tabular.Value.Titled("clients"), (*Entry).Affected)
	ByField      = tabular.RoleField(tabular.Value.Titled("by"), themes.Dim, func(f *Entry) string { return f.By })
)

// BeganField returns the column of the beginnings. now decides which of them need a date.
func BeganField(now time.Time) *tabular.Field[Entry] {
	return tabular.NewField(tabular.Value.Titled("began"), func(f *Entry) tabular.Cell {
		return tabular.Cell{Text: f.Began(now), Role: themes.Dim, Order: float64(f.At.Unix())}
	})
}
