package records

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cmd/cli"
)

// startQueue returns a cluster whose topic q has 3 partitions with 100 records each.
func startQueue(t *testing.T) fakeCluster {
	t.Helper()
	c := startFake(t)
	client := c.client(t, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	must(kadm.NewClient(client).CreateTopic(t.Context(), 3, 1, nil, "q"))(t)
	var all []*kgo.Record
	for i := range 300 {
		all = append(all, &kgo.Record{Topic: "q", Partition: int32(i % 3), Value: fmt.Append(nil, i)})
	}
	if err := client.ProduceSync(t.Context(), all...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	return c
}

// expectGroup checks the sum of the offsets of group g, and its number of members.
func (c fakeCluster) expectGroup(t *testing.T, committed int64, members int) {
	t.Helper()
	client := kadm.NewClient(c.client(t))
	var sum int64
	offsets, err := client.FetchOffsets(t.Context(), "g")
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		t.Fatal(err)
	}
	offsets.Each(func(o kadm.OffsetResponse) { sum += o.At })
	if got := len(must(client.DescribeGroups(t.Context(), "g"))(t)["g"].Members); sum != committed || got != members {
		t.Errorf("the group has committed %d and has %d members, want %d and %d", sum, got, committed, members)
	}
}

func TestAGroupGetsEachRecordOnce(t *testing.T) {
	c := startQueue(t)
	c.expect(t, "", "consume q --group g --dry-run", "no offset in q, and starts at the first record")
	c.expectGroup(t, 0, 0)

	var out strings.Builder
	for _, step := range []struct {
		flags     string
		committed int64
	}{{"--max 10 --from-beginning", 10}, {"--max 150 -f", 160}, {"a", 300}, {"", 300}} {
		if err := c.run(t.Context(), cli.Streams{Out: &out, Err: io.Discard}, "consume q --values --group g "+step.flags); err != nil {
			t.Fatal(err)
		}
		c.expectGroup(t, step.committed, 0)
	}
	for i := range 300 {
		if n := strings.Count("\n"+out.String(), fmt.Sprintf("\n%d\n", i)); n != 1 {
			t.Errorf("record %d was printed %d times", i, n)
		}
	}
	c.expectStatus(t, "", "consume q --group g --from-beginning", cli.ExitFailed, "continues there")
}

func TestAGroupRefusesFlagsThatWouldSkipRecords(t *testing.T) {
	c := startQueue(t)
	for flags, want := range map[string]string{
		"--filter 7": "--unread-by", "--key a": "--unread-by", "--until 1h": "--unread-by", "--count": "--unread-by",
		"--latest": "--unread-by", "-p 1": "--unread-by", "--unread-by g": "only looks", "--since 1h": "group reset", "-n 3": "group reset",
		"--max 0": "no limit",
	} {
		c.expectStatus(t, "", "consume q --group g "+flags, cli.ExitUsage, want)
	}
	c.expectStatus(t, "", "consume q/1 --group g", cli.ExitUsage, "whole topics")
	c.expectStatus(t, "", "consume q --group g --read-only", cli.ExitFailed, "--unread-by")
	c.expectStatus(t, "", "consume absent --group g", cli.ExitFailed, "no topic absent")
	c.expectGroup(t, 0, 0)
}

type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) { return 0, syscall.ENOSPC }

func TestAGroupCommitsNothingThatItCouldNotWrite(t *testing.T) {
	c := startQueue(t)
	if err := c.run(t.Context(), cli.Streams{Out: fullDisk{}, Err: io.Discard}, "consume q --group g"); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("got %v", err)
	}
	c.expectGroup(t, 0, 0)
}

func TestAGroupCommitsNothingThatTheReaderOfAPipeHasLeft(t *testing.T) {
	c := startQueue(t)
	for _, reader := range []struct {
		bytes     int64
		status    int
		committed int64
	}{{3, cli.ExitClosed, 0}, {1 << 20, cli.ExitOK, 300}} {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		go func() {
			_, _ = io.CopyN(io.Discard, r, reader.bytes)
			_ = r.Close()
		}()
		err = c.run(t.Context(), cli.Streams{Out: cli.NewDisplay(w, func(error) {}), Err: io.Discard}, "consume q --group g")
		if _ = w.Close(); cli.ExitStatus(err) != reader.status {
			t.Errorf("got %v, want status %d", err, reader.status)
		}
		c.expectGroup(t, reader.committed, 0)
	}
}

