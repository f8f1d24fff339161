package contract

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

func TestTheLogsAreSearchedAfterTheFirstWholeReading(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		change func(*Data)
		want   bool
	}{
		"all is read":       {func(*Data) {}, true},
		"a local cluster":   {func(d *Data) { d.Status = &cluster.Status{} }, false},
		"a recorded moment": {func(d *Data) { d.IsPast = true }, false},
		"no broker answers": {func(d *Data) { d.Snapshot.Problem = "timeout" }, false},
		"no topics yet":     {func(d *Data) { d.Snapshot.TopicsAt = time.Time{} }, false},
		"no groups yet":     {func(d *Data) { d.Snapshot.GroupsAt = time.Time{} }, false},
		"no mode yet":       {func(d *Data) { d.Snapshot.Mode = admin.ModeUnknown }, false},
		"no configs yet":    {func(d *Data) { d.Snapshot.Topics[0].MinISR = 0 }, false},
		"configs are denied": {
			func(d *Data) { d.Snapshot.Topics[0].MinISR, d.Now = 0, now.Add(time.Minute) }, true,
		},
	} {
		s := &admin.Snapshot{Mode: admin.ModeKRaft, TopicsAt: now, GroupsAt: now, Looks: admin.Looks{now}}
		s.Topics = []*admin.Topic{{MinISR: 1}}
		d := Data{Now: now, Snapshot: s}
		if test.change(&d); d.MayLookBack() != test.want {
			t.Errorf("%s: got %t", name, !test.want)
		}
	}
}
