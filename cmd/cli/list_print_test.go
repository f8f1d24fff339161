package cli

import (
	"strings"
	"testing"

	"kdrill/admin/inspect"
	"kdrill/internal/tabular"
)

func TestAListAlignsItsFiguresToTheRight(t *testing.T) {
	var out strings.Builder
	err := (&Streams{Out: &out}).PrintList(&inspect.List{
		Columns: []inspect.Column{{Title: "name"}, {Title: "count", Kind: tabular.Figure}},
		Rows:    []inspect.Row{{Cells: []tabular.Cell{{Text: "a"}, {Text: "7"}}}},
	})
	if want := "NAME  COUNT\na         7\n"; err != nil || out.String() != want {
		t.Errorf("got %q, %v; want %q", &out, err, want)
	}
}
