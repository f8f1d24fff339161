// Package abbrev shortens a name by whole words, in at most two places.
//
// A form has up to three runs of words: the head, a middle, and the tail.
//
//	com.example.prod.eu-west-1.payments.card-authorization.events.v2
//	                …eu-west-1.payments.card-authorization…v2
//
// Words end at separators, and at a change of case. Of all forms that fit, the best one could stand for the fewest rivals, which are the
// other names in view, and then for the fewest twins, which differ in one word. Among those, it keeps the words that say the most, has
// its gaps at the ends of parts, and differs from the rest of its family if that costs little.
// Only a word that is wider than the room is divided.
//
// The package holds pure functions.
package abbrev

import (
	"math"
	"math/bits"
	"slices"
	"strings"

	"github.com/clipperhouse/displaywidth"
)

// Mark stands for the words that are left out.
const Mark = "…"

// Shorten returns a name in at most width cells. family is a sorted list of names of its kind, which shows what is usual in them.
func Shorten(name string, family, rivals []string, width int) string {
	const marks = 2
	if displaywidth.String(name) <= width {
		return name
	}
	if width <= 0 {
		return ""
	}
	if width <= marks+1 {
		return displaywidth.TruncateString(name, width, Mark)
	}

	s := search{name: name, words: split(name, width-marks), width: width}
	weigh(name, s.words, family)
	form := s.best()
	isAlike := func(other string) bool { return other != name && CouldMean(form, other) }
	alike := slices.IndexFunc(family, isAlike)
	if alike < 0 && !slices.ContainsFunc(rivals, isAlike) {
		return form
	}

	// Twins get their bits first, because a high list has more rows in view than there are bits.
	s.twins = s.compareWith(twinsOf(name, family))
	s.inView = s.compareWith(rivals)
	s.compareWith(neighbours(name, family))
	if alike >= 0 {
		s.compareWith(family[alike : alike+1])
	}
	return s.best()
}

// neighbours returns the names that are sorted next to one.
func neighbours(name string, family []string) []string {
	const onEachSide = 12
	at, _ := slices.BinarySearch(family, name)
	return family[max(at-onEachSide, 0):min(at+onEachSide+1, len(family))]
}

// CouldMean reports whether a short form fits a name.
func CouldMean(form, name string) bool {
	head, rest, hasGap := strings.Cut(form, Mark)
	name, hasHead := strings.CutPrefix(name, head)
	if !hasGap || !hasHead {
		return hasHead && name == ""
	}

	middle, tail, hasMiddle := strings.Cut(rest, Mark)
	if !hasMiddle {
		middle, tail = "", middle
	}
	name, hasTail := strings.CutSuffix(name, tail)
	return hasTail && name != "" && (!hasMiddle || hasInside(name, middle))
}

func hasInside(name, text string) bool {
	return len(name) > 2 && strings.Contains(name[1:len(name)-1], text)
}

// run is a range of words that stay.
type run struct {
	first, end int
	width      int
	value      float64 // of its words, less the cost of the gaps beside it
	rivals     uint64  // a bit for each rival that has these words at such a place
}

// search finds the best form.
type search struct {
	name   string
	words  []word
	width  int
	rivals []string
	inView uint64 // the bits of the rivals that are on the screen
	twins  uint64
}

// compareWith takes as many rivals as a set of bits has room for, and returns their bits.
func (s *search) compareWith(rivals []string) (set uint64) {
	const maxRivals = 64
	for _, rival := range rivals {
		if rival != s.name && len(s.rivals) < maxRivals && !slices.Contains(s.rivals, rival) {
			s.rivals = append(s.rivals, rival)
		}
		if i := slices.Index(s.rivals, rival); i >= 0 {
			set |= 1 << i
		}
	}
	return set
}

// choice is a form with its rank.
type choice struct {
	head, middle, tail run
	value              float64
}

func (s *search) best() string {
	const gapCost, pieceCost, twinCost, rivalCost = 0.05, 0.12, 10, 100
	const relativeCost = 0.7 // each time that their number doubles
	heads, middles, tails := s.runs()
	best := choice{value: math.Inf(-1)}
	try := func(head, middle, tail run, gaps int) {
		kept := head.width + middle.width + tail.width
		pieces := min(head.width, 1) + min(middle.width, 1) + min(tail.width, 1)
		alike := head.rivals & middle.rivals & tail.rivals
		value := head.value + middle.value + tail.value - gapCost*float64(gaps) - pieceCost*float64(pieces) -
			rivalCost*float64(bits.OnesCount64(alike&s.inView)) - twinCost*float64(bits.OnesCount64(alike&s.twins)) -
			relativeCost*float64(bits.Len(uint(bits.OnesCount64(alike))))
		if kept > 0 && kept+gaps <= s.width && value > best.value {
			best = choice{head, middle, tail, value}
		}
	}

	for _, head := range heads {
		for _, tail := range tails {
			if head.end >= tail.first || head.width+tail.width >= s.width {
				break
			}
			try(head, s.run(0, 0), tail, 1)
			for _, middle := range middles {
				if head.end < middle.first && middle.end < tail.first {
					try(head, middle, tail, 2)
				}
			}
		}
	}

	form := s.text(best.head) + Mark
	if best.middle.width > 0 {
		form += s.text(best.middle) + Mark
	}
	return form + s.text(best.tail)
}

// runs returns those that fit. Heads and tails begin with the empty one, and grow.
func (s *search) runs() (heads, middles, tails []run) {
	count := len(s.words)
	for kept := range count {
		heads = append(heads, s.run(0, kept))
		tails = append(tails, s.run(count-kept, count))
	}
	for first := 1; first < count; first++ {
		for end := first + 1; end < count && s.words[end-1].to-s.words[first].from < s.width; end++ {
			middles = append(middles, s.run(first, end))
		}
	}
	return heads, middles, tails
}

func (s *search) run(first, end int) run {
	r := run{first: first, end: end, rivals: 1<<len(s.rivals) - 1}
	if first == end {
		return r
	}

	r.width = s.words[end-1].to - s.words[first].from
	for _, w := range s.words[first:end] {
		r.value += w.value
	}
	isHead, isTail := first == 0, end == len(s.words)
	if !isHead {
		r.value -= s.words[first].joint
	}
	if !isTail {
		r.value -= s.words[end].joint / 2 // the first words of a part name it better than the last ones
	}

	text := s.text(r)
	for i, rival := range s.rivals {
		hasText := hasInside(rival, text)
		if isHead {
			hasText = strings.HasPrefix(rival, text)
		} else if isTail {
			hasText = strings.HasSuffix(rival, text)
		}
		if !hasText {
			r.rivals &^= 1 << i
		}
	}
	return r
}

func (s *search) text(r run) string {
	if r.first == r.end {
		return ""
	}
	return s.name[s.words[r.first].start:s.words[r.end-1].end]
}
