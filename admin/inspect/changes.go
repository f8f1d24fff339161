package inspect

import (
	"context"
	"strconv"
	"time"

	"kdrill/admin/journal"
	"kdrill/admin/kclient"
	"kdrill/internal/tabular"
)

// Changes lists the user's changes of a cluster from the journal, the oldest first.
type Changes struct{}

// Change is a row of [Changes].
type Change struct {
	ID      int       `json:"id"`      // for kdrill undo
	At      time.Time `json:"at"`      // when the change began
	Command string    `json:"command"` // the equivalent command line, without secrets
	// State is done, undone, final (it cannot be undone), failed or unfinished.
	State   string `json:"state"`
	Lasting string `json:"lasting,omitempty"` // why the change, or a part of it, cannot be undone
	Undoes  int    `json:"undoes,omitempty"`  // the id of the change that this one has undone

	Entry journal.Entry `json:"-"`
}

// Read implements Page. It sends no request.
func (p Changes) Read(_ context.Context, c *kclient.Client) (*List, error) {
	if c.Config().Journal == nil {
		return p.List(nil), nil
	}
	all, err := c.Config().Journal.Read()
	return p.List(all), err
}

// List returns the list for these entries.
func (Changes) List(all journal.Entries) *List {
	list := &List{Columns: []Column{
		{Title: "id", Kind: tabular.Figure}, {Title: "time"}, {Title: "state"}, {Title: "command", Kind: tabular.Text, Fill: true},
	}}
	for _, e := range all {
		id := strconv.Itoa(e.ID)
		change := Change{e.ID, e.At, e.Command, e.State(), e.Lasting, e.Undoes, e}
		list.Rows = append(list.Rows, Row{ID: id, Value: change, Cells: []tabular.Cell{
			{Text: id, Order: float64(e.ID)},
			{Text: e.At.Local().Format(time.DateTime), Order: float64(e.At.Unix())},
			{Text: e.State()},
			{Text: e.Command},
		}})
	}
	return list
}
