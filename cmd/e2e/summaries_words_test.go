package e2e

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/internal/human"
)

const (
	lengthPattern = `(\d+ min(?: \d+ s)?|[\d.]+ m?s)`
	// placePattern has the number of some partitions. It is empty for one partition with its name.
	placePattern = `(?:(?:all |at least )?(\d+|both)(?: of \d+)? (?:other )?partitions?|[\w.-]+/\d+)`
)

var (
	// endedOutage does not match an outage that lasts, whose length is followed by "so far".
	endedOutage = regexp.MustCompile(`[Ww]rites stopped for (about |up to |at most |at least |` + lengthPattern + ` to )?` +
		lengthPattern + ` on ` + placePattern)
	// openOutage has the live counter, unless that is only a limit or a range.
	openOutage = regexp.MustCompile(`[Ww]rites stopped for (?:up to )?` + lengthPattern + ` so far`)
	// silence has the lower limit of a time without records, or its approximate length.
	silence = regexp.MustCompile(`got no records for (about |up to |at least )?` + lengthPattern)
	// unsureParts match partitions that may have accepted writes or not.
	unsureParts = []*regexp.Regexp{
		regexp.MustCompile(placePattern + ` had only a cut-off leader`), regexp.MustCompile(`he state of ` + placePattern + ` was unknown`),
	}
)

// lengthKind says what the length of a stated outage means.
type lengthKind int

const (
	exactLength   lengthKind = iota // "1.9 s"
	aboutLength                     // "about 40 s"
	longestLength                   // "up to 3.0 s"
	lowerLimit                      // "at least 12 s"
	withinRange                     // "2.0 s to 40 s", or "at most 1.2 s"
)

// statedOutage is an outage that has ended, as a headline or a remark states it.
type statedOutage struct {
	text       string
	kind       lengthKind
	length     time.Duration
	shortest   time.Duration // of a range
	partitions int
}

func outagesIn(text string) (all []statedOutage) {
	for _, m := range endedOutage.FindAllStringSubmatch(text, -1) {
		o := statedOutage{text: m[0], shortest: parseLength(m[2]), length: parseLength(m[3]), partitions: countIn(m[4])}
		switch m[1] {
		case "":
		case "about ":
			o.kind = aboutLength
		case "up to ":
			o.kind = longestLength
		case "at least ":
			o.kind = lowerLimit
		default:
			o.kind = withinRange
		}
		all = append(all, o)
	}
	return all
}

// limits returns the range in which the words place the longest wait. A single figure may stand for a narrow range.
func (o statedOutage) limits() (least, most time.Duration) {
	const negligible = 600 * time.Millisecond
	switch o.kind {
	case lowerLimit:
		return o.length, time.Hour
	case withinRange:
		return o.shortest, o.length
	case aboutLength:
		return (o.length - negligible) / 2, (3*o.length + negligible) / 2
	}
	return o.length, o.length
}

// parseLength returns 0 for an empty text.
func parseLength(text string) time.Duration {
	d, _ := human.ParseDuration(text)
	return d
}

// countIn returns the number of partitions, given the first group of [placePattern].
func countIn(text string) int {
	switch text {
	case "":
		return 1
	case "both":
		return 2
	}
	return number(text)
}

func countUnsure(text string) (partitions int) {
	for _, pattern := range unsureParts {
		for _, m := range pattern.FindAllStringSubmatch(text, -1) {
			partitions += countIn(m[1])
		}
	}
	return partitions
}

// hasOutagesOf reports whether some answers have the figures of each outage in a text. A narrow place may leave out the total.
func hasOutagesOf(answers, text string) bool {
	stated := outagesIn(answers)
	return !slices.ContainsFunc(outagesIn(text), func(shown statedOutage) bool {
		return !slices.ContainsFunc(stated, func(o statedOutage) bool {
			o.text = shown.text
			return o == shown
		})
	})
}

// inOneLine undoes the wrapping of a text.
func inOneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// An outage that the patterns miss would escape the comparison with the client.
func TestEachFormOfAnOutageIsCompared(t *testing.T) {
	t.Parallel()
	const s = time.Second
	for text, want := range map[string]statedOutage{
		"writes stopped for 2.0 s on all 6 partitions":              {length: 2 * s, partitions: 6},
		"writes stopped for about 40 s on 12 of 18 partitions":      {kind: aboutLength, length: 40 * s, partitions: 12},
		"writes stopped for up to 1 min 3 s on both partitions":     {kind: longestLength, length: 63 * s, partitions: 2},
		"writes stopped for at least 12 s on at least 3 partitions": {kind: lowerLimit, length: 12 * s, partitions: 3},
		"writes stopped for 2.0 s to 40 s on shop.orders/10":        {kind: withinRange, shortest: 2 * s, length: 40 * s, partitions: 1},
		"Writes stopped for at most 500 ms on 4 other partitions":   {kind: withinRange, length: s / 2, partitions: 4},
	} {
		want.text = text
		if got := outagesIn("broker-1 killed: " + text + "."); !slices.Equal(got, []statedOutage{want}) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
	const unsure = "pair/0 had only a cut-off leader for 3.0 s. The state of 4 other partitions was unknown."
	if got := countUnsure(unsure); got != 5 {
		t.Errorf("%d partitions are unsure in %q", got, unsure)
	}
}
