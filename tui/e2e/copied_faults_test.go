package e2e

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/cluster/recording"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

// replayTimeline plays a story in the Timeline of the overlapping faults. The recordings' shared decoder must not begin in a bubble.
func replayTimeline(t *testing.T, story func(*testing.T, *console)) {
	replayTimelineOf(t, overlaps, story)
}

func replayTimelineOf(t *testing.T, path string, story func(*testing.T, *console)) {
	r, err := recording.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()

	synctest.Test(t, func(t *testing.T) {
		c := open(t, func(cfg *tui.Config) { cfg.Past, cfg.Replay = r, true })
		c.keys("6")
		c.sees("Faults[")
		story(t, c)
	})
}

func (c *console) copied() string { return c.model.State().Screen.(contract.Copier).Copied() }

func TestAFaultIsCopiedAsItsReportAndMarkedRowsAsLines(t *testing.T) {
	replayTimeline(t, func(t *testing.T, c *console) {
		if got := c.copied(); !strings.Contains(got, "broker-") || strings.Count(got, "\n") < 5 {
			t.Errorf("this is no report:\n%s", got)
		}

		c.keys("space", "space", "right", "space")
		rows, place, _ := strings.Cut(c.copied(), "\nCluster default, ")
		if !strings.HasPrefix(place, "3 January 2027") || !strings.Contains(rows, "Session timeout 2 s; Apache's default is 18 s.") {
			t.Errorf("want the cluster, the date and the timeout:\n%s", c.copied())
		}

		lines := strings.Split(rows, "\n")
		dated := regexp.MustCompile(`^20\d\d-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3} UTC  \S`)
		for i, line := range lines {
			if len(lines) != 3 || !dated.MatchString(line) || line < lines[max(i-1, 0)] {
				t.Fatalf("want two faults and an event, the oldest first:\n%s", c.copied())
			}
		}
	})
}

func TestACopiedResultStandsAlone(t *testing.T) {
	const session = "Session timeout 2 s; Apache's default is 9 s."
	newestFirst := [][]string{
		{"consumer-1 killed: group billing got no records", "Consumer's session timeout 6 s; Apache's default is 45 s."},
		{"broker-1 paused: writer-1 could not write for 8.3 s; all 6", "until their request timeout, up to 8.3 s here.", session},
		{
			"Group billing lost its coordinator: new one within 2.1 s, next commit within 3.2 s, no rebalance seen.", session,
			"--timing apache",
		},
		{"for writer-1, 2 partitions took no writes for 4.3 s; only 1 of 6", "replica.lag.time.max.ms 3 s; Apache's default is 30 s."},
	}
	replayTimelineOf(t, withClients, func(t *testing.T, c *console) {
		c.sees("c copy", "space mark", "= compare")
		for _, parts := range newestFirst {
			for _, want := range append(parts, "Cluster default, 4 January 2027, ", "UTC. Engine embedded, KRaft mode, short timeouts") {
				if got := c.copied(); !strings.Contains(got, want) {
					t.Errorf("no %q in\n%s", want, got)
				}
			}
			c.keys("j")
		}
	})
}

func TestTheOverviewOfAKilledCoordinatorShowsItsGroup(t *testing.T) {
	replayTimelineOf(t, withClients, func(t *testing.T, c *console) {
		c.command("at 03:43:35")
		c.keys("1")
		c.sees("billing lost its coordinator: next commit within 3.2 s, no rebalance seen", "Apache's default is 9 s (--timing apache)")

		c.send(tea.WindowSizeMsg{Width: 160, Height: 45})
		c.seesLines(`billing +━+░+▒+━+ +next commit within 3.2 s  consumer-1`)

		c.command("at 03:43:53")
		c.command("topic parcels")
		c.sees("Connected clients can wait until their request timeout.", "Apache's default is 9 s")
		c.keys("1")
		c.sees("Connected clients can wait until their request timeout.")
		c.command("at 03:43:57")
		c.sees("broker-1 paused  writer-1 has been unable to write for")
	})
}

func TestTheGroupsScreenShowsWhatTheFaultOfACoordinatorCost(t *testing.T) {
	const groups = "billing lost its coordinator   no rebalance seen"
	for role, want := range map[string]string{
		"group-coordinator:billing": "clients can hang   " + groups + "   all 9 partitions",
		"":                          "all 9 partitions took no writes for 2.1 s   session timeout 2 s; Apache's default is 18 s",
	} {
		synctest.Test(t, func(t *testing.T) {
			d, pause := uitest.Failed(), uitest.Killed()
			pause.Fault.Role, pause.Fault.New, pause.Exited = role, "pause", 0
			uitest.Hurt(&d, pause)
			d.Events = append(d.Events, admin.Event{At: d.Now, Kind: admin.KindGroup, Subject: "billing", Old: "broker-2", New: "broker-1"})

			c := open(t, nil)
			c.send(tea.WindowSizeMsg{Width: 180, Height: 40})
			c.data(d)
			c.keys("4")
			c.sees(want)
			c.command("tail orders")
			c.sees("clients can hang ─╮")
		})
	}
}

func TestGoldenTwoFaultsSideBySide(t *testing.T) {
	replayTimeline(t, func(t *testing.T, c *console) {
		c.keys("space", "=")
		c.sees("mark two faults")

		c.keys("space", "=")
		for _, size := range []tea.WindowSizeMsg{{Width: 80, Height: 24}, {Width: 120, Height: 36}} {
			c.send(size)
			name := fmt.Sprintf("two-faults-%dx%d", size.Width, size.Height)
			uitest.Golden(t, name, c.model.State().Theme, size.Width, size.Height, c.model.Draw())
		}
	})
}
