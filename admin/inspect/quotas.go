package inspect

import (
	"context"

	"kdrill/admin/kclient"
	"kdrill/admin/security/access"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Quotas lists the quotas of users, client ids and addresses.
type Quotas struct{}

// Read implements Page.
func (p Quotas) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	all, err := c.Quotas(ctx)
	if err != nil {
		return nil, err
	}
	return p.List(all), nil
}

// List returns the list for these quotas.
func (Quotas) List(all []access.Quota) *List {
	list := &List{Columns: []Column{{Title: "who", Kind: tabular.Name, Fill: true, Min: 28}}}
	for i, l := range access.Limits {
		list.Columns = append(list.Columns, Column{Title: l.Title, Kind: tabular.Figure, Priority: i / 2})
	}

	byClient := make(map[access.Client]access.Quota, len(all))
	for _, q := range all {
		byClient[q.Client] = q
	}
	for _, q := range all {
		var related []access.Quota
		for _, c := range q.Precedence() {
			related = append(related, byClient[c])
		}
		list.Rows = append(list.Rows, quotaRow(q, related))
	}
	return list
}

// quotaRow shows a limit in brackets if the client has it from one of the related quotas. One of these may also override its own limit.
func quotaRow(q access.Quota, related []access.Quota) Row {
	row := Row{ID: q.String(), Value: q, Cells: []tabular.Cell{{Text: q.String(), Role: themes.Strong}}}
	for _, l := range access.Limits {
		cell := tabular.Cell{Text: "-", Order: -1, Role: themes.Dim}
		own, isSet := q.Limits[l.Name]
		switch inForce := access.Effective(related, q.Client, l.Name); {
		case inForce == nil:
		case inForce.Client == q.Client:
			cell = tabular.Cell{Text: l.Words(own), Order: own}
			row.Facts = append(row.Facts, Fact{Name: cell.Text, Value: "limits " + l.Of})
		case isSet:
			value := inForce.Limits[l.Name]
			cell = tabular.Cell{Text: access.DescribeOverridden(l.Name, own, value), Order: value, Role: themes.Warn}
			why := "not in force: the quota of " + inForce.String() + " takes precedence"
			row.Facts = append(row.Facts, Fact{Name: l.Words(own), Value: why})
		default:
			value := inForce.Limits[l.Name]
			cell = tabular.Cell{Text: "(" + l.Words(value) + ")", Order: value, Role: themes.Dim}
			row.Facts = append(row.Facts, Fact{Name: cell.Text, Value: l.Title + " limit from the quota of " + inForce.String()})
		}
		row.Cells = append(row.Cells, cell)
	}
	return row
}

// QuotaOf lists the limits that apply to a client, with the quotas that set them.
type QuotaOf struct{ access.Client }

// Effective is a limit that applies to a client.
type Effective struct {
	Limit string         `json:"limit"`
	Value *float64       `json:"value"` // per broker, null for no limit
	By    *access.Client `json:"by"`    // the quota that sets it, null for none
}

// Read implements Page.
func (p QuotaOf) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	all, err := c.Quotas(ctx)
	if err != nil {
		return nil, err
	}
	list := &List{
		Columns: []Column{{Title: "limit"}, {Title: "value", Kind: tabular.Figure}, {Title: "quota of", Kind: tabular.Name, Fill: true}},
	}
	for _, l := range access.Limits {
		if l.IP != (p.IP != "") {
			continue
		}
		effective, cells := Effective{Limit: l.Name}, []tabular.Cell{
			{Text: l.Name, Role: themes.Strong},
			{Text: "none", Order: -1, Role: themes.Dim},
			{},
		}
		if q := access.Effective(all, p.Client, l.Name); q != nil {
			value := q.Limits[l.Name]
			effective.Value, effective.By = &value, &q.Client
			cells[1], cells[2] = tabular.Cell{Text: l.Words(value), Order: value}, tabular.Cell{Text: q.String()}
		}
		list.Rows = append(list.Rows, Row{ID: l.Name, Value: effective, Cells: cells, Facts: []Fact{{Value: "It limits " + l.Of + "."}}})
	}
	return list, nil
}
