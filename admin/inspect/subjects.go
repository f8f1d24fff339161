package inspect

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"

	"kdrill/admin/kclient"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Subjects lists the subjects of the schema registry.
type Subjects struct {
	NoBroker
	Deleted bool // also softly deleted ones
}

// SubjectRow is the value of a row of [Subjects].
type SubjectRow struct {
	Subject string      `json:"subject"`
	Deleted bool        `json:"deleted"`        // softly
	Type    string      `json:"type,omitempty"` // AVRO, PROTOBUF or JSON, empty if unknown
	Version int         `json:"version,omitempty"`
	ID      int         `json:"id,omitempty"`
	Use     schemas.Use `json:"use"` // derived from the name
}

// Read implements Page.
func (p Subjects) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	registry, err := recordio.Registry(c)
	if err != nil {
		return nil, err
	}
	subjects, err := registry.Subjects(ctx)
	if err != nil {
		return nil, err
	}
	list := &List{Columns: []Column{
		{Title: "subject", Kind: tabular.Name, Fill: true},
		{Title: "type"},
		{Title: "version", Kind: tabular.Figure},
		{Title: "id", Kind: tabular.Figure, Priority: 2},
		{Title: "by its name for", Max: 40, Priority: 1},
		{Title: ""},
	}}
	for _, s := range subjects {
		if !s.Deleted || p.Deleted {
			list.Rows = append(list.Rows, subjectRow(s))
		}
	}
	return list, nil
}

// use returns what the name of a subject says.
func use(s schemas.Subject) schemas.Use {
	var latest sr.Schema
	if s.Latest != nil {
		latest = s.Latest.Schema
	}
	return schemas.UseOf(s.Name, latest)
}

func subjectRow(s schemas.Subject) Row {
	row := SubjectRow{Subject: s.Name, Deleted: s.Deleted, Use: use(s)}
	kind, name := tabular.Cell{Text: human.Unknown, Role: themes.Dim}, tabular.Cell{Text: s.Name, Role: themes.Strong}
	version, id := Number(-1), Number(-1)
	if s.Latest != nil {
		row.Type, row.Version, row.ID = s.Latest.Type.String(), s.Latest.Version, s.Latest.ID
		kind = tabular.Cell{Text: schemas.TypeName(s.Latest.Type)}
		version, id = Number(int64(s.Latest.Version)), tabular.Cell{
			Text: fmt.Sprint(s.Latest.ID), Order: float64(s.Latest.ID),
			Role: themes.Dim,
		}
	}
	note := tabular.Cell{}
	if s.Deleted {
		name.Role, note = themes.Dim, tabular.Cell{Text: "deleted", Role: themes.Dim}
	}
	return Row{ID: s.Name, Value: row, Cells: []tabular.Cell{name, kind, version, id, {Text: row.Use.String(), Role: themes.Dim}, note}}
}

// Versions lists the versions of a subject, the newest first.
type Versions struct {
	NoBroker
	Subject string
	Only    int // this version, or [Latest]; 0 for all
}

// Latest selects the latest version that is not deleted.
const Latest = -1

// VersionRow is the value of a row of [Versions].
type VersionRow struct {
	Subject       string               `json:"subject"`
	Version       int                  `json:"version"`
	ID            int                  `json:"id"`
	GUID          string               `json:"guid,omitempty"`
	Type          string               `json:"type"`
	Schema        string               `json:"schema"`
	References    []sr.SchemaReference `json:"references"`
	ReferencedBy  []string             `json:"referenced_by"`
	Deleted       bool                 `json:"deleted"` // softly
	Compatibility string               `json:"compatibility"`
	Own           bool                 `json:"compatibility_of_subject"` // false if the level of its context or the global one applies
	Problem       string               `json:"problem,omitempty"`        // why the schema is unknown
	Use           schemas.Use          `json:"use"`                      // derived from the name
}

// Read implements Page.
func (p Versions) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	registry, err := recordio.Registry(c)
	if err != nil {
		return nil, err
	}
	versions, err := registry.Versions(ctx, p.Subject)
	if schemas.IsMissing(err) {
		return nil, fmt.Errorf("there is no subject %s", p.Subject)
	} else if err != nil {
		return nil, err
	}
	list := &List{
		Columns: []Column{
			{Title: "version", Kind: tabular.Figure},
			{Title: "id", Kind: tabular.Figure},
			{Title: "type"},
			{Title: "", Fill: true},
		},
	}
	level, err := registry.Compatibility(ctx, p.Subject)
	if err != nil {
		level = schemas.Level{Name: human.Unknown}
		list.omit(minor("schemas", human.Sentence("The compatibility level is unknown: "+err.Error())))
	}
	if p.Only == Latest {
		versions = latest(versions)
	}
	for _, v := range versions {
		if p.Only > 0 && v.Version != p.Only {
			continue
		}
		row := VersionRow{
			Subject: p.Subject, Version: v.Version, ID: v.ID, GUID: v.GUID, Type: v.Type.String(), Schema: v.Schema.Schema, References: v.References,
			Deleted: v.Deleted, Compatibility: level.Name, Own: level.Own, Use: schemas.UseOf(p.Subject, v.Schema), Problem: v.Problem,
		}
		if v.Problem != "" {
			row.Type = ""
		}
		if row.ReferencedBy, err = registry.ReferencedBy(ctx, p.Subject, v.Version); err != nil && !v.Deleted {
			why := human.Sentence(fmt.Sprintf("It is unknown what refers to version %d: %v", v.Version, err))
			list.omit(minor("schemas", why))
		}
		list.Rows = append(list.Rows, row.row(v.Schema, level))
	}
	if len(list.Rows) == 0 {
		return nil, fmt.Errorf("subject %s has no version %d", p.Subject, p.Only)
	}
	return list, nil
}

