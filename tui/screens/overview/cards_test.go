package overview

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/predict"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/testkit/uitest"
)

func TestACardHasARateOnlyIfItIsOfThePresent(t *testing.T) {
	failing := func(s *Screen, d *contract.Data) {
		from := d.Now.Add(-time.Minute)
		s.states.Fill(failure.Spans{uitest.Outage(failure.Offline, from, time.Time{}, admin.TopicPartition{Topic: "orders"})}, from)
	}
	justKilled := func(_ *Screen, d *contract.Data) {
		uitest.Show(d, uitest.Failure(d.Snapshot, uitest.CourseOf(admin.Event{
			At: d.Now, Subject: "broker-2", Detail: admin.Faulted{Verb: "kill"},
		})))
	}
	atStep := func(_ *Screen, d *contract.Data) {
		d.Story.Cursor = &failover.Step{At: d.Now, Settled: d.Now}
		d.Conclude()
	}
	type change = func(*Screen, *contract.Data)
	for name, test := range map[string]struct {
		changes []change
		average float64
		want    string
	}{
		"the average":             {nil, 50, "50/s"},
		"no average":              {nil, -1, "70/s"},
		"during an outage":        {[]change{failing}, 50, "70/s"},
		"a fault without outage":  {[]change{justKilled}, 50, "50/s"},
		"from before that outage": {[]change{failing, justKilled}, 50, ""},
		"at a step of the past":   {[]change{justKilled, atStep}, 50, ""},
		"no records":              {[]change{func(_ *Screen, d *contract.Data) { d.Rates[contract.RatesOf(1)] = []float64{0} }}, 0, ""},
		"no leaders":              {[]change{func(s *Screen, _ *contract.Data) { delete(s.leaders, 1) }}, 50, ""},
	} {
		d, s := seen(), New()
		d.Rates[contract.RatesOf(1)] = []float64{30, 70}
		s.Update(d)
		for _, change := range test.changes {
			change(s, &d)
		}
		line := s.summary(uitest.Frame(d, 40, 10), contract.Node{ID: 1, In: test.average}).String()
		if got := regexp.MustCompile(`[\d.]+/s`).FindString(line); got != test.want {
			t.Errorf("%s: got %q, want the rate %q", name, line, test.want)
		}
	}
}

func TestACardCountsTheLeadersThatItDraws(t *testing.T) {
	d, s := seen(), New()
	s.Update(d)
	for _, n := range s.brokers {
		card := s.drawCard(uitest.Frame(d, 40, 4+s.ownTopics), n, 40, true)
		drawn := strings.Count(card, contract.Leads.Glyph().Text)
		if line := s.summary(uitest.Frame(d, 40, 10), n).String(); drawn == 0 || !strings.HasPrefix(line, fmt.Sprint(drawn, " leader")) {
			t.Errorf("%q is on the card\n%s", line, card)
		}
	}
}

func TestAHotBrokerIsMarkedUnlessItIsDown(t *testing.T) {
	d := watched(uitest.Failed())
	s := New()
	s.Update(d)
	s.choose(groupsPane)
	s.hot.Brokers = map[int32]bool{1: true, 2: true}
	if up, down := s.cell(d, s.brokers[0]), s.cell(d, s.brokers[1]); up.Text != "!" || down != contract.Out.Glyph() {
		t.Errorf("got %v and %v", up, down)
	}
}

func TestTheStateOfTheQuorumIsNamedUnlessItsSignsShowIt(t *testing.T) {
	for want, change := range map[string]func(*admin.Snapshot){
		"":                      func(*admin.Snapshot) {},
		"next failure stops it": func(s *admin.Snapshot) { s.Coordinators[0].Role, s.Coordinators[0].Error = "", "connection refused" },
		"works":                 func(s *admin.Snapshot) { s.Coordinators, s.ZooKeeperAnswered = nil, s.At },
	} {
		d, s := seen(change), New()
		s.Update(d)
		f := uitest.Frame(d, 160, 1)
		if got := s.stripSlot(f, 0).Draw(f.Area()); !strings.Contains(got, want) || strings.Contains(got, "3 of 3 up") {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheLeadersThatAnInternalTopicLosesAreNotCounted(t *testing.T) {
	d := uitest.Healthy()
	d.Predicted = &contract.Prediction{Loss: predict.Lose(d.Snapshot, admin.Missing{ID: 2, Broker: true})}
	own := 9 - failover.InternalTotals(d.Snapshot).By[2].Leads
	if got := countLeaders(&d)[2]; own == 9 || got.before != own || got.now != 0 {
		t.Errorf("broker-2 has %+v, want %d leaders before and none after", got, own)
	}
}
