package inspect

import (
	"context"
	"fmt"
	"slices"

	"kdrill/admin/kclient"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Compatibility lists the global compatibility level, and the contexts and subjects with a level of their own.
type Compatibility struct {
	NoBroker
	Subject string // only this subject, with the level that applies to it; empty for all
}

// LevelRow is the value of a row of [Compatibility].
type LevelRow struct {
	Subject string `json:"subject"` // empty for the global level
	Level   string `json:"level"`
	Own     bool   `json:"own"`               // false if the level of its context or the global one applies to the subject
	Context string `json:"context,omitempty"` // whose level applies
}

func levelRow(subject string, l schemas.Level) LevelRow {
	return LevelRow{subject, l.Name, l.Own, l.Context}
}

// mostLevels limits the subjects whose level is read, each with a request.
const mostLevels = 1000

// Read implements Page.
func (p Compatibility) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	registry, err := recordio.Registry(c)
	if err != nil {
		return nil, err
	}
	list := &List{Columns: []Column{{Title: "subject", Kind: tabular.Name, Fill: true}, {Title: "level"}, {Title: ""}}}
	level, err := registry.Compatibility(ctx, p.Subject)
	if err != nil {
		return nil, err
	}
	if p.Subject != "" {
		list.Rows = []Row{levelRow(p.Subject, level).row()}
		return list, nil
	}
	list.Rows = []Row{LevelRow{Level: level.Name, Own: true}.row()}
	subjects, err := registry.Names(ctx)
	if err != nil {
		return nil, err
	}
	if len(subjects) > mostLevels {
		why := fmt.Sprintf("Only the first %s subjects were read. Name others.", human.Count(mostLevels))
		list.omit(omission("schemas", why))
		subjects = subjects[:mostLevels]
	}
	for _, subject := range subjects {
		if in := schemas.ContextOf(subject); in != "" && !slices.Contains(subjects, in) {
			subjects = append(subjects, in)
		}
	}
	slices.Sort(subjects)
	rows := make([]LevelRow, len(subjects))
	errs := make([]error, len(subjects))
	parallel(len(subjects), func(i int) {
		level, err := registry.Compatibility(ctx, subjects[i])
		rows[i], errs[i] = levelRow(subjects[i], level), err
	})
	for i, row := range rows {
		if errs[i] != nil {
			return nil, errs[i]
		}
		if row.Own {
			list.Rows = append(list.Rows, row.row())
		}
	}
	return list, nil
}

func (r LevelRow) row() Row {
	name, note := tabular.Cell{Text: r.Subject, Role: themes.Strong}, tabular.Cell{}
	if r.Subject == "" {
		name, note = tabular.Cell{Text: "(global)"}, tabular.Cell{Text: "for all other subjects", Role: themes.Dim}
	} else if !r.Own {
		note = tabular.Cell{Text: schemas.Level{Context: r.Context}.Source(), Role: themes.Dim}
	}
	return Row{ID: r.Subject, Value: r, Cells: []tabular.Cell{name, {Text: r.Level}, note}}
}

// parallel calls do for 0 to n-1, a few at the same time.
func parallel(n int, do func(i int)) {
	var all background.Group
	slots := make(chan struct{}, 8)
	for i := range n {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			do(i)
		})
	}
	all.Wait()
}
