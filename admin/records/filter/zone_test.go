package filter

import (
	"testing"
	"time"

	"kdrill/admin/records"
)

func TestATypedTimeIsLocal(t *testing.T) {
	tokyo := time.FixedZone("JST", 9*60*60)
	now := time.Date(2026, 5, 5, 13, 0, 0, 0, tokyo)
	r := records.Record{
		Time:  time.Date(2026, 5, 4, 12, 30, 0, 0, tokyo),
		Value: []byte(`{"zoned":"2026-05-04T03:30:00Z","wall":"2026-05-04 12:30:00","day":"2026-05-04","opens":"08:30"}`),
	}
	for text, want := range map[string]bool{
		`$time >= "2026-05-04 12:00"`: true, `$time >= "2026-05-04 13:00"`: false, `"2026-05-04 12:00" < $time`: true,
		`$time == "2026-05-04 12:30"`: true, `$time >= "2026-05-04T12:00:00Z"`: false, `$time >= "2026-05-04 12"`: true,
		`$time > "yesterday 12:00"`: true, `$time > "05-04 13:00"`: false, `$time > "2d"`: true, `$time > "12:00"`: false,
		`$time > "2026-05"`: true, `$time < "2027"`: true,
		`.zoned >= "2026-05-04 12:00"`: true, `.wall >= "2026-05-04 12:00"`: true, `.wall >= "2026-05-04 13:00"`: false,
		`.wall >= "yesterday 12:00"`: true, `.wall >= "yesterday 13:00"`: false,
		`.day != "yesterday"`: true, `$time != "2026-05-04 12:30"`: false,
		`.day == "2026-05-04"`: true, `.day == "yesterday"`: false, `.day < "today"`: true, `.opens < "9:00"`: true,
	} {
		e, err := parseExpr(text, now)
		if err != nil {
			t.Fatal(err)
		}
		if got, d := e.test(&r); got != want || d != (doubt{}) {
			t.Errorf("%s: %v, want %v: %v", text, got, want, d)
		}
	}
}
