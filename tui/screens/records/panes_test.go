package records

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/table"
	"kdrill/tui/widgets/ui"
)

func batchOf(from int, values ...string) contract.Batch {
	b := batch(from, len(values))
	for i, value := range values {
		b.Records[i].Value = []byte(value)
	}
	return b
}

func opened(b contract.Batch) *Screen {
	s := New(b.Name)
	s.Enter()
	s.Update(b)
	return s
}

func dataOf(topic admin.Topic) contract.Data {
	topic.Name = "orders"
	return contract.Data{Now: noon, Page: 20, Snapshot: &admin.Snapshot{Topics: []*admin.Topic{&topic}}}
}

func shows(t *testing.T, s *Screen, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if got := see(s, 100, 34); !strings.Contains(got, text) {
			t.Errorf("%q is missing in\n%s", text, got)
		}
	}
}

func requestOf(s *Screen, key string) ui.Request {
	k, _ := ui.Find(s.Keys(), key)
	return k.Press()[0]
}

func TestFieldsAreSteadyColumns(t *testing.T) {
	s := opened(batchOf(0, `{"to":{"name":"Zo\u00eb"},"sum":112.5}`, `{"sum":3.25,"to":{"name":"Al"}}`, "plain text"))
	shows(t, s, "to.name     sum", "Zoë      112.50 ", "Al         3.25", "k2   plain text")
	for i := range table.SettledAfter {
		s.Update(batchOf(3+i, fmt.Sprintf(`{"sum":1,"to":{"name":"A%d"}}`, i)))
	}
	s.Update(batchOf(30, `{"to":{"name":"Maximiliane"},"sum":2}`))
	shows(t, s, "to.name         sum", "Maximiliane    2.00")
	press(t, s, "f")
	shows(t, s, `"name": "Maximiliane"`)
	press(t, s, "f")
	press(t, s, "V")
	shows(t, s, `{"sum":1,`)
}

func TestEachCountedValueFiltersItsRecords(t *testing.T) {
	b := batchOf(0, `{"a b":"x\" && y"}`, `{"a b":"x\" && y"}`, `{"a b":1}`, `{"a b":"1"}`, `{"a b":[1]}`, `{}`, "text")
	s := opened(b)
	press(t, s, "right")
	press(t, s, "%")
	shows(t, s, "6 distinct values", "28.6 %", "missing")
	for _, row := range s.values.table.Rows() {
		filters, err := filter.Parse(row.ID)
		if err != nil {
			t.Fatal(err)
		}
		matches := 0
		for _, r := range b.Records {
			if filters[0].Match(&r) {
				matches++
			}
		}
		if fmt.Sprint(matches) != row.Cells[0].Text {
			t.Errorf("%s matches %d records, not %s", row.ID, matches, row.Cells[0].Text)
		}
	}
	if tail := requestOf(s, "enter").(contract.Tail); tail.Spec.Filters.Len() != 1 {
		t.Errorf("%+v", tail)
	}
}

func TestOnlyATopicThatIsKnownToBeLocalIsSearchedUnasked(t *testing.T) {
	for name, topic := range map[string]admin.Topic{
		"local": {MinISR: 1}, "unknown": {}, "tiered": {MinISR: 1, Storage: admin.Storage{Remote: true}},
	} {
		s := opened(batch(0, 3))
		requests := append(s.Update(dataOf(topic)), s.Update(dataOf(topic))...)
		if name == "local" {
			if len(requests) != 1 {
				t.Errorf("%s: %v", name, requests)
			}
		} else if _, asks := requestOf(s, "T").(ui.Ask); !asks || len(requests) > 0 {
			t.Errorf("%s: %v", name, requests)
		}
	}
}

func TestTheStripFitsAndJumps(t *testing.T) {
	s := opened(deadLetterBatch())
	s.Update(dataOf(admin.Topic{MinISR: 1}))
	activity := &records.Activity{From: noon.Add(-3 * time.Hour), Period: time.Hour, Counts: []int64{1, 9, 0, 2}}
	s.Update(contract.Batch{Name: stripName(s.session), Batch: records.Batch{Activity: activity}})
	for _, key := range []string{"%", "esc", "enter", "esc", "T", "J"} {
		press(t, s, key)
		for _, size := range [][2]int{{3, 2}, {20, 5}, {60, 12}, {80, 20}, {200, 46}} {
			got := see(s, size[0], size[1])
			if strings.Count(got, "\n")+1 != size[1] || ui.Width(strings.ReplaceAll(got, "\n", "")) != size[0]*size[1] {
				t.Errorf("after %s, it does not fill %v:\n%s", key, size, got)
			}
		}
	}
	shows(t, s, "▲ 10:00:00", "selected bar: 9 records")
	if start := requestOf(s, "enter").(contract.Tail).Spec.Start; !start.Time.Equal(noon.Add(-2 * time.Hour)) {
		t.Error(start)
	}
}

func TestAReopenedTailCountsWhatItHasNotRead(t *testing.T) {
	s := opened(batch(0, 100))
	press(t, s, "k")
	s.Leave()
	s.Enter()
	s.Update(dataOf(admin.Topic{Partitions: []admin.Partition{{End: 9100}}}))
	shows(t, s, "frozen, 9,000 new")
}

func deadLetterBatch() contract.Batch {
	b := batch(0, 3)
	for i, cause := range []string{"a.Late: 5 s", "a.Late: 7 s", "a.Broken"} {
		b.Records[i].Headers = []records.Header{
			{Key: "__streams.errors.topic", Value: []byte("bills")},
			{Key: "__streams.errors.stacktrace", Value: []byte("a.Failed\nCaused by: " + cause)},
		}
	}
	return b
}

