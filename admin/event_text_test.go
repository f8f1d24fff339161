package admin

import "testing"

func TestATruncationCountsItsRecords(t *testing.T) {
	for records, want := range map[string]string{"1 record": "1 record is gone", "11 records": "11 records are gone"} {
		if _, _, got, _ := (Event{Kind: KindTruncated, New: records}).Columns(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
