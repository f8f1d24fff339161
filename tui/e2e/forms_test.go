package e2e

import (
	"errors"
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// eachForm presses the keys of every screen and of their menus, and visits each form that opens.
func (c *console) eachForm(visit func(*form.Form)) {
	for _, p := range everyScreen {
		for i := 0; ; i++ {
			c.run(c.model.GoTo(p)) // a key may have left it, or removed its rows
			c.settle()
			c.records(3)
			c.znodes()
			keys := c.model.State().Screen.Keys()
			if i >= len(keys) {
				break
			}
			if keys[i].Task < ui.Navigating || keys[i].Has("J") {
				c.openForms(keys[i], visit)
			}
		}
	}
}

func (c *console) openForms(k ui.Key, visit func(*form.Form)) {
	c.closeDialogs()
	c.run(c.model.Do(k.Press()))
	c.settle()
	switch top := c.model.State().Dialog().(type) {
	case *form.Form:
		visit(top)
	case *ui.Menu:
		for _, item := range top.Items {
			c.openForms(item, visit)
		}
	}
}

// frameOf returns the rows and columns of the top and the bottom of the form on a screen.
func frameOf(screen, title string) (corners []int) {
	rows := strings.Split(screen, "\n")
	top := slices.IndexFunc(rows, func(row string) bool { return strings.Contains(row, "┏━ "+title) })
	before, _, _ := strings.Cut(rows[top], "┏━ "+title)
	left := ui.Width(before)
	bottom := top + slices.IndexFunc(rows[top:], func(row string) bool { return []rune(row)[left] == '┗' })
	return []int{top, left, bottom, slices.Index([]rune(rows[bottom])[left:], '┛')}
}

func TestTypingMovesTheFrameOfNoForm(t *testing.T) {
	// Some keys save or copy something.
	t.Chdir(t.TempDir())
	t.Setenv("TMPDIR", t.TempDir())
	t.Setenv("TMUX", "")
	t.Setenv("SSH_CONNECTION", "remote")

	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 120, Height: 36})
		c.data(fixture("applications"))
		seen := map[string]bool{}
		c.eachForm(func(f *form.Form) {
			if seen[f.Title] {
				return
			}
			seen[f.Title] = true
			want := frameOf(c.screen(), f.Title)
			for range f.Fields {
				c.send(tea.PasteMsg{Content: strings.Repeat("a long text\n", 30)})
				c.keys("right", "tab")
			}
			if got := frameOf(c.screen(), f.Title); !slices.Equal(got, want) {
				t.Errorf("the frame has moved from %v to %v:\n%s", want, got, c.screen())
			}
		})
		if len(seen) < 25 {
			t.Errorf("only %d forms have opened: %v", len(seen), seen)
		}
	})
}

func TestAFormCoversANoticeWhollyOrNotAtAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 80, Height: 24})
		c.data(uitest.Healthy())
		c.keys("p")
		c.settle()
		for text, isVisible := range map[string]bool{"The end.": true, strings.Repeat("A long notice. ", 12) + "The end.": false} {
			c.send(ui.Warning(text))
			c.sees("Produce one record into")
			if got := c.screen(); strings.Contains(got, "The end.") != isVisible {
				t.Errorf("with the notice %q:\n%s", text, got)
			}
		}
	})
}

// sendSlowly sends the form for a new topic. The cluster refuses it when the returned function is called.
func sendSlowly(t *testing.T) (c *console, refuse func()) {
	c = open(t, nil)
	c.data(uitest.Healthy())
	c.fake.doing = make(chan struct{})
	c.keys("3", "n")
	c.typed("slow-one")
	c.keys("ctrl+s")
	c.sees("running   kdrill ")
	return c, func() {
		c.fake.fail = errors.New("no quorum")
		close(c.fake.doing)
		c.settle()
		if got := c.screen(); strings.Contains(got, "running   kdrill ") {
			t.Errorf("it still waits:\n%s", got)
		}
	}
}

func TestAFailedFormReturnsToAUserWhoWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, refuse := sendSlowly(t)
		refuse()
		c.sees("┏━ Create a topic", "slow-one", "no quorum")
	})
}

func TestAFailedFormTakesNoKeysFromAnotherScreen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, refuse := sendSlowly(t)
		c.keys("1")
		c.pass(keyWait)
		refuse()
		if c.model.State().Dialog() != nil {
			t.Fatalf("the form has opened by itself:\n%s", c.screen())
		}
		c.sees("Create a topic failed: no quorum. The form has your input")

		c.keys("3", "n")
		c.sees("┏━ Create a topic", "slow-one")
		c.keys("esc", "n")
		if got := c.screen(); strings.Contains(got, "slow-one") {
			t.Errorf("the input returns after it was cancelled:\n%s", got)
		}
	})
}
