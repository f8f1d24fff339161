package overview

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin/diff"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/impact"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// withUnseenDeparture returns a cluster that broker-2 had left before the console opened.
func withUnseenDeparture(change func(*contract.Data, *impact.Impact)) contract.Data {
	d := uitest.Healthy()
	d.Events, d.Snapshot.Looks = nil, admin.Looks{d.Now}
	at := d.Now.Add(-time.Minute)
	absence := admin.Absence{Broker: 2, Began: admin.InferredBetween(at, at), End: admin.StillDown}
	d.Facts.Unseen = impact.OfAbsences([]admin.Absence{absence}, d.Now, impact.Present{Now: d.Now})
	change(&d, &d.Facts.Unseen[0])
	return d
}

func TestAnUnobservedFailureSaysWhereItsChartComesFrom(t *testing.T) {
	for want, change := range map[string]func(*contract.Data, *impact.Impact){
		"the failure is inferred from what Kafka remembers": func(*contract.Data, *impact.Impact) {},
		"Earlier, broker-2 was down.":                       func(*contract.Data, *impact.Impact) {},
		"c copy":                                            func(*contract.Data, *impact.Impact) {},
		"Earlier, 1 leader moved from broker-2.": func(d *contract.Data, _ *impact.Impact) {
			p := admin.Partition{Leader: 1, Replicas: []int32{2, 1}, ISR: []int32{1}}
			orders := &admin.Topic{Name: "orders", Partitions: []admin.Partition{p}}
			d.Snapshot = &admin.Snapshot{Brokers: d.Snapshot.Brokers, Topics: []*admin.Topic{orders}}
		},
	} {
		if got := draw(withUnseenDeparture(change), 160, 44); !strings.Contains(got, want) {
			t.Errorf("want %q, got:\n%s", want, got)
		}
	}

	undated := withUnseenDeparture(func(d *contract.Data, gone *impact.Impact) { gone.Absence.Began = admin.BeganBefore(d.Now) })
	if got := New().latePane(&undated, 160).Footer.String(); got != "observed since "+timeOf(undated, undated.Now) {
		t.Errorf("without evidence, the footer is %q", got)
	}
}

func TestWhenTheOverviewCopiesAndSavesItsIncident(t *testing.T) {
	unseen := withUnseenDeparture(func(*contract.Data, *impact.Impact) {})
	recorded := twoFaults()
	recorded.Facts.Faults[0].Fault.Main().Event.Fault = "f1"
	for name, test := range map[string]struct {
		data      contract.Data
		hasChosen bool
		want      string
	}{
		"a calm cluster":        {uitest.Healthy(), false, ""},
		"no snapshot":           {uitest.Empty(), false, ""},
		"an unobserved failure": {unseen, false, "c d w"},
		"a node is selected":    {unseen, true, "c d w"},
		"an observed fault":     {twoFaults(), false, "c d w"},
		"a recorded fault":      {recorded, false, "c d w"},
	} {
		s := New()
		s.Update(test.data)
		if test.hasChosen {
			s.choose(nodesPane)
		}
		var got []string
		for _, k := range s.withIncidentKeys(nil) {
			if k.Not == "" {
				got = append(got, k.Keys)
			}
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s: got the keys %q, want %q", name, got, test.want)
		}
	}
}

func TestAnAgeThatIsOnlyALowerLimitHasAPlus(t *testing.T) {
	at := uitest.Now.Add(-time.Hour)
	for began, want := range map[admin.Beginning]bool{admin.BeganBefore(at): true, admin.InferredBetween(at, at): false} {
		if got := ageOf(began, uitest.Now); strings.HasSuffix(got, "+") != want {
			t.Errorf("%s: got %q, want a plus: %v", began.Kind, got, want)
		}
	}
}

func TestEarlierAbsencesStayUntilTheNextSearch(t *testing.T) {
	d := uitest.Healthy()
	at := d.Now.Add(-time.Hour)
	back := at.Add(time.Minute)
	found := &admin.Absences{To: d.Now, All: []admin.Absence{
		{Broker: 2, Began: admin.InferredBetween(at, at), End: admin.LedAgain, Ended: admin.InferredBetween(back, back)},
	}}
	s := New()
	s.Update(d)
	s.Update(contract.Faults{All: (&history.Source{Now: d.Now, Absences: found}).Inferred(), Searched: found})

	if s.Update(contract.Faults{}); len(s.earlier) != 1 {
		t.Errorf("after faults without a search: got %q, want the absence", s.earlier)
	}
	if s.Update(contract.Faults{Searched: &admin.Absences{}}); len(s.earlier) != 0 {
		t.Errorf("after a search without absences: got %q", s.earlier)
	}
}

