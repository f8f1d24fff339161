package human

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"
)

func zone(t *testing.T, name string) *time.Location {
	t.Helper()
	location, err := time.LoadLocation(name)
	if err != nil {
		t.Fatal(err)
	}
	return location
}

func TestTimesAsPeopleTypeThem(t *testing.T) {
	now := time.Date(2027, 1, 5, 22, 47, 0, 0, zone(t, "Europe/Berlin")) // a Tuesday
	for want, texts := range map[string][]string{
		"2027-01-05 22:47:00": {"now", "Now", "0s"},
		"2027-01-05 22:37:00": {"10m", "-10m", "10 min ago", "10m00s ago", "PT10M"},
		"2026-12-29 22:47:00": {"7d", "7 days ago"},
		"2027-01-05 14:00:00": {"14:00", " 14:00:00 ", "today 14:00", "Tue 14:00", "13:00Z", "13:00 UTC", "14:00 CET", "22:00+09:00"},
		"2027-01-04 23:00:00": {"23:00", "22:00 GMT"},
		"2027-01-05 23:00:00": {"today 23:00", "01-05 23:00"},
		"2027-01-04 00:00:00": {"20270104", "2027-01-04", "2027-1-4", "yesterday", "01-04", "Jan 4", "4 January 2027", "monday"},
		"2027-01-04 14:00:00": {
			"Yesterday 14:00", "01-04 14:00", "Jan 4 14:00", "4 January 2027, 14:00", "2027-01-04T14:00", "20270104-140000", "202701041400",
			"20270104140000", "2027-01-04T13:00:00Z", "2027-01-04 13:00:00.000 UTC", "2027-01-04 08:00:00 -0500",
			"1799067600", "1799067600000",
		},
		"2026-07-01 14:00:00": {"07-01 14:00", "2026-07-01 14:00:00 CEST", "07-01 14:00 CEST"},
		"2024-02-29 00:00:00": {"02-29"},
		"1973-03-03 10:46:40": {"100000000000"},
		"refused": {
			"", "soon", "25:00", "2027-02-30", "13-01", "14:00 EST", "--5m", "-1", "yesterday 10m", "1 2m",
			"04.01.2027", "01/04", "2027-01-041400", "0", "90", "1000", "20271304", "179906760", "17990676000", "19690101", "21000101",
		},
	} {
		for _, text := range texts {
			at, err := ParseTime(text, now)
			got := at.In(now.Location()).Format(time.DateTime)
			if err != nil {
				got = "refused"
			}
			if got != want {
				t.Errorf("%q is %s, want %s", text, got, want)
			}
		}
	}
}

func TestEveryPrintedTimeCanBeTypedAgain(t *testing.T) {
	const day = 24 * time.Hour
	random := rand.New(rand.NewPCG(1, 2))
	for layout, maxAge := range map[string]time.Duration{
		time.RFC3339Nano: 999 * day, time.DateTime: 999 * day, time.DateOnly: 999 * day, "2006-01-02 15:04": 999 * day,
		"2006-01-02 15:04:05.000 MST": 999 * day, "2 January 2006, 15:04": 999 * day, "20060102-150405": 999 * day,
		"01-02 15:04:05": 360 * day, "Jan 2 15:04": 360 * day, "Jan 2": 360 * day, "2 January 15:04": 360 * day,
		"Mon 15:04": 5 * day, "15:04": 22 * time.Hour, "15:04:05.000": 22 * time.Hour,
	} {
		for _, name := range []string{"UTC", "Asia/Tokyo", "America/New_York", "America/Sao_Paulo", "Australia/Lord_Howe"} {
			now := time.Unix(1_790_000_000+random.Int64N(40_000_000), 0).In(zone(t, name))
			at := now.Add(-time.Duration(random.Int64N(int64(maxAge))))
			got, err := ParseTime(at.Format(layout), now)
			if err != nil || got.In(now.Location()).Format(layout) != at.Format(layout) || got.Sub(at).Abs() > day {
				t.Errorf("%q at %v is %v, want %v: %v", at.Format(layout), now, got, at, err)
			}
		}
	}
}

func TestAnEndWithoutADateFollowsItsStart(t *testing.T) {
	now := time.Date(2027, 1, 5, 22, 47, 0, 0, zone(t, "Asia/Tokyo"))
	for _, c := range []struct{ since, until, want string }{
		{"01-03 14:00", "15:00", "01-03 15:00"},
		{"01-03 14:00", "02:00", "01-04 02:00"},
		{"01-03 14:00", "14:00", "01-04 14:00"},
		{"22:00", "23:30", "01-05 23:30"},
		{"23:00", "23:30", "01-04 23:30"},
		{"2027-01-02T23:00:00Z", "09:00", "01-03 09:00"},
		{"01-03 14:00", "yesterday 15:00", "01-04 15:00"},
		{"01-03 14:00", "1h", "01-05 21:47"},
		{"01-03", "15:00", "01-05 15:00"},
		{"3d", "15:00", "01-05 15:00"},
		{"", "23:30", "01-04 23:30"},
		{"1h", "2h", "refused"},
		{"soon", "", "refused"},
		{"1h", "soon", "refused"},
	} {
		_, to, err := ParseRange(c.since, c.until, now)
		got := to.In(now.Location()).Format("01-02 15:04")
		if err != nil {
			got = "refused"
		}
		if got != c.want {
			t.Errorf("from %q until %q ends %s, want %s", c.since, c.until, got, c.want)
		}
	}
}

