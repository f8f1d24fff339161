package admin

import (
	"testing"
	"time"
)

func TestMinISRIsRecalledOnlyIfItCannotHaveChanged(t *testing.T) {
	withoutQuorum := func() *Snapshot {
		return three().Without(Missing{ID: -1, Address: "z1"}, Missing{ID: -1, Address: "z2"})
	}
	for name, test := range map[string]struct {
		change func(now, recorded *Snapshot)
		want   int
	}{
		"the same outage":         {func(_, _ *Snapshot) {}, 2},
		"recorded before":         {func(_, recorded *Snapshot) { *recorded = *three() }, 0},
		"the quorum has returned": {func(now, _ *Snapshot) { *now = *three() }, 0},
		"an old recording":        {func(now, _ *Snapshot) { now.At = now.At.Add(time.Hour) }, 0},
		"another cluster":         {func(now, _ *Snapshot) { now.ClusterID = "other" }, 0},
		"a new topic":             {func(now, _ *Snapshot) { now.Topics[0].ID = "other" }, 0},
	} {
		now, recorded := withoutQuorum(), withoutQuorum()
		test.change(now, recorded)
		now.Topics[0].MinISR = 0
		if got := now.RecallMinISR(now.Topics[0], recorded).MinISR; got != test.want {
			t.Errorf("%s: got %d, want %d", name, got, test.want)
		}
	}
}
