package e2e

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// meanings has what the description of a key must say on every screen, by the name of its action. A key that does
// something else needs another action, or none: the menu then has it.
var meanings = map[string]string{
	"details": "details|^open|^show|^explain", "view": "^switch (to|between)", "raw": "^raw|as JSON, text or hex", "tail": "^tail",
	"log": "^show the log", "follow": "^follow", "problems": "^show only", "internal": "internal topics",
	"findings": "list of problems", "mute": "^mute", "muted": "muted problems", "faults": "^list .* faults", "what-if": "^what if",
	"balance": "^plan a (balance|reassignment)", "search": "^search .* topics", "jump": "^jump", "time": "(the|a) time",
	"latest":     "the latest value",
	"count-keys": "^count .* by key", "count-values": "^count the values|the counts", "origin": "the original|when the fault began",
	"compare": "^compare", "copy": "^copy", "json": "as JSON", "save": "^save", "action-log": "^action log",

	"new": "^(create|add|register|start the proxy|check whether)", "edit": "^(show and )?(edit|change|set|repair|cordon)",
	"delete": "^(delete|retire|abort|write a tombstone)", "produce": "^produce", "again": "^send .* again", "send-back": "^send .* back",
	"skip": "^skip", "move": "^move .*replicas", "revert": "^(reset|plan the way back|heal)",

	"kill": "^kill", "stop": "^stop", "pause": "^(pause|resume)", "restart": "^(restart|run)", "undo": "^heal", "repeat": "^repeat",
	"mark-fault": "^record .* fault", "measure": "^(measure|stop the test clients)", "more": "^(start|raise)",
	"less": "^(stop|lower)", "elect": "^elect",
	"lesson": "^begin", "stop-task": "^stop",

	"mark": "^mark|^leave the move out", "mark-all": "^mark all", "sort": "^sort", "reverse": "^reverse",
	"enlarge": "^enlarge", "menu": "^menu of", "back": "back|^close|^end",
}

func everyKey() (tables []tui.KeyTable) {
	states := []string{"healthy", "failed", "troubled", "kraft", "racks", "applications", "hurt", "measured", "abroad", "unreachable"}
	for _, state := range states {
		console, screens := tui.Keys(fixture(state))
		tables = append(append(tables, screens...), tui.KeyTable{Title: "Everywhere", Keys: console})
	}
	return tables
}

func TestEachKeyHasOneMeaning(t *testing.T) {
	used, checked := map[string]bool{}, map[[3]string]bool{}
	for _, table := range everyKey() {
		for _, k := range table.Keys {
			for name := range strings.FieldsSeq(k.Keys) {
				if once := [3]string{name, k.Does, k.Task.String()}; !checked[once] {
					checked[once] = true
					used[checkMeaning(t, table.Title, name, k)] = true
				}
			}
		}
	}
	for _, a := range ui.Actions {
		if !used[a.Name] {
			t.Errorf("no screen has a key for %s", a.Name)
		}
	}
}

// checkMeaning returns the name of the action of a key.
func checkMeaning(t *testing.T, where, name string, k ui.Key) string {
	t.Helper()
	action, isKnown := ui.ActionOf(name)
	if !isKnown {
		t.Errorf("%s: %s (%s) is not in ui.Actions", where, name, k.Does)
	}
	if name != action.Default { // enter and the arrows act on whatever is selected
		return action.Name
	}
	meaning, isSpecific := meanings[action.Name]
	if !regexp.MustCompile(meaning).MatchString(k.Does) {
		t.Errorf("%s: %s means %q, and not %q", where, name, action.Meaning, k.Does)
	}
	if !isSpecific && (action.Task < ui.Navigating || k.Task != action.Task) {
		t.Errorf("%s: %s (%s) needs an entry in meanings", where, name, k.Does)
	}
	changes := func(task ui.Task) bool { return task == ui.Changing || task == ui.Rehearsing }
	if changes(k.Task) != changes(action.Task) && name != "x" {
		t.Errorf("%s: %s (%s) has the task %q, but its action has %q", where, name, k.Does, k.Task, action.Task)
	}
	return action.Name
}

func TestNoTwoActionsShareAKeyOrAName(t *testing.T) {
	var keys, names []ui.Key
	for _, a := range ui.Actions {
		keys = append(keys, ui.Key{Keys: strings.Join(a.DefaultKeys(), " "), Does: a.Name})
		names = append(names, ui.Key{Keys: a.Name, Does: a.Meaning})
	}
	if clashes := append(ui.Clashes(keys), ui.Clashes(names)...); clashes != nil {
		t.Error(clashes)
	}
}

func useKeys(t *testing.T, keys map[string]string) {
	t.Helper()
	var bindings []ui.Binding
	for _, a := range ui.Actions {
		if keys[a.Name] != "" {
			bindings = append(bindings, ui.Binding{Action: a, Keys: strings.Fields(keys[a.Name])})
		}
	}
	keymap, err := ui.NewKeymap(bindings)
	if err != nil || len(bindings) != len(keys) {
		t.Fatalf("%d of %d keys: %v", len(bindings), len(keys), err)
	}
	t.Cleanup(ui.UseKeymap(keymap))
}

