package observe

import (
	"math"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

const usualReading = 500 * time.Millisecond

// ratesOf returns the rate after each reading of an idle partition. written returns the records up to a time.
func ratesOf(written func(at time.Duration) int64, every, length time.Duration) (rates []float64) {
	var c cadence
	rate := 0.0
	for at := every; at <= length; at += every {
		rate = c.next(rate, written(at)-written(at-every), every, usualReading)
		rates = append(rates, rate)
	}
	return rates
}

func TestASteadyProducerHasASteadyRate(t *testing.T) {
	for name, c := range map[string]struct {
		records         int64
		period, reading time.Duration
	}{
		"a record a second, read quickly":  {1, time.Second, 300 * time.Millisecond},
		"a record a second, read in step":  {1, time.Second, 1050 * time.Millisecond},
		"a record a second, read earlier":  {1, time.Second, 950 * time.Millisecond},
		"three records in two seconds":     {1, 667 * time.Millisecond, time.Second},
		"a record every four seconds":      {1, 4 * time.Second, time.Second},
		"a burst every five seconds":       {1000, 5 * time.Second, time.Second},
		"a burst every nine seconds":       {1000, 9 * time.Second, time.Second},
		"a fast producer at a quiet pace":  {1, time.Millisecond, 30 * time.Second},
		"a fast producer, read very often": {1, time.Millisecond, 200 * time.Millisecond},
	} {
		written := func(at time.Duration) int64 { return c.records * int64(at/c.period) }
		rates := ratesOf(written, c.reading, 4*time.Minute)
		rates = rates[len(rates)/2:]

		want := float64(c.records) / c.period.Seconds()
		if least, most := slices.Min(rates), slices.Max(rates); least < want*0.8 || most > want*1.2 {
			t.Errorf("%s: from %.2f to %.2f, want about %.2f", name, least, most, want)
		}
	}
}

// The rate of a topic is a sum, and with many partitions each of them gets only a record now and then.
func TestRareRecordsCountOnce(t *testing.T) {
	const length = time.Hour
	for _, period := range []time.Duration{7 * time.Second, 12 * time.Second, 5 * time.Minute} {
		written := func(at time.Duration) int64 { return int64((at + period/2) / period) }
		counted := 0.0
		for _, rate := range ratesOf(written, time.Second, length) {
			counted += rate
		}
		if share := counted / float64(written(length)); share < 0.9 || share > 1.1 {
			t.Errorf("a record every %v counts %.2f times", period, share)
		}
	}
}

func TestARateEndsSoonAfterItsProducer(t *testing.T) {
	const lastWrite = time.Minute
	for name, c := range map[string]struct {
		written         func(at time.Duration) int64
		reading, within time.Duration
	}{
		"one large burst": {func(at time.Duration) int64 { return 1e6 * int64(at/lastWrite) }, time.Second, 4 * time.Second},
		"two bursts": {
			func(at time.Duration) int64 { return 1e6 * int64(at/lastWrite+at/(lastWrite-9*time.Second)) }, time.Second, 4 * time.Second,
		},
		"a fast producer":   {func(at time.Duration) int64 { return at.Microseconds() }, time.Second, 4 * time.Second},
		"at the quiet pace": {func(at time.Duration) int64 { return at.Microseconds() }, 30 * time.Second, 30 * time.Second},
		"regular bursts":    {func(at time.Duration) int64 { return 1000 * int64(at/(5*time.Second)) }, time.Second, 8 * time.Second},
	} {
		written := func(at time.Duration) int64 { return c.written(min(at, lastWrite)) }
		rates := ratesOf(written, c.reading, lastWrite+c.within)
		if atLastWrite := rates[lastWrite/c.reading-1]; atLastWrite <= 0 || rates[len(rates)-1] != 0 {
			t.Errorf("%s: %.1f at the last write, and %.1f after %v", name, atLastWrite, rates[len(rates)-1], c.within)
		}
	}
}

func TestARateReturnsWithTheBacklogOfAnOutage(t *testing.T) {
	written := func(at time.Duration) int64 {
		if at < time.Minute+4*time.Second {
			at = min(at, time.Minute)
		}
		return int64(at / (500 * time.Millisecond))
	}
	rates := ratesOf(written, time.Second, time.Minute+4*time.Second)
	if last := rates[len(rates)-1]; last != 2 {
		t.Errorf("got %.2f, want 2", last)
	}
}

func TestABlockedPartitionStaysBusyForSomeReadings(t *testing.T) {
	written := func(at time.Duration) int64 { return min(at, time.Minute).Milliseconds() / 100 }
	rates := ratesOf(written, time.Second, time.Minute+3*time.Second)
	if last := rates[len(rates)-1]; last < minBusyRate || last > 1 {
		t.Errorf("3 s after 10 records a second: %.2f", last)
	}
}

func TestAnExtraRefreshDoesNotDistortARate(t *testing.T) {
	for _, c := range []struct {
		before      float64
		records     int64
		elapsed     time.Duration
		least, most float64
	}{
		{-1, 0, 10 * time.Millisecond, -1, -1},
		{-1, 0, time.Second, 0, 0},
		{-1, 5, time.Second, 5, 5},
		{5, 0, 10 * time.Millisecond, 4.9, 5},
		{5, 1, 10 * time.Millisecond, 5, 6.2},
		{5, 0, time.Second, 1.9, 2.1},
	} {
		if got := new(cadence).next(c.before, c.records, c.elapsed, usualReading); got < c.least || got > c.most {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestTheQuickReadingsOfAFaultGiveAFirstRate(t *testing.T) {
	for _, perReading := range []int64{0, 11} {
		w := &world{cadences: map[string][]cadence{}, shortestPause: usualReading}
		p := admin.Partition{PerSecond: -1}
		for range 2 {
			end := p.End + perReading
			p.PerSecond = w.nextRate("orders", &p, end, quickEndsEvery)
			p.End = end
		}
		if want := float64(perReading) / quickEndsEvery.Seconds(); math.Abs(p.PerSecond-want) > 0.01 {
			t.Errorf("%d records in each reading: got %.2f, want %.2f", perReading, p.PerSecond, want)
		}
	}
}

func TestABurstLeavesTheRateOfASteadyWriterAfterTwoReadings(t *testing.T) {
	written := func(at time.Duration) int64 { return 3*int64(at/time.Second) + 2000*int64(at/time.Minute) }
	rates := ratesOf(written, time.Second, time.Minute+2*time.Second)
	if n := len(rates); rates[n-3] < 1000 || rates[n-1] > 6 {
		t.Errorf("from the burst on: %.1f", rates[n-3:])
	}
}