func TestTheIncidentHasTheKeysUnlessTheUserChoosesSomethingElse(t *testing.T) {
	const withKeys, shown, hidden = "with its keys", "shown", "hidden"
	unseen := func(change func(*contract.Data)) contract.Data {
		return withUnseenDeparture(func(d *contract.Data, _ *impact.Impact) { change(d) })
	}
	calm := func(*contract.Data) {}
	urgent := func(d *contract.Data) {
		d.Snapshot.Judgement.Findings = []admin.Finding{{Kind: admin.Stuck, Subject: "billing", Urgent: true}}
	}
	choose := func(p pane) func(*Screen) { return func(s *Screen) { s.choose(p) } }
	nothing := func(*Screen) {}

	for name, test := range map[string]struct {
		data contract.Data
		act  func(*Screen)
		want string
	}{
		"a finding under the first cursor": {unseen(urgent), nothing, withKeys},
		"a chosen finding":                 {unseen(urgent), choose(findingsPane), hidden},
		"a chosen group":                   {unseen(calm), choose(groupsPane), shown},
		"a chosen answer":                  {watched(uitest.Failed()), choose(partitionsPane), withKeys},
		"topics are not on the screen":     {unseen(calm), choose(topicsPane), withKeys},
		"the full list of findings":        {twoFaults(), func(s *Screen) { s.attention.full = true }, hidden},
		"no broker answers":                {unseen(func(d *contract.Data) { d.Snapshot.Problem = "timeout" }), nothing, hidden},
	} {
		s := New()
		s.Update(test.data)
		test.act(s)
		got := hidden
		if len(s.incidentHints()) > 0 {
			got = withKeys
		} else if s.showsFailover() {
			got = shown
		}
		if got != test.want {
			t.Errorf("%s: the incident is %s, want %s", name, got, test.want)
		}
	}
}

func TestTheOverviewSearchesTheLogsOnceAndOnlyOfOtherClusters(t *testing.T) {
	isSearch := func(r ui.Request) bool {
		_, ok := r.(contract.ReadFaults)
		return ok
	}
	s := New()
	for i, step := range []struct {
		data contract.Data
		want bool
	}{{uitest.Healthy(), false}, {seen(), true}, {seen(), false}} {
		if got := slices.ContainsFunc(s.Update(step.data), isSearch); got != step.want {
			t.Errorf("update %d: it searches: %t", i, got)
		}
	}
}

func TestOnlyFinishedAbsencesAreListedAsEarlier(t *testing.T) {
	d := seen()
	at := admin.InferredBetween(d.Now.Add(-time.Hour), d.Now.Add(-time.Hour))
	found := &admin.Absences{To: d.Now, All: []admin.Absence{{Broker: 2, Began: at, End: admin.LedAgain, Ended: at}}}
	over := (&history.Source{Now: d.Now, Absences: found}).Inferred()[0]
	open := over
	open.State = history.Open
	s := New()
	s.Update(d)
	s.Update(contract.Faults{All: []history.Entry{{State: history.Recovered}, open, over, over}, Searched: found})
	if len(s.earlier) != 2 {
		t.Errorf("got %q, want two absences", s.earlier)
	}

	if got := s.drawChanges(uitest.Frame(d, 80, 3)); !strings.Contains(got, "broker-2 led nothing") {
		t.Errorf("a pane of one line has\n%s", got)
	}
	d.Events = uitest.Events()
	s.Update(d)
	if got := s.drawChanges(uitest.Frame(d, 80, 5)); strings.Contains(got, "led nothing") {
		t.Errorf("beside observed changes:\n%s", got)
	}
}

func TestTheCursorStaysOnlyOnPanesWithRowsInSight(t *testing.T) {
	noGroups := seen(func(s *admin.Snapshot) { s.Groups = nil })
	for name, test := range map[string]struct {
		data         contract.Data
		chosen, want pane
	}{
		"topics":                   {seen(), topicsPane, topicsPane},
		"topics behind a failover": {twoFaults(), topicsPane, nodesPane},
		"no groups":                {noGroups, groupsPane, nodesPane},
	} {
		s := New()
		s.Update(test.data)
		if s.choose(test.chosen); s.focus() != test.want {
			t.Errorf("%s: the focus is on pane %d, want %d", name, s.focus(), test.want)
		}
	}
}

func TestTheChangesOfLeadersAndISRsAreAligned(t *testing.T) {
	at := admin.TopicPartition{Topic: "orders"}
	both := diff.Change{Partition: at, OldLeader: "broker-2", NewLeader: "broker-1", OldISR: "1,2", NewISR: "1"}
	lines := changeLines(uitest.Frame(seen(), 100, 5), []diff.Change{both, {Partition: at, OldISR: "1,2", NewISR: "1"}}, false)
	column := func(l ui.Line) int {
		before, _, _ := strings.Cut(l.String(), isrChange(both).String())
		return ui.Width(before)
	}
	if column(lines[0]) != column(lines[1]) {
		t.Errorf("got\n%s\n%s", lines[0], lines[1])
	}
}
