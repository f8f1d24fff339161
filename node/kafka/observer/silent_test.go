package observer

import (
	"context"
	"fmt"
	"testing"
	"time"
)

// A controller that did not answer gets less time, and then more and more until it answers.
func TestGreetings(t *testing.T) {
	g := greetings{}
	for i, want := range []time.Duration{fetchTimeout, fetchTimeout / 4, fetchTimeout / 2, fetchTimeout, fetchTimeout} {
		if got := g.timeout("a"); got != want || g.timeout("b") != fetchTimeout {
			t.Errorf("after %d timeouts: %v, not %v", i, got, want)
		}
		g.note("a", fmt.Errorf("dial: %w", context.DeadlineExceeded))
	}
	if g.note("a", errMoved); g.timeout("a") != fetchTimeout {
		t.Errorf("after an answer: %v", g.timeout("a"))
	}
}
