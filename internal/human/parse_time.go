package human

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ParseTime parses a point in time: any form that kdrill prints, how long ago, or the milliseconds or seconds since 1970.
// A time without a zone is in the zone of now. Without its date or year, it is the latest such time that is not after now.
func ParseTime(text string, now time.Time) (time.Time, error) {
	t, err := parseTime(text, now)
	return t.Time, err
}

// ParseRange parses the start and the end of a range. An empty text gives the zero time.
// After a start with a time of day, an end without a date is the next such time.
func ParseRange(since, until string, now time.Time) (from, to time.Time, err error) {
	var start, end typedTime
	if since != "" {
		if start, err = parseTime(since, now); err != nil {
			return from, to, err
		}
	}
	if until == "" {
		return start.Time, to, nil
	}
	if end, err = parseTime(until, now); err != nil {
		return from, to, err
	}

	if start.hasClock && end.hasClock && !end.hasDay {
		clock, day := end.Time, start.In(end.Location())
		if end.Time = atClock(day, 0, clock); !end.After(start.Time) {
			end.Time = atClock(day, 1, clock)
		}
	}
	if since != "" && end.Before(start.Time) {
		const reversed = "the end, %s, is before the start, %s: give a later one"
		return from, to, fmt.Errorf(reversed, end.In(now.Location()).Format(time.DateTime), start.In(now.Location()).Format(time.DateTime))
	}
	return start.Time, end.Time, nil
}

// typedTime is a time, with the parts that its text has named.
type typedTime struct {
	time.Time
	hasDay, hasClock, hasZone bool
}

// The layouts of a time's parts. A second may have a fraction.
var (
	dayLayouts = []string{
		"2006-1-2", "20060102", "01-02", "Jan 2", "January 2", "2 Jan", "2 January", "2 January 2006", "2 January 2006,", "",
	}
	clockLayouts = []string{" 15:04", " 15:04:05", "T15:04", "T15:04:05", " 15", "T15", "-150405", "1504", "150405", ""}
	zoneLayouts  = []string{"", "Z07:00", "Z0700", " Z07:00", " Z0700", " MST"}
)

func parseTime(text string, now time.Time) (typedTime, error) {
	typed := strings.Join(strings.Fields(text), " ")
	if strings.EqualFold(typed, "now") {
		return typedTime{Time: now}, nil
	}
	n, notNumber := strconv.ParseInt(typed, 10, 64)
	ago, err := ParseDuration(strings.TrimSuffix(strings.TrimPrefix(typed, "-"), " ago"))
	if err == nil && ago >= 0 && notNumber != nil { // 0 may mean now, or 1970
		return typedTime{Time: now.Add(-ago)}, nil
	}

	t, err := parseCalendar(withDate(typed, now), now)
	isDate := notNumber != nil || (len(typed)%2 == 0 && t.Year() >= 1970 && t.Year() < 2100)
	switch {
	case err == nil && isDate && !t.hasZone && now.Location() == time.Local:
		return t, checkZone(os.Getenv("TZ"), time.Local)
	case err == nil && isDate:
		return t, nil
	case notNumber == nil && n >= 1e9 && n < 1e10: // the years 2001 to 2286; as milliseconds, they would be in 1970
		return typedTime{Time: time.Unix(n, 0)}, nil
	case notNumber == nil && n >= 1e11: // from 1973 on
		return typedTime{Time: time.UnixMilli(n)}, nil
	case notNumber == nil && n >= 0:
		const advice = "write how long ago with a unit, such as 90s or 90m, a date such as 1970-01-01, or a Unix time of 10 or 13 digits"
		return typedTime{}, fmt.Errorf("%q is not a time: %s", text, advice)
	}
	const advice = "write 15:04, yesterday 15:04, 2006-01-02T15:04:05Z, or how long ago, such as 10m"
	return typedTime{}, fmt.Errorf("%q is not a time: %s", text, advice)
}

