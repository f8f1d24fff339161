package records

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/admin/records/schemas"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

var noon = time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)

func record(partition int32, offset int64, key, value string) records.Record {
	return records.Record{
		Topic: "orders", Partition: partition, Offset: offset, Time: noon, TimeType: "CreateTime",
		Key: []byte(key), Value: []byte(value), LeaderEpoch: 3, ProducerID: -1,
	}
}

func batch(from, n int) contract.Batch {
	var b contract.Batch
	b.Name = "orders"
	for i := range n {
		b.Records = append(b.Records, record(0, int64(from+i), fmt.Sprintf("k%d", from+i), fmt.Sprintf(`{"n":%d}`, from+i)))
	}
	b.To, b.Live, b.Begins = records.Place{0: int64(from + n)}, true, true
	return b
}

func frame(width, height int) contract.Frame {
	return contract.Frame{Data: contract.Data{Now: noon, Location: time.UTC}, Theme: themes.New(themes.Plain), Width: width, Height: height}
}

// see returns the screen without styles.
func see(s *Screen, width, height int) string {
	var out strings.Builder
	skip := false
	for _, r := range s.View(frame(width, height)) {
		switch {
		case r == '\x1b':
			skip = true
		case skip && r == 'm':
			skip = false
		case !skip:
			out.WriteRune(r)
		}
	}
	return out.String()
}

func press(t testing.TB, s *Screen, key string) {
	t.Helper()
	k, ok := ui.Find(s.Keys(), key)
	if !ok {
		t.Fatalf("no key %s", key)
	}
	k.Press()
}

func TestTheNewestRecordIsInSightWhileFollowing(t *testing.T) {
	s := New("orders")
	s.Enter()
	s.Update(batch(0, 50))
	got := see(s, 80, 10)
	if !strings.Contains(got, "k49") || strings.Contains(got, "k0 ") {
		t.Errorf("\n%s", got)
	}
	for line := range strings.Lines(got) {
		if w := ui.Width(strings.TrimRight(line, "\n")); w != 80 {
			t.Errorf("a line of %d cells: %q", w, line)
		}
	}
}

func TestNothingMovesWhilePaused(t *testing.T) {
	s := New("orders")
	s.Enter()
	s.Update(batch(0, 50))
	press(t, s, "k")
	press(t, s, "k")
	before := see(s, 80, 10)
	s.Update(batch(50, 20))
	if after := see(s, 80, 10); !strings.Contains(after, "k47") {
		t.Errorf("the selected record is out of sight\n%s\nthen\n%s", before, after)
	}
	if s.list.selected().Offset != 47 || s.list.waiting != 20 {
		t.Errorf("selected %d, waiting %d", s.list.selected().Offset, s.list.waiting)
	}
	press(t, s, "G")
	if s.list.selected().Offset != 69 || s.list.waiting != 0 {
		t.Errorf("selected %d, waiting %d", s.list.selected().Offset, s.list.waiting)
	}
}

