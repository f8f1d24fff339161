package records

import (
	"io"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/cmd/cli"
)

// warnings returns the standard error of a command, which may be incomplete but must not fail.
func (c fakeCluster) warnings(t *testing.T, input, line string) string {
	t.Helper()
	var warnings strings.Builder
	err := c.run(t.Context(), cli.Streams{In: strings.NewReader(input), Out: io.Discard, Err: &warnings}, line)
	if status := cli.ExitStatus(err); status != cli.ExitOK && status != cli.ExitInconclusive {
		t.Fatalf("%s: %v", line, err)
	}
	return warnings.String()
}

func TestOnlyAnEmptyValueAfterASeparatorLooksLikeATombstone(t *testing.T) {
	c := startFake(t)
	must(kadm.NewClient(c.client(t)).CreateTopic(t.Context(), 1, 1, map[string]*string{"cleanup.policy": new("compact")}, "state"))(t)
	for _, test := range []struct {
		input, flags string
		want         bool
	}{
		{"a:\nb:1\n", "-k :", true},
		{"a:1\n", "-k :", false},
		{"a:NULL\n", "-k : --null-marker NULL", false},
		{`{"key":"a","value":""}`, "--input json", false},
		{"", "--input whole -k a", false},
	} {
		if got := c.warnings(t, test.input, "produce state "+test.flags); strings.Contains(got, "does not delete its key") != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestAnOldTimeNeedsTheUsersConsent(t *testing.T) {
	startFake(t).expectStatus(t, "tea", "produce a --timestamp 2020-01-01T00:00:00Z", cli.ExitUsage, "nothing was sent")
}

func TestOnlyATombstoneWithoutAPartitionMayMissItsKey(t *testing.T) {
	const none = -1
	key := []byte("k")
	for name, test := range map[string]struct {
		record    records.Record
		format    string
		partition int32
		isRefused bool
	}{
		"a tombstone":           {records.Record{Key: key}, "lines", none, true},
		"JSON without its own":  {records.Record{Key: key, Partition: none}, "json", none, true},
		"a restored one":        {records.Record{Key: key, Partition: 2}, "json", none, false},
		"a partition of a flag": {records.Record{Key: key}, "lines", 2, false},
		"a value":               {records.Record{Key: key, Value: key}, "lines", none, false},
		"no key":                {records.Record{}, "lines", none, false},
	} {
		var f produceFlags
		f.input.Format, f.spec.Partition = test.format, test.partition
		if err := f.checkTombstone(&test.record, func([]byte) bool { return true }); (err != nil) != test.isRefused {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestASubjectForKeysNeedsKeys(t *testing.T) {
	for name, test := range map[string]struct {
		format, separator string
		isRefused         bool
	}{
		"only values": {"lines", "", true},
		"a separator": {"lines", ":", false},
		"JSON":        {"json", "", false},
	} {
		var f produceFlags
		f.subjects.Key.Name, f.input.Format, f.input.Separator = "orders-key", test.format, test.separator
		if err := f.takeMessages(&schemas.Format{}); (err != nil) != test.isRefused {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