// checkZone fails if Go has replaced the zone of TZ by UTC, as it does for POSIX's JST-9 and for a name without a file.
func checkZone(tz string, local *time.Location) error {
	if local.String() != "UTC" || slices.Contains([]string{"", "UTC", "GMT", "Etc/UTC"}, strings.Trim(tz, ":0")) {
		return nil
	}
	return fmt.Errorf("the time zone TZ=%q is unknown: set a name such as Asia/Tokyo, or end the time with an offset such as +09:00", tz)
}

// withDate replaces a leading word for a day, such as yesterday or Mon, by its date.
func withDate(text string, now time.Time) string {
	word, rest, _ := strings.Cut(text, " ")
	word = strings.ToLower(word)
	for ago := range 7 {
		day := atClock(now, -ago, noon)
		name := strings.ToLower(day.Weekday().String())
		if word == name || word == name[:3] || (ago == 0 && word == "today") || (ago == 1 && word == "yesterday") {
			return strings.TrimSpace(day.Format(time.DateOnly) + " " + rest)
		}
	}
	return text
}

// noon exists on every day, unlike midnight.
var noon = time.Time{}.Add(12 * time.Hour)

func parseCalendar(text string, now time.Time) (typedTime, error) {
	for _, day := range dayLayouts {
		for _, clock := range clockLayouts {
			isCompact := strings.Contains(clock, "1504")
			if (day == "" && !strings.HasPrefix(clock, " 15:")) || (isCompact && day != "20060102") {
				continue
			}
			layout := strings.TrimSpace(day + clock)
			if at, ok := parseZoned(layout, text, now); ok {
				_, hasMore := time.Parse(layout, text)
				return typedTime{at, day != "", clock != "", hasMore != nil}, nil
			}
		}
	}
	return typedTime{}, errors.ErrUnsupported
}

// parseZoned parses a text with a layout and an optional zone, and adds the missing year or day.
func parseZoned(layout, text string, now time.Time) (time.Time, bool) {
	for _, zoneLayout := range zoneLayouts {
		wall, err := time.Parse(layout+zoneLayout, text)
		if err != nil {
			continue
		}
		zone, isKnown := now.Location(), true
		if zoneLayout != "" {
			zone, isKnown = zoneOf(layout+zoneLayout, text, now)
		}
		return latest(wall, layout, now.In(zone)), isKnown
	}
	return time.Time{}, false
}

// zoneOf returns the zone that a text names. Of abbreviations, only those of UTC and of the local zone are known.
func zoneOf(layout, text string, now time.Time) (_ *time.Location, isKnown bool) {
	at, _ := time.ParseInLocation(layout, text, now.Location()) // the caller has parsed it
	name, offset := at.Zone()
	wall, _ := time.ParseInLocation(layout, text, time.UTC)
	if strings.HasSuffix(layout, "MST") && name != "UTC" && name != "GMT" {
		offset = int(wall.Sub(at).Seconds())
		return time.FixedZone(name, offset), at.Location() == now.Location()
	}
	return time.FixedZone(name, offset), true
}

// latest returns the time in the zone of now that has the parts of wall which a layout names.
func latest(wall time.Time, layout string, now time.Time) time.Time {
	inYear := func(year int) time.Time {
		return time.Date(year, wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), wall.Nanosecond(), now.Location())
	}
	switch {
	case strings.Contains(layout, "2006"):
		return inYear(wall.Year())
	case strings.HasPrefix(layout, "15"):
		if today := atClock(now, 0, wall); !today.After(now) {
			return today
		}
		return atClock(now, -1, wall)
	}
	year := now.Year()
	if atClock(inYear(year), 0, noon).After(atClock(now, 0, noon)) { // a later time of today is no reason to go back a year
		year--
	}
	for time.Date(year, wall.Month(), wall.Day(), 0, 0, 0, 0, time.UTC).Day() != wall.Day() { // 29 February
		year--
	}
	return inYear(year)
}

// atClock returns the time of day of clock, some days after day.
func atClock(day time.Time, days int, clock time.Time) time.Time {
	year, month, date := day.Date()
	return time.Date(year, month, date+days, clock.Hour(), clock.Minute(), clock.Second(), clock.Nanosecond(), day.Location())
}
