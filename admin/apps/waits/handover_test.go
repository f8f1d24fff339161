package waits

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

func TestAHandoverExplainsOnlyAShortWaitThatBeginsWithIt(t *testing.T) {
	moved := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	h := Past(slices.Values([]admin.Event{{At: moved, Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: 2}}}))
	for name, c := range map[string]struct {
		wait Wait
		want Cause
	}{
		"with it":           {Wait{Partition: Partition{"orders", 0}, From: moved, Seconds: 0.6}, Handover},
		"too long":          {Wait{Partition: Partition{"orders", 0}, From: moved, Seconds: 9}, ""},
		"later":             {Wait{Partition: Partition{"orders", 0}, From: moved.Add(time.Minute), Seconds: 0.6}, ""},
		"another partition": {Wait{Partition: Partition{"orders", 1}, From: moved, Seconds: 0.6}, ""},
	} {
		if got := h.Explain(c.wait).Main().Cause; got != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestOnlyAChangeBetweenTwoWorkingLeadersIsAHandover(t *testing.T) {
	for name, test := range map[string]struct {
		events []admin.Event
		want   Cause
	}{
		"two leaders":         {[]admin.Event{event(0, admin.KindLeader, "orders/0", "broker-1", "broker-2")}, Handover},
		"it had no leader":    {[]admin.Event{event(0.6, admin.KindLeader, "orders/0", "none", "broker-2")}, NoLeader},
		"an earlier failover": {failover(-3, -1), ""},
	} {
		wait := Wait{Partition: orders, From: began, Seconds: 0.6}
		if got := Past(slices.Values(test.events)).Explain(wait).Main().Cause; got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
