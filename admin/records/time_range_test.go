package records

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func minute(n time.Duration) time.Time { return day.Add(n * time.Minute) }

func TestEachRecordIsSelectedByItsOwnTime(t *testing.T) {
	_, seeds := cluster(t)
	list := numbered(0, 10)
	list[8].Timestamp = day // it follows a newer record of its partition
	send(t, seeds, list...)
	since := func(at time.Time, until time.Duration) Spec {
		return Spec{Start: Start{Kind: StartTime, Time: at}, Since: at, Until: minute(until)}
	}
	for want, spec := range map[string]Spec{
		"0 1 2 3 4 8": {Start: Start{Kind: StartBeginning}, Until: minute(5)},
		"0 8 1":       {Start: Start{Kind: StartLast, Last: 9}, Until: minute(2)},
		"3 4":         {Start: Start{Kind: StartLast, Last: 2, Time: minute(1)}, Until: minute(5)},
		"8 1 2 4 5":   {Start: Start{Kind: StartBeginning}, Until: minute(6), Latest: true},
		"2 3 4":       since(minute(2), 5),
		"9":           since(minute(9), 60),
		"":            since(minute(2), 2),
		"0 8":         since(time.UnixMilli(-5000), 1),
	} {
		for _, isSeveral := range []bool{false, true} {
			spec.Topic, spec.AllTopics = "orders", isSeveral
			got := values(collect(t, spec, seeds))
			if got != want {
				t.Errorf("several topics: %t: got %s, want %s", isSeveral, got, want)
			}
		}
	}
}

func TestARangeOfTimeEndsOnlyWhereNoOlderRecordIsExpected(t *testing.T) {
	view, export := Start{Kind: StartLast, Last: 10}, Start{Kind: StartLast, Last: maxViewed + 1}
	for name, test := range map[string]struct {
		spec     Spec
		timeType string
		first    []time.Duration // in minutes; all further records are newer
		want     int             // the number of records that are read, or 0 for all
	}{
		"a period":           {Spec{}, "CreateTime", []time.Duration{1, 2}, 0},
		"the user's limit":   {Spec{MaxNewer: 5}, "CreateTime", []time.Duration{1, 20, 2}, 3 + 5},
		"a view":             {Spec{Start: view}, "CreateTime", []time.Duration{1, 2}, 2 + longStretch},
		"many last records":  {Spec{Start: export}, "CreateTime", []time.Duration{1, 2}, 0},
		"one clock is ahead": {Spec{Start: view}, "CreateTime", []time.Duration{1, 20, 2}, 0},
		"the broker's times": {Spec{}, logAppendTime, []time.Duration{1, 2}, 3},
	} {
		test.spec.Until = minute(10)
		r := reading{spec: test.spec, isFindingEnds: test.spec.Start.Kind == StartLast}
		var c cursor
		c.setRange(0, 2*longStretch)
		got := 0
		for i := 0; i < 2*longStretch && got == 0; i++ {
			record := Record{Time: minute(30), TimeType: test.timeType}
			if i < len(test.first) {
				record.Time = minute(test.first[i])
			}
			if _, err := r.selectByTime(&c, &record); errors.Is(err, errRangeEnds) {
				got = i + 1
			}
		}
		if isGuess := got > 0 && test.timeType != logAppendTime; got != test.want || isGuess != (r.problem() != "") {
			t.Errorf("%s: the range ends after %d records with %q, want %d", name, got, r.problem(), test.want)
		}
	}
}

func TestASlowClockHidesNoneOfTheLastRecords(t *testing.T) {
	_, seeds := cluster(t)
	list := numbered(0, 20)
	list[18].Timestamp = day
	send(t, seeds, list...)
	spec := Spec{Topic: "orders", Start: Start{Kind: StartLast, Last: 5}}
	if got, want := values(collect(t, spec, seeds)), "15 16 18 17 19"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTheLastMatchesHaveNoHole(t *testing.T) {
	_, seeds := cluster(t)
	var list []*kgo.Record
	for i := range 100 { // the matches of partition 1 are newer, and rarer
		r := &kgo.Record{Partition: int32(i / 50), Timestamp: minute(time.Duration(i)), Value: fmt.Append(nil, i)}
		if i < 50 || i%10 == 0 {
			r.Key = []byte("match")
		}
		list = append(list, r)
	}
	send(t, seeds, list...)
	spec := Spec{Topic: "orders", Start: Start{Kind: StartLast, Last: 6}, Filters: mustFilter(t, "match")}
	if got, want := values(collect(t, spec, seeds)), "49 50 60 70 80 90"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTheFlagsOfARangeChangeOnlyTheirEnd(t *testing.T) {
	usual := Start{Kind: StartLast, Last: 5}
	for flags, want := range map[[2]string]Spec{
		{"10m", ""}: {Start: Start{Kind: StartTime, Time: minute(50)}, Since: minute(50)},
		{"", "10m"}: {Start: usual, Until: minute(50)},
	} {
		got := Spec{Start: usual}
		err := got.SetRange(flags[0], flags[1], minute(60))
		if err != nil || got.Start.Kind != want.Start.Kind || !got.Since.Equal(want.Since) || !got.Until.Equal(want.Until) {
			t.Errorf("%q: got %+v, %v, want %+v", flags, got, err, want)
		}
	}
}