func TestDurationsAsPeopleTypeThem(t *testing.T) {
	const day, refused = 24 * time.Hour, 0
	for text, want := range map[string]time.Duration{
		"7d": 7 * day, "1d12h": 36 * time.Hour, "1.5d": 36 * time.Hour, "90m": 90 * time.Minute, "-5m": -5 * time.Minute,
		"P1DT2H30M": day + 150*time.Minute, "PT0.5S": time.Second / 2, "P2D": 2 * day, "2 hours": 2 * time.Hour,
		Age(52 * time.Hour): 52 * time.Hour, Period(6 * day): 6 * day, Period(730 * day): 730 * day,
		Seconds(2 * time.Second): 2 * time.Second, Age(252 * time.Second): 252 * time.Second, Compact(Age(26 * time.Hour)): 26 * time.Hour,

		"d": refused, "1d x": refused, "-1d": refused, "1d-90h": refused, "99999999d": refused, "7": refused, "P": refused, "P1M": refused,
		"1 2m": refused, "1.2.3d": refused,
	} {
		if got, err := ParseDuration(text); got != want || (err == nil) == (want == refused) {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
}

func FuzzParseTime(f *testing.F) {
	f.Add("02-29 14:00 CET", "Mon 15:04")
	f.Fuzz(func(t *testing.T, since, until string) {
		from, to, err := ParseRange(since, until, time.Unix(1_799_067_600, 0))
		if err == nil && since != "" && until != "" && to.Before(from) {
			t.Errorf("%v is before %v", to, from)
		}
	})
}

func TestATimeIsNotReadInAZoneThatReplacesTheUsers(t *testing.T) {
	for tz, isKnown := range map[string]bool{"": true, "UTC0": true, ":UTC": true, "JST-9": false, "UTC+10": false, "Asia/Tokio": false} {
		if err := checkZone(tz, time.UTC); (err == nil) != isKnown {
			t.Errorf("TZ=%s: %v", tz, err)
		}
	}
}

func TestOnlyALocalTimeNeedsAKnownZone(t *testing.T) {
	t.Setenv("TZ", "JST-9")
	if err := checkZone("Asia/Tokyo", zone(t, "Asia/Tokyo")); err != nil {
		t.Errorf("a known zone: %v", err)
	}
	defer func(was *time.Location) { time.Local = was }(time.Local)
	time.Local = time.FixedZone("UTC", 0) // as Go replaces it

	now := time.Date(2027, 1, 5, 22, 47, 0, 0, time.Local)
	for text, want := range map[string]bool{"14:00": true, "14:00Z": false, "10m": false, "21000101": false} {
		if _, err := ParseTime(text, now); strings.Contains(fmt.Sprint(err), "TZ=") != want {
			t.Errorf("%s: got %v, want a refusal of the zone: %t", text, err, want)
		}
	}
	if _, err := ParseTime("14:00", now.UTC()); err != nil {
		t.Errorf("a time in UTC: %v", err)
	}
}

func TestARefusedTimeGetsAdviceForItsForm(t *testing.T) {
	const forNumbers, forTexts = "a Unix time of 10 or 13 digits", "write 15:04"
	for text, want := range map[string]string{"90": forNumbers, "-1": forTexts, "soon": forTexts, strings.Repeat("9", 30): forTexts} {
		if _, err := ParseTime(text, time.Unix(0, 0).UTC()); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestARangeMayLackOneEnd(t *testing.T) {
	now := time.Date(2027, 1, 5, 22, 47, 0, 0, time.UTC)
	if from, to, err := ParseRange("1h", "", now); err != nil || !from.Equal(now.Add(-time.Hour)) || !to.IsZero() {
		t.Errorf("without an end: got %v to %v, %v", from, to, err)
	}
	if _, _, err := ParseRange("", "0000-01-01", now); err != nil {
		t.Errorf("without a start, no end is too early: got %v", err)
	}
}

func TestTheHelpShowsNoDefaultForAZeroDuration(t *testing.T) {
	for duration, want := range map[DurationFlag]string{0: "0", DurationFlag(time.Second): "1s"} {
		if got := duration.String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
