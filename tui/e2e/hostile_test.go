package e2e

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/operate"
	"kdrill/internal/plain"
	"kdrill/internal/testkit/need"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// hostile contains escape sequences: one fills the clipboard, one clears the screen, one changes the direction of text.
const hostile = "\x1b]52;c;ZXZpbA==\x07\u009b2J\u202e\r\x9b"

// poison adds hostile text to every name from a cluster.
func poison(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		if v.CanSet() && v.Len() > 0 && v.Type() == reflect.TypeFor[string]() {
			v.SetString(v.String() + hostile)
		}
	case reflect.Pointer:
		if !v.IsNil() {
			poison(v.Elem())
		}
	case reflect.Slice:
		for i := range v.Len() {
			poison(v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				poison(v.Field(i))
			}
		}
	}
}

var style = regexp.MustCompile("\x1b\\[[0-9;:]*m")

// harmless fails if the screen contains anything but text and styles.
func (c *console) harmless(where string) {
	c.t.Helper()
	for line := range strings.SplitSeq(style.ReplaceAllString(c.model.Draw(), ""), "\n") {
		if strings.ContainsFunc(line, plain.Obeyed) || strings.ToValidUTF8(line, "") != line {
			c.t.Errorf("%s: %q reaches the terminal", where, line)
		}
	}
}

// TestTheConsoleObeysNothingThatOthersWrote draws every screen and some dialogs with hostile names.
func TestTheConsoleObeysNothingThatOthersWrote(t *testing.T) {
	need.Long(t, "a sweep of all screens")
	for _, name := range []string{"healthy", "failed", "crowded", "unreachable", "kraft"} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, func(cfg *tui.Config) { cfg.Cluster += hostile })
			d := fixture(name)
			poison(reflect.ValueOf(&d).Elem())
			c.data(d)
			for _, p := range everyScreen {
				if p.Arg != "" {
					p.Arg += hostile
				}
				c.run(c.model.GoTo(p))
				c.pass(100e6)
				v := uitest.Znodes()
				poison(reflect.ValueOf(v).Elem())
				c.send(contract.Znodes{View: v})
				c.send(contract.LogLines{Node: p.Arg, Lines: []string{"level=WARN msg=x" + hostile}})
				c.send(contract.Configs{Topic: p.Arg, Err: errors.New(hostile)})
				c.harmless(string(p.Screen))
				for _, key := range []string{"K", "D", "d", "x", "y", "e", "n", "enter", "c", "?"} {
					c.keys(key)
					c.harmless(string(p.Screen) + " " + key)
					c.keys("esc")
				}
			}
			c.send(contract.Done{Action: operate.DeleteTopics{Topics: []string{hostile}}, Err: errors.New("refused: " + hostile)})
			c.harmless("a toast")
			c.run(c.model.GoTo(screens.Place{Screen: "actions"}))
			c.harmless("the action log")
		})
	}
}

func TestTitleAndClipboardTakeTextOnly(t *testing.T) {
	m := tui.New(tui.Config{Cluster: "a" + hostile})
	if title := m.View().WindowTitle; strings.ContainsFunc(title, plain.Obeyed) {
		t.Errorf("the title is %q", title)
	}
	t.Setenv("TMUX", "")
	setClipboard := m.Do(ui.Copy{Text: "a\n" + hostile})().(tea.BatchMsg)[0]
	if text := fmt.Sprint(setClipboard()); !strings.HasPrefix(text, "a\n␛") || strings.ContainsFunc(text[2:], plain.Obeyed) {
		t.Errorf("%q is pasted", text)
	}
}
