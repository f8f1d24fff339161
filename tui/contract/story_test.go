package contract

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

func TestOnlyThePartitionsOfADeadConsumerWait(t *testing.T) {
	d := Data{Status: &cluster.Status{Nodes: []cluster.NodeStatus{{Name: "dead", Group: "g"}, {Name: "alive", Group: "g", PID: 7}}}}
	d.Health.Level = admin.Healthy
	g := admin.Group{ID: "g", State: "Stable", Members: []admin.Member{{ID: "1", ClientID: "dead"}, {ID: "2", ClientID: "alive"}}}
	all := []admin.GroupLag{{Member: "1"}, {Member: "2"}, {Member: "2"}}
	for want, partitions := range map[string][]admin.GroupLag{"1 of 3 unread": all, "cannot read": all[:1], "has a reader": all[1:]} {
		g.Partitions = partitions
		if got := d.describeUnread(&g).Text; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAnEmptyGroupKeepsOneLabelUnlessItCommitsOrLosesRecords(t *testing.T) {
	d := Data{Snapshot: &admin.Snapshot{}}
	for want, trend := range map[string]admin.Trend{
		"no members": {Over: time.Minute, Still: time.Minute},
		"rising":     {Over: time.Minute, Least: 500, Change: 10},
		"7 missed":   {Over: time.Minute, Still: time.Minute, Missed: 7},
	} {
		g := admin.Group{ID: "g", State: "Empty", Lag: 600, Trend: trend}
		word, _ := trend.Word(g.Lag, 0)
		if got := d.Progress(&g, ui.Cell{Text: word, Role: themes.Warn}); got.Text != want || got.Role != themes.Warn {
			t.Errorf("got %+v, want a warning %q", got, want)
		}
	}
}
