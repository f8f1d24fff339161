package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/findings/rules"
	"kdrill/admin/values/logs"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestAFaultOfAnotherClusterIsFollowedByItsEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, func(cfg *tui.Config) { cfg.Nodes = nil })
		c.send(tea.WindowSizeMsg{Width: 140, Height: 40})
		d := uitest.Failed()
		c.send(tui.SnapshotMsg{Snapshot: d.Snapshot})
		c.send(tui.EventsMsg(uitest.Fault()[2:]))
		c.sees("broker-2 went down: its effect", "????", "leader 2 → 3")
		c.send(tui.EventsMsg{{At: uitest.Now, Subject: "broker-2", Detail: admin.Noted{Kind: admin.KindJoined}}})
		poll := func(s admin.Snapshot, after time.Duration) {
			s.At = uitest.Now.Add(after)
			c.send(tui.SnapshotMsg{Snapshot: &s})
		}
		poll(*d.Snapshot, time.Second)
		c.sees("catching up")
		poll(*uitest.Snapshot(), 2*time.Second)
		poll(*uitest.Snapshot(), 3*time.Second)
		c.sees("Writes work.", "all replicas are in sync")
	})
}

func TestTheBadgeNamesALossWhileItsAnswerIsShown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 140, Height: 40})
		killed := uitest.Killed()
		killed.Losses = []failure.Loss{{At: uitest.Now, Partition: "orders/0", Records: logs.LostRecords{Records: 122}}}
		failed := uitest.Failed()
		uitest.Hurt(&failed, killed)
		c.data(failed)
		if strings.Contains(c.screen(), "possible loss") {
			t.Errorf("no writer with acks=1 is known:\n%s", c.screen())
		}

		killed.Losses[0].HasWeakWriter = true
		uitest.Hurt(&failed, killed)
		c.data(failed)
		c.sees("122 records lost for writers with acks=1", "possible loss with acks=1; degraded")

		killed.End.At = uitest.Now
		healed := uitest.Healthy()
		uitest.Hurt(&healed, killed)
		healed.Snapshot.Judgement.At = uitest.Now
		c.data(healed)
		c.sees("122 records lost for writers with acks=1", "possible loss with acks=1")
		if header, _, _ := strings.Cut(c.screen(), "\n"); strings.Contains(header, "healthy") {
			t.Errorf("the header contradicts the answer: %s", header)
		}

		healed.Snapshot.Topics = slices.DeleteFunc(healed.Snapshot.Topics, func(t *admin.Topic) bool { return t.Name == "orders" })
		c.data(healed)
		c.keys("4")
		if strings.Contains(c.screen(), "acks=1") {
			t.Errorf("the loss of a deleted topic stays on other screens:\n%s", c.screen())
		}
	})
}

func TestCardsRowsAndTabsCanBeClicked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 120, Height: 40})
		c.data(uitest.Healthy())
		for _, step := range [][2]string{
			{"broker-3", "┏━ broker-3"},
			{"reports", "> reports"},
			{"reports", "Groups > reports"},
			{"3 Topics", "Topics["},
			{"payments", "> payments"},
		} {
			before, _, _ := strings.Cut(c.screen(), step[0])
			lines := strings.Split(before, "\n")
			c.send(tea.MouseClickMsg{X: ui.Width(lines[len(lines)-1]), Y: len(lines) - 1, Button: tea.MouseLeft})
			c.sees(step[1])
		}
	})
}

// huge returns 100 brokers in four racks with 100,000 partitions. broker-12 is down.
func huge() *admin.Snapshot {
	s := uitest.Snapshot()
	model := s.Brokers[0]
	s.Brokers, s.Topics = nil, nil
	for id := range int32(100) {
		model.ID = id + 1
		model.Rack = "zone-" + string('a'+id%4)
		s.Brokers = append(s.Brokers, model)
	}
	for n := range 1000 {
		topic := &admin.Topic{Name: fmt.Sprintf("topic-%03d", n), MinISR: 2}
		for id := range int32(100) {
			replicas := []int32{id + 1, (id+1)%100 + 1, (id+2)%100 + 1}
			topic.Partitions = append(topic.Partitions, admin.Partition{ID: id, Leader: id + 1, Replicas: replicas, ISR: replicas})
		}
		s.Topics = append(s.Topics, topic)
	}
	s.Count()
	return s.Without(admin.Missing{ID: 12, Broker: true})
}

func TestGoldenHundredBrokers(t *testing.T) {
	s := huge()
	golden(t, "overview-huge", "", func(c *console) { c.send(tui.SnapshotMsg{Snapshot: s}) })
}

func TestTheOverviewFillsEverySizeExactly(t *testing.T) {
	for _, name := range []string{"healthy", "second", "troubled", "applications", "racks", "unreachable"} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.data(fixture(name))
			for i := range 130 {
				width := minWidth + i
				height := minHeight + i*7%41
				c.model.Update(tea.WindowSizeMsg{Width: width, Height: height})
				lines := strings.Split(c.screen(), "\n")
				if len(lines) != height || slices.ContainsFunc(lines, func(l string) bool { return ui.Width(l) != width }) {
					t.Fatalf("%s in %dx%d:\n%s", name, width, height, c.screen())
				}
			}
		})
	}
}

func TestAnOlderOpenFaultForbidsGoodNewsAboutWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := uitest.Failed()
		filled := admin.Event{At: uitest.Now.Add(-time.Minute), Subject: "broker-3", Detail: admin.Faulted{Verb: "fill"}}
		uitest.Hurt(&d, uitest.CourseOf(filled), uitest.Killed())
		c := open(t, nil)
		c.data(d)
		c.sees("▼B broker-2 killed", "but clients may still be delayed")
	})
}

func TestAFindingThatAFaultHasOvertakenSaysSo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := uitest.Failed()
		skewed := admin.Finding{Kind: admin.Skewed, Subject: rules.Leaders, Summary: "broker-1 leads 0 partitions"}
		skewed.Since = d.Now.Add(-time.Hour)
		d.Snapshot.Judgement = admin.Judgement{At: d.Now, Findings: []admin.Finding{skewed}}
		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 160, Height: 50})
		showUnshifted(c.model, d)
		c.send(tea.KeyPressMsg{Code: 'A', Text: "A"})
		c.sees("broker-1 leads 0 partitions", "(checked before the fault)")
	})
}

func TestANewISRInTheTimelineStartsAPollInKRaft(t *testing.T) {
	for mode, want := range map[admin.Mode]int{admin.ModeKRaft: 1, admin.ModeZooKeeper: 0} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			d := uitest.Healthy()
			d.Snapshot.Mode = mode
			c.data(d)
			before := c.fake.polls
			c.send(tui.EventsMsg{{At: uitest.Now, Subject: "billing", Detail: admin.GroupChanged{}}})
			c.send(tui.EventsMsg{
				{At: uitest.Now, Subject: "orders/0", Detail: admin.ISRChanged{Before: []int32{1, 2, 3}, After: []int32{1, 2}}},
			})
			if got := c.fake.polls - before; got != want {
				t.Errorf("%v: %d polls, want %d", mode, got, want)
			}
		})
	}
}

func TestAPreviewShowsTheISRThatItPredicts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 100, Height: 30})
		c.data(uitest.Healthy())
		c.run(c.model.GoTo(screens.Place{Screen: "topic", Arg: "orders"}))
		c.keys("K")
		c.seesLines("if broker-1 is killed", "ISR", `× out.* 2,3 `)
	})
}
