package records

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// newestOf returns a batch of the tail of a and b. The records alternate between them, so that each offset occurs twice.
func newestOf(s *Screen, values ...string) contract.Batch {
	b := contract.Batch{Name: s.session.Name}
	b.Live, b.Begins = true, true
	for i, value := range values {
		b.Records = append(b.Records, records.Record{
			Topic: []string{"a", "b"}[i%2], Offset: int64(i / 2), Time: noon.Add(time.Duration(i/2) * time.Second),
			Key: []byte("k"), Value: []byte(value),
		})
	}
	return b
}

func openSeveral(name string, values ...string) *Screen {
	s := New(name)
	s.Enter()
	s.Update(newestOf(s, values...))
	return s
}

func expectAll(t *testing.T, screen string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(screen, text) {
			t.Errorf("no %q in:\n%s", text, screen)
		}
	}
}

func TestAFrozenListOfSeveralTopicsKeepsItsRecords(t *testing.T) {
	s := openSeveral("a,b", "one", "two")
	press(t, s, "k")
	later := newestOf(s, "one", "two", "three")
	later.Records, later.Begins = later.Records[1:], false
	s.Update(later)
	if got := s.Selection(); got != "one" || len(s.list.rows) != 3 {
		t.Errorf("%s is selected among %d rows", got, len(s.list.rows))
	}
	expectAll(t, see(s, 100, 30), "frozen, 1 new")
}

func TestAFrozenListTakesNoRecordsAfterAGap(t *testing.T) {
	for isComplete, want := range map[bool]int{false: 2, true: 4} {
		s := openSeveral("a,b", "one", "two")
		press(t, s, "k")
		later := newestOf(s, "one", "two", "three", "four", "five", "six")
		later.Records, later.Begins = later.Records[4:], isComplete
		if s.Update(later); len(s.list.rows) != want || (s.session.Stream == session.Still) == isComplete {
			t.Errorf("the batch has all matches: %t; got %d rows, want %d; stopped: %t",
				isComplete, len(s.list.rows), want, s.session.Stream == session.Still)
		}
	}
}

func TestOnlyOneWholeTopicReadsOlderRecordsToCountValues(t *testing.T) {
	for name, want := range map[string]int{"a": 1, "a,b": 0} {
		s := New(name)
		s.Enter()
		few := batch(5, 10)
		few.Name, few.Live, few.Begins = s.session.Name, true, false
		s.Update(few)
		if got := s.openValues(); len(got) != want {
			t.Errorf("%s: got the requests %+v, want %d", name, got, want)
		}
	}
}

func TestASearchOfSeveralTopicsFollowsAgainAfterAReturn(t *testing.T) {
	s := openSeveral("a,b /o", "one", "two")
	s.Leave()
	requests := s.Enter()
	if tail, ok := requests[0].(contract.Tail); !ok || !tail.Spec.Follow || !slices.Equal(tail.Spec.Topics, []string{"a", "b"}) {
		t.Fatalf("the screen asks for %+v", requests)
	}
	searching := newestOf(s)
	searching.Live = false
	if s.Update(searching); len(s.list.rows) != 2 {
		t.Errorf("%d rows stay during the search", len(s.list.rows))
	}
}

func TestTwoMarkedRecordsAreCompared(t *testing.T) {
	for values, want := range map[[2]string]string{
		{`{"row":1,"seat":"A1"}`, `{"row":1,"seat":"B2"}`}: `+     "seat": "B2"`,
		{`{"row":1}`, `{"row":1}`}:                         "are equal",
		{`{"row":1}`, `{"row": 1}`}:                        "+   00000000  7b",
	} {
		s := openSeveral("a,b", values[0], values[1])
		press(t, s, "ctrl+a")
		k, _ := ui.Find(s.Keys(), "=")
		expectAll(t, k.Press()[0].(ui.Ask).Overlay.(*ui.Pager).Copy, "- a/0 offset 0", "+ b/0 offset 0", want)
	}
}

func TestARowShowsItsMatch(t *testing.T) {
	long := strings.Repeat("filler ", 300)
	s := openSeveral("a,b /needle", `{"text":"`+long+`","note":"a needle here"}`, long+"needle in a log", "x")
	s.list.rows[2].Headers = []records.Header{{Key: "trace", Value: []byte("needle")}}
	s.list.table.ForgetMatches()
	expectAll(t, see(s, 80, 20), `"note":"a needle here"`, "filler needle in a log", "trace=needle")
}

func TestSizesAreAColumnThatIsRemembered(t *testing.T) {
	s := openSeveral("a,b")
	s.list.toggleSizes()
	again := New("a,b")
	again.Arrange(s.Layout())
	again.Enter()
	again.Update(newestOf(again, strings.Repeat("x", 2499)))
	expectAll(t, see(again, 80, 20), "size", "2.5 kB")
}

func TestTheFilterOfASearchDoesNotReplaceTheStoredOne(t *testing.T) {
	s := New("a /key:1")
	s.Arrange(contract.Layout{Filter: "stored"})
	if s.Filter() != "key:1" || s.Layout().Filter != "stored" {
		t.Errorf("the screen has %q, and stores %q", s.Filter(), s.Layout().Filter)
	}
}

func TestAMatchIsSelectedInItsTopic(t *testing.T) {
	s := New("orders/0@5")
	s.Enter()
	s.Update(contract.Selection{IsInList: true})
	b := batch(5, 10)
	b.Name = s.session.Name
	if s.Update(b); s.detail.IsOpen() || s.list.selected().Offset != 5 {
		t.Errorf("offset %d is selected, open: %t", s.list.selected().Offset, s.detail.IsOpen())
	}
}

func TestARangeOfTimeAppliesToOneTopicUntilItIsCleared(t *testing.T) {
	s := New("orders")
	s.Update(contract.Data{Now: noon})
	s.Enter()
	if err := s.SetRange("2h", "1h"); err != nil {
		t.Fatal(err)
	}
	requests, _ := s.Search()
	if spec := requests[0].(contract.Tail).Spec; spec.Follow || !spec.Until.Equal(noon.Add(-time.Hour)) || spec.Topics[0] != "orders" {
		t.Errorf("the search reads %+v", spec)
	}
	if spec := s.unfilter()[0].(contract.Tail).Spec; !spec.Follow || !spec.Until.IsZero() || spec.Topic != "orders" {
		t.Errorf("the tail then reads %+v", spec)
	}
}
