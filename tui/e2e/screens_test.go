package e2e

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"kdrill/themes"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// everyScreen has a place for each screen of the console.
var everyScreen = func() (all []screens.Place) {
	for _, s := range screens.All {
		all = append(all, screens.Place{Screen: s.Name, Arg: s.Example})
	}
	return all
}()

func TestEveryRowOfAScreenIsComplete(t *testing.T) {
	for i, s := range screens.All {
		exists := func(name ui.ScreenName) bool { return name == "" || screens.Place{Screen: name}.Row() != nil }
		switch {
		case s.Create == nil:
			t.Errorf("%s has no constructor", s.Name)
		case (s.Tab == "") == (s.Parent == ""):
			t.Errorf("%s needs either a tab or a parent", s.Name)
		case s.Tab == "" && s.Title == "":
			t.Errorf("%s needs a title", s.Name)
		case !exists(s.Parent), !exists(s.LayoutOf), !exists(s.Command.One):
			t.Errorf("%s refers to a screen without a row", s.Name)
		case everyScreen[i].Row() != &screens.All[i]:
			t.Errorf("an earlier row has the name %s", s.Name)
		}
	}
	if len(screens.Tabs) > 10 {
		t.Errorf("%d tabs have only ten digits: give the new screen a parent", len(screens.Tabs))
	}
}

func TestEveryNameOfAScreenHasARow(t *testing.T) {
	source, err := os.ReadFile("../contract/screen_names.go")
	names := regexp.MustCompile(`ScreenName = "(.*)"`).FindAllSubmatch(source, -1)
	if len(names) == 0 {
		t.Fatalf("no names: %v", err)
	}
	for _, name := range names {
		if p := (screens.Place{Screen: ui.ScreenName(name[1])}); p.Row() == nil {
			t.Errorf("%s has no row in screens.go", p.Screen)
		}
	}
}

func TestNoTwoCommandsShareAName(t *testing.T) {
	var seen []string
	for _, words := range tui.Words() {
		for name := range strings.FieldsSeq(words[0]) {
			if slices.Contains(seen, name) {
				t.Errorf("two commands are called %s", name)
			}
			seen = append(seen, name)
		}
	}
}

func TestTheCommandTailTakesOneTopicOrSeveral(t *testing.T) {
	run := screens.Place{Screen: contract.RecordsScreen}.Row().Command.Run
	for typed, want := range map[string]string{
		"orders/1@5":     "{records orders/1@5}",
		"pay orders pay": "[{records orders,pay}]",
		"orders/1 /tea":  "[{records orders/1 /tea}]",
		"orders/1,pay":   "{orders/1 is not the name of a topic",
	} {
		if got := fmt.Sprint(run(typed)); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %s, want %s", typed, got, want)
		}
	}
}

func TestTheBarHasTheOpenTabOnce(t *testing.T) {
	for _, width := range []int{60, 80, 200} {
		for i, tab := range screens.Tabs {
			area := ui.Area{Theme: themes.New(themes.Plain), Width: width, Height: 1}
			bar := ansi.Strip(screens.DrawTabs(uitest.Snapshot(), area, tab.Name))
			if ui.Width(bar) != width || strings.Count(bar, screens.TabKey(i)) != 1 {
				t.Errorf("%s in %d cells: %q", tab.Name, width, bar)
			}
		}
	}
}
