package topic

import (
	"context"
	"slices"
	"testing"
	"time"

	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestShownConfigsAreReadAgainAfterTheirAnswer(t *testing.T) {
	s, d := New("orders"), uitest.Healthy()
	d.Columns = 80
	expect := func(what string, after time.Duration, want bool) {
		t.Helper()
		d.Now = d.Now.Add(after)
		if got := slices.Contains(s.Update(d), ui.Request(contract.ReadConfigs{Topic: "orders"})); got != want {
			t.Errorf("%s: read is %t", what, got)
		}
	}
	s.Update(d)
	s.tab = onConfigs
	s.Update(contract.Configs{Topic: "orders"})
	expect("just answered", time.Second, false)
	expect("a while later", readAgain, true)
	expect("the broker hangs", time.Minute, false)
	s.Update(contract.Configs{Topic: "orders", Err: context.DeadlineExceeded})
	expect("after an error", readAgain, true)
	s.Update(contract.Configs{Topic: "orders"})
	s.tab = onPartitions
	expect("another tab", time.Minute, false)
}
