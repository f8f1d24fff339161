package failover

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster/fault/impact"
	"kdrill/tui/shared/traffic"
)

var lookedAt = time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)

// departedAgo returns the failure of broker-2 at an exact time before kdrill looked.
func departedAgo(d time.Duration) admin.Absence {
	at := lookedAt.Add(-d)
	return admin.Absence{Broker: 2, Began: admin.InferredBetween(at, at), End: admin.StillDown, HasBrokerTime: true}
}

func drawLate(absences ...admin.Absence) string {
	departures := impact.OfAbsences(absences, lookedAt, impact.Present{Now: lookedAt})
	c := Chart{States: &States{begin: lookedAt.Add(-time.Minute)}, Now: lookedAt}
	if len(departures) > 0 {
		c.States.begin = departures[0].Absence.Began.At()
	}
	c = c.WithLate(Late{Departures: departures, Looked: lookedAt, Zone: time.UTC})
	var text string
	for _, line := range c.Lines(120, 20) {
		text += line.String() + "\n"
	}
	return text
}

func TestTheChartOfAnUnobservedFailureNamesItsEvidence(t *testing.T) {
	type departures = []admin.Absence
	usual := departedAgo(time.Minute)
	changed := func(change func(*admin.Absence)) admin.Absence {
		d := departedAgo(time.Minute)
		change(&d)
		return d
	}
	undated := changed(func(a *admin.Absence) { a.Began = admin.BeganBefore(lookedAt) })
	vague := changed(func(a *admin.Absence) { a.Began.Latest, a.HasBrokerTime = lookedAt, false })
	fetched := changed(func(a *admin.Absence) { a.LastFetch = a.Began.At() })
	paused := changed(func(a *admin.Absence) {
		a.Pauses = []admin.GroupPause{{Group: "billing", From: a.Began.At(), To: a.Began.At().Add(9 * time.Second)}}
	})
	other := changed(func(a *admin.Absence) { a.Broker = 3 })
	for name, test := range map[string]struct {
		departures   departures
		want, absent string
	}{
		"no broker is down":   {nil, "11:59:", "broker"},
		"the logs date it":    {departures{usual}, "by leader epochs", "brokers"},
		"its last fetch":      {departures{fetched}, "last fetch 11:59:00", "epochs"},
		"nothing dates it":    {departures{undated}, "beginning unknown", mark.Text},
		"its moment":          {departures{usual}, mark.Text, "/s"},
		"two together":        {departures{usual, other}, "\nbrokers ", "\nbroker-2  "},
		"two in turn":         {departures{usual, departedAgo(time.Second)}, "\nbrokers ", "\nbroker-2  "},
		"no question marks":   {departures{undated}, "beginning unknown", "?"},
		"a range":             {departures{vague}, "timestamps", "?"},
		"a paused group":      {departures{paused}, "no commit for 9.0 s", "/s"},
		"seconds":             {departures{usual}, " 11:59:30 ", "Mon"},
		"minutes":             {departures{departedAgo(time.Hour)}, " 11:30 ", "Mon"},
		"a minute and a half": {departures{departedAgo(8 * time.Minute)}, " 11:55:30 ", "Mon"},
		"days":                {departures{departedAgo(48 * time.Hour)}, "Sun ", "?"},
	} {
		if got := drawLate(test.departures...); !strings.Contains(got, test.want) || strings.Contains(got, test.absent) {
			t.Errorf("%s: want %q without %q, got:\n%s", name, test.want, test.absent, got)
		}
	}
}

func TestOnlyWholeReadingsAreDrawnAsWrites(t *testing.T) {
	for name, test := range map[string]struct {
		from      time.Duration // after the look
		isCounted bool
		want      bool
	}{
		"a counted one":       {time.Second, true, true},
		"a first estimate":    {0, false, false},
		"a later estimate":    {time.Minute, false, true},
		"one before the look": {-time.Second, true, false},
	} {
		from := lookedAt.Add(test.from)
		counted := []traffic.Sample{{From: from, At: from.Add(time.Second), PerSecond: 7, IsCounted: test.isCounted}}
		late := Late{Looked: lookedAt}
		if got := late.trafficLanes(counted, lookedAt, from.Add(time.Second)) != nil; got != test.want {
			t.Errorf("%s: is drawn alone: %v, want %v", name, got, test.want)
		}
	}
}

func TestAClientWaitsAtAStepOnlyBetweenTheEndsOfItsWait(t *testing.T) {
	s := waitingAfterKill(
		waits.Wait{Client: "ended", From: atSecond(1), Seconds: 2},
		waits.Wait{Client: "during", From: atSecond(9), Seconds: 2},
		waits.Wait{Client: "open", From: atSecond(9), Open: true},
		waits.Wait{Client: "later", From: atSecond(11), Open: true},
	)
	s.Cursor = &Step{At: atSecond(10), Settled: atSecond(10)}
	got := Conclude(View{Now: atSecond(60), Story: s}).Waiting
	if len(got) != 2 || got[0].Client != "during" || got[1].Client != "open" {
		t.Errorf("these wait: %+v; want during and open", got)
	}
}
