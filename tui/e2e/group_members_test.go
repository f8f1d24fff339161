package e2e_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/group"
	"kdrill/tui/shared/takeover"
	"kdrill/tui/widgets/ui"
)

// billingAfter returns the data after the readings of [readGroup]. kdrill runs the member b.
func billingAfter(readings string, partitions int) contract.Data {
	history := readGroup(noon, readings)
	latest := history[len(history)-1]
	d := data(latest.To, make([]int64, partitions)...)
	g := &d.Snapshot.Groups[0]
	if g.Members = latest.Members; latest.IsRebalancing {
		g.State = "PreparingRebalance"
	}
	d.Assignments = map[string]takeover.History{"billing": history}
	d.Status = &cluster.Status{Nodes: []cluster.NodeStatus{
		{Name: "b", Role: cluster.Measuring, Group: "billing", State: cluster.Serving, PID: 7},
	}}
	return d
}

func openMembers(d contract.Data) *group.Screen {
	s := group.New("billing")
	s.Update(d)
	pressInGroup(s, "right")
	return s
}

func pressInGroup(s *group.Screen, key string) []ui.Request {
	k, _ := ui.Find(s.Keys(), key)
	return k.Press()
}

func TestAMemberRowShowsItsState(t *testing.T) {
	kill := func(d *contract.Data) {
		d.Failures = recovery.FromEvents([]admin.Event{eventOfMember("b", 0.5, admin.KindFault, "kill")})
	}
	silent := func(d *contract.Data) {
		p := &d.Snapshot.Groups[0].Partitions[1]
		p.Member, p.Lag = d.Snapshot.Groups[0].Members[1].ID, 5
		p.Trend = admin.Trend{Over: time.Minute, Longest: time.Second, Still: 8 * time.Second}
	}
	for name, test := range map[string]struct {
		readings string
		change   func(*contract.Data)
		want     string // "" for no row
	}{
		"a reader":           {"A0 B1", nil, "assigned"},
		"no partitions":      {"A01 B", nil, "idle"},
		"a rebalance":        {"A0 B1,a b~", nil, "rebalancing"},
		"no commits":         {"A0 B1,A0 B1,A0 b1,A0 b1,A0 b1", silent, "no commit for 8 s"},
		"a kill":             {"A0 B1,A0 b1", kill, "killed"},
		"a kill long ago":    {"A0 B1,A01", func(d *contract.Data) { kill(d); d.Now = d.Now.Add(11 * time.Minute) }, ""},
		"a recorded moment":  {"A0 B1,A01", func(d *contract.Data) { d.IsPast = true }, ""},
		"another group's":    {"A0 B1,A01", func(d *contract.Data) { kill(d); d.Status.Nodes[0].Group = "audit" }, "left"},
		"a client of a user": {"A0 B1,A01", func(d *contract.Data) { kill(d); d.Status.Nodes[0].Role = cluster.Broker }, "left"},
	} {
		d := billingAfter(test.readings, 2)
		if test.change != nil {
			test.change(&d)
		}
		view := see(openMembers(d), d)
		rows := regexp.MustCompile(`(?m)^[ >]*b  +\S.*`).FindAllString(view, -1)
		if len(rows) != min(len(test.want), 1) || !strings.Contains(strings.Join(rows, ""), test.want) {
			t.Errorf("%s: the rows of b are %q, want %q:\n%s", name, rows, test.want, view)
		}
	}
}

func TestAMemberLacksCommitsOnlySinceItsLatestOne(t *testing.T) {
	for _, test := range []struct {
		still [2]time.Duration // of its partitions
		want  string
	}{
		{[2]time.Duration{20 * time.Second, 8 * time.Second}, "no commit for 8 s"},
		{[2]time.Duration{8 * time.Second, 20 * time.Second}, "no commit for 8 s"},
		{[2]time.Duration{20 * time.Second, 0}, "assigned"},
	} {
		d := billingAfter("B01", 2)
		g := &d.Snapshot.Groups[0]
		for i, still := range test.still {
			p := &g.Partitions[i]
			p.Member, p.Lag, p.Trend = g.Members[0].ID, 5, admin.Trend{Over: time.Minute, Longest: time.Second, Still: still}
		}
		if view := see(openMembers(d), d); !regexp.MustCompile(`(?m)^[ >]*b  .*` + test.want).MatchString(view) {
			t.Errorf("%v: want %q in the row of b:\n%s", test.still, test.want, view)
		}
	}
}

func TestFaultsHitOnlyASelectedMemberOfKdrill(t *testing.T) {
	s := openMembers(billingAfter("A0 B1 C2", 3))
	for _, want := range []string{"", "b", ""} {
		o, _ := pressInGroup(s, "K")[0].(cluster.Order)
		if got := strings.Join(o.Nodes, " "); got != want {
			t.Errorf("%s: K kills %q, want %q", s.Selection(), got, want)
		}
		pressInGroup(s, "down")
	}
}

