package tui

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kdrill/tui/widgets/ui"
)

// everyScreen has a place for each screen of the console.
var everyScreen = func() (all []place) {
	for _, s := range screens {
		all = append(all, place{s.name, s.example})
	}
	return all
}()

func TestEveryRowOfAScreenIsComplete(t *testing.T) {
	for i, s := range screens {
		exists := func(name ui.ScreenName) bool { return name == "" || place{screen: name}.row() != nil }
		switch {
		case s.create == nil:
			t.Errorf("%s has no constructor", s.name)
		case (s.tab == "") == (s.parent == ""):
			t.Errorf("%s needs either a tab or a parent", s.name)
		case s.tab == "" && s.title == "":
			t.Errorf("%s needs a title", s.name)
		case !exists(s.parent), !exists(s.layoutOf), !exists(s.command.one):
			t.Errorf("%s refers to a screen without a row", s.name)
		case everyScreen[i].row() != &screens[i]:
			t.Errorf("an earlier row has the name %s", s.name)
		}
	}
	if len(tabs) > 10 {
		t.Errorf("%d tabs have only ten digits: give the new screen a parent", len(tabs))
	}
}

func TestEveryNameOfAScreenHasARow(t *testing.T) {
	source, err := os.ReadFile("contract/screen_names.go")
	names := regexp.MustCompile(`ScreenName = "(.*)"`).FindAllSubmatch(source, -1)
	if len(names) == 0 {
		t.Fatalf("no names: %v", err)
	}
	for _, name := range names {
		if p := (place{screen: ui.ScreenName(name[1])}); p.row() == nil {
			t.Errorf("%s has no row in screens.go", p.screen)
		}
	}
}

func TestNoTwoCommandsShareAName(t *testing.T) {
	var seen []string
	for _, words := range Words() {
		for name := range strings.FieldsSeq(words[0]) {
			if slices.Contains(seen, name) {
				t.Errorf("two commands are called %s", name)
			}
			seen = append(seen, name)
		}
	}
}
