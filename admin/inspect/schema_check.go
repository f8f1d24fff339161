package inspect

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/kclient"
	"kdrill/admin/records/recordio"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// SchemaCheck is a list with one row if a schema is compatible with a subject. Otherwise reading it fails.
type SchemaCheck struct {
	NoBroker
	Subject string
	Schema  sr.Schema
}

// CheckRow is the value of the row of [SchemaCheck].
type CheckRow struct {
	LevelRow
	Compatible bool `json:"compatible"`
	Version    int  `json:"version,omitempty"` // that already has the schema, 0 for none
}

// Read implements Page.
func (p SchemaCheck) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	registry, err := recordio.Registry(c)
	if err != nil {
		return nil, err
	}
	level, err := registry.Compatibility(ctx, p.Subject)
	if err != nil {
		return nil, err
	}
	if p.Schema, _, err = registry.InheritReferences(ctx, p.Subject, p.Schema); err != nil {
		return nil, err
	}
	row := CheckRow{LevelRow: levelRow(p.Subject, level), Compatible: true}
	if err := registry.Check(ctx, p.Subject, p.Schema); err != nil {
		return nil, err
	}
	found, known, err := registry.Find(ctx, p.Subject, p.Schema)
	if err != nil {
		return nil, err
	}
	result := "compatible"
	if known {
		row.Version = found.Version
		result = fmt.Sprintf("already registered as version %d", found.Version)
	}
	return &List{
		Columns: []Column{{Title: "subject", Kind: tabular.Name}, {Title: "level"}, {Title: "result", Fill: true}},
		Rows: []Row{{
			ID: p.Subject, Value: row,
			Cells: []tabular.Cell{{Text: p.Subject}, {Text: row.Level}, {Text: result, Role: themes.Good}},
		}},
	}, nil
}
