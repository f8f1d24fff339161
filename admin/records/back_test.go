package records

import (
	"testing"
	"time"
)

func TestOnlyAFilteredSearchPassesAPartitionWithOlderRecords(t *testing.T) {
	for _, c := range []struct {
		filters     Filters
		rangeBegins int64 // in milliseconds; the match is at 2000
		want        int
	}{
		{mustFilter(t, "key:a"), 1000, 1},
		{mustFilter(t, "key:a"), 3000, 0},
		{nil, 1000, 0},
	} {
		matched := &cursor{partitionName: partitionName{"orders", 0}}
		unmatched := &cursor{partitionName: partitionName{"orders", 1}, from: 50}
		unmatched.times.add(c.rangeBegins, false)
		r := reading{cursors: []*cursor{matched, unmatched}, byName: map[partitionName]*cursor{matched.partitionName: matched}}
		r.spec = Spec{Topic: "orders", Filters: c.filters}

		var matches order
		matches.addReached(Record{Time: time.UnixMilli(2000)})
		if got := r.takeLast(&matches, 1); len(got) != c.want {
			t.Errorf("got %d records for %+v", len(got), c)
		}
	}
}

func TestASearchContinuesAfterTheMatchesThatItHasLeft(t *testing.T) {
	c := &cursor{partitionName: partitionName{"orders", 0}, first: 10}
	abandoned := &cursor{partitionName: partitionName{"orders", 1}, from: 50, isAbandoned: true}
	var matches order
	matches.addReached(Record{Offset: 3})
	matches.addReached(Record{Offset: 7})
	got := readingOf(Spec{}, c, abandoned).takeLast(&matches, 1)
	if len(got) != 1 || got[0].Offset != 7 || c.first != 4 {
		t.Errorf("got %+v and the beginning %d, want offset 7 and 4", got, c.first)
	}
}

func TestAFilteredSearchWaitsForARangeWithoutRecords(t *testing.T) {
	empty := &cursor{partitionName: partitionName{"orders", 1}, from: 50}
	r := readingOf(Spec{Filters: mustFilter(t, "key:a")}, &cursor{partitionName: partitionName{"orders", 0}}, empty)
	var matches order
	matches.addReached(Record{Time: day})
	if got := r.takeLast(&matches, 1); len(got) > 0 {
		t.Errorf("got %+v, although an earlier range may have a newer match", got)
	}
}

func TestOnlyWholeRecordsBeyondTheMemoryAreHeldAsPositions(t *testing.T) {
	for _, c := range []struct {
		isWhole bool
		held    int
		want    bool
	}{{true, 0, false}, {true, mostHeld, true}, {false, mostHeld, false}} {
		r := reading{spec: Spec{Whole: c.isWhole}, heldBytes: c.held}
		if got := r.hold(&Record{Value: []byte("v")}).isPositionOnly; got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

func TestTheOldestOfSeveralTopicsGiveWayToLargeRecords(t *testing.T) {
	large := make([]byte, mostHeld+1)
	for isWhole, want := range map[bool]int{false: 1, true: 2} {
		n := newest{reading: readingOf(Spec{Whole: isWhole}), keep: 5}
		n.reading.heldBytes = -3 * len(large) // so that the records themselves are held
		for i := range 2 {
			if err := n.add(nil, &Record{Value: large, Time: minute(time.Duration(i))}); err != nil {
				t.Fatal(err)
			}
		}
		if got := len(n.held.list); got != want {
			t.Errorf("whole: %t: %d records are kept, want %d", isWhole, got, want)
		}
	}
}

func TestAnEarlierRangeIsReadIfItMayHaveANewerMatch(t *testing.T) {
	for begins, want := range map[time.Duration]bool{4: false, 6: true} {
		c := &cursor{from: 50}
		c.times.add(minute(begins).UnixMilli(), false)
		n := newest{reading: readingOf(Spec{}, c), keep: 1}
		n.held.add(match{at: minute(5)})
		if n.extend(c); (c.from < 50) != want {
			t.Errorf("a range from minute %d on is extended to offset %d, want an earlier one: %t", begins, c.from, want)
		}
	}
}

func TestTheLastRecordsAreReadAgainIfOnlyTheirPositionsWereHeld(t *testing.T) {
	t.Parallel()
	_, seeds := cluster(t)
	list := numbered(0, 10)
	list[8].Timestamp = day // it lies between two results of its partition
	send(t, seeds, append(list, numbered(10, 11)...)...)
	spec := Spec{Topic: "orders", AllTopics: true, Start: Start{Kind: StartLast, Last: 4}, Whole: true}
	r, err := NewTail(spec, seeds).open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer r.close()

	r.heldBytes = mostHeld
	var got []Record
	err = r.run(t.Context(), func(record *Record) error {
		got = append(got, *record)
		return nil
	})
	if want := "6 7 9 10"; err != nil || values(got) != want {
		t.Errorf("got %q and %v, want %q", values(got), err, want)
	}
}
