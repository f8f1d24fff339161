package e2e_test

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/group"
	"kdrill/tui/shared/takeover"
	"kdrill/tui/widgets/ui"
)

var noon = time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)

func data(at time.Time, lags ...int64) contract.Data {
	g := admin.Group{
		ID: "billing", State: "Stable", Coordinator: 2, At: at, PerSecond: 12,
		Members: []admin.Member{{ID: "app-1", ClientID: "app", Host: "/127.0.0.1", Assigned: map[string][]int32{"orders": {1, 0}}}},
	}
	for i, lag := range lags {
		g.Partitions = append(g.Partitions, admin.GroupLag{Topic: "orders", Partition: int32(i), Committed: 100, End: 100 + lag, Lag: lag, Member: "app-1"})
		g.Lag += lag
	}
	return contract.Data{Snapshot: &admin.Snapshot{At: at, GroupsAt: at, Groups: []admin.Group{g}}, Now: at, Page: 20}
}

func see(s *group.Screen, d contract.Data) string {
	view := s.View(contract.Frame{Data: d, Theme: themes.New(themes.Plain), Width: 122, Height: 20})
	var out strings.Builder
	skip := false
	for _, r := range view {
		switch {
		case r == '\x1b':
			skip = true
		case skip && r == 'm':
			skip = false
		case !skip:
			out.WriteRune(r)
		}
	}
	_, belowTitle, _ := strings.Cut(out.String(), "\n")
	return strings.ReplaceAll(belowTitle, "┃", "")
}

func TestLagSaysWhatBecomesOfIt(t *testing.T) {
	s, d := group.New("billing"), data(noon, 9000, 9000, 10, 0, 7)
	rows := d.Snapshot.Groups[0].Partitions
	for i, trend := range []admin.Trend{
		{Over: time.Minute, Least: 8000, Change: 25},
		{Over: time.Minute, Least: 8000, Change: -100},
		{Over: time.Minute, Least: 10, Still: time.Minute},
		{Over: time.Minute},
		{},
	} {
		rows[i].Trend, rows[i].PerSecond = trend, 100
	}
	s.Update(d)
	lines := strings.Split(see(s, d), "\n")
	for i, want := range []string{"rising", "falling, done in 1 min 20 s", "no commit for 1 min", "keeps up", " ? "} {
		if !strings.Contains(lines[i+1], want) {
			t.Errorf("orders/%d: want %q in %q", i, want, lines[i+1])
		}
	}
}

func TestMembersShowWhatTheyRead(t *testing.T) {
	s := group.New("billing")
	d := data(noon, 1)
	s.Update(d)
	k, _ := ui.Find(s.Keys(), "right")
	k.Press()
	if got := see(s, d); !strings.Contains(got, "orders/0, 1") || !strings.Contains(got, "127.0.0.1") {
		t.Errorf("\n%s", got)
	}
}

func TestAGroupThatIsGoneIsSaidSo(t *testing.T) {
	s := group.New("other")
	d := data(noon, 1)
	s.Update(d)
	if got := see(s, d); !strings.Contains(got, "no group other") {
		t.Errorf("\n%s", got)
	}
	if hints := ui.Hints(s.Keys(), 200); len(hints) > 0 {
		t.Errorf("the footer offers %s", hints)
	}
}

func TestKeysDoNotClash(t *testing.T) {
	if clashes := ui.Clashes(group.New("billing").Keys()); len(clashes) > 0 {
		t.Error(clashes)
	}
}

func TestShareGroupsHaveRecordsInFlight(t *testing.T) {
	s, d := group.New("billing"), data(noon, 9, 9)
	g := &d.Snapshot.Groups[0]
	if s.Update(d); strings.Contains(see(s, d), "in flight") {
		t.Error("a group of another type has records in flight")
	}
	g.Type, g.Partitions[0].InFlight = admin.Share, new(int64(7))
	for range 2 {
		s.Update(d)
	}
	lines := strings.Split(see(s, d), "\n")
	if strings.Count(lines[0], "in flight") != 1 || !strings.HasSuffix(strings.TrimSpace(lines[1]), " 7") || !strings.HasSuffix(strings.TrimSpace(lines[2]), " ?") {
		t.Errorf("%q", lines[:3])
	}
}

// A member's id is long and random. Its end is only needed to tell members with the same client id apart.
func TestAPartitionNamesTheClientThatReadsIt(t *testing.T) {
	const id = "G_G3mCkDQc2IoNwnP6nX1A"
	for other, want := range map[string]string{"web": "app  ", "app": "app#nX1A"} {
		s, d := group.New("billing"), data(noon, 5)
		g := &d.Snapshot.Groups[0]
		g.Members[0].ID, g.Partitions[0].Member = id, id
		g.Members = append(g.Members, admin.Member{ID: "other", ClientID: other})
		s.Update(d)
		if got := see(s, d); !strings.Contains(got, "  "+want) {
			t.Errorf("want %s:\n%s", want, got)
		}
	}
}

func TestThePastOfACalmGroupIsShownAndMarked(t *testing.T) {
	s, d := group.New("billing"), data(noon, 0)
	surge := admin.Rates{Before: 10, Now: 60, Direction: 1}
	d.Snapshot.Groups[0].History.Past = &admin.GroupPast{Comparison: admin.Comparison{At: noon, Writes: surge}, Reads: surge}
	d.EarlierLags = map[string][]admin.LagPoint{"billing": {{At: noon.Add(-admin.PastWindow), Lag: 731}}}
	s.Update(d)
	view := see(s, d)
	for _, want := range []string{"writes   10/s → 60/s", "reads    10/s → 60/s", "731 │", "from Kafka's logs"} {
		if !strings.Contains(view, want) {
			t.Errorf("%q is missing:\n%s", want, view)
		}
	}
}

func TestTheLastThreeMembersThatLeftStayListed(t *testing.T) {
	history := readGroup(noon, "A0 B1 C2 D3 E4 F5 G6,A0 B1 C23 E4 F5 G6,A0 B1 C234 F5 G6,A0 B1 C2345 G6,A0 B1 C23456")
	latest := history[len(history)-1]
	s, d := group.New("billing"), data(latest.To, 1)
	d.Snapshot.Groups[0].Members = latest.Members
	d.Assignments = map[string]takeover.History{"billing": history}
	s.Update(d)
	k, _ := ui.Find(s.Keys(), "right")
	k.Press()

	view := see(s, d)
	for reads, want := range map[string]bool{"had orders/3": false, "had orders/4": true, "had orders/5": true, "had orders/6": true} {
		if strings.Contains(view, reads) != want {
			t.Errorf("want %q listed: %v, got:\n%s", reads, want, view)
		}
	}
}
