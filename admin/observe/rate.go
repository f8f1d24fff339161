package observe

import (
	"time"

	"kdrill/admin"
)

// The rate of a partition is a moving average of its end's growth. An average over single readings would jump with a producer that
// writes less often than the observer reads, or in bursts. So the records of a reading count for the whole time since the previous
// ones, and a reading without records changes nothing until they are overdue. Then the rate falls. It is 0 after twice the usual pause,
// however high it was, because an average alone needs longer after a larger burst.

const (
	maxPause   = 10 * time.Second // after a longer one, the writes begin again
	minSilence = 4 * time.Second  // until a rate is 0; a standstill needs some readings as a busy partition
	minRate    = 0.05

	rateWeight   = 0.6  // of a reading in the average
	jitterWeight = 0.25 // of one that differs by at most one record, which may only have come a moment earlier or later
)

// cadence has the times in which the readings of a partition have found no new records.
type cadence struct {
	silence   time.Duration // since the latest records
	lastPause time.Duration // before them
	pause     time.Duration // the shorter of the last two, because a single one is no habit
	spacing   time.Duration // between two records, at the rate that the latest ones had
	latest    float64       // rate of the reading that has found them

	unrated        time.Duration // of the readings that were too close for a first rate
	unratedRecords int64
}

// isBetweenBursts reports whether the next records are not due yet.
func (c *cadence) isBetweenBursts() bool { return c.silence < c.pause }

// expected returns the usual silence.
func (c *cadence) expected() time.Duration { return min(max(c.pause, c.spacing), maxPause) }

// next returns the rate after a reading, or -1 while it is unknown. Readings that are closer than usual count less, because a few
// milliseconds between two records show a peak, or nothing.
func (c *cadence) next(before float64, records int64, elapsed, usual time.Duration) float64 {
	if elapsed <= 0 {
		return before
	}
	if before < 0 { // during a fault, all readings are close
		elapsed += c.unrated
		records += c.unratedRecords
		if isTooEarly(elapsed, usual) {
			c.unrated, c.unratedRecords = elapsed, records
			return before
		}
	}
	c.unrated, c.unratedRecords = 0, 0
	if records <= 0 {
		return c.afterSilence(before, elapsed, usual)
	}

	pause := c.silence
	if pause > maxPause && before <= 0 {
		pause = 0
	}
	span := pause + elapsed
	measured := float64(records) / span.Seconds()
	rate := measured
	if wasOverdue := pause > 0 && pause > c.expected()*3/2; before >= 0 && !wasOverdue { // otherwise the average has fallen too far
		weight := rateWeight
		if missing := (rate - before) * span.Seconds(); before > 0 && -1 <= missing && missing <= 1 {
			weight = jitterWeight
		}
		rate = before + weight*shareOf(span, usual)*(rate-before)
	}
	if c.latest > 0 { // beside a steady writer, no silence ends a burst
		rate = min(rate, 2*max(measured, c.latest))
	}

	rate = max(rate, minRate)
	spacing := time.Duration(float64(time.Second) / rate)
	if before == 0 && pause == 0 { // a lone record would count twice if its rate waited for the next one
		spacing = 0
	}
	*c = cadence{lastPause: pause, pause: min(pause, c.lastPause), spacing: spacing, latest: measured}
	return rate
}

func (c *cadence) afterSilence(before float64, elapsed, usual time.Duration) float64 {
	c.silence += elapsed
	expected := c.expected()
	fallen := before * (1 - rateWeight*shareOf(elapsed, usual))
	switch {
	case before <= 0:
		return 0
	case c.silence <= expected*3/2:
		return before
	case c.silence >= max(2*expected, minSilence), fallen < minRate:
		return 0
	}
	return fallen
}

func isTooEarly(elapsed, usual time.Duration) bool { return elapsed < usual/2 }

func shareOf(elapsed, usual time.Duration) float64 { return min(elapsed.Seconds()/usual.Seconds(), 1) }

// cadenceOf returns the cadence of a partition. Only topics that need one keep theirs, because most of thousands are idle.
func (w *world) cadenceOf(at admin.TopicPartition, isNeeded bool) *cadence {
	all := w.cadences[at.Topic]
	if missing := int(at.Partition) + 1 - len(all); missing > 0 {
		if !isNeeded {
			return &cadence{}
		}
		all = append(all, make([]cadence, missing)...)
		w.cadences[at.Topic] = all
	}
	return &all[at.Partition]
}

// nextRate returns the rate of a partition after a reading of its end.
func (w *world) nextRate(topic string, p *admin.Partition, end int64, elapsed time.Duration) float64 {
	if p.End < 0 || end < 0 {
		return p.PerSecond
	}
	isNeeded := end > p.End || p.PerSecond < 0 && isTooEarly(elapsed, w.shortestPause)
	c := w.cadenceOf(admin.TopicPartition{Topic: topic, Partition: p.ID}, isNeeded)
	return c.next(p.PerSecond, end-p.End, elapsed, w.shortestPause)
}
