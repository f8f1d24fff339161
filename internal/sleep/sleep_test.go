package sleep

import (
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

func TestPausesInStepEndTogether(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct{ past, interval, want time.Duration }{
		{0, time.Second, time.Second},
		{2 * ms, time.Second, 998 * ms},
		{999 * ms, time.Second, 1001 * ms}, // a timer that fires early does not fire twice
		{130 * ms, 100 * ms, 70 * ms},
		{300 * ms, time.Minute, time.Minute - 300*ms},
	} {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(c.past)
			if got := InStep(c.interval); got != c.want {
				t.Errorf("%v after a whole second, the pause for %v is %v, want %v", c.past, c.interval, got, c.want)
			}
		})
	}
}
