package e2e

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/operate"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

func (c *console) filter(text string) {
	c.keys("/")
	c.typed(text)
	c.keys("enter")
}

func (c *console) wantsChosen(want ...string) {
	c.t.Helper()
	if got := c.model.State().Screen.(contract.Chooser).Chosen(); !slices.Equal(got, want) {
		c.t.Fatalf("chosen: %v, want %v\n%s", got, want, c.screen())
	}
}

func (c *console) wantsAction(want string) {
	c.t.Helper()
	if !slices.Contains(c.fake.actions, want) {
		c.t.Fatalf("actions: %q, want %q\n%s", c.fake.actions, want, c.screen())
	}
}

func TestOneKeyMarksAllRowsThatPassTheFilter(t *testing.T) {
	for _, keys := range []string{"3", "3 v"} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.data(fixture("healthy"))
			c.keys(strings.Fields(keys)...)
			c.filter("orders|payments")
			c.keys("space", "ctrl+a")
			c.wantsChosen("orders", "payments")

			c.keys("ctrl+a")
			if strings.Contains(c.screen(), "marked") {
				t.Errorf("after %s, the second key leaves marks:\n%s", keys, c.screen())
			}
		})
	}
}

func TestEveryListWithMarksCanMarkAll(t *testing.T) {
	for _, table := range everyKey() {
		var marksOne, marksAll bool
		for _, k := range table.Keys {
			marksOne = marksOne || (k.Has("space") && strings.HasPrefix(k.Does, "mark"))
			marksAll = marksAll || k.Has("ctrl+a")
		}
		if marksOne != marksAll {
			t.Errorf("%s marks one row: %t, all rows: %t", table.Title, marksOne, marksAll)
		}
	}
}

func TestTheQuestionAboutAllTopicsOfACompanyScrollsWhileTheUserTypes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(contract.Data{Snapshot: uitest.Company(uitest.Now.Add(-time.Hour), uitest.Now)})
		c.keys("3", "ctrl+a", "D")
		c.sees("groups are reading", "topics are being written", "1-", "kdrill topic delete …")

		c.typed("12")
		c.keys("down", "down")
		c.sees("3-", `continue:  12`)
		c.send(tea.MouseWheelMsg{Button: tea.MouseWheelUp})
		c.sees("2-", "groups are reading")
	})
}

func TestTopicsWhoseConfigFailsStayMarked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(fixture("healthy"))
		c.keys("3", "space", "space", "e")
		c.typed("retention.ms")
		c.keys("tab")
		c.typed("1h")
		c.keys("enter")
		c.sees("Change retention.ms of 2 topics", "Records older than 1 h are deleted. 2 topics: orders and payments")

		refusal := operate.TopicFailure{Topic: "payments", Err: errors.New("the policy forbids it")}
		c.fake.fail = &operate.TopicsError{Changed: []string{"orders"}, Failures: []operate.TopicFailure{refusal}}
		c.keys("y", "enter")
		c.sees("1 of 2 topics failed", "the policy forbids it")
		c.closeDialogs()
		c.sees("1 marked")
		c.wantsChosen("payments")
	})
}

func TestMarkedTopicsAreCompared(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(fixture("healthy"))
		c.keys("3", "=")
		c.sees("mark at least two topics")

		c.keys("ctrl+a", "=")
		c.sees("Configs of 3 topics", "Not compared: 1 topic", "differ 1   equal 1", "1 h       orders", "no limit  payments")
		c.keys("esc")
		c.sees("Read the configs of 2 topics.")
	})
}

func TestTopicsAreSortedByRetention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(fixture("healthy"))
		c.keys("3")
		if strings.Contains(c.screen(), "retention") {
			t.Fatalf("the column is shown unasked:\n%s", c.screen())
		}

		c.command("sort retention")
		c.sees("no limit  delete", "1 h  delete", "?  ?")
		table := c.model.State().Screen.(contract.Tabular).Tables()[0]
		if got, want := slices.Collect(table.Shown()), []string{"payments", "orders", "주문-내역"}; !slices.Equal(got, want) {
			t.Errorf("listed %v, want %v", got, want)
		}
	})
}

func TestOffsetsAreCopiedOnlyToANewGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(fixture("healthy"))
		c.keys("4", "n")
		c.typed("reports")
		c.keys("enter")
		c.sees("there is already a group reports")

		c.typed("-v2")
		c.keys("enter")
		c.sees("Group reports-v2 is new.", "Group billing still has 3 members", "orders/2")
		c.keys("y", "enter")
		c.wantsAction("kdrill group reset reports-v2 --to-group billing --only-new")
	})
}
