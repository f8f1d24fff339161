package records

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// followed returns a screen that has drawn 30 records at a width, and a function that adds one in the middle of a large batch.
func followed(width int, value func(i int) string) (s *Screen, arrive func(rare string) string) {
	next := 0
	values := func(n int) (all []string) {
		for i := range n {
			all = append(all, value(next+i))
		}
		return all
	}
	s = opened(batchOf(0, values(30)...))
	next = 30
	see(s, width, 34)
	return s, func(rare string) string {
		all := values(100)
		all[97] = rare // no sample has it
		s.Update(batchOf(next, all...))
		next += len(all)
		return see(s, width, 34)
	}
}

func lineWith(screen, text string) string {
	for line := range strings.Lines(screen) {
		if strings.Contains(line, text) {
			return line
		}
	}
	return ""
}

func TestColumnsOfALiveTailGrowAndStay(t *testing.T) {
	_, arrive := followed(120, func(i int) string { return fmt.Sprintf(`{"status":"ok","n":%d}`, i%9) })
	screen := arrive(`{"status":"payment_declined","n":100000,"error":"card expired"}`)
	if row := lineWith(screen, "payment_declined"); !strings.Contains(row, "100000") || !strings.Contains(row, "error=card expired") {
		t.Fatalf("the rare record is incomplete in\n%s", screen)
	}
	titles := lineWith(screen, "status")
	if later := lineWith(arrive(`{"status":"ok","n":1}`), "status"); later != titles {
		t.Errorf("the titles were\n%s and are\n%s", titles, later)
	}
}

func TestALongTextAtTheEndGivesRoomToAShortOne(t *testing.T) {
	message := strings.Repeat("many words ", 20)
	_, arrive := followed(80, func(i int) string { return fmt.Sprintf(`{"level":"L%d","message":"%d %s"}`, i%3, i, message) })
	if screen := arrive(`{"level":"payment_declined","message":"no"}`); !strings.Contains(screen, "payment_declined  no") {
		t.Error(screen)
	}
}

func TestNoNumberIsCutAtAnyWidth(t *testing.T) {
	const large = "123456789012345678901234567.25"
	for width := 64; width < 130; width += 3 {
		_, arrive := followed(width, func(i int) string {
			return fmt.Sprintf(`{"a":%d,"b":"text-%d","c":%d,"d":"other-%d","e":%d}`, i%7, i, i%11+20, i%13, i%17+40)
		})
		screen := arrive(`{"a":` + large + `,"b":"rare","c":7654321,"d":"x","e":9876543}`)
		row := lineWith(screen, large)
		for _, number := range []string{"7654321", "9876543"} {
			if row == "" || strings.Contains(row, " "+number[:2]) != strings.Contains(row, number) {
				t.Fatalf("a number is cut at %d cells:\n%s", width, screen)
			}
		}
	}
}

func TestMarkingPausesAndTheMarkedRecordCanBeCopied(t *testing.T) {
	s := opened(batch(0, 5))
	press(t, s, "space")
	s.Update(batch(5, 50))
	shows(t, s, "frozen", "1 marked", "offset 4")
	press(t, s, "f")
	shows(t, s, "following", "k54")
	key, _ := ui.Find(requestOf(s, "c").(ui.Ask).Overlay.(*ui.Menu).Items, "y")
	if copied := key.Press()[0].(ui.Copy).Text; copied != "k4" {
		t.Errorf("it copies %q instead of the marked key", copied)
	}
}

func TestTheStripAdvancesWithoutASearch(t *testing.T) {
	s := opened(batch(0, 3))
	s.Update(dataOf(admin.Topic{MinISR: 1}))
	first := &records.Activity{From: noon.Add(-time.Hour), Period: time.Second, Counts: []int64{1, 2}, Ends: records.Place{0: 3}}
	s.Update(contract.Batch{Name: stripName(s.session), Batch: records.Batch{Activity: first}})
	s.Update(contract.Batch{Name: stripName(s.session), Ended: true})

	later := batch(10, 4)
	later.Missed = 7
	if requests := s.Update(later); len(requests) > 0 {
		t.Errorf("it asks for %v", requests)
	}
	a := s.strip.activity
	if last := len(a.Counts) - 1; a.Counts[0] != 3 || a.Counts[last] != 11 || a.PeriodOf(noon) != last || last >= 56 {
		t.Errorf("%+v", a)
	}
}

func TestRowsNameSeveralTypesAndTellKeysApart(t *testing.T) {
	b := batchOf(0, `{"key":"a"}`, `{"key":"b"}`)
	if screen := see(opened(b), 100, 34); strings.Contains(screen, "type") || !strings.Contains(screen, "record key  key") {
		t.Error(screen)
	}
	for i, name := range []string{"shop.Placed", "shop.Cancelled"} {
		b.Records[i].Headers = []records.Header{{Key: "__TypeId__", Value: []byte(name)}}
	}
	shows(t, opened(b), "type       key", "Placed     a", "Cancelled  b")
}

func TestATailThatWasLeftAtOnceStillShowsTheLastRecords(t *testing.T) {
	s := New("orders")
	s.Enter()
	s.Leave()
	if start := s.Enter()[0].(contract.Tail).Spec.Start; start.Kind != records.StartLast {
		t.Errorf("it starts at %+v", start)
	}
}
