package filter

import (
	"testing"

	"kdrill/admin/records"
)

func TestRecordsAreFilteredByTheirSize(t *testing.T) {
	r := records.Record{Key: []byte("$size > 1MB"), Value: make([]byte, 1489), Cut: records.Cut{Value: 500}}
	for text, want := range map[string]bool{
		"$size == 2000": true, "$size>1kB": true, "$size >= 2.1 KB": false, "!$size > 1MB": true, "$size > 1k and $size < 3k": true,
		`$key == "$size > 1MB"`: true, "size>1kB": false,
	} {
		list, err := Parse(text)
		if err != nil || list[0].Match(&r) != want {
			t.Errorf("%s does not give %t: %v", text, want, err)
		}
	}
	for text, want := range map[string]string{"size>1kB": "$size > 1kB", "size=2000": "$size == 2000"} {
		if got := (Misses{Count: 1, Sample: []records.Record{r}}).Correct(text); got != want {
			t.Errorf("%s is corrected to %q, want %q", text, got, want)
		}
	}
}