func TestAMemberIsAddedOnlyToAGroupOfKdrill(t *testing.T) {
	for name, change := range map[string]func(*contract.Data){
		"":              func(*contract.Data) {},
		"foreign":       func(d *contract.Data) { d.Status.Nodes = nil },
		"no partitions": func(d *contract.Data) { d.Snapshot.Groups[0].Partitions = nil },
		"no group":      func(d *contract.Data) { d.Snapshot.Groups = nil },
		"read-only":     func(d *contract.Data) { d.Access.NoWrites = "read-only" },
	} {
		d := billingAfter("B0", 1)
		change(&d)
		addsMember := func(r ui.Request) bool {
			ask, isQuestion := r.(ui.Ask)
			return isQuestion && ask.Overlay.(*ui.Confirm).Choices[0].Act.(contract.AddClient).Group == "billing"
		}
		if got := slices.ContainsFunc(pressInGroup(openMembers(d), "+"), addsMember); got != (name == "") {
			t.Errorf("%q: asks to add a member: %v", name, got)
		}
	}
}

// strokesOf returns the looks of the lane of a partition, each once for a run of cells. A blank is a time without readings.
func strokesOf(view, lane string) string {
	cells := strings.TrimSuffix(strings.TrimPrefix(regexp.MustCompile(lane+` .*  lag `).FindString(view), lane), "  lag ")
	cells = regexp.MustCompile(` [a-z] `).ReplaceAllString(cells, themes.Works)
	looks := string(slices.Compact([]rune(strings.TrimLeft(cells, " "))))
	return strings.NewReplacer(themes.Works, "=", themes.Stopped, "x", themes.Waits, "~").Replace(looks)
}

func TestALaneShowsWhenItsPartitionWasRead(t *testing.T) {
	const calm = "A0 B1,A0 B1,A0 B1,A0 B1,"
	for name, test := range map[string]struct {
		readings string
		change   func(*contract.Data)
		want     string
	}{
		"a clean stop":     {calm + "A01,A01", nil, "="},
		"a rebalance":      {calm + "a~,a~,A01,A01", nil, "=~="},
		"no member":        {calm + "A0,A0,A01,A01", nil, "=x="},
		"a crash":          {calm + strings.Repeat("A0 b1,", 5) + "A01,A01", nil, "=x="},
		"missed readings":  {calm + "?,?,?,A0 B1,A0 B1", nil, "= ="},
		"a recent reading": {calm + "A0 B1", func(d *contract.Data) { d.Now = d.Now.Add(2 * time.Second) }, "="},
		"an old reading":   {calm + "A0 B1", func(d *contract.Data) { d.Now = d.Now.Add(9 * time.Second) }, "= "},
		"an earlier crash": {calm + strings.Repeat("A0 b1,", 5) + strings.Repeat("A01,", 40) + "A01", nil, "=x="},
	} {
		d := billingAfter(test.readings, 2)
		if test.change != nil {
			test.change(&d)
		}
		view := see(openMembers(d), d)
		if got := strokesOf(view, "orders/1"); got != test.want {
			t.Errorf("%s: the lane is %q, want %q:\n%s", name, got, test.want, view)
		}
	}
}

func TestLanesWithoutRoomKeepThePartitionsThatWereTakenOver(t *testing.T) {
	var before []string
	for p := range 10 {
		before = append(before, fmt.Sprintf("%c%d", 'A'+p, p))
	}
	d := billingAfter(strings.Join(before, " ")+","+strings.Join(before[:9], " ")+"9", 10)
	if view := see(openMembers(d), d); !strings.Contains(view, "orders/9 ") || !regexp.MustCompile(`\d more partitions`).MatchString(view) {
		t.Errorf("want the lane of orders/9, and the number of the hidden ones:\n%s", view)
	}

	for partitions, want := range map[int]string{2: "orders/1 ", 10: "orders/0.9 "} {
		d = billingAfter("A"+"0123456789"[:partitions], partitions)
		if view := see(openMembers(d), d); !regexp.MustCompile(want).MatchString(view) {
			t.Errorf("want the lane %q:\n%s", want, view)
		}
	}
}

func TestTheMembersTabAnswersTheLastDeparture(t *testing.T) {
	for readings, want := range map[string][2]bool{
		"A0 B1,A0 B1":         {false, false},
		"A0 B1,A0":            {true, false},
		"A0 B1,A01":           {true, true},
		"A0 B1,?,?,?,A01,A01": {true, false},
	} {
		d := billingAfter(readings, 2)
		view := see(openMembers(d), d)
		if got := [2]bool{strings.Contains(view, "b left"), strings.Contains(view, "12:00:0")}; got != want {
			t.Errorf("%s: shows the answer and the time of the takeover: %v, want %v:\n%s", readings, got, want, view)
		}
	}
}

func TestAMemberThatReturnsWithANewIDHasOneRow(t *testing.T) {
	d := billingAfter("B0,B0,", 1)
	g := &d.Snapshot.Groups[0]
	g.At, g.Members = secondsAfterNoon(3), []admin.Member{{ID: "b-new", ClientID: "b", Assigned: map[string][]int32{"orders": {0}}}}
	d.Assignments["billing"] = d.Assignments["billing"].With(g, time.Minute)
	if view := see(openMembers(d), d); strings.Contains(view, "had orders") {
		t.Errorf("the former member is still listed:\n%s", view)
	}
}

func TestAKilledMemberStaysListedAfterItsTakeover(t *testing.T) {
	d := billingAfter("A0 B1,A0 B1,A01", 2)
	d.Events = []admin.Event{eventOfMember("b", 0.5, admin.KindFault, "kill")}
	if view := see(openMembers(d), d); !strings.Contains(view, "had orders/1") {
		t.Errorf("the killed member is not listed:\n%s", view)
	}
}
