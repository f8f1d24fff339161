package document

import (
	"encoding/csv"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"kdrill/internal/plain"
	"kdrill/internal/tabular"
)

func deliveries() *Table {
	t := NewTable(
		tabular.Name.Titled("parcel"), tabular.Value.Titled("sender").Optional(2), tabular.Figure.Titled("weight").Optional(1),
		tabular.Column{Title: "note", Kind: tabular.Text, Max: 18},
	)
	t.Add("north.depot.17", "mill and sons", 7, "left at the door of the neighbours")
	t.Add("south", "=1+1", 1200)
	return t
}

func TestANarrowTableDropsItsLeastImportantColumnsAndWrapsItsTexts(t *testing.T) {
	narrow, leftOut := deliveries().Within(44)
	const want = `PARCEL          WEIGHT  NOTE
north.depot.17       7  left at the door of
                        the neighbours
south             1200`
	if got := strings.Join(narrow.Lines(44), "\n"); got != want || !slices.Equal(leftOut, []string{"SENDER"}) {
		t.Errorf("without %q:\n%s\nwant\n%s", leftOut, got, want)
	}
}

func TestNoWidthCutsAName(t *testing.T) {
	for width := range 80 {
		narrow, _ := deliveries().Within(width)
		if got := narrow.Lines(width); !strings.HasPrefix(got[1], "north.depot.17 ") {
			t.Errorf("in %d cells: %q", width, got)
		}
	}
}

func TestATableAsData(t *testing.T) {
	rows, err := csv.NewReader(strings.NewReader(deliveries().CSV())).ReadAll()
	if want := []string{"south", "'=1+1", "1200", ""}; err != nil || len(rows) != 3 || !slices.Equal(rows[2], want) {
		t.Errorf("CSV: got %q and %v, want the last row %q", rows, err, want)
	}

	var objects []map[string]string
	if err := json.Unmarshal([]byte(deliveries().JSON()), &objects); err != nil || len(objects) != 2 || objects[1]["sender"] != "=1+1" {
		t.Errorf("JSON: got %q and %v", objects, err)
	}
}

func TestEveryFormatHasEveryBlockWithoutControlCharacters(t *testing.T) {
	const hostile = "\x1b]2;x\a<script>"
	table := NewTable(tabular.Text.Titled("column" + hostile))
	table.Add("cell" + hostile)
	d := Document{Title: "title" + hostile}
	d.AddSection("heading"+hostile, Paragraph{Text: "paragraph" + hostile}, List{"item" + hostile}, table, Listing{Rows: []string{"row\a"}})
	d.AddSection("empty", List{}, Paragraph{}, NewTable())

	for format, text := range map[string]string{"text": d.Text(0), "Markdown": d.Markdown(), "HTML": d.HTML()} {
		for _, want := range []string{"title", "heading", "paragraph", "item", "column", "cell", "row"} {
			if !strings.Contains(strings.ToLower(text), want) {
				t.Errorf("%s lacks its %s:\n%s", format, want, text)
			}
		}
		isEscaped := format == "text" || !strings.Contains(text, "<script>")
		if text != plain.Text(text) || strings.Contains(text, "empty") || !isEscaped {
			t.Errorf("%s has too much: %q", format, text)
		}
	}
}
