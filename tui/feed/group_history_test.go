package feed

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

func TestALongLagHistoryKeepsItsStartAndItsLatestPoints(t *testing.T) {
	const readings = keptLags + 10
	d := New(Config{}).Shown()
	for i := range readings {
		g := admin.Group{ID: "billing", Lag: int64(i), At: uitest.Now.Add(time.Duration(i) * time.Second)}
		addLags(d, &admin.Snapshot{Groups: []admin.Group{g}})
	}

	points := d.Lags["billing"]
	if len(points) > keptLags || points[0].Lag != 0 {
		t.Fatalf("%d points, the first with the lag %d", len(points), points[0].Lag)
	}
	latest := points[len(points)-keptLags/2:]
	if first, last := latest[0].Lag, latest[len(latest)-1].Lag; first != readings-keptLags/2 || last != readings-1 {
		t.Errorf("the latest %d points have the lags %d to %d", len(latest), first, last)
	}
}

func TestAmongManyGroupsOnlyTheOpenedOneHasAssignments(t *testing.T) {
	for _, test := range []struct{ groups, partitions, want int }{{100, 200, 100}, {101, 1, 1}, {2, 201, 1}} {
		s := &admin.Snapshot{GroupsAt: uitest.Now}
		partitions := make([]admin.GroupLag, test.partitions)
		for i := range test.groups {
			s.Groups = append(s.Groups, admin.Group{ID: fmt.Sprint("g", i), At: uitest.Now, Partitions: partitions})
		}
		var d contract.Data
		addAssignments(&d, s, "g1")
		if len(d.Assignments) != test.want || len(d.Assignments["g1"]) != 1 {
			t.Errorf("%+v: %d groups have a history", test, len(d.Assignments))
		}
	}
}

func TestOnlyALongPauseBetweenReadingsIsAGapInTheAssignments(t *testing.T) {
	d := contract.Data{Interval: 10 * time.Second}
	for _, second := range []time.Duration{0, 10, 30, 90} {
		at := uitest.Now.Add(second * time.Second)
		addAssignments(&d, &admin.Snapshot{GroupsAt: at, Groups: []admin.Group{{ID: "billing", At: at}}}, "")
		addAssignments(&d, &admin.Snapshot{}, "") // the groups were not read
	}

	var starts []time.Duration
	for _, phase := range d.Assignments["billing"] {
		starts = append(starts, phase.From.Sub(uitest.Now))
	}
	if want := []time.Duration{0, 90 * time.Second}; !slices.Equal(starts, want) {
		t.Errorf("the phases begin after %v, want %v", starts, want)
	}
}
