package e2e

import (
	"errors"
	"slices"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// written returns the values of the records in the action log.
func (c *console) written() (values []string) {
	for _, done := range c.model.State().Actions {
		if o, isProduce := done.Action.(operate.Produce); isProduce {
			values = append(values, string(o.Record.Value))
		}
	}
	return values
}

func TestARecordWaitsForThePreviousOne(t *testing.T) {
	for _, send := range []string{form.RepeatKey, "ctrl+s"} {
		synctest.Test(t, func(t *testing.T) {
			c := openRecordForm(t)
			slow := make(chan struct{})
			c.fake.doing = slow
			c.keys("tab", "a", form.RepeatKey)
			c.fake.doing = nil
			c.keys("b", send)
			close(slow)
			c.settle()
			if got := c.written(); !slices.Equal(got, []string{"a", "ab"}) {
				t.Errorf("with %s, the records are %q", send, got)
			}
		})
	}
}

func TestAFailedRecordDropsTheOnesThatWaitForIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openRecordForm(t)
		c.fake.doing, c.fake.fail = make(chan struct{}), errors.New("no leader")
		c.keys("tab", "a", form.RepeatKey, "b", form.RepeatKey)
		close(c.fake.doing)
		c.settle()
		if got := c.written(); !slices.Equal(got, []string{"a"}) {
			t.Errorf("the records are %q", got)
		}
	})
}

func TestARefusedRecordFromTheEditorCanBeSentAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		o := operate.Produce{Topic: "orders"}
		o.Record.Value = []byte("edited")
		c.send(contract.Done{Action: o, Err: errors.New("no leader")})
		c.answer()
		if got := c.written(); !slices.Equal(got, []string{"edited", "edited"}) || len(c.fake.actions) != 1 {
			t.Errorf("the records are %q after %q", got, c.fake.actions)
		}
	})
}

func TestAFaultTypedAtTheStartWaitsForTheSnapshotAndTheStatus(t *testing.T) {
	healthy := uitest.Healthy()
	parts := []contract.Data{{Snapshot: healthy.Snapshot}, {Status: healthy.Status}}
	for first := range parts {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, func(cfg *tui.Config) { expectData(cfg, healthy.Status) })
			c.keys("K", "y", "enter")
			c.data(parts[first])
			c.pass(time.Second)
			c.did()
			c.data(parts[1-first])
			c.did("kill broker-1 by console")
		})
	}
}

// expectData configures a console that will get snapshots and the status of a supervisor.
func expectData(cfg *tui.Config, first *cluster.Status) {
	cfg.FirstStatus = first
	cfg.Snapshots = make(chan *admin.Snapshot)
}

func TestKeysForATopicThatIsCreatedTooLateReachNoOtherTopic(t *testing.T) {
	for _, key := range []string{"p", "K", "x"} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.data(uitest.Healthy())
			c.fake.doing = make(chan struct{})
			defer close(c.fake.doing)

			c.typed("nrefunds")
			c.keys("ctrl+s", "3", key)
			c.pass(keyWait + time.Second)
			if state := c.model.State(); state.Dialog() != nil || state.Place.Screen != contract.TopicsScreen {
				t.Errorf("after 3 and %s:\n%s", key, c.screen())
			}
		})
	}
}

func TestAKillTypedDuringASlowCreationIsDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.fake.doing = make(chan struct{})
		defer close(c.fake.doing)

		c.typed("nrefunds")
		c.keys("ctrl+s", "2", "K", "y", "enter") // K needs a screen with nodes
		c.pass(keyWait + time.Second)
		c.sees("Ignored 3 keys: the topic is not created yet.")
		if state := c.model.State(); state.Dialog() != nil || state.Place.Screen != contract.NodesScreen {
			t.Errorf("the list of nodes is not in front:\n%s", c.screen())
		}
		c.did()
	})
}

func TestAltWithALetterEditsWordsInsteadOfClosingAForm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openRecordForm(t)
		c.keys("tab")
		c.send(tea.PasteMsg{Content: "one two"})
		c.send(tea.KeyPressMsg{Code: 'b', Mod: tea.ModAlt})
		c.keys("x", "ctrl+s")
		if got := c.written(); !slices.Equal(got, []string{"one xtwo"}) {
			t.Errorf("the records are %q", got)
		}
	})
}

func TestTwoQuickEscapesCloseADialogAndAScreen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.keys("3", "enter", "p")
		c.send(tea.KeyPressMsg{Code: tea.KeyEscape, Mod: tea.ModAlt})
		if state := c.model.State(); state.Dialog() != nil || state.Place.Screen != contract.TopicsScreen {
			t.Errorf("the list of topics is not in front:\n%s", c.screen())
		}
	})
}

func TestAPastedNameConfirmsOnlyAnArmedQuestion(t *testing.T) {
	question := &ui.Confirm{Type: "orders", Choices: []ui.Choice{{Act: contract.AddClient{Topic: "orders"}}}}
	enter := tea.KeyPressMsg{Code: tea.KeyEnter}
	question.Update(ui.Disarmed{})
	question.Update(tea.PasteMsg{Content: "orders"})
	if isClosed, _ := question.Press(enter); isClosed {
		t.Fatal("an early enter confirms")
	}
	question.Update(ui.Armed{})
	if isClosed, _ := question.Press(tea.KeyPressMsg{Code: tea.KeyEnter, IsRepeat: true}); isClosed {
		t.Fatal("a held enter confirms")
	}
	if _, requests := question.Press(enter); len(requests) != 1 {
		t.Errorf("a new enter returns %v", requests)
	}
}
