package detail

import (
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
)

var noon = time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)

func record(partition int32, offset int64, key, value string) records.Record {
	return records.Record{
		Topic: "orders", Partition: partition, Offset: offset, Time: noon, TimeType: "CreateTime",
		Key: []byte(key), Value: []byte(value), LeaderEpoch: 3, ProducerID: -1,
	}
}

func TestThePreviewBeginsWithTheKeyAndTheHeaders(t *testing.T) {
	r := record(0, 0, "k0", `{"a":1,"b":{"c":[2,3]},"d":"x y","e":5,"f":6}`)
	r.Headers = []records.Header{{Key: "a", Value: []byte("b")}, {Key: "c", Value: []byte("d")}}
	var got []string
	for _, line := range (page{record: &r, width: 76}).preview(5).lines {
		got = append(got, line.String())
	}
	want := []string{"key      k0", "headers  a=b  c=d", `value    {"a": 1, "b": {"c": [2, 3]}, "d": "x y", "e": 5, "f": 6}`}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	r.Headers = slices.Repeat(r.Headers, 100)
	if l := (page{record: &r, width: 76}).preview(5); l.hidden == 0 || l.lines[len(l.lines)-1].String() != want[2] {
		t.Errorf("many headers hide the value, or are not counted: %v", l)
	}
}

func TestMatchesAreMarkedAcrossColours(t *testing.T) {
	filters, _ := filter.Parse(`e": "Zoë && key:nam`)
	marked := ""
	for _, span := range entry.Highlight(coloured(`  "name": "Zoë"`), "value", filters) {
		if span.Role == themes.WarnBadge {
			marked += span.Text
		}
	}
	if marked != `e": "Zoë` {
		t.Error(marked)
	}
}

func TestLongAndBinaryHeadersAreShownWhole(t *testing.T) {
	for value, want := range map[string]string{
		strings.Repeat("token", 40_000) + "end": strings.Repeat("token", 40_000) + "end",
		strings.Repeat("입금", 200):               strings.Repeat("입금", 200),
		strings.Repeat("\xff\x00", 300):         "0x" + strings.Repeat("ff00", 300),
		strings.Repeat("line\n", 50) + "end":    strings.Repeat("line", 50) + "end",
	} {
		r := records.Record{Headers: []records.Header{{Key: "h", Value: []byte(value)}}}
		var shown strings.Builder
		for _, line := range (page{record: &r, width: 57}).headers() {
			if line.Width() > 57 {
				t.Fatalf("the pane would cut %q", line.String())
			}
			shown.WriteString(strings.TrimSpace(line.String()))
		}
		if !strings.HasSuffix(shown.String(), want) {
			t.Errorf("%.20q is shown in %d bytes, want %d", value, shown.Len(), len(want))
		}
	}
}

func TestAPreviewLaysOutOnlyTheHeadersThatMayFit(t *testing.T) {
	allocations := func(headers int) float64 {
		r := records.Record{Value: []byte("v"), Headers: slices.Repeat([]records.Header{{Key: "h", Value: []byte("v")}}, headers)}
		return testing.AllocsPerRun(1, func() { page{record: &r, width: 76}.preview(10) })
	}
	if few, many := allocations(1000), allocations(20_000); many > 2*few {
		t.Errorf("got %v allocations for 20,000 headers, want about the %v for 1,000", many, few)
	}
}

func TestRecordsThatAreNotShownWholeAreNeverCalledEqual(t *testing.T) {
	whole, cut := record(0, 0, "k", "v"), record(0, 1, "k", "v")
	cut.Cut.Value = 9
	large := record(0, 2, "k", strings.Repeat("v", entry.MaxShown+1))
	for name, pair := range map[string][2]*records.Record{
		"the older one is cut": {&cut, &whole},
		"the newer one is cut": {&whole, &cut},
		"both are large":       {&large, &large},
	} {
		if got := Diff(pair[0], pair[1])[0].Text; !strings.Contains(got, "only the beginnings are compared") {
			t.Errorf("%s: the comparison begins with %.80q", name, got)
		}
	}
}

func TestAHostileValueCostsLittleMemory(t *testing.T) {
	nested := func(depth int, inner string) string {
		return strings.Repeat("[", depth) + inner + strings.Repeat("]", depth)
	}
	numbers := strings.Repeat("1,", 30_000) + `"needle"`
	filters, _ := filter.Parse("needle")
	for name, value := range map[string]string{
		"deep":               nested(9000, `"needle"`),
		"deep and cut":       nested(300_000, `"needle"`),
		"wide":               nested(19, numbers),
		"wide in one line":   nested(30, numbers),
		"one endless letter": "क" + strings.Repeat("ा", 20_000),
	} {
		r := record(0, 0, "k", value)
		p := page{record: &r, width: 76, filters: filters}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		p.preview(10)
		p.whole(contract.Data{Location: time.UTC}, 20)
		runtime.ReadMemStats(&after)
		if megabytes := (after.TotalAlloc - before.TotalAlloc) >> 20; megabytes > 200 {
			t.Errorf("%s: allocated %d MB", name, megabytes)
		}
	}
}
