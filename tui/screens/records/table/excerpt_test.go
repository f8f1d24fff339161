package table

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

var noon = time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)

func record(partition int32, offset int64, key, value string) records.Record {
	return records.Record{
		Topic: "orders", Partition: partition, Offset: offset, Time: noon, TimeType: "CreateTime",
		Key: []byte(key), Value: []byte(value), LeaderEpoch: 3, ProducerID: -1,
	}
}

func frame(width, height int) contract.Frame {
	return contract.Frame{Data: contract.Data{Now: noon, Location: time.UTC}, Theme: themes.New(themes.Plain), Width: width, Height: height}
}

func needle(t *testing.T) filter.List {
	filters, err := filter.Parse("needle")
	if err != nil {
		t.Fatal(err)
	}
	return filters
}

func TestAnExcerptSurroundsTheFirstMatch(t *testing.T) {
	far := strings.Repeat("x", 2*entry.MaxInCell)
	for name, test := range map[string]struct{ filter, key, value, want string }{
		"in the value":    {"needle", "k", "a needle here", "a |needle| here"},
		"far inside":      {"needle", "k", far + "needle", "~" + far[:entry.MaxInCell] + "|needle|"},
		"also in the key": {"needle", "needle", "a needle here", ""},
		"an expression":   {`.a == "needle"`, "k", `{"a":"needle"}`, ""},
	} {
		filters, err := filter.Parse(test.filter)
		if err != nil {
			t.Fatal(err)
		}
		var parts []string
		for _, span := range findExcerpt(new(record(0, 0, test.key, test.value)), filters) {
			parts = append(parts, span.Text)
		}
		if got := strings.Join(parts, "|"); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAnExcerptReplacesOnlyARowThatHidesItsMatch(t *testing.T) {
	row := func(after string) ui.Line { return ui.Plain("a ").Add(themes.WarnBadge, "needle").Text(after) }
	for name, test := range map[string]struct {
		row          ui.Line
		width, field int
		want         bool
	}{
		"the match is in sight":    {row(" and much more text"), 10, 0, false},
		"it ends with the row":     {row(""), 8, 0, false},
		"it is cut":                {row(""), 7, 0, true},
		"the user chooses a field": {row(""), 7, 1, false},
	} {
		s := Table{Field: test.field}
		if _, got := s.withMatch(new(record(0, 0, "k", "a needle")), needle(t), test.row, test.width); got != test.want {
			t.Errorf("%s: an excerpt: %t", name, got)
		}
	}
}

func TestTheCacheOfExcerptsIsLimited(t *testing.T) {
	var s Table
	filters := needle(t)
	for offset := range int64(mostCells + 10) {
		s.withMatch(new(record(0, offset, "k", "needle")), filters, nil, 20)
	}
	if n := len(s.excerpts); n > mostCells+1 {
		t.Errorf("%d excerpts are kept, want at most %d", n, mostCells+1)
	}
}
