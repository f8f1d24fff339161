package e2e

import (
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestEachScreenTeachesItsJobAt80x24(t *testing.T) {
	hints := map[screens.Place]string{
		{Screen: "overview"}:               "K kill broker-1  P pause  X stop  enter open  n new topic",
		{Screen: "nodes"}:                  "K kill broker-1  P pause  X stop  enter open  l log",
		{Screen: "topics"}:                 "enter open  t tail  p produce  n new topic  / filter",
		{Screen: "topic", Arg: "orders"}:   "K kill broker-1  P pause follower  X stop  t tail  p produce",
		{Screen: "groups"}:                 "enter open  e reset offsets  / filter  : command",
		{Screen: "records", Arg: "orders"}: "f freeze  / search  enter open  p produce  K kill broker-1",
		{Screen: "coordinators"}:           "K kill coordinator-1  P pause  X stop  l log  v znodes",
	}
	for _, p := range everyScreen {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.send(tea.WindowSizeMsg{Width: 80, Height: 24})
			c.data(uitest.Healthy())
			c.run(c.model.GoTo(p))
			c.settle()

			screen := c.screen()
			footer := strings.Join(strings.Fields(screen[strings.LastIndex(screen, "\n"):]), " ")
			want := strings.Join(strings.Fields(hints[p]+" x more ? help"), " ")
			if !strings.HasSuffix(footer, "? help") || hints[p] != "" && footer != want {
				t.Errorf("%v: the footer is %q, want %q", p, footer, want)
			}

			c.keys("?")
			if help := c.screen(); strings.Contains(help, "more line") || !strings.Contains(help, "q on a tab quits") {
				t.Errorf("%v: the help needs scrolling:\n%s", p, help)
			}
			if help := c.screen(); strings.Contains(help, "~") {
				t.Errorf("%v: the help is cut:\n%s", p, help)
			}
		})
	}
}

func TestAGuideNamesOnlyKeysOfItsScreen(t *testing.T) {
	inOtherStates := map[ui.ScreenName]string{"topic": "u", "timeline": "right o =", "records": "n", "choose-topic": "n"}
	console, tables := tui.Keys(uitest.Healthy())
	for i, row := range screens.All {
		names := row.Guide.Hints
		for _, s := range append(slices.Clone(row.Guide.Page), screens.Everywhere) {
			for _, e := range s.Entries {
				names += " " + e.Keys
			}
		}
		for name := range strings.FieldsSeq(names) {
			_, isKey := ui.Find(slices.Concat(console, tables[i].Keys), name)
			if !isKey && !slices.Contains(strings.Fields(inOtherStates[row.Name]), name) {
				t.Errorf("the guide of %s names %s, which is no key there", row.Name, name)
			}
		}
	}
}

func TestNarrowTabsLeadToTheHiddenOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 80, Height: 24})
		c.data(uitest.Healthy())
		c.sees("5 Records  6 Timeline  0 More")
		c.keys("0")
		c.sees("More[", "> 7 ZooKeeper", "8 Drills", "9 Clients", "Access rules")
		c.keys("j", "enter")
		c.sees("6 Timeline  8 Drills")
	})
}
