package human

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"kdrill/internal/lazy"
)

var (
	// isoDuration matches ISO 8601, which Apache's tools accept: P1DT2H30M.
	isoDuration = lazy.Regexp(`^P([\d.]+D)?(?:T((?:[\d.]+[HMS])+))?$`)
	// longDuration matches years or days, and the rest.
	longDuration = lazy.Regexp(`^([\d.]+)(years?|days?|d)([\d.].*)?$`)

	shortUnits = strings.NewReplacer(
		" ", "", "hours", "h", "hour", "h", "minutes", "m", "minute", "m", "min", "m", "seconds", "s", "second", "s")
)

// ParseDuration is like [time.ParseDuration], but also accepts all forms that kdrill prints, and ISO 8601: 7d, 4 min 12 s, 6 days, PT5M.
func ParseDuration(text string) (time.Duration, error) {
	rest := shortUnits.Replace(text)
	if parts := isoDuration().FindStringSubmatch(rest); parts != nil {
		rest = strings.ToLower(parts[1] + parts[2])
	}
	var hours string
	if parts := longDuration().FindStringSubmatch(rest); parts != nil {
		days, err := strconv.ParseFloat(parts[1], 64)
		if strings.HasPrefix(parts[2], "year") {
			days *= 365
		}
		if err == nil {
			hours, rest = strconv.FormatFloat(24*days, 'f', -1, 64)+"h", parts[3]
		}
	}

	d, err := time.ParseDuration(hours + rest)
	if err != nil || splitNumber().MatchString(text) {
		return 0, fmt.Errorf("%q is not a duration: write one such as 500ms, 90s or 7d", text)
	}
	return d, nil
}

// splitNumber matches digits that would form one number without their spaces.
var splitNumber = lazy.Regexp(`[\d.] +[\d.]`)

// DurationFlag is the value of a flag that [ParseDuration] reads.
type DurationFlag time.Duration

// NewDurationFlag sets a variable to its default, and returns it as the value of a flag.
func NewDurationFlag(d *time.Duration, value time.Duration) *DurationFlag {
	*d = value
	return (*DurationFlag)(d)
}

// Set implements pflag.Value.
func (f *DurationFlag) Set(text string) error {
	d, err := ParseDuration(text)
	*f = DurationFlag(d)
	return err
}

// Type implements pflag.Value.
func (*DurationFlag) Type() string { return "duration" }

// String implements pflag.Value. The help shows no default for "0".
func (f *DurationFlag) String() string {
	if *f == 0 {
		return "0"
	}
	return time.Duration(*f).String()
}
