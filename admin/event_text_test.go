package admin

import "testing"

func TestATruncationCountsItsRecords(t *testing.T) {
	for records, want := range map[string]string{
		"1 record":                 "at least 1 record is gone",
		"11 records":               "at least 11 records are gone",
		"at least 11 records":      "at least 11 records are gone",
		"records from offset 4 on": "records from offset 4 on are gone",
	} {
		if _, _, got, _ := (Event{Kind: KindTruncated, New: records}).Columns(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
