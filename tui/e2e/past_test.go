package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/cluster/recording"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// fakePast has a moment each ten seconds. In the middle, broker-2 was killed.
type fakePast struct {
	moments []contract.Data
	gaps    []recording.Gap
}

func newPast() fakePast {
	var p fakePast
	for i := range 9 {
		d := uitest.Healthy()
		if i == 4 {
			d = uitest.Failed()
			dateElections(d.Snapshot)
		}
		s := *d.Snapshot
		s.At = uitest.Now.Add(time.Duration(10*i-40) * time.Second)
		commit(&s, int64(i-4)*1000)
		d.Snapshot = &s
		p.moments = append(p.moments, d)
	}
	return p
}

// commit lets the groups of a snapshot move on by some records. A running broker coordinates them.
func commit(s *admin.Snapshot, records int64) {
	for i := range s.Groups {
		g := &s.Groups[i]
		g.At, g.Coordinator = s.At, 1
		for n := range g.Partitions {
			g.Partitions[n].Committed += records
			g.Partitions[n].End += records
		}
	}
}

// dateElections gives the partitions of the killed broker the time of their change, as ZooKeeper does.
func dateElections(s *admin.Snapshot) {
	killed := uitest.Killed()
	for _, topic := range s.Topics {
		for i := range topic.Partitions {
			if p := &topic.Partitions[i]; slices.Contains(p.Replicas, killed.Event.Broker()) {
				p.ChangedAt = killed.Event.At.Add(killed.Led)
			}
		}
	}
}

func (fakePast) Failures() ([][]byte, error) { return nil, nil }

// Events returns those of the fixtures.
func (p fakePast) Events() ([]admin.Event, error) {
	if len(p.moments) == 0 {
		return nil, nil
	}
	return p.moments[4].Events, nil
}

func (p fakePast) Lags(group string, from, to time.Time) (points []admin.LagPoint, err error) {
	for _, d := range p.moments {
		if g, ok := d.Snapshot.Group(group); ok && !d.Snapshot.At.Before(from) && !d.Snapshot.At.After(to) {
			points = append(points, admin.LagPoint{At: d.Snapshot.At, Lag: g.Lag})
		}
	}
	return points, nil
}

func (p fakePast) Moments(_, to time.Time, each func(recording.Moment)) error {
	for _, d := range p.moments {
		if !d.Snapshot.At.After(to) {
			each(recording.Moment{Snapshot: d.Snapshot, Status: d.Status})
		}
	}
	return nil
}

func (p fakePast) Look(at time.Time, steps int) (recording.Past, error) {
	if len(p.moments) == 0 {
		return recording.Past{}, recording.ErrEmpty
	}
	i := 0
	for i+1 < len(p.moments) && !p.moments[i+1].Snapshot.At.After(at) {
		i++
	}
	d := p.moments[max(0, min(i+steps, len(p.moments)-1))]
	return recording.Past{
		Moment: recording.Moment{Snapshot: d.Snapshot, Status: d.Status}, Events: d.Events, Gaps: p.gaps,
		From: p.moments[0].Snapshot.At, To: p.moments[len(p.moments)-1].Snapshot.At, Faults: []time.Time{uitest.Now.Add(-5 * time.Second)},
	}, nil
}

// remembers opens a console on a healthy cluster that is recorded.
func remembers(t *testing.T, change func(*tui.Config)) *console {
	isReplay := false
	c := open(t, func(cfg *tui.Config) {
		cfg.Past = newPast()
		if change != nil {
			change(cfg)
		}
		isReplay = cfg.Replay
	})
	if !isReplay {
		c.data(uitest.Healthy())
		c.send(tui.TickMsg(uitest.Now.Add(45 * time.Second))) // the moments have the times of the fixtures
	}
	return c
}

