package cmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/internal/plain"
)

// list reads a list and prints it.
func (a *app) list(cmd *cobra.Command, page inspect.Page) error {
	return a.withClientFor(cmd.Context(), page, func(client *kclient.Client) error {
		l, err := page.Read(cmd.Context(), client)
		if err != nil {
			return err
		}
		return a.printList(a.noted(l))
	})
}

// noted returns the list with notes for the user who is logged in.
func (a *app) noted(l *inspect.List) *inspect.List {
	for i := range l.Notes {
		l.Notes[i] = a.grants(l.Notes[i])
	}
	return l
}

// describe reads a list and prints the details of its rows.
func (a *app) describe(cmd *cobra.Command, page inspect.Page) error {
	return a.withClientFor(cmd.Context(), page, func(client *kclient.Client) error {
		l, err := page.Read(cmd.Context(), client)
		if err != nil {
			return err
		}
		if a.noted(l); a.output == "json" {
			return a.printList(l)
		}
		for _, note := range l.Notes {
			fmt.Fprintln(a.err, "kdrill: "+note)
		}
		for i, r := range l.Rows {
			if i > 0 {
				fmt.Fprintln(a.out)
			}
			a.printDetails(l.Columns, r)
		}
		return nil
	})
}

// printDetails prints a row with one value per line, then its text.
func (w *streams) printDetails(columns []inspect.Column, r inspect.Row) {
	table := newColumns("", "")
	add := func(name, value string) {
		if value != "" {
			table.add(name, value)
		}
	}
	for i, c := range columns {
		add(c.Title, r.Cells[i].Text)
	}
	for _, f := range r.Facts {
		add(f.Name, f.Value)
	}
	table.printRows(w.out)
	if r.Text != "" {
		fmt.Fprintln(w.out, "\n"+plain.Text(r.Text))
	}
}

// printList prints a list as a table, or its values as JSON. Notes go to standard error.
func (w *streams) printList(l *inspect.List) error {
	for _, note := range l.Notes {
		fmt.Fprintln(w.err, "kdrill: "+note)
	}
	if w.output == "json" {
		values := make([]any, len(l.Rows))
		for i, r := range l.Rows {
			values[i] = r.Value
		}
		return w.printJSON(values)
	}
	heads := make([]string, len(l.Columns))
	for i, c := range l.Columns {
		heads[i] = strings.ToUpper(c.Title)
		if c.Right {
			heads[i] = ">" + heads[i]
		}
	}
	table := newColumns(heads...)
	for _, r := range l.Rows {
		cells := make([]any, len(r.Cells))
		for i, c := range r.Cells {
			cells[i] = c.Text
		}
		table.add(cells...)
	}
	table.print(w.out)
	return nil
}
