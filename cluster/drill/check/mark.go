package check

import (
	"bytes"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"kdrill/internal/lazy"
)

// A mark has nine digits: three for the run, and six for the record. Digits fit into texts, UUIDs and 32-bit numbers, and survive a change of case.
const (
	markDigits = 9
	mostMarks  = 1_000_000
)

// marker makes and finds the marks of a run. Its value is their first three digits.
type marker int

func newMarker() marker { return marker(100 + rand.IntN(900)) }

func (m marker) next() marker { return 100 + (m-99)%900 }

// unusedMarker avoids the marks of earlier runs in a text.
func unusedMarker(text []byte) marker {
	m := newMarker()
	for tries := 0; tries < 100 && len(slices.Collect(m.find(text))) > 0; tries++ {
		m = newMarker()
	}
	return m
}

func (m marker) mark(serial int) string { return fmt.Sprintf("%03d%06d", int(m), serial) }

// find returns the serial numbers of all marks in a text. It skips parts of longer numbers, and fractions such as the nanoseconds of a time.
func (m marker) find(text []byte) iter.Seq[int] {
	prefix := []byte(strconv.Itoa(int(m)))
	digit := func(i int) bool { return i >= 0 && i < len(text) && text[i] >= '0' && text[i] <= '9' }
	return func(yield func(int) bool) {
		for end := 0; ; {
			i := bytes.Index(text[end:], prefix)
			if i < 0 {
				return
			}
			start := end + i
			for end = start; digit(end); {
				end++
			}
			if end-start != markDigits || digit(start-1) || digit(start-2) && text[start-1] == '.' {
				continue
			}
			if serial, _ := strconv.Atoi(string(text[start+len(prefix) : end])); !yield(serial) {
				return
			}
		}
	}
}

// trialMarker makes the mark with which kdrill tests that it would find its marks again.
const trialMarker marker = 987

func hasTrialMark(text []byte) bool {
	return slices.Contains(slices.Collect(trialMarker.find(text)), 0)
}

var digitRun = lazy.Regexp(`[0-9]{10,}`)

// marksInBinary returns the possible marks in numbers that are a little too long. In Avro and Protobuf, the bytes beside a text may
// happen to be digits.
func marksInBinary(data []byte) (text []byte) {
	const mostNeighbours = 3
	for _, run := range digitRun().FindAll(data, -1) {
		for ; len(run) >= markDigits && len(run) <= markDigits+mostNeighbours; run = run[1:] {
			text = fmt.Appendf(text, "%s ", run[:markDigits])
		}
	}
	return text
}

var (
	fixedLength = lazy.Regexp(`^[0-9A-Za-z-]{6,}[0-9A-Za-z]{10}$`) // a UUID, a ULID or a hash
	lastNumber  = lazy.Regexp(`^(.*?)([0-9]+)([^0-9]*)$`)
)

// shaped returns a text that has the shape of the original, and contains a mark.
func shaped(original, mark string) string {
	switch parts := lastNumber().FindStringSubmatch(original); {
	case strings.Contains(original, `\`): // digits may belong to an escape
		return original + "-" + mark
	case fixedLength().MatchString(original) && strings.ContainsAny(original, "abcdefABCDEF"):
		letter := "a"
		if original == strings.ToUpper(original) {
			letter = "A"
		}
		return original[:len(original)-markDigits-1] + letter + mark
	case parts != nil:
		return parts[1] + mark + parts[3]
	case strings.Contains(original, "@"):
		return strings.Replace(original, "@", mark+"@", 1)
	}
	return original + mark
}

// varied returns a key that has the shape of the original. It differs for each lane, and is the original for the first one.
func varied(original string, lane int) string {
	parts := lastNumber().FindStringSubmatch(original)
	switch {
	case lane == 0:
		return original
	case parts == nil || strings.Contains(original, `\`):
		return original + strconv.Itoa(lane)
	}
	kept := parts[2][:max(0, len(parts[2])-markDigits)]
	n, _ := strconv.Atoi(parts[2][len(kept):])
	width := len(parts[2]) - len(kept)
	digits := fmt.Sprintf("%0*d", width, n+lane)
	if fixedLength().MatchString(original) {
		digits = digits[len(digits)-width:]
	}
	return parts[1] + kept + digits + parts[3]
}
