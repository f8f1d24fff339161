package records

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"kdrill/cmd/cli"
	"kdrill/internal/testkit/synctest"
)

func TestDelayAfterCtrlCIsExplained(t *testing.T) {
	for after, explained := range map[time.Duration]bool{500 * time.Millisecond: false, 2 * time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			var out bytes.Buffer
			ctx, interrupt := context.WithCancel(t.Context())
			ended := linger(ctx, &cli.Streams{Err: &out})
			time.Sleep(time.Hour)
			interrupt()
			time.Sleep(after)
			ended()
			if got := strings.Contains(out.String(), "press ctrl+c again to quit immediately"); got != explained {
				t.Errorf("ended after %v: %q", after, &out)
			}
		})
	}
}
