package session

import (
	"reflect"
	"testing"
	"time"

	"kdrill/admin/records"
)

func TestLostRecordsHaveTheLimitsOfTheWindow(t *testing.T) {
	for size, count := range map[int]int{0: MaxRecords + 10, 1 << 20: MaxBytes>>20 + 10} {
		all, value := make([]records.Record, count), make([]byte, size)
		for i := range all {
			all[i] = records.Record{Offset: int64(i), Value: value}
		}
		var l Lost
		l.take(all, map[int32][]records.Loss{0: {{To: int64(count)}}})
		if n := len(l.Records); n > count-10 || l.Records[n-1].Offset != int64(count-1) {
			t.Errorf("%d of %d records with %d bytes stay, want fewer, and the latest ones", n, count, size)
		}
	}
}

func TestLostRecordsOfSeveralPartitionsAreSortedByTime(t *testing.T) {
	all := []records.Record{{Partition: 0, Seen: noon.Add(time.Second)}, {Partition: 1, Seen: noon}}
	if sortLost(all); all[0].Partition != 1 {
		t.Errorf("partition %d comes first, want 1", all[0].Partition)
	}
}

func TestTheNextSessionTakesOverOnlyTheHistory(t *testing.T) {
	source, start := Source{Name: "orders", Topic: "orders"}, LastOnes(100)
	old := New(source, start)
	old.Read(Newer, start, nil, nil, false)
	b := records.Batch{Records: []records.Record{{Topic: "orders"}}, Progress: records.Progress{To: records.Place{0: 1}, Live: true}}
	old.Report(&b)
	old.Add(b)

	got, want := old.Next(source, start, "paid"), &Session{Source: source, History: old.History, Start: start, Filter: "paid"}
	if !reflect.DeepEqual(got, want) || got.History != old.History {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
