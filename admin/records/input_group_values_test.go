package records

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// A missing key differs from an empty one, because only the empty one chooses a partition.
func TestEncodedLinesKeepTheirMissingKeys(t *testing.T) {
	describe := func(encode func(*Record) error) (all []string) {
		err := Input{Format: "lines", Encode: encode}.Each(strings.NewReader("a\n\nb\n"), func(_ int, r *Record) error {
			all = append(all, fmt.Sprintf("%#v %#v", r.Key, r.Value))
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return all
	}
	got, want := describe(func(*Record) error { return nil }), describe(nil)
	if len(got) == 0 || !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
