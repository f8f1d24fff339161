package waits

import (
	"slices"
	"testing"

	"kdrill/admin"
)

func TestOnlyAnActiveFaultForApplicationsExplainsAWait(t *testing.T) {
	fails := event(0, admin.KindFault, admin.Applications, "", "fail")
	for name, test := range map[string]struct {
		events []admin.Event
		want   Cause
	}{
		"it is active":       {[]admin.Event{fails}, Injected},
		"it is healed":       {[]admin.Event{fails, event(1, admin.KindHealed, admin.Applications, "", "")}, ""},
		"a broker is healed": {[]admin.Event{fails, event(1, admin.KindHealed, "broker-1", "", "")}, Injected},
		"another event":      {[]admin.Event{fails, event(1, admin.KindObserver, admin.Applications, "", "")}, Injected},
		"a broker's fault":   {[]admin.Event{event(0, admin.KindFault, "broker-1", "", "starve")}, ""},
		"a config's value":   {[]admin.Event{event(0, admin.KindConfig, "orders", "warn", "fail")}, ""},
	} {
		wait := Wait{Partition: orders, From: at(5), Seconds: 3}
		if got := Past(slices.Values(test.events)).Explain(wait).Main().Cause; got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
