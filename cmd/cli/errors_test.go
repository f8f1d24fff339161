package cli

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"kdrill/admin/operate"
	"kdrill/node/config"
)

func TestTheExitStatusOfAnError(t *testing.T) {
	for want, err := range map[int]error{
		ExitFailed:       errors.New("no leader"),
		ExitUsage:        config.Errorf("unknown property"),
		ExitBroken:       CommandStatus(ExitBroken),
		ExitInconclusive: Incomplete{"broker-2 is down"},
	} {
		if got := ExitStatus(fmt.Errorf("status: %w", err)); got != want {
			t.Errorf("%v: got %d, want %d", err, got, want)
		}
	}
}

func TestAnAcceptedChangeIsPrintedButNoSuccess(t *testing.T) {
	for hasFailed, want := range map[bool]int{true: ExitFailed, false: ExitInconclusive} {
		a, out := computer{}.start(t, Services)
		a.Out = out
		err := a.Report("restarted billing", &operate.ConnectorResultError{HasFailed: hasFailed})
		if got := ExitStatus(err); got != want || out.String() != "restarted billing\n" {
			t.Errorf("failed: %t; got %q with status %d, want %d", hasFailed, out, got, want)
		}
	}
}

func TestOnlyJSONGetsALineWithItsMissingParts(t *testing.T) {
	for _, test := range []struct {
		output string
		err    error
		want   string
	}{
		{"json", Incomplete{"broker-2"}, `{"incomplete":["broker-2"]}` + "\n"},
		{"json", errors.New("no leader"), ""},
		{"text", Incomplete{"broker-2"}, ""},
	} {
		var out strings.Builder
		if PrintIncomplete(&App{Streams: Streams{Err: &out, Output: test.output}}, test.err); out.String() != test.want {
			t.Errorf("%+v: got %q", test, &out)
		}
	}
}