// latest returns the first version that is not deleted, or else the first one.
func latest(all []schemas.Registered) []schemas.Registered {
	i := slices.IndexFunc(all, func(v schemas.Registered) bool { return !v.Deleted })
	return all[max(i, 0):][:min(len(all), 1)]
}

func (v VersionRow) row(schema sr.Schema, l schemas.Level) Row {
	note := tabular.Cell{}
	if v.Deleted {
		note = tabular.Cell{Text: "deleted", Role: themes.Dim}
	}
	number := fmt.Sprint(v.Version)
	level := l.Name
	if level != human.Unknown {
		level += ", " + l.Source()
	}
	references := make([]string, len(v.References))
	for i, r := range v.References {
		references[i] = fmt.Sprintf("%s (%s v%d)", r.Name, r.Subject, r.Version)
	}
	id, kind := tabular.Cell{Text: fmt.Sprint(v.ID), Order: float64(v.ID)}, tabular.Cell{Text: schemas.TypeName(schema.Type)}
	if v.Problem != "" {
		id, kind = Number(-1), tabular.Cell{Text: human.Unknown}
	}
	return Row{
		ID: number, Value: v, Text: schemas.Text(schema),
		Cells: []tabular.Cell{{Text: number, Order: float64(v.Version), Role: themes.Strong}, id, kind, note},
		Facts: []Fact{
			{Name: "unreadable", Value: v.Problem, Role: themes.Bad},
			{Name: "compatibility", Value: level},
			{Name: "by its name", Value: v.Use.String()},
			{Name: "needs", Value: strings.Join(references, ", ")},
			{Name: "used by", Value: strings.Join(v.ReferencedBy, ", ")},
		},
	}
}

// SchemaDiff lists the lines of two versions of a subject, and marks those that differ.
type SchemaDiff struct {
	NoBroker
	Subject  string
	From, To int  // 0 stands for the version before the other one, or for the latest two
	Folds    bool // equal lines far from a change become a count
}

// diffMargin is the number of equal lines around a change that are not folded. They include the name of a changed field.
const diffMargin = 3

// Read implements Page.
func (p SchemaDiff) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	registry, err := recordio.Registry(c)
	if err != nil {
		return nil, err
	}
	after, err := p.version(ctx, registry, p.To)
	if schemas.IsMissing(err) {
		return nil, fmt.Errorf("there is no such version: %w", err)
	} else if err != nil {
		return nil, err
	}
	if p.From == 0 {
		if p.From, err = registry.Before(ctx, p.Subject, after.Version); err != nil {
			return nil, err
		}
	}
	before, err := p.version(ctx, registry, p.From)
	if err != nil {
		return nil, err
	}
	list := &List{Columns: []Column{{Title: ""}, {Title: fmt.Sprintf("version %d to %d", before.Version, after.Version), Fill: true}}}
	for i, line := range p.compare(before.Schema, after.Schema) {
		state := map[byte]themes.Role{'+': themes.Good, '-': themes.Bad, '=': themes.Dim}[line.Op]
		list.Rows = append(list.Rows, Row{
			ID: fmt.Sprint(i), Value: string(line.Op) + " " + line.Text,
			Cells: []tabular.Cell{{Text: string(line.Op), Role: state}, {Text: line.Text, Role: state}},
		})
	}
	return list, nil
}

// version returns a version, which may be deleted, or the latest one for 0.
func (p SchemaDiff) version(ctx context.Context, registry *schemas.Registry, number int) (sr.SubjectSchema, error) {
	if number == 0 {
		return registry.Version(ctx, p.Subject, Latest)
	}
	return registry.Version(sr.WithParams(ctx, sr.ShowDeleted), p.Subject, number)
}

// compare also compares the references, because two versions may differ in nothing else.
func (p SchemaDiff) compare(before, after sr.Schema) []schemas.DiffLine {
	text := func(s sr.Schema) string {
		if slices.Equal(before.References, after.References) {
			return schemas.Text(s)
		}
		return strings.Join(append([]string{schemas.Text(s)}, schemas.FormatReferences(s.References)...), "\nreference ")
	}
	lines := schemas.Diff(text(before), text(after))
	if p.Folds {
		return schemas.Fold(lines, diffMargin)
	}
	return lines
}
