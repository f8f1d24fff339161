package human

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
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

// Age formats a duration: 8s, 4m12s, 3h05m, 2d04h.
func Age(d time.Duration) string {
	s := int(max(d, 0).Seconds())
	switch {
	case s < 60:
		return fmt.Sprintf("%ds", s)
	case s < 3600:
		return fmt.Sprintf("%dm%02ds", s/60, s%60)
	case s < 86400:
		return fmt.Sprintf("%dh%02dm", s/3600, s/60%60)
	}
	return fmt.Sprintf("%dd%02dh", s/86400, s/3600%24)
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

// SteadyAge is [Age] without seconds after the first minute: 4m. A screen with such ages rarely needs to be drawn again.
func SteadyAge(d time.Duration) string {
	if d >= time.Minute && d < time.Hour {
		return fmt.Sprintf("%dm", d/time.Minute)
	}
	return Age(d)
}

// Old formats the age of a value: "12 s old".
func Old(d time.Duration) string { return wholeAge(d) + " old" }

// Ago formats the time since something happened, with the precision of [Old]: 3 s ago.
func Ago(d time.Duration) string { return wholeAge(d) + " ago" }

func wholeAge(d time.Duration) string {
	if d < time.Minute {
		return fmt.Sprintf("%d s", int(d.Seconds()))
	}
	return Age(d)
}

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

// Seconds formats a duration like a stopwatch: 31 ms, 2.0 s, 1m5s.
func Seconds(d time.Duration) string {
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < time.Minute:
		return fmt.Sprintf("%.1f s", d.Truncate(time.Millisecond).Seconds()) // a duration that was stored in milliseconds looks the same
	}
	return d.Round(time.Second).String()
}
