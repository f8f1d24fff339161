package table

import (
	"testing"
	"time"

	"kdrill/admin/records"
	"kdrill/tui/contract"
)

func TestTheTitleHasTheZoneOfTheShownRecords(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	in := func(month time.Month) *records.Record {
		return &records.Record{Time: time.Date(2026, month, 1, 12, 0, 0, 0, time.UTC)}
	}
	f := contract.Frame{Data: contract.Data{Location: berlin, Now: in(12).Time}}
	for want, rows := range map[string][]*records.Record{"time CET": nil, "time CEST": {in(6), in(7)}, "local time": {in(7), in(11)}} {
		if got := timeTitle(f, rows); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
