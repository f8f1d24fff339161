package e2e

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// newCluster has brokers, but neither topics nor groups.
func newCluster() contract.Data {
	d := uitest.Healthy()
	d.Snapshot.Topics, d.Snapshot.Groups = nil, nil
	return d
}

// footerKey matches the key at the beginning of each hint.
var footerKey = regexp.MustCompile(`(?:^ |  )(\S+) \S`)

// footerKeys returns the keys that the footer offers, except those of the console itself.
func footerKeys(c *console) (keys []string) {
	screen := c.screen()
	for _, hint := range footerKey.FindAllStringSubmatch(screen[strings.LastIndexByte(screen, '\n')+1:], -1) {
		if key := strings.Replace(hint[1], "<right>", "right", 1); !strings.Contains("?:q", key) && key != "a-z" {
			keys = append(keys, key)
		}
	}
	return keys
}

// noRefusal matches results, and what the stand-ins answer: they have no plans for services, no znodes or features, and one group to
// skip in.
var noRefusal = regexp.MustCompile(`^(Saved to|Applications reach|Nothing would change|there is no group billing|` +
	`enter \(open or close the znode\) changes nothing|e \(change the level\) changes nothing)`)

func TestNoKeyOfAFooterIsRefused(t *testing.T) {
	t.Chdir(t.TempDir()) // some keys save a file
	pressed := 0
	for _, data := range []contract.Data{newCluster(), fixture("measured"), fixture("applications")} {
		for _, p := range everyScreen {
			var keys []string
			onScreen(t, data, p, func(c *console) { keys = footerKeys(c) })
			pressed += len(keys)
			for _, key := range keys {
				onScreen(t, data, p, func(c *console) {
					before := c.model.State().Notice
					c.keys(key)
					if notice := c.model.State().Notice; notice != before && !noRefusal.MatchString(notice) {
						t.Errorf("%v offers %s, which answers %q", p, key, notice)
					}
				})
			}
		}
	}
	if pressed < 10*len(everyScreen) {
		t.Errorf("the footers have only %d keys", pressed)
	}
}

// onScreen plays a story in a new console.
func onScreen(t *testing.T, data contract.Data, p screens.Place, story func(*console)) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 140, Height: 24})
		c.data(data)
		c.run(c.model.GoTo(p))
		c.settle()
		story(c)
	})
}

// strayKeys have a meaning in other programs, but in no action.
var strayKeys = strings.Fields("ctrl+k ctrl+n ctrl+p ctrl+w delete Q Y Z ,")

// A key of the console itself does the same on every screen, and a cursor may already be where a key would move it.
func TestNoKeyIsSilent(t *testing.T) {
	t.Chdir(t.TempDir()) // some keys save a file
	names := slices.Clone(strayKeys)
	for _, a := range ui.Actions {
		names = append(names, slices.DeleteFunc(a.DefaultKeys(), func(name string) bool { return name == "home" || name == "end" })...)
	}
	var silent []string
	press := func(c *console, p screens.Place, key string) {
		before := c.model.Draw()
		if c.keys(key); c.model.Draw() == before {
			silent = append(silent, fmt.Sprint(p, key))
		}
	}

	for _, p := range everyScreen {
		var own []string
		onScreen(t, fixture("measured"), p, func(c *console) {
			c.records(3)
			for _, name := range names {
				_, isOwn := ui.Find(c.model.State().Screen.Keys(), name)
				_, isOfConsole := ui.Find(c.model.State().Keys, name)
				switch {
				case isOwn && !ui.IsMove(name) && !opensEditor(p, name):
					own = append(own, name)
				case !isOwn && !isOfConsole:
					press(c, p, name)
					c.closeDialogs()
				}
			}
		})
		for _, name := range own {
			onScreen(t, fixture("measured"), p, func(c *console) {
				c.records(3)
				press(c, p, name)
			})
		}
	}
	if silent != nil {
		t.Errorf("these keys change nothing on the screen: %q", silent)
	}
}

// opensEditor reports whether a key leaves the terminal to another program.
func opensEditor(p screens.Place, key string) bool {
	return p.Screen == contract.RecordsScreen && key == "e"
}

func TestOneKeySkipsARecordWhereverAStuckGroupIsSelected(t *testing.T) {
	d := uitest.Troubled()
	for i := range d.Snapshot.Judgement.Findings {
		if f := &d.Snapshot.Judgement.Findings[i]; f.Kind == admin.Stuck {
			f.Remedy = admin.RemedySkip
		}
	}
	for _, way := range []string{"j", "j enter", "4 / f u l f enter"} {
		onScreen(t, d, screens.Place{Screen: contract.OverviewScreen}, func(c *console) {
			c.keys(strings.Fields(way)...)
			c.sees("N skip the record")
			if way == "j" {
				c.keys("e")
				c.sees("e: N skips the record")
			} else if keys := footerKeys(c); slices.Contains(keys, "K") {
				t.Errorf("the footer of a group offers to kill a broker: %q", keys)
			}
			c.keys("N")
			c.pass(6 * time.Second) // these brokers return no record
			c.sees("kdrill group skip fulfilment orders.created/4 42")
		})
	}
}
