package contract

import (
	"testing"
	"time"
)

func TestMomentHasDateOfAnotherDay(t *testing.T) {
	east := time.FixedZone("", 2*60*60)
	d := Data{Now: time.Date(2026, 3, 2, 0, 30, 0, 0, east), Location: east}
	for text, at := range map[string]time.Time{
		"-":                {},
		"00:10:05.007":     time.Date(2026, 3, 1, 22, 10, 5, 7e6, time.UTC), // the same day only in the user's time zone
		"03-01 23:59:59":   time.Date(2026, 3, 1, 21, 59, 59, 0, time.UTC),
		"2025-12-31 18:00": time.Date(2025, 12, 31, 16, 0, 0, 0, time.UTC),
	} {
		if got := d.Moment(at); got != text {
			t.Errorf("%v is shown as %s, want %s", at, got, text)
		}
	}
}

func TestTheZoneIsNamedUnlessItIsUTC(t *testing.T) {
	at := time.Date(2026, 3, 2, 0, 30, 0, 0, time.UTC)
	for want, zone := range map[string]*time.Location{"time JST": time.FixedZone("JST", 9*60*60), "time": time.FixedZone("GMT", 0)} {
		if got := (Data{Location: zone}).WithZone("time", at); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
