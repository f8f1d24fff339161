package inspect

import (
	"context"
	"strings"

	"kdrill/admin/kclient"
	"kdrill/admin/security/access"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Users lists the users that log in with SCRAM.
type Users struct{}

// Read implements Page.
func (p Users) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	all, err := c.Accounts(ctx)
	if err != nil {
		return nil, err
	}
	return p.List(all), nil
}

// List returns the list for these users.
func (Users) List(all []access.Account) *List {
	list := &List{Columns: []Column{
		{Title: "user", Kind: tabular.Name, Fill: true},
		{Title: "logs in with"},
		{Title: "iterations", Kind: tabular.Figure, Priority: 1},
	}}
	for _, a := range all {
		var mechanisms, iterations []string
		for _, c := range a.Credentials {
			mechanisms = append(mechanisms, c.Mechanism)
			if text := human.Count(int64(c.Iterations)); len(iterations) == 0 || iterations[0] != text {
				iterations = append(iterations, text)
			}
		}
		list.Rows = append(list.Rows, Row{ID: a.User, Value: a, Cells: []tabular.Cell{
			{Text: a.User, Role: themes.Strong},
			{Text: strings.Join(mechanisms, ", ")},
			{Text: strings.Join(iterations, ", "), Role: themes.Dim},
		}})
	}
	return list
}
