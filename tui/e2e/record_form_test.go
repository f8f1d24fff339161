package e2e

import (
	"errors"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/operate"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui/dialogs"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

func openRecordForm(t *testing.T) *console {
	c := open(t, nil)
	c.data(uitest.Healthy())
	c.keys("p")
	c.settle()
	return c
}

func TestTheFormForARecordCanSendAndStayOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openRecordForm(t)
		c.keys("k", "tab")
		c.sees("Empty: a tombstone", "ctrl+r send and stay")
		c.keys("v", "ctrl+r")
		c.settle()
		c.fake.fail = errors.New("too few replicas")
		c.keys("2", "ctrl+r")
		c.settle()

		c.sees("Produce one record", "v2", "┃   too few replicas")
		if sent := len(c.model.State().Actions); sent != 2 || strings.Contains(c.screen(), "tombstone") {
			t.Errorf("got %d records, want 2 and no tombstone:\n%s", sent, c.screen())
		}
	})
}

func TestTheTerminalsCursorFollowsTheTypedText(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openRecordForm(t)
		for _, opening := range [][]string{nil, {"tab"}, {"esc", ":"}} {
			c.keys(opening...)
			c.send(tea.PasteMsg{Content: "주문AB"})
			c.send(tea.KeyPressMsg{Code: tea.KeyBackspace, Mod: tea.ModShift})
			cursor := c.model.View().Cursor
			if cursor == nil {
				t.Fatalf("after %v, there is no cursor", opening)
			}
			before, _, isThere := strings.Cut(strings.Split(c.screen(), "\n")[cursor.Y], "주문A")
			if !isThere || cursor.X != ui.Width(before+"주문A") {
				t.Errorf("the cursor is at %v in\n%s", cursor.Position, c.screen())
			}
		}
	})
}

func TestAFailedFormReturnsOnlyForItsSubject(t *testing.T) {
	formFor := func(config string) *form.Form {
		return form.New(form.Form{Title: "Config of pay", Fields: []form.Field{{Name: config}}})
	}
	d, failed := dialogs.New(), formFor("retention.ms")
	d.SetAside(failed, operate.CreateTopic{})
	if d.Restore(formFor("segment.ms")) == failed || d.Restore(formFor("retention.ms")) != failed {
		t.Error("the failed form must replace only that of the same config")
	}
}
