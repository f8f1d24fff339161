package client

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestStallLastsFromFirstLateRecordToItsResponse(t *testing.T) {
	begun := time.Unix(1_700_000_000, 0)
	at := func(ms int) time.Time { return begun.Add(time.Duration(ms) * time.Millisecond) }
	s := stalls{late: 200 * time.Millisecond, partitions: make([]unanswered, 2)}
	var told []string
	look := func(ms int, end bool) {
		s.update(at(ms), end, func(p int, since time.Time, length time.Duration) {
			told = append(told, fmt.Sprint(p, " ", since.Sub(begun), " ", length))
		})
	}
	s.sent(0, 0, at(0))
	s.answered(0, 0, at(10))
	s.sent(0, 1, at(100))
	s.sent(1, 0, at(110))
	s.sent(0, 2, at(200))
	look(300, false)
	s.answered(1, 0, at(305))
	look(350, false)
	look(900, false)
	s.answered(0, 2, at(1990)) // out of order, as without idempotence
	s.answered(0, 1, at(2100))
	look(2150, false)
	s.sent(1, 1, at(2200))
	s.forgive(100 * time.Millisecond) // the writer itself was paused
	look(2500, false)
	look(2600, false)
	look(3000, true)
	want := []string{"0 100ms 0s", "0 100ms 2s", "1 2.3s 0s", "1 2.3s 700ms"}
	if !slices.Equal(told, want) {
		t.Errorf("reported %q, want %q", told, want)
	}
}

// For 10 s, a broker answers each record after 600 ms. The records of its last seconds wait until 15 s, and later ones do not wait.
func TestASlowBrokerIsOneShortStallAndHidesNoLongerOne(t *testing.T) {
	begun := time.Unix(1_700_000_000, 0)
	at := func(pulse int) time.Time { return begun.Add(time.Duration(pulse) * Pulse) }
	answerAt := func(sent int) int {
		switch {
		case sent < 100:
			return sent + 6
		case sent < 150:
			return 150
		case sent == 160:
			return 165
		}
		return sent
	}

	s := stalls{late: 200 * time.Millisecond, partitions: make([]unanswered, 1)}
	var told []string
	for now := range 170 {
		s.sent(0, int64(now), at(now))
		for sent := range now + 1 {
			if answerAt(sent) == now {
				s.answered(0, int64(sent), at(now))
			}
		}
		s.update(at(now), false, func(_ int, since time.Time, length time.Duration) {
			told = append(told, fmt.Sprint("at ", at(now).Sub(begun), ": ", since.Sub(begun), " ", length))
		})
	}

	want := []string{
		"at 300ms: 0s 0s", "at 600ms: 0s 600ms", "at 10.9s: 10s 0s", "at 15s: 10s 5s", "at 16.3s: 16s 0s", "at 16.5s: 16s 500ms",
	}
	if !slices.Equal(told, want) {
		t.Errorf("reported %q, want %q", told, want)
	}
}

func TestNoStallBeginsWhenTheWriterEnds(t *testing.T) {
	sentAt := time.Unix(1000, 0)
	s := stalls{late: time.Second, partitions: make([]unanswered, 1)}
	s.sent(0, 1, sentAt)
	s.update(sentAt.Add(time.Minute), true, func(_ int, since time.Time, length time.Duration) {
		t.Errorf("got a stall of %v since %v, which nothing would end", length, since)
	})
}
