package survey

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestQuotasAreReadAgainForEachGroupThatFallsBehind(t *testing.T) {
	then := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	r := &reader{cluster: &admin.Snapshot{Observed: then}, before: admin.Survey{QuotasAt: then, QuotasFor: []string{"audit", "mail"}}}
	for _, c := range []struct {
		behind []string
		after  time.Duration
		want   bool
	}{
		{[]string{"mail"}, time.Minute, false},
		{[]string{"audit", "billing"}, time.Minute, true},
		{[]string{"mail"}, quotasEvery, true},
	} {
		r.now = then.Add(c.after)
		if got := r.areQuotasDue(c.behind); got != c.want {
			t.Errorf("%v after %s: due is %t", c.behind, c.after, got)
		}
	}
}
