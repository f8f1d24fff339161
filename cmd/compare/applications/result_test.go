package main

import (
	"testing"
	"time"
)

func TestWhatAProgramFelt(t *testing.T) {
	began := time.Now().Add(-time.Minute)
	at := func(seconds float64) time.Time { return began.Add(time.Duration(seconds * float64(time.Second))) }
	writer, reader := &process{records: map[record]int{}}, &process{records: map[record]int{}}
	for p := range partitions {
		for n := range 60 {
			writer.add(record{p, int64(n)}, at(float64(n)))
			if n%20 != 7 || p != 1 { // 7, 27 and 47 of partition 1 are skipped
				reader.add(record{p, int64(n)}, at(float64(n)))
			}
		}
	}
	if n := writer.missing(reader); n != 3 {
		t.Errorf("%d records skipped", n)
	}
	for _, tt := range []struct {
		name     string
		from, to float64
		want     float64
	}{
		{"a wait that began during the fault", 26, 27.5, 2},
		{"a wait that began before and ended during it", 7, 7.5, 2},
		{"no wait", 10, 20, 1},
	} {
		if w := reader.longest(at(tt.from), at(tt.to)); w.application != at(tt.want).Sub(began) || w.forever {
			t.Errorf("%s: %+v, want %v s", tt.name, w, tt.want)
		}
	}
	if w := reader.longest(at(59.5), at(60)); !w.forever {
		t.Errorf("a wait that goes on: %+v", w)
	}
}

func TestSpreadsAreCompared(t *testing.T) {
	const s = time.Second
	direct := spread{2 * s, 5 * s}
	for _, tt := range []struct {
		proxied spread
		text    string
		want    int
	}{
		{spread{6 * s, 30 * s}, "6-30", 0},
		{spread{7 * s, longest}, "7-100+", 1},
		{spread{s / 2, s / 3}, "<1", -1},
	} {
		if got := tt.proxied.compare(direct); got != tt.want || tt.proxied.String() != tt.text {
			t.Errorf("%s beside %s: %d, want %d for %s", tt.proxied, direct, got, tt.want, tt.text)
		}
	}
}
