package records

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/tui/contract"
)

// groupAt returns a group with a member and a commit in orders/0, which ends at 50.
func groupAt(name string, committed int64) admin.Group {
	row := admin.GroupLag{Topic: "orders", Committed: committed, End: 50, Lag: 50 - committed, Member: "m", LeaderEpoch: -1}
	return admin.Group{ID: name, Type: admin.Classic, At: noon, Members: []admin.Member{{ID: "m"}}, Partitions: []admin.GroupLag{row}}
}

func withGroups(groups ...admin.Group) contract.Data {
	return contract.Data{Now: noon, Location: time.UTC, Page: 20, Snapshot: &admin.Snapshot{At: noon, GroupsAt: noon, Groups: groups}}
}

func words(screen string) string { return strings.Join(strings.Fields(screen), " ") }

func TestARecordListsTheGroupsOfItsTopic(t *testing.T) {
	type change = func(*admin.Snapshot, *admin.Group, *admin.GroupLag)
	for want, c := range map[string]struct {
		committed int64
		change    change
	}{
		"┃ read by billing ┃":                                 {committed: 10},
		"not read by billing: 6 offsets behind ┃":             {committed: 3},
		"maybe read by billing: its commit is beyond the end": {committed: 70},
		"billing: waits here, 36 s": {9, func(_ *admin.Snapshot, _ *admin.Group, p *admin.GroupLag) {
			p.BehindMS = 36000
		}},
		"billing: waits here ┃": {8, func(_ *admin.Snapshot, _ *admin.Group, p *admin.GroupLag) {
			p.EmptyUntil = 9
		}},
		"billing: no offset in this": {10, func(_ *admin.Snapshot, _ *admin.Group, p *admin.GroupLag) {
			p.Partition = 1
		}},
		"no group has offsets in this topic": {10, func(_ *admin.Snapshot, _ *admin.Group, p *admin.GroupLag) {
			p.Topic = "other"
		}},
		"6 offsets behind, no members": {3, func(_ *admin.Snapshot, g *admin.Group, p *admin.GroupLag) {
			g.Members, p.Member = nil, ""
		}},
		"┃ read by billing (40 s old)": {10, func(_ *admin.Snapshot, g *admin.Group, _ *admin.GroupLag) {
			g.At = noon.Add(-40 * time.Second)
		}},
		"offset not read since this record": {3, func(_ *admin.Snapshot, g *admin.Group, _ *admin.GroupLag) {
			g.At = noon.Add(-time.Second)
		}},
		"share group, may have acknowledged it": {3, func(_ *admin.Snapshot, g *admin.Group, p *admin.GroupLag) {
			g.Type, p.Lag = admin.Share, 1
		}},
		"not read by billing: its commit is from a lost log": {10, func(_ *admin.Snapshot, g *admin.Group, p *admin.GroupLag) {
			g.Members, p.LeaderEpoch = nil, 2
		}},
		"maybe read by billing: its commit is from an earlier epoch": {10, func(_ *admin.Snapshot, _ *admin.Group, p *admin.GroupLag) {
			p.LeaderEpoch = 2
		}},
		"maybe read by billing: timed out": {10, func(_ *admin.Snapshot, g *admin.Group, _ *admin.GroupLag) {
			g.Error = "timed out"
		}},
		"some groups could not be read": {10, func(_ *admin.Snapshot, g *admin.Group, _ *admin.GroupLag) {
			*g = admin.Group{Error: "denied"}
		}},
		"groups not read yet": {10, func(s *admin.Snapshot, _ *admin.Group, _ *admin.GroupLag) {
			*s = admin.Snapshot{}
		}},
		"your login may not see all groups": {10, func(s *admin.Snapshot, _ *admin.Group, _ *admin.GroupLag) {
			s.Hidden = []string{admin.HiddenGroups}
		}},
	} {
		d := withGroups(groupAt("billing", c.committed))
		if g := &d.Snapshot.Groups[0]; c.change != nil {
			c.change(d.Snapshot, g, &g.Partitions[0])
		}
		s := New("orders")
		s.Update(d)
		s.Enter()
		s.Update(batch(0, 10))
		if s.Interest().Groups {
			t.Fatal("a list asks for the groups")
		}
		press(t, s, "enter")
		if got := see(s, 80, 24); !strings.Contains(words(got), want) || !s.Interest().Groups {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
}

func TestATailOfAGroupMovesWithItsCommit(t *testing.T) {
	const group = "billing, *new*"
	s := New(contract.AsReadBy("orders/0", group))
	s.Update(withGroups(groupAt(group, 20)))
	if start := s.Enter()[0].(contract.Tail).Spec.Start; start.Kind != records.StartOffset || start.Offset != 20 {
		t.Fatalf("the tail starts at %+v", start)
	}
	first := batch(20, 30)
	first.Name, first.From = s.session.Name, records.Place{0: 20}
	s.Update(first)

	expect := func(line, next string, selected int64) {
		t.Helper()
		got := see(s, 80, 12)
		_, after, found := strings.Cut(got, group+" has committed up to "+line)
		if !found || !strings.Contains(strings.Split(after, "\n")[1], next) || s.list.selected().Offset != selected {
			t.Errorf("want %q above %q, and %d selected, not %d:\n%s", line, next, selected, s.list.selected().Offset, got)
		}
	}
	expect("here; lag 30", "k20", 20)
	s.Update(withGroups(groupAt(group, 35)))
	expect("here; lag 15", "k35", 35)
	press(t, s, "k") // from now on, the cursor is the user's
	s.Update(withGroups(groupAt(group, 36)))
	expect("here; lag 14", "k36", 34)
	s.Update(withGroups(groupAt(group, 49)))
	expect("offset 49; lag 1", "━━", 34)
	s.Update(withGroups(groupAt(group, 5)))
	expect("offset 5; lag 45", "k3", 34)
}

func TestASearchShowsTheGroupsThatHaveNotReachedEachMatch(t *testing.T) {
	s := New("* /ORD")
	s.Update(withGroups(groupAt("audit", 2), groupAt("billing", 5), groupAt("mailer", 50)))
	s.Enter()
	found := contract.Batch{Name: s.session.Name}
	found.Live = true
	found.Records = []records.Record{record(0, 1, "ORD-1", "a"), record(0, 3, "ORD-3", "a"), record(0, 5, "ORD-5", "a")}
	s.Update(found)
	got := see(s, 80, 24)
	for _, want := range []string{"not read by", "ORD-1 - a", "ORD-3 audit a", "ORD-5 audit +1 a", "billing: waits here"} {
		if !strings.Contains(words(got), want) {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
}

func TestLargeObjectsAndArraysFold(t *testing.T) {
	history := strings.Repeat(`{"at":"12:00","state":"packed"},`, 29) + `{"at":"13:00","state":"lost"}`
	open := func(filter string) *Screen {
		s := New("orders")
		s.SetFilter(filter)
		s.Enter()
		b := batch(0, 1)
		b.Records[0].Value = []byte(`{"address":{"city":"Seoul","zip":[1,2]},"history":[` + history + `],"paid":true}`)
		s.Update(b)
		press(t, s, "enter")
		return s
	}
	s := open("")
	got := see(s, 80, 24)
	for _, want := range []string{
		`  "address": {"city": "Seoul", "zip": [1, 2]},`, `▸ "history": [30 items],`, `"paid": true`, "enter unfolds",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
	press(t, s, "enter")
	for name, s := range map[string]*Screen{"unfolded": s, "with a match": open("lost")} {
		see(s, 80, 24)
		press(t, s, "G")
		if got := see(s, 80, 24); !strings.Contains(got, `{"at": "13:00", "state": "lost"}`) {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}

func TestARecordBeginsWithItsKeyAndValue(t *testing.T) {
	groups := []admin.Group{groupAt("audit", 3)}
	for i := range 20 {
		groups = append(groups, groupAt("service-"+strconv.Itoa(i), 10))
	}
	s := New("orders")
	s.Update(withGroups(groups...))
	s.Enter()
	s.Update(batch(0, 10))
	press(t, s, "enter")

	got := see(s, 80, 24)
	rest := got
	for _, want := range []string{"k9", `"n": 9`, "CreateTime", "not read by audit", "read by 20 other groups"} {
		_, after, found := strings.Cut(rest, want)
		if rest = after; !found {
			t.Fatalf("%q is missing, or too early, in\n%s", want, got)
		}
	}
}

func TestNumbersAlignRight(t *testing.T) {
	for _, amounts := range [][]string{{`"4.20"`, `"112.50"`, `"NaN"`}, {`4.2`, `112.50`, `"NaN"`}} {
		s := New("orders")
		s.Enter()
		b := batch(0, 3)
		for i, amount := range amounts {
			b.Records[i].Value = []byte(`{"amount":` + amount + `}`)
		}
		s.Update(b)
		for _, want := range []string{"k0     4.20", "k1   112.50", "k2      NaN"} {
			shows(t, s, want)
		}
	}
}
