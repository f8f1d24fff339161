package records

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin/records"
	"kdrill/cmd/cli"
)

func TestRecordIsPrintedWithTime(t *testing.T) {
	now := time.Now()
	for want, r := range map[string]records.Record{
		"  1          2  -  -  v\n": {Partition: 1, Offset: 2, Value: []byte("v"), TimeType: ""},
		"  1          2  2019-03-01 12:30:15.007  42  v\n": {
			Partition: 1, Offset: 2, Key: []byte{0, 0, 0, 42}, Value: []byte("v"), TimeType: "CreateTime",
			Time: time.Date(2019, 3, 1, 12, 30, 15, 7e6, time.Local),
		},
		"  1          2  " + now.Format("15:04:05.000") + " aborted  k  -\n": {
			Partition: 1, Offset: 2, Key: []byte("k"), TimeType: "CreateTime", Time: now, Transaction: records.Aborted,
		},
	} {
		out, err := tailFlags{}.output(&cli.Streams{}, records.Spec{Topic: "logs"})
		if line := out.printer.Next([]records.Record{r})(nil); err != nil || string(line) != want {
			t.Errorf("%q, %v, want %q", line, err, want)
		}
	}
}

func TestASearchWithEnoughMatchesMentionsOlderOnes(t *testing.T) {
	filters := []string{"error"}
	for name, c := range map[string]struct {
		flags   tailFlags
		printed int
		want    bool
	}{
		"enough":    {tailFlags{last: 10, filters: filters}, 10, true},
		"fewer":     {tailFlags{last: 10, filters: filters}, 9, false},
		"no filter": {tailFlags{last: 10}, 10, false},
		"all":       {tailFlags{last: 10, filters: filters, beginning: true}, 10, false},
		"following": {tailFlags{last: 10, filters: filters, follow: true}, 12, false},
	} {
		spec, err := c.flags.spec([]string{"logs"}, false, time.Now())
		if got := olderMatchesNotice(spec, c.printed); err != nil || (got != "") != c.want {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestAnEmptyRangeOfTimeIsExplained(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for want, flags := range map[string]tailFlags{
		"found no records: --since is 2030-01-01 00:00:00 UTC, which is in the future": {since: "2030-01-01"},
		"found no records between 2026-03-01 01:00:00 UTC and 2026-03-01 02:00:00 UTC": {since: "01:00", until: "02:00"},
		"found no records since 2026-03-01 11:50:00 UTC":                               {since: "10m"},
		"found no records before 2026-03-01 02:00:00 UTC":                              {last: 10, until: "02:00"},
		"": {last: 10},
	} {
		spec, err := flags.spec([]string{"logs"}, false, now)
		if got := emptyRangeNotice(spec, now); got != want || err != nil {
			t.Errorf("%q, %v, want %q", got, err, want)
		}
	}
}

func TestATailHasOneStart(t *testing.T) {
	startFake(t).expectStatus(t, "", "tail a --from-beginning --since 1h", cli.ExitUsage, "--from-beginning and --since exclude each other")
}

func TestOnlyARangeWithoutRecordsIsCalledEmpty(t *testing.T) {
	c := startFake(t)
	c.expect(t, "tea", "produce a", "written")
	for line, want := range map[string]bool{"tail b --since 1h": true, "tail a --since 1h": false, "tail a --since 1h --filter x": false} {
		if got := c.warnings(t, "", line); strings.Contains(got, "found no records since") != want {
			t.Errorf("%s: got %q", line, got)
		}
	}
	if got := c.warnings(t, "", "tail b"); got != "" {
		t.Errorf("without a range: got %q", got)
	}
}
