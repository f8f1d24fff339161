package cli

import (
	"strings"
	"testing"

	"kdrill/internal/document"
	"kdrill/internal/tabular"
)

func TestRowsArePrintedAsATableOrAsAnArray(t *testing.T) {
	for output, want := range map[string]string{"text": "RACK\na\n-\n", "json": `["a",""]` + "\n"} {
		var out strings.Builder
		rack := tabular.TextField(tabular.Name.Titled("rack"), func(rack *string) string { return OrDash(*rack) })
		err := PrintFields(&Streams{Out: &out, Output: output}, tabular.Fields[string]{rack}, []string{"a", ""})
		if err != nil || out.String() != want {
			t.Errorf("got %q, %v; want %q", &out, err, want)
		}
	}
}

func TestATerminalNamesTheColumnsThatLackRoom(t *testing.T) {
	table := document.NewTable(tabular.Name.Titled("topic"), tabular.Value.Titled("remarks").Optional(1))
	table.Add("orders", strings.Repeat("x", 40))

	for width, isWhole := range map[int]bool{30: false, 80: true} {
		var piped strings.Builder
		PrintTableWithin(&piped, table, width)
		if got := piped.String(); strings.Contains(got, "REMARKS") != isWhole {
			t.Errorf("a pipe gets in %d cells:\n%s", width, got)
		}

		terminal, printed := openTerminal(t)
		PrintTableWithin(terminal, table, width)
		if got := printed(); strings.Contains(got, "Not shown") == isWhole || !strings.Contains(got, "REMARKS") {
			t.Errorf("a terminal gets in %d cells:\n%s", width, got)
		}
	}
}
