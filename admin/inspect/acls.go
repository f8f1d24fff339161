package inspect

import (
	"context"
	"fmt"

	"kdrill/admin/kclient"
	"kdrill/admin/security/access"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// ACLs lists the access rules of the cluster.
type ACLs struct{ access.Filter }

// Read implements Page.
func (p ACLs) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	rules, err := c.ACLs(ctx)
	if err != nil {
		return nil, err
	}
	return p.List(rules), nil
}

// List returns the list for these rules.
func (p ACLs) List(rules []access.Rule) *List {
	list := &List{Columns: []Column{
		{Title: "principal", Kind: tabular.Name, Max: 40, Fill: true},
		{Title: "rule"},
		{Title: "operation"},
		{Title: "type"},
		{Title: "name", Kind: tabular.Name, Max: 50},
		{Title: "pattern", Priority: 2},
		{Title: "host", Kind: tabular.Name, Priority: 1},
	}}
	for _, r := range p.Select(rules) {
		list.Rows = append(list.Rows, Row{ID: RuleID(r), Value: r, Cells: ruleCells(r), Facts: []Fact{{Value: r.String() + "."}}})
	}
	return list
}

// RuleID returns the ID of a rule's row.
func RuleID(r access.Rule) string { return fmt.Sprint(r) }

func ruleCells(r access.Rule) []tabular.Cell {
	permission := tabular.Cell{Text: r.Permission, Role: themes.Good}
	if r.Permission == access.Deny {
		permission.Role = themes.Bad
	}
	return []tabular.Cell{
		{Text: r.Principal, Role: themes.Strong},
		permission,
		{Text: r.Operation},
		{Text: r.Type},
		{Text: r.Name, Role: themes.Strong},
		usual(r.Pattern, access.Literal), usual(r.Host, access.Any),
	}
}

// usual returns a cell that is faint if it has the usual value.
func usual(text, standard string) tabular.Cell {
	if text == standard {
		return tabular.Cell{Text: text, Role: themes.Dim}
	}
	return tabular.Cell{Text: text}
}
