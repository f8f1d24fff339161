package e2e

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/testkit/eventtest"
	"kdrill/cluster/recording"
	"kdrill/internal/testkit/synctest"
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

func TestAFaultIsCopiedAsItsParagraphAndMarkedRowsAsLines(t *testing.T) {
	replayTimeline(t, func(t *testing.T, c *console) {
		if got := c.copied(); !strings.Contains(got, "broker-") || strings.Count(got, "\n") != 1 {
			t.Errorf("this is no paragraph:\n%s", got)
		}

		c.keys("space", "space", "right", "space")
		rows, place, _ := strings.Cut(c.copied(), "\nLocal cluster default, kdrill's own brokers, ")
		if !strings.HasPrefix(place, "3 January 2027") || !strings.Contains(rows, "stopped: writes had already stopped") {
			t.Errorf("want the cluster, the date and the impact:\n%s", c.copied())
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
	const session = "The session timeout is 2 s here, and 9 s with Apache's defaults."
	newestFirst := [][]string{
		{"consumer-1 killed: group billing got no records", "The consumer's session timeout is 6 s here, and 45 s with Apache's defaults."},
		{"broker-1 paused: writes stopped for 1.9 s on all 6 partitions", "writer-1 could not write for 8.3 s.", session},
		{"broker-2 killed: writes stopped for 1.9 s", "Group billing made no commit for about 3.2 s.", session},
		{
			"writes stopped for 4.7 s on parcels/0.", "writer-1 could not write for 4.3 s.",
			"The replica lag timeout is 3 s here, and 30 s with Apache's defaults.",
		},
	}
	replayTimelineOf(t, withClients, func(t *testing.T, c *console) {
		c.sees("c copy", "space mark", "= compare")
		for _, parts := range newestFirst {
			for _, want := range append(parts, "Local cluster default, kdrill's own brokers, 4 January 2027, ") {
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
		c.sees("no commit about 3.2 s", "Apache's default is 9 s")
		if got := c.copiedBy(); !strings.Contains(got, "billing made no commit for about 3.2 s") {
			t.Errorf("c copies %q", got)
		}

		c.send(tea.WindowSizeMsg{Width: 160, Height: 45})
		c.seesLines(`billing +━+▒+━+ +no commit about 3.2 s`)

		c.command("at 03:43:53")
		c.command("topic parcels")
		c.sees("writer-1 has been unable to write for", "Apache's default is 9 s")
		c.keys("1")
		c.sees("writer-1 has been unable to write for")
		c.command("at 03:43:57")
		c.seesLines("broker-1 paused: writes stopped for", "writer-1 has been unable to write for")
	})
}

func TestTheGroupsScreenShowsWhatTheFaultOfACoordinatorCost(t *testing.T) {
	const want = "broker-2 paused: writes stopped for 2.1 s on all 9 partitions   clients can hang"
	for _, role := range []string{"group-coordinator:billing", ""} {
		synctest.Test(t, func(t *testing.T) {
			d, pause := uitest.Failed(), uitest.Killed()
			eventtest.Edit(&pause.Event, func(d *admin.Faulted) { d.Role, d.Verb = role, "pause" })
			uitest.Hurt(&d, pause)
			d.Events = append(d.Events, admin.Event{At: d.Now, Subject: "billing", Detail: admin.CoordinatorMoved{From: 2, To: 1}})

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
