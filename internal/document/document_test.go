package document

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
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

func TestTextHasABlankLineBetweenBlocksButNotAfterAHeading(t *testing.T) {
	const spaced = "a  b" // only wrapping joins words by one space
	d := Document{Blocks: []Block{Heading{Text: "Steps"}, Paragraph{Text: spaced}, Chart{}, List{"c d"}}}
	for _, width := range []int{0, 20} {
		if got, want := d.Text(width), "Steps\n"+spaced+"\n\n- c d\n"; got != want {
			t.Errorf("in %d cells: got %q, want %q", width, got, want)
		}
	}
}

func TestOnlyTheWidestTextsOfATableAreWrapped(t *testing.T) {
	table := NewTable(tabular.Value.Titled(""), tabular.Text.Titled(""), tabular.Text.Titled(""))
	table.Add("a value in one line", "left at the front door", "signed for by the neighbours upstairs")
	for width, want := range map[int]string{
		0: `
a value in one line  left at the front door  signed for by the neighbours upstairs`,
		75: `
a value in one line  left at the front door  signed for by the neighbours
                                             upstairs`,
		10: `
a value in one line  left at the       signed for by
                     front door        the neighbours
                                       upstairs`,
	} {
		if got := "\n" + strings.Join(table.Lines(width), "\n"); got != want {
			t.Errorf("in %d cells:%s\nwant%s", width, got, want)
		}
	}
}

func TestOnlyATextWithALimitIsNarrowedToKeepAColumn(t *testing.T) {
	for column, want := range map[tabular.Column]int{{Kind: tabular.Text, Max: 18}: 0, {Kind: tabular.Text}: 1} {
		table := NewTable(column, tabular.Figure.Titled("weight").Optional(1))
		table.Add("left at the door of the neighbours", 7)
		if _, leftOut := table.Within(30); len(leftOut) != want {
			t.Errorf("the limit %d: %q is left out, want %d columns", column.Max, leftOut, want)
		}
	}
}

func TestEachColumnKeepsItsOwnKeyAndItsAlignment(t *testing.T) {
	table := NewTable(tabular.Name.Titled(""), tabular.Name.Titled("n"), tabular.Figure.Titled("n"))
	table.Add("a", "b", 1)
	var objects []map[string]string
	err := json.Unmarshal([]byte(table.JSON()), &objects)
	if got, want := fmt.Sprint(objects), "[map[column 1:a n:b n 3:1]]"; got != want || err != nil {
		t.Errorf("JSON: got %s and %v, want %s", got, err, want)
	}
	if got, want := (Document{Blocks: []Block{table}}).Markdown(), "|---|---|--:|"; !strings.Contains(got, want) {
		t.Errorf("Markdown: got %s, want %s", got, want)
	}
}
