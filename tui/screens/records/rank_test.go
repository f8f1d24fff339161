package records

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/tui/contract"
)

// recordsOf returns 40 records without keys.
func recordsOf(from int, value func(i int) string) contract.Batch {
	b := batch(from, 40)
	for i := range b.Records {
		b.Records[i].Key = nil
		b.Records[i].Value = []byte(value(from + i))
	}
	return b
}

func headings(s *Screen, width int) string {
	var all []string
	_, hidden := s.drawRows(frame(width-2, len(s.list.rows)+1))
	columns := s.list.table.Columns()
	for _, c := range columns[:len(columns)-hidden] {
		all = append(all, c.Heading)
	}
	return strings.Join(all, " ")
}

func token(i int) string {
	random := rand.New(rand.NewPCG(uint64(i), 0))
	return fmt.Sprintf("%016x%016x", random.Uint64(), random.Uint64())
}

func stop(i int) string { return []string{"Ulm", "Basel", "Lindau", "Konstanz", "Bregenz"}[i%5] }

func plainTrip(i int) string {
	return fmt.Sprintf(`{"v":2,"ref":%q,"at":%d,"seat":%d,"stop":%q,"status":%q}`, token(i), 1790000000+i, i, stop(i), "ab"[i%2:][:1])
}

func changedTrip(i int) string {
	row := fmt.Sprintf(`{"seat":%d,"stop":%q}`, i, stop(i))
	rows := []string{`"op":"c","before":null,"after":` + row, `"op":"d","after":null,"before":` + row}[i%2]
	return fmt.Sprintf(`{"schema":{"type":"struct"},"payload":{"source":{"table":"trips","lsn":%d},%s}}`, 500+i, rows)
}

func logLine(i int) string {
	const form = `{"@timestamp":"2031-05-06T07:08:%02dZ","agent":{"id":"a%d"},"message":"gate %d refused a ticket for %s, %s","level":%q}`
	return fmt.Sprintf(form, i, i%3, i, stop(i), "because it was used twice on the same day", []string{"info", "warn"}[i%2])
}

func TestColumnsThatTellMostComeFirst(t *testing.T) {
	event := func(i int) string {
		const form = `{"specversion":"1.0","id":%q,"type":"org.example.railway.tickets.v1.%s","data":{"stop":%q}}`
		return fmt.Sprintf(form, token(i), []string{"sold", "refunded"}[i%2], stop(i))
	}
	migrated := func(i int) string {
		const form = `{"data":{"seat":%d,"stop":%q},"metadata":{"record-type":"data","operation":%q}}`
		return fmt.Sprintf(form, i, stop(i), []string{"insert", "delete"}[i%2])
	}
	twins := func(i int) string {
		const form = `{"link":"https://example.org/%d","stop":%q,"code":%d,"seat":%d,` +
			`"departure_platform":{"n":%d},"arrival_platform":{"n":%d}}`
		return fmt.Sprintf(form, i, stop(i), i%5, i, i%7, i%11)
	}
	for _, c := range []struct {
		value        func(int) string
		first, inRow string
	}{
		{plainTrip, "seat stop status", "39  Bregenz   b"},
		{changedTrip, "op seat stop", "d     39  Bregenz"},
		{logLine, "level message", "warn   gate 39 refused a ticket for Bregenz, because"},
		{event, "type stop", "refunded"},
		{migrated, "operation seat stop", "delete"},
		{twins, "stop seat departure_platform.n arrival_platform.n", "Bregenz"},
	} {
		s := opened(recordsOf(0, c.value))
		for _, width := range []int{80, 140} {
			if got := headings(s, width); !strings.HasPrefix(got, c.first) || !strings.Contains(see(s, width, 8), c.inRow) {
				t.Errorf("want %q and %q in\n%s", c.first, c.inRow, see(s, width, 8))
			}
		}
	}
}

func TestALogLineIsWholeBeforeMinorColumnsGetRoom(t *testing.T) {
	s := opened(recordsOf(0, logLine))
	if got := see(s, 120, 8); !strings.Contains(got, "used twice on the same day") || strings.Contains(got, "2031") {
		t.Error(got)
	}
}

func TestConstantsTakeNoRoomFromATextInBrackets(t *testing.T) {
	edit := func(i int) string {
		const form = `{"raw":"[[%s]] edit %d corrects the times of the night trains to the coast","source":"feed","channel":%q}`
		return fmt.Sprintf(form, stop(i), i, []string{"#railway.ferries", "#railway.trains"}[min(i, 1)])
	}
	if got := see(opened(recordsOf(0, edit)), 80, 8); !strings.Contains(got, "corrects the times of the night") {
		t.Error(got)
	}
}

func TestEveryColumnCanBeReachedAndNamesItsPath(t *testing.T) {
	for _, value := range []func(int) string{plainTrip, changedTrip, logLine} {
		s := opened(recordsOf(0, value))
		for _, c := range s.list.table.Columns() {
			press(t, s, "right")
			if got := see(s, 80, 8); !strings.Contains(got, "  "+c.Heading+"  ") || !strings.Contains(got, c.Path[:min(len(c.Path), 30)]) {
				t.Errorf("%s is missing in\n%s", c.Path, got)
			}
		}
	}
}

func TestAValueInAnEnvelopeFiltersItsRecords(t *testing.T) {
	inString := func(i int) string { return fmt.Sprintf(`{"log":%q}`, plainTrip(i)) }
	for _, value := range []func(int) string{changedTrip, inString} {
		b := recordsOf(0, value)
		s := opened(b)
		for _, c := range s.list.table.Columns() {
			s.countValues(c.Path)
			row := s.values.table.Rows()[0]
			filters, err := filter.Parse(row.ID)
			if err != nil {
				t.Fatal(err)
			}
			matches := slices.DeleteFunc(slices.Clone(b.Records), func(r records.Record) bool { return !filters[0].Match(&r) })
			if fmt.Sprint(len(matches)) != row.Cells[0].Text {
				t.Errorf("%s matches %d records, not %s", row.ID, len(matches), row.Cells[0].Text)
			}
		}
	}
}

func TestLaterRecordsMoveNoColumn(t *testing.T) {
	s := opened(recordsOf(0, plainTrip))
	before := headings(s, 200)
	for from := 40; from < 400; from += 40 {
		s.Update(recordsOf(from, func(i int) string { return fmt.Sprintf(`{"v":%d,"seat":1}`, i%9) }))
	}
	if after := headings(s, 200); after != before {
		t.Errorf("%s became %s", before, after)
	}
}

func TestTheSchemaOfConnectIsOnlyInTheOpenRecord(t *testing.T) {
	b := recordsOf(0, changedTrip)
	for i := range b.Records {
		b.Records[i].Key = fmt.Appendf(nil, `{"schema":{"type":"struct"},"payload":{"trip":%d}}`, 70+i)
	}
	s := opened(b)
	if got := see(s, 100, 34); !strings.Contains(got, `{"trip":108}`) || strings.Contains(got, "struct") {
		t.Error(got)
	}
	press(t, s, "enter")
	shows(t, s, "struct")
}
