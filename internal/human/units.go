package human

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"kdrill/internal/lazy"
)

// Bytes formats a size with two or three digits: 999 B, 1.5 kB, 20 MB. A kB is 1000 bytes; negative means unknown.
func Bytes(n int64) string {
	switch {
	case n < 0:
		return Unknown
	case n < 1000:
		return strconv.FormatInt(n, 10) + " B"
	}
	return scaled(float64(n)/1000, " kB", " MB", " GB", " TB", " PB")
}

// Memory formats the memory of a process as briefly as possible: 38M. It returns "" for 0.
func Memory(n int64) string {
	if n <= 0 {
		return ""
	}
	return strings.ReplaceAll(strings.TrimSuffix(Bytes(n), "B"), " ", "")
}

// Rate formats records per second; negative means unknown.
func Rate(perSecond float64) string {
	switch {
	case perSecond < 0:
		return Unknown
	case perSecond == 0:
		return "0/s"
	case perSecond < 10:
		return strconv.FormatFloat(perSecond, 'f', 1, 64) + "/s"
	case perSecond < 1000:
		return strconv.Itoa(int(perSecond+0.5)) + "/s"
	}
	return scaled(perSecond/1000, "k", "M", "G") + "/s"
}

func scaled(x float64, units ...string) string {
	for x >= 999.5 && len(units) > 1 {
		x, units = x/1000, units[1:]
	}
	if x < 9.95 {
		return strconv.FormatFloat(x, 'f', 1, 64) + units[0]
	}
	return strconv.Itoa(int(x+0.5)) + units[0]
}

// Age formats a duration with at most two units, and rounds down: 8 s, 2 min, 4 min 12 s, 3 h 5 min, 2 d 4 h.
func Age(d time.Duration) string {
	s := int(max(d, 0).Seconds())
	switch {
	case s < 60:
		return fmt.Sprintf("%d s", s)
	case s < 3600:
		return twoUnits(s/60, "min", s%60, "s")
	case s < 86400:
		return twoUnits(s/3600, "h", s/60%60, "min")
	}
	return twoUnits(s/86400, "d", s/3600%24, "h")
}

func twoUnits(n int, unit string, rest int, smallUnit string) string {
	if rest == 0 {
		return fmt.Sprintf("%d %s", n, unit)
	}
	return fmt.Sprintf("%d %s %d %s", n, unit, rest, smallUnit)
}

// Period is [Age], but in whole days or years if it is long: 6 days. It rounds down.
func Period(d time.Duration) string {
	const day, year = 24 * time.Hour, 365 * 24 * time.Hour
	switch {
	case d >= 2*year:
		return Plural(int(d/year), "year")
	case d >= 2*day:
		return Plural(int(d/day), "day")
	}
	return Age(d)
}

// SteadyAge is [Age] without seconds after the first minute: 4 min. A screen with such ages rarely needs to be drawn again.
func SteadyAge(d time.Duration) string {
	if d >= time.Minute {
		d = d.Truncate(time.Minute)
	}
	return Age(d)
}

// RoughAge is [Age] with only its first unit, for a narrow column: 4 min, 3 h, 2 d.
func RoughAge(d time.Duration) string { return strings.Join(strings.Fields(Age(d))[:2], " ") }

// Old formats the age of a value: "12 s old".
func Old(d time.Duration) string { return Age(d) + " old" }

// Ago formats the time since something happened: 3 s ago.
func Ago(d time.Duration) string { return Age(d) + " ago" }

// Since formats the time since a fault: +2.021.
func Since(d time.Duration) string { return fmt.Sprintf("+%.3f", d.Seconds()) }

// ParseBytes parses a size in the format of [Bytes]: 500, 64kB, 1.5 MB.
func ParseBytes(text string) (int64, error) {
	digits, factor := strings.TrimSpace(strings.ToUpper(text)), 1.0
	digits = strings.TrimSuffix(digits, "B")
	for i, unit := range []string{"K", "M", "G", "T"} {
		if number, ok := strings.CutSuffix(digits, unit); ok {
			digits, factor = number, math.Pow(1000, float64(i+1))
		}
	}
	n, err := strconv.ParseFloat(strings.TrimSpace(digits), 64)
	if err != nil || !(n >= 0 && n*factor < 1<<53) {
		return 0, fmt.Errorf("%q is not a size: write 500kB or 1MB", text)
	}
	return int64(n * factor), nil
}

// Seconds formats a duration like a stopwatch: 31 ms, 2.0 s, 1 min 5 s.
func Seconds(d time.Duration) string {
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < time.Minute:
		return Tenths(d.Truncate(time.Millisecond)) // a duration that was stored in milliseconds looks the same
	}
	return Age(d.Round(time.Second))
}

// Tenths formats a duration in seconds with one decimal, for figures that stand below each other or count down: 0.3 s, 75.0 s.
func Tenths(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// ExactSeconds formats a duration that was chosen and not measured, such as a timeout, without needless digits: 2 s, 4.5 s, 300 s.
func ExactSeconds(d time.Duration) string {
	return strconv.FormatFloat(float64(d.Milliseconds())/1000, 'f', -1, 64) + " s"
}

// Percent formats a percentage with all its digits: 71 %, 12.5 %.
func Percent[N int | int64 | float64](n N) string {
	return strconv.FormatFloat(float64(n), 'f', -1, 64) + " %"
}

var (
	// spacedUnits matches the results of [Age], [Seconds] and [Percent].
	spacedUnits = lazy.Regexp(`\d (%|(ms|s|min|h|d)( \d+ (s|min|h))?\b)`)
	joinedUnits = strings.NewReplacer(" ", "", "min", "m")
)

// Compact writes each duration and percentage of a text as one word, for a command line or a table that scripts split: 4m12s, 71%.
func Compact(text string) string {
	return spacedUnits().ReplaceAllStringFunc(text, joinedUnits.Replace)
}
