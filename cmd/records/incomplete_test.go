package records

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cmd/cli"
)

// expectStatus checks the status of a command, and that its output or its error has a text.
func (c fakeCluster) expectStatus(t *testing.T, input, line string, status int, want string) {
	t.Helper()
	var out strings.Builder
	err := c.run(t.Context(), cli.Streams{In: strings.NewReader(input), Out: &out, Err: io.Discard}, line)
	if got := out.String() + fmt.Sprint(err); cli.ExitStatus(err) != status || !strings.Contains(got, want) {
		t.Errorf("%s: got %q with status %d, want %q with %d", line, got, cli.ExitStatus(err), want, status)
	}
}

func TestAFilterWithoutTheSchemaIsIncomplete(t *testing.T) {
	c := startFake(t)
	c.expect(t, "\x00\x00\x00\x00\x07\x02", "produce a --input whole", "written")
	for line, want := range map[string]string{
		"tail a --filter .n>0":          "left out 1 record",
		"tail a b --filter tea":         "left out 1 record",
		"tail a --filter !tea":          "included 1 record",
		"copy a b --filter .n>0":        "left out 1 record",
		"copy a b --value .n --dry-run": "1 record that could not be decoded",
	} {
		c.expectStatus(t, "", line, cli.ExitInconclusive, want)
	}
	c.expectStatus(t, "", "tail a --filter key:tea", cli.ExitOK, "")
}

func TestAMissingFieldNeverBecomesATombstone(t *testing.T) {
	c := startFake(t)
	c.expect(t, "o-1|{\"order\":{\"n\":1}}\no-1|{\"note\":2}\n", "produce a -K |", "2 of 2 records")
	c.expectStatus(t, "", "copy a b --value .order --yes", cli.ExitInconclusive, "leaves out 1 record")
	c.expect(t, "", "tail b --latest --values", `{"n":1}`)
}

func TestACopySelectsEachRecordByItsTime(t *testing.T) {
	c := startFake(t)
	for _, year := range []int{2020, 2025, 2019, 2021} {
		c.expect(t, fmt.Sprint(year), fmt.Sprintf("produce a --yes --timestamp %d-01-01T00:00:00Z", year), "written")
	}
	const flags = " --yes --since 2020-01-01T00:00:00Z --until 2022-01-01T00:00:00Z"
	c.expect(t, "", "copy a b"+flags, "2 records copied")
	c.expect(t, "", "copy a b --resume 0:1..0:4"+flags, "1 record copied")
	c.expect(t, "", "tail b --values", "2020\n2021\n2021\n")
}

func TestAnOpenTransactionEndsAnOutputWithoutMarks(t *testing.T) {
	c := startFake(t)
	producer := c.client(t, kgo.TransactionalID("x"), kgo.DefaultProduceTopic("a"))
	c.expect(t, "before", "produce a", "written")
	if err := errors.Join(producer.BeginTransaction(), producer.ProduceSync(t.Context(), kgo.StringRecord("open")).FirstErr()); err != nil {
		t.Fatal(err)
	}
	c.expect(t, "behind", "produce a", "written")

	c.expectStatus(t, "", "tail a --values", cli.ExitOK, "before\n<nil>")

	var isHidden atomic.Bool // from the login, as from most readers
	c.ControlKey(int16(kmsg.DescribeTransactions), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		overdue := kmsg.DescribeTransactionsResponseTransactionState{TransactionalID: "x", StartTimestamp: 1, TimeoutMillis: 60_000}
		overdue.ProducerID, _, _ = producer.ProducerID(t.Context())
		overdue.Topics = []kmsg.DescribeTransactionsResponseTransactionStateTopic{{Topic: "a", Partitions: []int32{0}}}
		if isHidden.Load() {
			overdue = kmsg.DescribeTransactionsResponseTransactionState{ErrorCode: kerr.TransactionalIDAuthorizationFailed.Code}
		}
		resp := r.ResponseKind().(*kmsg.DescribeTransactionsResponse)
		resp.TransactionStates = append(resp.TransactionStates, overdue)
		return resp, nil, true
	})
	c.expectStatus(t, "", "tail a --values", cli.ExitInconclusive, "before\nthe answer is incomplete: an open transaction hides")
	c.expectStatus(t, "", "tail a --latest", cli.ExitInconclusive, "an open transaction hides")
	isHidden.Store(true)
	c.expectStatus(t, "", "tail a --values", cli.ExitOK, "before\n<nil>")
	c.expectStatus(t, "", "tail a --values --committed", cli.ExitOK, "before\n<nil>")
	if err := producer.EndTransaction(t.Context(), kgo.TryAbort); err != nil {
		t.Fatal(err)
	}
	c.expectStatus(t, "", "tail a --values", cli.ExitOK, "before\nbehind\n")
	c.expectStatus(t, "", "tail a -n 1 --filter $aborted", cli.ExitOK, "open")
}

func TestATombstoneThatCannotFindItsKeyIsRefused(t *testing.T) {
	c := startFake(t)
	must(kadm.NewClient(c.client(t)).CreateTopic(t.Context(), 6, 1, nil, "own"))(t)
	const keys, produce = "a:1\nb:1\nc:1\nd:1\ne:1\nf:1\n", "produce own -K : --null-marker NULL"
	c.expect(t, keys, "produce own -K : -p 4", "6 of 6")
	c.expectStatus(t, "absent:NULL", produce, cli.ExitOK, "written") // all keys of the topic are known

	c.expect(t, strings.Repeat(keys, 10), "produce own -K : -p 4", "60 of 60")
	c.expectStatus(t, "c:NULL", produce, cli.ExitOK, "written to own/4")
	c.expectStatus(t, "other:NULL", produce, cli.ExitFailed, "name its partition with -p")
}

func TestATombstoneIsRefusedIfItsKeyMayBeOlderThanTheNewPartitions(t *testing.T) {
	c := startFake(t)
	topics := kadm.NewClient(c.client(t))
	keys := func(prefix string) (lines string) {
		for i := range 400 {
			lines += fmt.Sprintf("%s%d:1\n", prefix, i)
		}
		return lines
	}
	const produce = "produce grown -K : --null-marker NULL"
	must(topics.CreateTopic(t.Context(), 2, 1, nil, "grown"))(t)
	c.expect(t, keys("old"), produce, "400 of 400")
	c.expectStatus(t, "old1:NULL", produce, cli.ExitOK, "written")

	must(topics.UpdatePartitions(t.Context(), 5, "grown"))(t)
	c.expect(t, keys("new"), produce, "400 of 400")
	c.expectStatus(t, "new399:NULL", produce, cli.ExitOK, "written")
	c.expectStatus(t, "old2:NULL", produce, cli.ExitFailed, "name its partition with -p")
}
