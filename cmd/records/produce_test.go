package records

import (
	"errors"
	"io"
	"runtime"
	"strings"
	"testing"

	"github.com/creack/pty"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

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
		{"a:\nb:1\n", "-K :", true},
		{"a:1\n", "-K :", false},
		{"a:NULL\n", "-K : --null-marker NULL", false},
		{`{"key":"a","value":""}`, "--input json", false},
		{"", "--input whole -k a", false},
	} {
		if got := c.warnings(t, test.input, "produce state "+test.flags); strings.Contains(got, "does not delete its key") != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestAnOldTimeNeedsTheUsersConsent(t *testing.T) {
	startFake(t).expectStatus(t, "tea", "produce a --timestamp 2020-01-01T00:00:00Z", cli.ExitUsage, "nothing was changed")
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
		if err := f.checkTombstone(&test.record, func([]byte) bool { return true }, nil); (err != nil) != test.isRefused {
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

func TestTheKeyFlagIsAKey(t *testing.T) {
	c := startFake(t)
	c.expect(t, "order 42 is paid", "produce a -k 42", "written")
	c.expect(t, "", "tail a --format %k=%s", "42=order 42 is paid")
	for flag, separator := range map[string]string{":": ":", `\t`: "\t", `\x1f`: "\x1f", "=>": "=>", "€": "€"} {
		c.expectStatus(t, "a"+separator+"1", "produce a -k "+flag, cli.ExitUsage, "write -K ")
		c.expect(t, "1.08\n2"+separator, "produce a -k "+flag, "2 of 2")
	}
}

func TestATombstoneNeedsConsentIfTheKeysCannotBeRead(t *testing.T) {
	c := startFake(t)
	must(kadm.NewClient(c.client(t)).CreateTopic(t.Context(), 3, 1, nil, "closed"))(t)
	c.expect(t, "a:1\nb:1", "produce closed -K :", "2 of 2")
	c.expect(t, "a:1", "produce a -K :", "written")
	c.ControlKey(int16(kmsg.Fetch), func(request kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		response := request.ResponseKind().(*kmsg.FetchResponse)
		for _, topic := range request.(*kmsg.FetchRequest).Topics {
			denied := kmsg.FetchResponseTopic{Topic: topic.Topic, TopicID: topic.TopicID}
			for _, p := range topic.Partitions {
				one := kmsg.FetchResponseTopicPartition{Partition: p.Partition, ErrorCode: kerr.TopicAuthorizationFailed.Code}
				denied.Partitions = append(denied.Partitions, one)
			}
			response.Topics = append(response.Topics, denied)
		}
		return response, nil, true
	})

	const flags = " -K : --null-marker NULL"
	c.expectStatus(t, "a:NULL", "produce closed"+flags, cli.ExitUsage, "That partition is unknown")
	c.expect(t, "a:NULL", "produce closed --yes"+flags, "written")
	c.expect(t, "a:NULL", "produce closed -p 1"+flags, "written")
	c.expect(t, "a:2", "produce closed"+flags, "written")
	c.expect(t, "a:NULL", "produce a"+flags, "written") // it has one partition
}

func TestALineThatATerminalHasCutIsNotSent(t *testing.T) {
	c := startFake(t)
	keyboard, terminal, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = keyboard.Close(), terminal.Close() })
	if runtime.GOOS != "linux" {
		t.Skip("other terminals refuse further keys")
	}
	whole := strings.Repeat("w", maxTypedLine-1)
	go func() { _, _ = io.Copy(io.Discard, keyboard) }() // the echo
	go func() { _, _ = keyboard.WriteString(whole + "\n" + strings.Repeat("c", 6000) + "\nlater\n\x04") }()

	err = c.run(t.Context(), cli.Streams{In: terminal, Out: io.Discard, Err: io.Discard}, "produce a")
	if !errors.Is(err, errCutLine) {
		t.Errorf("got %v, want %v", err, errCutLine)
	}
	c.expectStatus(t, "", "tail a --format %o:%S;", cli.ExitOK, "0:4094;<nil>")
}
