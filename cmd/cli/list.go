package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/internal/document"
	"kdrill/internal/plain"
	"kdrill/internal/tabular"
)

// List reads a list and prints it.
func (a *App) List(cmd *cobra.Command, page inspect.Page) error {
	return a.WithClientFor(cmd.Context(), page, func(client *kclient.Client) error {
		l, err := page.Read(cmd.Context(), client)
		if err != nil {
			return err
		}
		return Conclude(a, a.PrintList(a.Noted(l)), l.Omissions)
	})
}

// Noted returns the list with notes for the user who is logged in.
func (a *App) Noted(l *inspect.List) *inspect.List {
	l.Notes = kclient.FoldDenials(l.Notes)
	for i := range l.Notes {
		l.Notes[i] = a.Grants(l.Notes[i])
	}
	return l
}

// Describe reads a list and prints the details of its rows.
func (a *App) Describe(cmd *cobra.Command, page inspect.Page) error {
	return a.WithClientFor(cmd.Context(), page, func(client *kclient.Client) error {
		l, err := page.Read(cmd.Context(), client)
		if err != nil {
			return err
		}
		if a.Noted(l); a.Output == "json" {
			return Conclude(a, a.PrintList(l), l.Omissions)
		}
		for _, note := range l.Notes {
			fmt.Fprintln(a.Err, "kdrill: "+note)
		}
		for i, r := range l.Rows {
			if i > 0 {
				fmt.Fprintln(a.Out)
			}
			printDetails(&a.Streams, l.Columns, r)
		}
		return Conclude(a, nil, l.Omissions)
	})
}

// printDetails prints a row with one value per line, then its text.
func printDetails(w *Streams, columns []inspect.Column, r inspect.Row) {
	table := document.NewTable(tabular.Value.Titled(""), tabular.Text.Titled(""))
	add := func(name, value string) {
		if value != "" {
			table.Add(name, value)
		}
	}
	for i, c := range columns {
		add(c.Title, r.Cells[i].Text)
	}
	for _, f := range r.Facts {
		add(f.Name, f.Value)
	}
	PrintTable(w.Out, table)
	if r.Text != "" {
		fmt.Fprintln(w.Out, "\n"+plain.Text(r.Text))
	}
}

// PrintList prints a list as a table, or its values as JSON. Notes go to standard error.
func (w *Streams) PrintList(l *inspect.List) error {
	for _, note := range l.Notes {
		fmt.Fprintln(w.Err, "kdrill: "+note)
	}
	return PrintRows(w, fieldsOf(l.Columns), l.Rows, func(sorted []inspect.Row) error {
		values := make([]any, len(sorted))
		for i, r := range sorted {
			values[i] = r.Value
		}
		return w.PrintJSON(values)
	})
}
