// Package inspect reads lists that no snapshot has, such as access rules, users and schemas.
//
// A command prints a list, and the console shows the same list as a screen. Each kind has its own file here. A new kind
// also needs a command, and an entry in package manage of the console with its keys.
package inspect

import (
	"context"

	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Page reads a list. It is a value without state. A page that needs no broker embeds [NoBroker].
type Page interface {
	Read(ctx context.Context, c *kclient.Client) (*List, error)
}

// List is a table of things, in order.
type List struct {
	Columns []Column
	Rows    []Row
	// Notes are sentences about parts that are missing, such as "You may not describe broker configs: …".
	Notes []string
	// Omissions are the missing parts that make the list incomplete. A note or a row explains each.
	Omissions []listing.Omission
	// Remark has a few words about the whole list, for the title of a screen.
	Remark string
}

// omit records a part that could not be examined.
func (l *List) omit(all ...listing.Omission) {
	for _, o := range all {
		l.Notes = append(l.Notes, o.Reason)
		l.Omissions = append(l.Omissions, o)
	}
}

func omission(subject, sentence string) listing.Omission {
	return listing.Omission{Subject: subject, Reason: sentence}
}

// minor returns an omission that does not fail the command.
func minor(subject, sentence string) listing.Omission {
	return listing.Omission{Subject: subject, Reason: sentence, IsMinor: true}
}

// Column describes the cells at one position.
type Column = tabular.Column

// Row is one thing.
type Row struct {
	ID    string // unique in the list, and the same each time the list is read
	Cells []tabular.Cell
	Facts []Fact // details
	Text  string // a document, such as a schema, shown line by line after the details; empty for none
	Value any    // the thing itself, for JSON and for operations
}

// Fact is a detail. Without a name, it is a sentence.
type Fact struct {
	Name, Value string
	Role        themes.Role
}

// Number returns a cell with a number; negative means unknown.
func Number(n int64) tabular.Cell { return tabular.Cell{Text: human.Count(n), Order: float64(n)} }
