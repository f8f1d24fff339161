package records

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/records"
	"kdrill/cmd/cli"
)

func TestAnEarlyInterruptReportsThatNothingWasCopied(t *testing.T) {
	for want, err := range map[string]error{
		"copy dead: interrupted; nothing was copied": fmt.Errorf("count: %w", context.Canceled),
		"copy dead: interrupted":                     errors.New("copy dead: interrupted"),
		"<nil>":                                      nil,
	} {
		if got := fmt.Sprint(explainEarlyInterrupt(err, "dead")); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestOnlyACompleteSearchClaimsThatNoRecordMatches(t *testing.T) {
	for want, done := range map[string]records.Copied{
		"no record matches\n":     {},
		"2 records copied to b\n": {Records: map[string]int64{"b": 2}},
		"3 left out: no topic\n":  {Left: 3},
		"":                        {Unexamined: []string{"left out 1 record"}},
	} {
		var out strings.Builder
		if err := printCopied(&cli.Streams{Out: &out}, done, "copied to", "no topic"); err != nil || out.String() != want {
			t.Errorf("got %q, %v; want %q", &out, err, want)
		}
	}
}

func TestADryRunCopiesNothing(t *testing.T) {
	c := startFake(t)
	c.expect(t, "tea", "produce a", "written")
	c.expect(t, "", "copy a b --dry-run", "1 record would be copied to b")
	c.expect(t, "", "copy b a --dry-run", "no record matches")
}

func TestDeadLettersThatCannotBeExaminedAreNotCalledAbsent(t *testing.T) {
	c := startFake(t)
	c.expect(t, "\x00\x00\x00\x00\x07\x02", "produce a --input whole", "written")
	c.expectStatus(t, "", "copy a --back --filter .n>0", cli.ExitInconclusive, "left out 1 record")
}

func TestDeadLettersOfShareGroupsReturnOnlyWithTheirContent(t *testing.T) {
	c := startFake(t)
	reject := func(key, value []byte) {
		letter := &kgo.Record{Topic: "a", Key: key, Value: value}
		for name, text := range map[string]string{"topic": "b", "partition": "0", "offset": "41", "message": "Offset rejected by client."} {
			letter.Headers = append(letter.Headers, kgo.RecordHeader{Key: "__dlq.errors." + name, Value: []byte(text)})
		}
		if err := c.client(t).ProduceSync(t.Context(), letter).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	reject(nil, nil)
	c.expectStatus(t, "", "copy a --back --yes", cli.ExitInconclusive, "kdrill tail b --record 0/41")

	reject([]byte("k"), []byte("tea"))
	c.expectStatus(t, "", "copy a --back --yes", cli.ExitInconclusive, "1 record copied to b\n1 left out: a share group has copied neither")
	c.expect(t, "", "copy a --back --yes --filter key:k", "1 record copied to b")
	c.expectStatus(t, "", "tail b --format %k=%s[%h];", cli.ExitOK, "k=tea[];k=tea[];<nil>")
}

func TestACopyThatLeavesOutRecordsDoesNotSucceed(t *testing.T) {
	c := startFake(t)
	c.expect(t, `{"to":"b"}`+"\n{}", "produce a", "2 of 2")
	c.expectStatus(t, "", "copy a --to .to", cli.ExitInconclusive, "leaves out 1 record")
	c.expectStatus(t, "", "copy a --back --yes", cli.ExitInconclusive, "leaves out 2 records")
	c.expect(t, "", `copy a --to .to --filter .to=="b"`, "1 record copied to b")
}