func TestTheConsoleFollowsTheUsersKeys(t *testing.T) {
	useKeys(t, map[string]string{
		"kill": "Z", "new": "j", "down": "n", "problems": "Q", "topics": "&",
		"menu": "y", "json": "x", "help": "Y", "undo": "$", "open": ";",
	})
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(fixture("healthy"))
		c.sees("Z kill", "& Topics", "y more", "Y help")
		c.keys("K", "3", "?")
		if c.model.State().Dialog() != nil || c.model.State().Place.Screen != "overview" {
			t.Fatal("a replaced key still acts")
		}
		c.keys("Z")
		c.sees("[ Cancel ]", "y and then enter to confirm") // a question keeps its keys
		c.keys("esc", "&", "Q")
		c.sees("No topic has problems. Press Q to see all.")
		c.send(tea.WindowSizeMsg{Width: 80, Height: 30}) // so that the menu shows the key
		c.keys("Q", "y")
		c.sees("j  create a topic")
		c.keys("j", "enter")
		c.sees("Create a topic")
		c.keys("n", "j", "Z") // a form takes them as text
		c.sees("njZ")
		c.keys("esc", "Y")
		c.sees("Q i     only problems")
		c.keys("tab")
		c.sees("Q           show only topics")
		c.keys("tab")
		c.sees("Q problems", "Z kill", "& topics")
		first := c.model.State().Screen.(contract.Selector).Selection()
		c.keys("esc", "n")
		second := c.model.State().Screen.(contract.Selector).Selection()
		c.keys(";")
		c.sees("Topics > " + second)
		if first == second {
			t.Error("the user's key for down did not move the cursor")
		}
		c.data(fixture("failed"))
		c.sees(" $  heal")
	})
}

func TestAllKeysFitOnOnePage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(fixture("healthy"))
		c.send(tea.WindowSizeMsg{Width: 100, Height: 30})
		c.keys("?", "tab", "tab")
		for _, a := range ui.Actions {
			c.sees(a.DefaultKeys()[0] + " " + a.Name + " ")
		}
	})
}

var (
	bracedKey = regexp.MustCompile(`\{([^{} ]|ctrl\+.)\}`)
	// plainKey matches the usual ways to name a key in a sentence.
	plainKey = regexp.MustCompile(`[Pp]ress ([A-Za-z0-9:/]|ctrl\+[^clz])[ ."]|[.:,] ([B-Zb-z]|ctrl\+[^clz]) [a-z]+s\b`)
)

// A key in a sentence must be in braces, for ui.Keyed.
func TestSentencesFollowTheUsersKeys(t *testing.T) {
	braced := 0
	err := filepath.WalkDir("..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || strings.HasPrefix(path, "../testkit") {
			return err
		}
		source, err := os.ReadFile(path)
		for _, text := range stringLiterals(source) {
			if plainKey.MatchString(text) {
				t.Errorf("%s: %s names a key without braces", path, text)
			}
			for _, match := range bracedKey.FindAllStringSubmatch(text, -1) {
				braced++
				if _, isKey := ui.ActionOf(match[1]); !isKey {
					t.Errorf("%s: %s names no key of an action", path, text)
				}
			}
		}
		return err
	})
	if err != nil || braced == 0 {
		t.Fatalf("found %d keys: %v", braced, err)
	}
}

func stringLiterals(source []byte) (all []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for {
		switch _, kind, text := s.Scan(); {
		case kind == token.EOF:
			return all
		case kind == token.STRING && text[0] == '"':
			all = append(all, text)
		}
	}
}

// Other programs give small letters, signs and control keys other meanings, such as h for "left". Only a capital acts at once.
func TestNoKeyOfAHabitChangesAnythingWithoutAQuestion(t *testing.T) {
	for _, state := range []string{"healthy", "failed", "troubled", "applications", "hurt", "measured"} {
		data := fixture(state)
		for _, p := range everyScreen {
			for _, name := range habitualKeys() {
				s := p.Row().Create(p.Arg, nil)
				s.Update(data)
				if k, _ := ui.Find(s.Keys(), name); slices.ContainsFunc(k.Press(), actsAtOnce) {
					t.Errorf("%s, %v: %s (%s) does not ask", state, p, name, k.Does)
				}
			}
		}
	}
}

func habitualKeys() (names []string) {
	for _, a := range ui.Actions {
		names = append(names, a.DefaultKeys()...)
	}
	return slices.DeleteFunc(names, func(name string) bool { return name != strings.ToLower(name) })
}

func actsAtOnce(r ui.Request) bool {
	switch r := r.(type) {
	case cluster.Order:
		return !fault.NeedsAnswer(r)
	case contract.HealClients: // it only ends faults
		return false
	case contract.Action, contract.Mute:
		return true
	}
	return false
}
