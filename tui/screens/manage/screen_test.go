package manage

import (
	"errors"
	"testing"
	"time"

	"kdrill/admin/inspect"
	"kdrill/internal/tabular"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

func TestLargeListsAreReadRarely(t *testing.T) {
	s := New(subjects, "")
	now := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	reads := func(after time.Duration) bool {
		now = now.Add(after)
		return len(s.Update(contract.Data{Now: now, Interval: time.Second})) > 0
	}
	reads(0)
	s.Enter()
	s.Update(contract.Inspected{Name: s.name(), List: &inspect.List{}})
	if reads(30 * time.Second) {
		t.Error("it is read again after half a minute")
	}
	if !reads(30 * time.Second) {
		t.Error("it is not read again after a minute")
	}
	if len(s.Refresh()) == 0 {
		t.Error("the user cannot read it now")
	}
	s.Update(contract.Inspected{Name: s.name(), Err: errors.New("the registry does not answer")})
	if !reads(readAgain) {
		t.Error("after an error, the list does not return soon")
	}
}

func TestAListShowsItsRemarkAndTheTextOfItsRow(t *testing.T) {
	numbered := []inspect.Column{{Title: "version", Kind: tabular.Figure}}
	row := func(text string) []inspect.Row {
		return []inspect.Row{{ID: "3", Cells: []tabular.Cell{{Text: "3"}}, Text: text}}
	}
	for name, test := range map[string]struct {
		rows []inspect.Row
		err  error
		want string // the remark, why no row is selected, and the title of the pager
	}{
		"a row with a text": {row("record"), nil, "all read||version 3"},
		"one without":       {row(""), nil, "all read||"},
		"no row":            {nil, nil, "all read|the list is empty|"},
		"a later error":     {row(""), errors.New("no answer"), "||"},
	} {
		s := New(Kind{Page: subjects.Page}, "")
		s.Update(contract.Inspected{Name: s.name(), List: &inspect.List{Columns: numbered, Rows: test.rows, Remark: "all read"}})
		if test.err != nil {
			s.Update(contract.Inspected{Name: s.name(), Err: test.err})
		}

		var pager string
		if k := s.Keys()[0]; k.Has("enter") {
			pager = k.Act()[0].(ui.Ask).Overlay.(*ui.Pager).Title
		}
		_, remark := s.Title(contract.Frame{Width: 80})
		if got := remark.String() + "|" + s.selection().None + "|" + pager; got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
