package records

import (
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/records"
	"kdrill/cmd/cli"
)

func TestARestoreReplacesNoNewerValuesUnasked(t *testing.T) {
	c := startFake(t)
	must(kadm.NewClient(c.client(t)).CreateTopic(t.Context(), 1, 1, map[string]*string{"cleanup.policy": new("compact")}, "state"))(t)
	const produce, fresh = "produce state --input json", `{"key":"pen","value":"2"}`
	dated := fmt.Sprintf(`{"key":"pen","value":"1","time":%q}`, time.Now().Format(time.RFC3339))
	c.expect(t, dated, produce, "written") // the topic is empty
	c.expect(t, fresh, produce, "written")
	c.expect(t, fresh, produce+" --timestamp 1s", "written")

	for input, flags := range map[string]string{
		dated: "", fresh + dated: "", " " + dated: " --timestamp 1s", `{"key":"pen","value":"1","partition":0}`: "",
		`{"key":"pen","value":"1","offset":0}`: "",
	} {
		c.expectStatus(t, input, produce+flags, cli.ExitUsage, "state is compacted")
	}
	c.expectStatus(t, "", "tail state --values", cli.ExitOK, "1\n2\n2\n<nil>")
	c.expect(t, dated, produce+" --yes", "written")
	for range 2 {
		c.expect(t, dated, "produce a --input json", "written")
	}
}

// lateSignal is a context that ends only once the command waits for it, like a signal that is slower than the end of a pipe.
type lateSignal struct {
	context.Context
	cancel func()
}

func (s lateSignal) Done() <-chan struct{} {
	s.cancel()
	return s.Context.Done()
}

func TestCtrlCOnAPipelineSendsNoHalfRecord(t *testing.T) {
	for _, test := range []struct {
		format, input string
		isInterrupted bool
		want          string
	}{
		{"lines", "whole\nhal", true, "whole|"},
		{"whole", "first line\n", true, ""},
		{"lines", "whole\nlast", false, "whole|last|"},
	} {
		reader, writer, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		must(writer.WriteString(test.input))(t)
		must(0, writer.Close())(t)
		ctx, cancel := context.WithCancel(t.Context())
		if test.isInterrupted {
			ctx = lateSignal{ctx, cancel}
		}

		got := ""
		in := wholeInput(ctx, &cli.Streams{In: reader}, test.format)
		err = records.Input{Format: test.format}.Each(in, func(_ int, r *records.Record) error {
			got += string(r.Value) + "|"
			return nil
		})
		if got != test.want || (err != nil) != test.isInterrupted {
			t.Errorf("%+v: got %q, %v", test, got, err)
		}
		cancel()
		must(0, reader.Close())(t)
	}
}

func TestAResumedCopyRepeatsNoAcknowledgedPartition(t *testing.T) {
	c := startFake(t)
	must(kadm.NewClient(c.client(t)).CreateTopics(t.Context(), 3, 1, nil, "source", "target"))(t)
	for partition := range 3 {
		c.expect(t, "1\n2\n3\n", fmt.Sprint("produce source -p ", partition), "3 of 3")
	}
	fault := c.Fault(kfake.Fault{
		Keys: []kmsg.Key{kmsg.Produce}, Topic: "target", Partitions: []int32{2}, Err: kerr.InvalidRecord, Count: -1,
	})

	err := c.run(t.Context(), cli.Streams{Out: io.Discard, Err: io.Discard}, "copy source target")
	resume := regexp.MustCompile(`--resume \S+`).FindString(fmt.Sprint(err))
	if resume == "" {
		t.Fatalf("got %v, want a way to resume", err)
	}
	fault.Remove()
	c.expect(t, "", "copy source target "+resume, "copied")
	if got := len(c.witness(t, "target", kgo.ReadCommitted())); got != 9 {
		t.Errorf("the target has %d records after %s, want 9", got, resume)
	}
}

func TestAPeriodIncludesRecordsThatArriveVeryLate(t *testing.T) {
	c := startFake(t)
	var list []*kgo.Record
	for _, part := range []struct{ count, minutesAgo int }{{2, 90}, {50_001, 30}, {1, 80}} {
		at := time.Now().Add(-time.Duration(part.minutesAgo) * time.Minute)
		for range part.count {
			list = append(list, &kgo.Record{Topic: "a", Timestamp: at, Value: fmt.Append(nil, part.minutesAgo)})
		}
	}
	must(0, c.client(t).ProduceSync(t.Context(), list...).FirstErr())(t)

	const period = " --since 2h --until 1h"
	c.expect(t, "", "copy a b"+period, "3 records copied")
	c.expect(t, "", "tail a --values"+period, "90\n90\n80\n")
	c.expect(t, "", "copy a b --max-newer 100"+period, "2 records copied to b\nkdrill: late records may be missing")
	c.expect(t, "", "tail a --values --until 1h", "90\n90\nkdrill: late records may be missing")
	c.expectStatus(t, "", "tail a --max-newer 100", cli.ExitUsage, "add --until")
}

func TestATailPrintsWhatItIsAskedForAndNamesTheRest(t *testing.T) {
	c := startFake(t)
	c.expect(t, strings.Repeat("tea\n", 24)+"last tea\n", "produce a", "25 of 25")
	for flags, want := range map[string]int{"--max 20": 20, "--max 50 --filter tea": 25, "--max 20 -n 5": 5, "--max 1": 1} {
		var out strings.Builder
		err := c.run(t.Context(), cli.Streams{Out: &out, Err: io.Discard}, "tail a --values "+flags)
		if got := out.String(); err != nil || strings.Count(got, "\n") != want || !strings.HasSuffix(got, "last tea\n") {
			t.Errorf("%s: got %q, %v, want the last %d records", flags, got, err, want)
		}
	}
	for flags, want := range map[string]bool{"--filter tea": true, "--filter last": false, "--filter tea --max 50": false} {
		if got := c.warnings(t, "", "tail a "+flags); strings.Contains(got, "older matches") != want {
			t.Errorf("%s: got %q", flags, got)
		}
	}
}

// cancellingWriter ends a command at its first line.
type cancellingWriter struct {
	strings.Builder
	cancel func()
}

func (w *cancellingWriter) Write(p []byte) (int, error) {
	defer w.cancel()
	return w.Builder.Write(p)
}

func TestATailNamesItsQuotaBeforeItWaits(t *testing.T) {
	c := startFake(t)
	c.expect(t, "tea", "produce a", "written")
	quota := kadm.AlterClientQuotaEntry{
		Entity: kadm.ClientQuotaEntity{{Type: "client-id"}}, Ops: []kadm.AlterClientQuotaOp{{Key: "consumer_byte_rate", Value: 1000}},
	}
	must(kadm.NewClient(c.client(t)).AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{quota}))(t)
	if got := c.warnings(t, "", "tail a"); got != "" {
		t.Errorf("below the quota: got %q", got)
	}
	c.ControlKey(int16(kmsg.Fetch), func(request kmsg.Request) (kmsg.Response, error, bool) {
		response := request.ResponseKind().(*kmsg.FetchResponse)
		response.ThrottleMillis = 660_000
		return response, nil, true
	})

	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	warnings := &cancellingWriter{cancel: cancel}
	err := c.run(ctx, cli.Streams{Out: io.Discard, Err: warnings}, "tail a")
	if got := warnings.String(); !strings.Contains(got, "throttled") || !strings.Contains(got, "consumer_byte_rate of") {
		t.Errorf("got %q and %v, want the quota", got, err)
	}
}
