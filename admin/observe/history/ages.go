package history

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient/listoffsets"
)

// AgeClass is the rough age of a record. A search by time finds it for all groups of a partition, without fetching records.
type AgeClass int

const (
	AgeUnknown AgeClass = iota
	SecondsOld
	MinutesOld
	HoursOld
	DaysOld
)

// FirstRecords has the first record of each partition after a time.
type FirstRecords map[admin.TopicPartition]listoffsets.Result

// ApplyAgeClass marks the probes of a class, and returns the searches for older records.
func (h *Backlog) ApplyAgeClass(searches []Search, class AgeClass, firsts FirstRecords, now time.Time) (older []Search) {
	for _, s := range searches {
		first, isAnswered := firsts[s.TopicPartition]
		known := h.Probes[s.Position]
		switch {
		case !isAnswered, first.Time().Sub(now) > MaxClockAhead: // a record from the future says nothing about those after it
		case first.Offset < 0 || s.From < first.Offset:
			known.age = class + 1
			older = append(older, s)
		case first.Timestamp > 0:
			known.age = class
			if class == SecondsOld { // close enough for the delay of a group that keeps up
				h.samples[sampled{s.Group, s.TopicPartition}] = sample{offset: first.Offset, dated: first.Time(), at: now}
			}
		}
	}
	return older
}

// Unclassified filters searches in place, and returns those that need an age class.
func (h *Backlog) Unclassified(searches []Search) []Search {
	return slices.DeleteFunc(searches, func(s Search) bool {
		known := h.Probes[s.Position]
		return s.IsRemote || known.State == admin.NextFound || known.age != AgeUnknown
	})
}