func TestAnOpenRecordStaysWhenOthersCome(t *testing.T) {
	s := New("orders")
	s.Enter()
	s.Update(batch(0, 10))
	press(t, s, "enter")
	for i := range 4 {
		s.Update(batch(10+i*2000, 2000))
	}
	got := see(s, 80, 24)
	for _, want := range []string{"offset  9", `  "n": 9`, "bytes, JSON", "CreateTime"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
	press(t, s, "V")
	if got := see(s, 80, 24); !strings.Contains(got, "7b 22 6e 22") {
		t.Errorf("no bytes in\n%s", got)
	}
	press(t, s, "right")
	if got := see(s, 80, 24); !strings.Contains(got, "offset  10") {
		t.Errorf("not the next one: %v %d of %d\n%s", s.list.chosen, s.list.cursor(), len(s.list.rows), got)
	}
	press(t, s, "esc")
	if s.detail.IsOpen() {
		t.Error("esc did not close the record")
	}
}

func TestWideRunesKeepTheirColumns(t *testing.T) {
	s := New("orders")
	s.Update(contract.Batch{Name: "orders", Batch: records.Batch{Progress: records.Progress{To: records.Place{}}, Records: []records.Record{
		record(0, 1, "kr-홍길동", "입금"), record(0, 2, "plain", "text"),
	}}})
	lines := strings.Split(see(s, 80, 6), "\n")[1:]
	column := func(line, text string) int { return ui.Width(line[:strings.Index(line, text)]) }
	if column(lines[1], "입금") != column(lines[2], "text") {
		t.Errorf("\n%s\n%s", lines[1], lines[2])
	}
}

func TestKeysDoNotClash(t *testing.T) {
	s := New("orders")
	s.Enter()
	s.Update(batch(0, 1))
	if clashes := ui.Clashes(s.Keys()); len(clashes) > 0 {
		t.Error(clashes)
	}
	press(t, s, "enter")
	if clashes := ui.Clashes(s.Keys()); len(clashes) > 0 {
		t.Error(clashes)
	}
}

// huge returns a record of 50 MB as JSON or text, which its tail has not cut.
func huge(json bool) records.Record {
	value := strings.Repeat(`{"name":"ada","year":1815},`, 50<<20/27)
	if json {
		value = "[" + value + "{}]"
	}
	return record(0, 1, "ada", value)
}

// TestAKeyCostsTheSameHoweverLargeTheRecord checks that the work for a key does not grow with the record.
func TestAKeyCostsTheSameHoweverLargeTheRecord(t *testing.T) {
	for _, json := range []bool{false, true} {
		s := New("orders")
		batch := records.Batch{Progress: records.Progress{To: records.Place{}}, Records: []records.Record{huge(json)}}
		s.Update(contract.Batch{Name: "orders", Batch: batch})
		for _, key := range []string{"enter", "j", "V"} {
			press(t, s, key)
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			got := see(s, 80, 24)
			s.Keys()
			s.Selection()
			runtime.ReadMemStats(&after)
			if n := (after.TotalAlloc - before.TotalAlloc) >> 20; n > 4 {
				t.Errorf("%s: %d MB were allocated to draw it", key, n)
			}
			if !strings.Contains(got, "shown: the first 66 kB") {
				t.Errorf("nothing says that it is cut\n%s", got)
			}
		}
	}
}

func TestALargeRecordEndsWithAMarkOfTheCut(t *testing.T) {
	s := New("orders")
	batch := records.Batch{Progress: records.Progress{To: records.Place{}}, Records: []records.Record{huge(true)}}
	s.Update(contract.Batch{Name: "orders", Batch: batch})
	press(t, s, "enter")
	see(s, 80, 24)
	press(t, s, "G")
	if got := see(s, 80, 24); !strings.Contains(got, "Cut after 66 kB of ") || !strings.Contains(got, "w saves all of it.") {
		t.Error(got)
	}
}

func BenchmarkAnOpenRecord(b *testing.B) {
	s := New("orders")
	batch := records.Batch{Progress: records.Progress{To: records.Place{}}, Records: []records.Record{huge(true)}}
	s.Update(contract.Batch{Name: "orders", Batch: batch})
	s.enter()
	for b.Loop() {
		s.View(frame(120, 40))
	}
}

func TestColumnsSayWhyTheyShowNothing(t *testing.T) {
	s := New("orders")
	s.Enter()
	s.Update(batch(0, 3))
	column, err := filter.ParseExpr(".n")
	if err != nil {
		t.Fatal(err)
	}
	s.list.table.Chosen = []records.Expr{column}
	const why = "for example not to record 3 in orders/0: it is not JSON"
	if got := see(s, 140, 10); strings.Contains(got, why) {
		t.Errorf("\n%s", got)
	}
	text := batch(3, 1)
	text.Records[0].Value = []byte("text")
	s.Update(text)
	if got := see(s, 140, 10); !strings.Contains(got, why) {
		t.Errorf("\n%s", got)
	}
	s.restart(session.LastOnes(100))
	if got := see(s, 140, 10); strings.Contains(got, why) {
		t.Errorf("\n%s", got)
	}
}

func TestTheTitleNamesThePartitionThatIsRead(t *testing.T) {
	s := New("orders/1")
	s.Enter()
	dialog := s.askOffset("")[0].(ui.Ask).Overlay.(*form.Form)
	if _, err := dialog.Submit(form.Values{"position": "0/10"}); err != nil {
		t.Fatal(err)
	}
	left, _ := s.Title(frame(80, 24))
	if got := left.String(); got != "Records > orders  partition 0 jumped to offset 10" {
		t.Error(got)
	}
	// It is not there: what is read begins elsewhere.
	nearest := batch(20, 3)
	nearest.Name, nearest.From = "orders/1", records.Place{0: 20}
	s.Update(nearest)
	s.readOlder()
	before := batch(0, 20)
	s.Update(contract.Batch{Name: "orders/1", Batch: records.Batch{Older: before.Records, Progress: before.Progress}})
	if at := s.list.selected().Offset; at != 20 {
		t.Errorf("offset %d is selected", at)
	}
	left, _ = s.Title(frame(80, 24))
	const want = "orders/0 has no offset 10: the nearest is 20"
	const title = "Records > orders  partition 0 jumped to offset 20  frozen"
	if got := see(s, 80, 24); !strings.Contains(got, want) || left.String() != title {
		t.Errorf("%s\n%s", left, got)
	}
}

func TestTheRateIsThatOfTheShownPartition(t *testing.T) {
	topic := &admin.Topic{Name: "orders", PerSecond: 45, Partitions: []admin.Partition{{PerSecond: 37}, {ID: 1, PerSecond: 8}}}
	f := frame(80, 24)
	f.Snapshot = &admin.Snapshot{Topics: []*admin.Topic{topic}}
	for name, want := range map[string]string{"orders": "45/s", "orders/1": "8.0/s"} {
		if _, right := New(name).Title(f); !strings.HasPrefix(right.String(), want+" ") {
			t.Errorf("%s: %q, want %s", name, right, want)
		}
	}
}

// The producer of a record may have another partitioner than kdrill.
func TestTheKeyOfARecordStaysInItsPartition(t *testing.T) {
	s := New("orders")
	s.Enter()
	b := batch(0, 0)
	b.Records = []records.Record{record(5, 0, "ann", "1")}
	b.To = records.Place{5: 1}
	s.Update(b)
	see(s, 80, 10)
	for name, requests := range map[string][]ui.Request{"tombstone": s.tombstone(), "again": s.again(), "edit": s.edit()} {
		if line := requests[0].(contract.IfPermitted).Operation.Line().String(); !strings.HasSuffix(line, "--partition 5") {
			t.Errorf("%s: %s", name, line)
		}
	}
	dialog := s.again()[0].(contract.IfPermitted).Then.(contract.ReadOffers).Open(schemas.Offers{})
	for key, stays := range map[string]bool{"ann": true, "bob": false} {
		values := dialog.Values()
		values["key"] = key
		if line := dialog.Line(values); strings.Contains(line, "--partition 5") != stays {
			t.Errorf("with the key %s: %s", key, line)
		}
	}
}