func TestPast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := remembers(t, nil)
		c.keys(">")
		c.sees("This is the present")
		c.keys("<")
		c.sees("PAST 12:05:11", "healthy", "esc go live")
		if screen := c.screen(); strings.Contains(screen, "This is the present") {
			t.Errorf("a notice of the present stays in the past:\n%s", screen)
		}
		c.keys("<", "<", "<", "<")
		c.sees("PAST 12:04:31.870", "broker-2 killed")
		c.keys(":")
		c.typed("kill broker-1")
		c.keys("enter")
		c.sees("this is the past: esc returns to the present")
		c.data(uitest.Healthy()) // the present goes on
		c.sees("PAST 12:04:31.870")
		c.keys(">", "esc")
		if screen := c.screen(); c.model.State().IsHeld || c.model.State().Data.Access.NoWrites != "" {
			t.Errorf("esc does not return to the present:\n%s", screen)
		}
		c.keys(":")
		c.typed("at 12:04")
		c.keys("enter")
		c.sees("PAST 12:03:51")
		c.keys("3", "enter")
		c.sees("orders", "PAST")
		c.keys("v")
		c.sees("this is not part of recordings")
		c.keys("esc")
		if c.model.State().IsHeld {
			t.Error("esc does not return to the present from another screen")
		}
		if len(c.fake.actions) > 0 {
			t.Errorf("the past was changed: %q", c.fake.actions)
		}
	})
}

func TestATimeBeforeTheRecordingIsExplained(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := remembers(t, nil)
		c.keys(":")
		c.typed("at 2h")
		c.keys("enter")
		c.sees("PAST 12:03:51", "The recording begins later, at 12:03:51")
	})
}

func TestTimePassesWhileTheDisplayIsFrozen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := remembers(t, nil)
		c.keys("z")
		c.send(tui.TickMsg(uitest.Now.Add(75 * time.Second)))
		c.keys("<")
		c.sees("PAST 12:05:11.870  35 s ago")
	})
}

func TestGapsOfARecordingAreShown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPast()
		p.gaps = []recording.Gap{{From: p.moments[4].Snapshot.At, To: p.moments[8].Snapshot.At}}
		p.moments = append(p.moments[:5], p.moments[8])
		c := remembers(t, func(cfg *tui.Config) { cfg.Past = p })
		c.keys("<", "<")
		c.sees("Nothing was recorded between 12:04:31 and 12:05:11", "???")
		c.keys("3")
		c.sees("▲????")
	})
}

func TestNothingChangesThePast(t *testing.T) {
	isNoAction := func(r ui.Request) bool {
		_, isAction := r.(contract.Action)
		return !isAction
	}
	synctest.Test(t, func(t *testing.T) {
		for _, p := range everyScreen {
			c := remembers(t, nil)
			c.keys("<")
			c.run(c.model.GoTo(p))
			c.settle()
			for _, k := range c.model.State().Screen.Keys() {
				if k.Task == ui.Changing && k.Not == "" {
					c.run(c.model.Do(slices.DeleteFunc(k.Press(), isNoAction)))
				}
			}
			c.run(c.model.Do(contract.StartProxy{}))
			c.settle()
			for _, done := range c.fake.actions {
				t.Errorf("%v: %s", p, done)
			}
		}
	})
}

func TestNoRecording(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, func(cfg *tui.Config) { cfg.Past = fakePast{} })
		c.data(uitest.Healthy())
		c.keys("<")
		c.sees("Nothing is recorded yet")
		c.keys(":")
		c.typed("at noon")
		c.keys("enter")
		c.sees("Which time?")
	})
}

func TestReplay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := remembers(t, func(cfg *tui.Config) {
			*cfg = tui.Config{Cluster: "shop", Theme: cfg.Theme, Past: cfg.Past, Replay: true}
		})
		c.sees("shop", "RECORDED 12:05:11", "healthy")
		c.keys("esc", ">")
		c.sees("RECORDED 12:05:11")
		c.keys("K")
		c.sees("this is a recording")
		c.pass(10 * time.Second)
		c.keys(":")
		c.typed("at 12:04:31.9")
		c.keys("enter")
		c.sees("RECORDED 12:04:31.870", "broker-2 killed")
	})
}

// TestGoldenPast draws moments of a recording.
func TestGoldenPast(t *testing.T) {
	for name, keys := range map[string][]string{
		"past": {"<", "<", "<", "<", "<"}, "past-records": {"5", "<"},
		"fault-list": {"6", "!"}, "fault-report": {"6", "!", "enter"},
	} {
		for _, size := range uitest.Sizes {
			synctest.Test(t, func(t *testing.T) {
				c := remembers(t, nil)
				c.send(tea.WindowSizeMsg{Width: size[0], Height: size[1]})
				c.keys(keys...)
				uitest.Golden(t, fmt.Sprintf("%s-%dx%d", name, size[0], size[1]), c.model.State().Theme, size[0], size[1], c.model.Draw())
			})
		}
	}
}