func TestSendingACauseBackCanContinue(t *testing.T) {
	s := opened(deadLetterBatch())
	shows(t, s, "2 causes", "Late: # s", "Kafka Streams, from bills")
	press(t, s, "%")
	first := requestOf(s, "O").(contract.Preview).Of
	rest := records.Rest{From: records.Place{0: 1}, Until: records.Place{0: 3}}
	s.Update(contract.Done{Action: first, Result: "Copied: 1 to bills.", Err: &operate.PartialCopy{Rest: rest}})
	shows(t, s, "interrupted. Copied: 1 to bills.")
	const want = `kdrill copy orders --back --filter '$cause == "Late: # s"' --resume 0:1..0:3`
	if line := requestOf(s, "O").(contract.Preview).Of.Line().String(); line != want {
		t.Error(line)
	}
}

func TestNoOtherRecordIsOpenedForAMissingOriginal(t *testing.T) {
	for first, want := range map[int]string{5: "Records > orders/0 offset 5", 6: "has no record at offset 5"} {
		b := batch(first, 2)
		b.Name = "orders/0@5"
		shows(t, opened(b), want)
	}
}

func TestAKeyInAnotherPartitionAsks(t *testing.T) {
	s := opened(batch(0, 10))
	s.Update(dataOf(admin.Topic{Partitions: make([]admin.Partition, 2)}))
	for _, r := range s.list.rows {
		ask, asks := s.checkPartition(operate.Produce{Record: *r}, nil).(ui.Ask)
		hashed := records.Partitioner{}.Partition(r.Key, 2)
		if asks != (hashed == 1) || asks && !strings.Contains(ask.Overlay.(*ui.Confirm).Same, "--partition 0") {
			t.Errorf("%s: %+v", r.Key, ask.Overlay)
		}
	}
}

func TestARecordWithBinaryPartsIsShownAndSentAsItIs(t *testing.T) {
	b := batchOf(0, "@o@\x00\x00\x00\x00\x00")
	r := &b.Records[0]
	r.Key = []byte("k")
	r.Headers = []records.Header{{Key: "a"}, {Key: "b", Value: []byte{}}, {Key: "c", Value: []byte{0xff, 0xff, 0xff, 0xfe}}}
	s := opened(b)
	press(t, s, "enter")
	shows(t, s, "a  (null)", "b  (empty)", "-2  if 0xfffffffe is a number", "1 byte,", "40 6f 40 00")
	question := requestOf(s, "a").(contract.IfPermitted).Then.(ui.Ask).Overlay.(*ui.Confirm)
	sent := question.Choices[0].Act.(operate.Produce).Record
	if !reflect.DeepEqual(sent, records.Record{Key: r.Key, Value: r.Value, Headers: r.Headers}) {
		t.Errorf("%+v", sent)
	}
}

func TestAnOpenRecordScrollsToItsEndAndBack(t *testing.T) {
	s := opened(batchOf(0, strings.Repeat("line\n", 200)+"the end"))
	for _, step := range [][2]string{{"enter", "more lines"}, {"G", "the end"}, {"j", "the end"}, {"k", " 1 more line"}, {"g", "Key"}} {
		press(t, s, step[0])
		shows(t, s, step[1])
	}
}

func TestAnOptionalObjectHasNoColumnOfNulls(t *testing.T) {
	s := opened(batchOf(0, `{"to":null,"note":null}`, `{"to":{"city":"Oslo"},"note":null}`))
	if c := s.list.table.Columns(); len(c) != 2 || c[0].Title+" "+c[1].Title != "to.city note" {
		t.Error(see(s, 100, 20))
	}
}

func TestTheQuestionWarnsOfASecondSend(t *testing.T) {
	s := opened(deadLetterBatch())
	press(t, s, "%")
	plan := operate.Plan{Changes: []operate.Change{{What: strings.Repeat("long", 16), After: "gets 2 records"}}}
	for _, warns := range []bool{false, true} {
		preview := requestOf(s, "O").(contract.Preview)
		question := contract.Planned{Preview: preview, Plan: plan}.Requests(s.data)[0].(ui.Ask).Overlay.(*ui.Confirm)
		text := fmt.Sprint(question.Box(ui.Area{Width: 80, Height: 24}).Lines)
		if strings.Contains(text, "already sent") != warns || strings.Contains(text, "now") {
			t.Error(text)
		}
		s.Update(contract.Done{Action: preview.Of, At: noon})
	}
}

// BenchmarkAKeyOnABusyTopic measures the longest wait of a key: a full batch arrives first.
func BenchmarkAKeyOnABusyTopic(b *testing.B) {
	next := batch(0, 1000)
	next.Missed = 4000
	for i := range next.Records {
		next.Records[i].Value = fmt.Appendf(nil, `{"id":%d,"to":{"name":"Ann"},"sum":1.5,"status":"paid","note":"%0430d"}`, i, i)
	}
	s := opened(next)
	f := frame(200, 46)
	for b.Loop() {
		for i := range next.Records {
			next.Records[i].Offset += 5000
		}
		s.Update(next)
		s.Keys()
		s.View(f)
	}
}

func TestPlainTextDoesNotStandBelowTheTitlesOfFields(t *testing.T) {
	s := opened(batchOf(0, `{"sum":3,"to":"Al"}`))
	shows(t, s, "sum  to")
	s.Update(batchOf(1, slices.Repeat([]string{"plain text"}, 60)...))
	if titles := lineWith(see(s, 100, 34), "offset"); !strings.Contains(titles, "value") || strings.Contains(titles, "sum") {
		t.Errorf("the titles are %q", titles)
	}
}