func TestAGroupWithMembersIsSharedOnlyWithConsent(t *testing.T) {
	c := startQueue(t)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	printed, out := io.Pipe()
	go func() {
		out.CloseWithError(c.run(ctx, cli.Streams{Out: out, Err: io.Discard}, "consume q --group g -f"))
	}()
	lines := bufio.NewScanner(printed)
	for range 300 {
		lines.Scan()
	}

	c.expectStatus(t, "", "consume q --group g", cli.ExitUsage, "--unread-by g")
	var second strings.Builder
	err := c.run(t.Context(), cli.Streams{Out: &second, Err: io.Discard}, "consume q --group g --yes")
	if cli.ExitStatus(err) != cli.ExitInconclusive || second.Len() > 0 {
		t.Errorf("got %q, %v, want no record again, and an incomplete result", &second, err)
	}
	c.expect(t, "late", "produce q -p 2", "written")
	if !lines.Scan() || !strings.Contains(lines.Text(), "late") {
		t.Errorf("after two rebalances, got %q, %v", lines.Text(), lines.Err())
	}
	interrupt()
	if lines.Scan() || lines.Err() != nil {
		t.Errorf("got %q, %v", lines.Text(), lines.Err())
	}
	c.expectGroup(t, 301, 0)
}

func TestAGroupStopsBeforeARecordThatCannotBeDecoded(t *testing.T) {
	c := startFake(t)
	for _, value := range []string{"first", "\x00\x00\x00\x00\x07\x02", "last"} {
		c.expect(t, value, "produce a --input whole --subject none", "written")
	}
	c.expectStatus(t, "", "consume a --group g --values", cli.ExitFailed, "first\nstopped before record 1 of a/0")
	c.expectGroup(t, 1, 0)
	c.expectStatus(t, "", "consume a --group g -o json", cli.ExitOK, "last")
	c.expectGroup(t, 3, 0)
}

func TestARefusedCommitIsAnError(t *testing.T) {
	c := startQueue(t)
	c.ControlKey(int16(kmsg.OffsetCommit), func(r kmsg.Request) (kmsg.Response, error, bool) {
		resp := r.ResponseKind().(*kmsg.OffsetCommitResponse)
		denied := []kmsg.OffsetCommitResponseTopicPartition{{ErrorCode: kerr.TopicAuthorizationFailed.Code}}
		resp.Topics = []kmsg.OffsetCommitResponseTopic{{Topic: "q", Partitions: denied}}
		return resp, nil, true
	})
	c.expectStatus(t, "", "consume q --group g", cli.ExitFailed, "could not commit for group g")
	c.expectGroup(t, 0, 0)
}

func TestALoginWithoutARuleForTheGroupLearnsWhichOneItNeeds(t *testing.T) {
	c := startQueue(t)
	c.ControlKey(int16(kmsg.FindCoordinator), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		resp := r.ResponseKind().(*kmsg.FindCoordinatorResponse)
		resp.Coordinators = []kmsg.FindCoordinatorResponseCoordinator{{Key: "g", ErrorCode: kerr.GroupAuthorizationFailed.Code}}
		return resp, nil, true
	})
	for _, flags := range []string{"", "--dry-run", "--yes"} {
		c.expectStatus(t, "", "consume q --group g "+flags, cli.ExitFailed, "--operation Read --group g")
	}
}

func TestAGroupPassesAbortedRecordsButNoOpenOnes(t *testing.T) {
	c := startFake(t)
	producer := c.client(t, kgo.TransactionalID("x"), kgo.DefaultProduceTopic("a"))
	c.expect(t, "before", "produce a", "written")
	if err := errors.Join(producer.BeginTransaction(), producer.ProduceSync(t.Context(), kgo.StringRecord("open")).FirstErr()); err != nil {
		t.Fatal(err)
	}
	c.expectStatus(t, "", "consume a --group g --committed", cli.ExitOK, "before\n<nil>")
	c.expectGroup(t, 1, 0)
	if err := producer.EndTransaction(t.Context(), kgo.TryAbort); err != nil {
		t.Fatal(err)
	}
	c.expect(t, "", "consume a --group g", "committed 0 records")
	c.expectGroup(t, 3, 0)

	c.expect(t, "", "consume a --count", "2\nkdrill: the count includes 1 record of aborted")
	c.expectStatus(t, "", "consume a --count --committed", cli.ExitOK, "1\n<nil>")
}

func TestACountIsExact(t *testing.T) {
	c := startQueue(t)
	for flags, want := range map[string]string{
		"": "300\n", "a": "300\n", "-p 1": "100\n", "--value ^29": "11\n", "--since 1h": "300\n", "--until 1h": "0\n", "--max 7": "7\n",
		"-o json": `"count":300`,
	} {
		c.expectStatus(t, "", "consume q --count "+flags, cli.ExitOK, want)
	}
	for _, flags := range []string{"-f", "--values", "-o csv", "5"} {
		c.expectStatus(t, "", "consume q --count "+flags, cli.ExitUsage, "--count")
	}
}
