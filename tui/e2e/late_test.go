package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/cluster/drill/play"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// openLate opens a console five minutes after broker-3 has died. remember adds what Kafka's logs show.
func openLate(t *testing.T, width, height int, remember func(*admin.Absence)) *company {
	opened := time.Now()
	c := &company{since: opened, diedAt: opened.Add(-5 * time.Minute)}
	c.console = open(t, func(cfg *tui.Config) {
		cfg.Cluster, cfg.Nodes, cfg.Clients, cfg.Demo, cfg.Proxy, cfg.MayStop = "shop-prod", nil, nil, nil, nil, false
	})
	c.send(tea.WindowSizeMsg{Width: width, Height: height})

	f := admin.Absence{Broker: 3, Began: admin.BeganBefore(opened), Unknown: "no written partition shows that it lost the lead"}
	if remember != nil {
		f.Began, f.Unknown = admin.InferredBetween(c.diedAt, c.diedAt.Add(time.Second)), ""
		f.Ends = []admin.EpochEnd{{
			TopicPartition: admin.TopicPartition{Topic: uitest.CompanyTopic, Partition: 2}, Epoch: 4, NextEpoch: 5,
			Last: c.diedAt, First: c.diedAt.Add(time.Second),
		}}
		remember(&f)
	}
	c.change = func(s *admin.Snapshot) {
		s.Looks, s.Failures = admin.Looks{opened}, []admin.Absence{f}
		b := &s.Brokers[2]
		b.GoneAt, b.History.FailingSince = time.Time{}, time.Time{}
	}
	c.watch(20)
	return c
}

func withDetails(f *admin.Absence) {
	died := f.Began.At()
	f.Pauses = []admin.GroupPause{{Group: "billing", From: died, To: died.Add(14 * time.Second)}}
}

func TestGoldenLate(t *testing.T) {
	for name, test := range map[string]struct {
		width, height int
		remember      func(*admin.Absence)
	}{
		"dated-120x36": {120, 36, withDetails},
		"dated-80x24":  {80, 24, withDetails},
		"fetched-120x36": {120, 36, func(f *admin.Absence) {
			withDetails(f)
			f.LastFetch = f.Began.Earliest
		}},
		"range-120x36":   {120, 36, func(f *admin.Absence) { f.Began.Latest = f.Began.Earliest.Add(time.Minute) }},
		"undated-120x36": {120, 36, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := openLate(t, test.width, test.height, test.remember)
			uitest.Golden(t, "late/"+name, c.model.State().Theme, test.width, test.height, c.model.Draw())
		})
	}
}

// copiedBy returns the text that the screen's own key c copies, or "" if it has none.
func (c *console) copiedBy() string {
	keys := c.model.State().Screen.Keys()
	if i := slices.IndexFunc(keys, func(k ui.Key) bool { return k.Has("c") }); i >= 0 {
		return keys[i].Act()[0].(ui.Copy).Text
	}
	return ""
}

func TestTheOverviewHandsAnIncidentToAColleague(t *testing.T) {
	t.Chdir(t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		c := openLate(t, 120, 36, withDetails)
		text := c.copiedBy()
		for _, want := range []string{"broker-3 down since about", "Cluster shop-prod, ", "Group billing made no commit for 14.0 s"} {
			if !strings.Contains(text, want) {
				t.Errorf("%q is not in the paragraph:\n%s", want, text)
			}
		}
		c.keys("d")
		c.sees("no commit for 14.0 s", "kafka-3.kafka-brokers.messaging.svc.cluster.local:9092, rack b")
		c.lacks("_schemas/0 works")

		c.keys("esc", "w")
		c.sees("fault-", ".html")
	})
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 36, nil)
		c.keys("w")
		c.sees("Overview shows no incident")
		if got := c.copiedBy(); got != "" {
			t.Errorf("c copies an incident of a healthy cluster:\n%s", got)
		}
	})
}

func TestAConsoleLooksBackOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 36, nil)
		c.keys("6")
		c.sees("No earlier failure found in 6 written partitions since", "This console has seen no change since it opened.")
		c.lacks("faults unknown")
	})
	synctest.Test(t, func(t *testing.T) {
		c := &company{since: time.Now()}
		c.console = open(t, func(cfg *tui.Config) {
			cfg.Cluster, cfg.Nodes, cfg.Clients, cfg.Demo, cfg.Proxy, cfg.MayStop = "shop-prod", nil, nil, nil, nil, false
		})
		c.send(tea.WindowSizeMsg{Width: 120, Height: 36})
		c.change = func(s *admin.Snapshot) {
			s.Topics = append(s.Topics, uitest.Topic("earlier", 1, 3, false))
			slices.SortFunc(s.Topics, func(a, b *admin.Topic) int { return strings.Compare(a.Name, b.Name) })
		}
		c.watch(2)
		c.sees("broker-2 led nothing from 22:00 to 22:06", "broker-1 or broker-3 led nothing from 21:00")
		c.lacks("No changes seen")
		for i := 0; i < 40 && c.model.State().Screen.(contract.Selector).Selection() != "before this console"; i++ {
			c.keys("j")
		}
		c.keys("enter")
		c.sees("Before this console opened", "clicks/4 must have been offline", "From the logs of 6 written partitions", "All events")
		if text := c.copied(); !strings.Contains(text, "Cluster shop-prod") || !strings.Contains(text, "clicks/4") {
			t.Errorf("the report lacks the cluster or its partitions:\n%s", text)
		}
		uitest.Golden(t, "late/earlier-120x36", c.model.State().Theme, 120, 36, c.model.Draw())
		c.send(tea.WindowSizeMsg{Width: 80, Height: 24})
		c.watch(1)
		uitest.Golden(t, "late/earlier-80x24", c.model.State().Theme, 80, 24, c.model.Draw())
		c.send(tea.WindowSizeMsg{Width: 120, Height: 36})
		c.keys("o")
		c.sees("othing has recorded the cluster at that time")

		c.change = nil // a second search would find nothing
		c.watch(1)
		c.keys("1", "6", "enter")
		c.sees("Evidence", "earlier/0: last record of leader epoch 3", "whole report")
		c.seesLines(`╭─ Evidence[^╭]*whole report`) // no chart and no events follow
		if r, _ := c.model.State().Screen.(interface{ Raw() any }).Raw().(play.Run); len(r.Sections) != 3 {
			t.Errorf("got the sections %+v", r.Sections)
		}
	})
}
