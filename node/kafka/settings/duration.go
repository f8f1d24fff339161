package settings

import (
	"errors"
	"strconv"
	"time"

	"kdrill/internal/lazy"
)

// ByDuration begins a value of share.auto.offset.reset with a duration.
const ByDuration = "by_duration:"

var iso8601 = lazy.Regexp(`(?i)^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$`)

// ParseDuration parses a duration in Java's form of ISO 8601, such as PT1H30M or P7D.
func ParseDuration(s string) (time.Duration, error) {
	parts := iso8601().FindStringSubmatch(s)
	if parts == nil || len(s) < 3 {
		return 0, errors.New("not a duration such as PT1H or P7D")
	}
	total := 0.0
	for i, unit := range []time.Duration{24 * time.Hour, time.Hour, time.Minute, time.Second} {
		if n, err := strconv.ParseFloat(parts[i+1], 64); err == nil {
			total += n * float64(unit)
		}
	}
	if total > float64(1<<62) {
		return 0, errors.New("the duration is too long")
	}
	return time.Duration(total), nil
}
