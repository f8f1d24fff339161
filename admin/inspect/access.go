package inspect

import (
	"context"

	"kdrill/admin/kclient"
	"kdrill/admin/security/access"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Access lists what a principal may do.
type Access struct{ Principal string }

// Read implements Page.
func (p Access) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	rules, err := c.AccessRules(ctx)
	if err != nil {
		return nil, err
	}
	return p.List(rules), nil
}

// List returns the list for these rules.
func (p Access) List(rules access.Rules) *List {
	list := &List{Columns: []Column{
		{Title: "name", Kind: tabular.Name, Max: 50},
		{Title: "type"},
		{Title: "pattern", Priority: 2},
		{Title: "may", Fill: true},
		{Title: "denied"},
		{Title: "host", Kind: tabular.Name, Priority: 1},
	}}
	for _, on := range rules.Permissions(p.Principal) {
		row := Row{ID: on.String() + " from " + on.Host, Value: on, Cells: []tabular.Cell{
			{Text: on.Name, Role: themes.Strong},
			{Text: on.Type},
			usual(on.Pattern, access.Literal),
			{Text: on.AllOf(on.May), Role: themes.Good},
			{Text: on.AllOf(on.Denied), Role: themes.Bad},
			usual(on.Host, access.Any),
		}}
		for _, r := range on.Rules {
			row.Facts = append(row.Facts, Fact{Value: r.String() + "."})
		}
		list.Rows = append(list.Rows, row)
	}
	if note := rules.Settings.Note(p.Principal); note != "" {
		list.Notes = append(list.Notes, note)
	}
	return list
}

// Verdicts answers several questions.
type Verdicts struct{ Questions []access.Question }

// Answered is a question with its answer.
type Answered struct {
	access.Question
	access.Verdict
}

// Read implements Page.
func (p Verdicts) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	rules, err := c.AccessRules(ctx)
	if err != nil {
		return nil, err
	}
	list := &List{Columns: []Column{
		{Title: "name", Kind: tabular.Name, Max: 50},
		{Title: "type"},
		{Title: "operation"},
		{Title: "allowed", Kind: tabular.Verdict},
		{Title: "why", Fill: true},
	}}
	for _, q := range p.Questions {
		v := rules.Decide(q)
		if v.Answer == access.Unknown { // the row has the reason
			list.Omissions = append(list.Omissions, omission("authorizer", q.Operation+" on "+q.Name+": "+v.Why))
		}
		state := map[access.Answer]themes.Role{access.Yes: themes.Good, access.No: themes.Bad, access.Unknown: themes.Warn}[v.Answer]
		list.Rows = append(list.Rows, Row{ID: q.Type + " " + q.Name + " " + q.Operation, Value: Answered{q, v}, Cells: []tabular.Cell{
			{Text: q.Name, Role: themes.Strong}, {Text: q.Type}, {Text: q.Operation}, {Text: string(v.Answer), Role: state}, {Text: v.Why},
		}})
	}
	if note := rules.Settings.Note(p.Questions[0].Principal); note != "" {
		list.Notes = append(list.Notes, note)
	}
	return list, nil
}
