package cli

import (
	"io"
	"strings"
	"testing"

	"kdrill/internal/tabular"
)

func TestAnUnknownFigureIsLastInBothDirectionsAndNoNumberInCSV(t *testing.T) {
	rows := []Row{
		NewRow(nil, "unread", tabular.Cell{Text: "?", Order: -1}),
		NewRow(nil, "=1+1", tabular.Cell{Text: "2.0 kB", Order: 2000}),
		NewRow(nil, "none", tabular.Cell{Text: "-", Order: -1}),
		NewRow(nil, "a,b", tabular.Cell{Text: "900 B", Order: 900}),
	}
	for order, want := range map[string]string{
		"size":     "name,size\n'=1+1,2000\n\"a,b\",900\nunread,?\nnone,\n",
		"SIZE:asc": "name,size\n\"a,b\",900\n'=1+1,2000\nunread,?\nnone,\n",
	} {
		var out strings.Builder
		w := &Streams{Out: &out, Err: io.Discard, Output: CSVOutput, Sort: order}
		if err := PrintLines(w, rows, tabular.Name.Titled("name"), tabular.Figure.Titled("size")); err != nil || out.String() != want {
			t.Errorf("--sort %s prints\n%s\nwant\n%s(%v)", order, &out, want, err)
		}
	}
}
