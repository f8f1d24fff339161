package planner

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"kdrill/admin"
)

func TestAReplicaIsReservedInADirectoryWithRoom(t *testing.T) {
	for name, c := range map[string]struct {
		dirs, path string
		megabytes  int64
		want       string // the beginning of the error, or the path and the peak
	}{
		"the emptier one":      {"100:50 100:10", "", 20, `"/d1" 30%`},
		"a named one":          {"100:50 100:10", "/d0", 20, `"/d0" 70%`},
		"no choice":            {"100:50", "", 20, `"" 70%`},
		"around a cordon":      {"100:50 100#:10", "", 20, `"/d0" 70%`},
		"beside an unknown":    {"0: 100:10", "", 20, `"/d1" 30%`},
		"an unknown disk":      {"0:", "", 20, `"" -1%`},
		"a named unknown disk": {"0: 100:10", "/d0", 20, `"/d0" -1%`},
		"empty, on a full one": {"100:90", "", 0, `"" -1%`},
		"an unknown size":      {"100:90", "", -1, "broker-1 has no room"},
		"a full one":           {"100:50 100:10", "/d0", 40, "/d0 of broker-1 has no room for a/0 (40 MB): its disk is 50 % full"},
		"a cordoned one":       {"100:50 100#:10", "/d1", 20, "/d1 of broker-1 is cordoned"},
		"a wrong path":         {"100:50", "/d7", 20, `broker-1 has no working log directory "/d7"`},
	} {
		d := NewDisks(1, dirsOf(c.dirs).Dirs, 80, Separate)
		path, err := d.Reserve(admin.TopicPartition{Topic: "a"}, c.megabytes*1e6, c.path)
		got := fmt.Sprintf("%q %d%%", path, d.Peak())
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, c.want) || errors.Is(err, ErrNoRoom) != strings.Contains(c.want, "no room") {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestAReservedReplicaGrowsUpToTheLimitOfItsDisk(t *testing.T) {
	for name, c := range map[string]struct {
		dirs, path string
		megabytes  int64
		want       bool
	}{
		"up to the limit":   {"100:50", "", 30, true},
		"beyond it":         {"100:50", "", 31, false},
		"on the other disk": {"100:50 100:10", "/d1", 31, true},
		"beyond that one":   {"100:50 100:10", "/d1", 71, false},
		"an unknown disk":   {"0:", "", 500, true},
		"an unknown path":   {"100:50", "/d7", 500, true},
	} {
		d := NewDisks(1, dirsOf(c.dirs).Dirs, 80, Separate)
		if got := d.Grow(c.path, c.megabytes*1e6); got != c.want {
			t.Errorf("%s: it fits: %v, want %v", name, got, c.want)
		}
	}
}
