package e2e

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"kdrill/admin/inspect"
	"kdrill/admin/journal"
	"kdrill/admin/kclient"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

var (
	onOverview = screens.Place{Screen: contract.OverviewScreen}
	onTopics   = screens.Place{Screen: contract.TopicsScreen}
	onOrders   = screens.Place{Screen: contract.RecordsScreen, Arg: "orders"}
)

func (c *console) isOn(want screens.Place) {
	c.t.Helper()
	if got := c.model.State().Place; got != want {
		c.t.Errorf("the open screen is %v, want %v", got, want)
	}
}

func TestEnterCreatesATopicAfterItsName(t *testing.T) {
	onScreen(t, uitest.Healthy(), onOverview, func(c *console) {
		c.keys("n")
		c.typed("parcels")
		c.keys("enter", "@")
		c.pass(keyWait + keyWait/2)
		c.sees("kdrill topic create parcels")
	})
}

func TestEnterNeverSendsARecordWithoutAValue(t *testing.T) {
	onScreen(t, uitest.Healthy(), onOrders, func(c *console) {
		c.records(3)
		c.keys("p")
		c.typed("ada")
		c.keys("enter", "enter", "enter")
		c.sees("Type the value, or leave it empty with ctrl+s")
		c.typed("hello")
		c.keys("enter", "@")
		c.sees("kdrill produce orders")
	})
}

func TestEditOpensTheConfigsOfATopic(t *testing.T) {
	onScreen(t, uitest.Healthy(), onTopics, func(c *console) {
		c.keys("e")
		c.isOn(screens.Place{Screen: contract.TopicScreen, Arg: "orders"})
		c.send(contract.Configs{Topic: "orders", Entries: []kclient.ConfigEntry{{Name: "retention.ms", Value: "60000", Source: "topic"}}})
		c.sees("retention.ms", "1 min", "e edit")
		c.keys("3", "space", "space", "e")
		c.lacks("--delete-config")
	})
}

func TestTypingFiltersTheChoiceOfATopic(t *testing.T) {
	onScreen(t, uitest.Healthy(), onOrders, func(c *console) {
		c.records(3)
		c.keys("t")
		c.typed("payments")
		c.keys("enter")
		c.isOn(screens.Place{Screen: contract.RecordsScreen, Arg: "payments"})
		c.keys("t")
		c.sees("orders", "a-z filter")
		c.keys("1")
		c.isOn(onOverview)
	})
}

func TestAStrayKeyNamesTheOneThatWasMeant(t *testing.T) {
	onScreen(t, uitest.Healthy(), onOverview, func(c *console) {
		c.keys("ctrl+k")
		c.sees("ctrl+k does not act on this screen: use K (kill broker-1).")
		c.command("tail orders")
		c.records(3)
		c.lacks("does not act")
		c.keys("s")
		c.sees("use / (filter rows)")
	})
}

func TestMenusBeginWithWhatIsNeededMost(t *testing.T) {
	first := map[screens.Place]string{{Screen: contract.NodesScreen}: "enter l v", onOrders: "enter t", onTopics: "enter t"}
	for p, want := range first {
		onScreen(t, uitest.Healthy(), p, func(c *console) {
			c.records(3)
			c.keys("x")
			var keys []string
			items := c.model.State().Dialog().(*ui.Menu).Items
			for _, k := range items {
				keys = append(keys, k.Shown())
			}
			if got := strings.Join(keys, " "); !strings.HasPrefix(got, want) {
				t.Errorf("%v: the menu has %s, want %s first", p, got, want)
			}
			c.sees(items[0].Does)
		})
	}
}

func TestNoEntryOfAMenuHasMoreThanFiveWords(t *testing.T) {
	isReported := map[string]bool{}
	for _, table := range everyKey() {
		for _, k := range table.Keys {
			isListed := table.Title != "Everywhere" && k.Task != ui.Navigating
			if isListed && len(strings.Fields(k.Brief())) > ui.MaxLabelWords && !isReported[k.Does] {
				isReported[k.Does] = true
				t.Errorf("%s: %q needs a label", table.Title, k.Does)
			}
		}
	}
}

func TestTheFullHelpHasOnlyKeysThatAct(t *testing.T) {
	onScreen(t, uitest.Healthy(), onOverview, func(c *console) {
		c.keys("?", "tab")
		c.sees("kill the node")
		c.lacks("repeat the last fault")
		c.keys("/")
		c.typed("repeat")
		c.sees("repeat the last fault")
	})
}

func TestHelpDimsAKeyThatCannotAct(t *testing.T) {
	attached := uitest.Healthy()
	attached.Status = nil
	colourOf := func(c *console, text string) string {
		return regexp.MustCompile(`\x1b\[[\d;]*m` + text).FindString(c.model.Draw())
	}
	onScreen(t, attached, screens.Place{Screen: contract.NodesScreen}, func(c *console) {
		c.keys("?")
		usual := strings.TrimSuffix(colourOf(c, "partitions by broker"), "partitions by broker")
		for _, text := range []string{"its log", "add a node"} {
			if got := colourOf(c, text); got == "" || got == usual+text {
				t.Errorf("%s is drawn as %q", text, got)
			}
		}
	})
}

func TestTheQuestionBeforeAFaultHasNoRowThatSaysNone(t *testing.T) {
	onScreen(t, uitest.Healthy(), onOverview, func(c *console) {
		c.keys("K")
		c.sees("leader changes")
		c.lacks("  none")
	})
}

func TestRareTabsStandUnderMoreAtEveryWidth(t *testing.T) {
	onScreen(t, uitest.Healthy(), onOverview, func(c *console) {
		c.sees("7 ZooKeeper  0 More")
		c.keys("8")
		c.sees("7 ZooKeeper  8 Drills  0 More")
	})
}

func TestOneScreenHasTheRecordsOfSeveralTopics(t *testing.T) {
	both := screens.Place{Screen: contract.RecordsScreen, Arg: "orders,payments"}
	onScreen(t, uitest.Healthy(), onOverview, func(c *console) {
		c.command("tail payments orders")
		c.isOn(both)
		c.found("order")
		c.sees("Records > orders, payments  following", " topic ")
		c.keys("1", "5")
		c.isOn(both)
		c.sees("following", "ORD-10100")

		c.found("order")
		c.keys("k", "a")
		c.sees("Send payments/1 offset")
		c.keys("esc", "t")
		if got := c.model.State().Place.Arg; !strings.HasPrefix(got, "payments/1@") {
			t.Errorf("t opens %s", got)
		}
		c.command("tail orders/1 payments")
		c.sees("orders/1 is not the name of a topic")
	})
}

func TestTheActionLogOffersToUndoTheChangesOfTheJournal(t *testing.T) {
	onScreen(t, uitest.Healthy(), onOverview, func(c *console) {
		at := uitest.Healthy().Now.Add(-time.Hour)
		retention := journal.Value{Key: journal.Key{Kind: journal.Config, Topic: "orders", Name: "retention.ms"}, New: new("1000")}
		c.keys("@")
		c.send(contract.Inspected{Name: "journal", List: inspect.Changes{}.List(journal.Entries{
			{ID: 7, At: at, Ended: at, Command: "kdrill topic alter orders --config retention.ms=1s", Values: []journal.Value{retention}},
			{ID: 8, At: at, Ended: at, Command: "kdrill topic delete old", Lasting: "Deleted records are gone."},
		})})
		c.keys("down", "enter")
		c.sees("final", "cannot be undone")
		c.keys("up", "enter")
		c.sees("Undo kdrill topic alter orders", "kdrill undo 7")
	})
}

func TestKeysThatDeleteElsewherePointToD(t *testing.T) {
	for _, p := range []screens.Place{onTopics, {Screen: contract.TopicScreen, Arg: "orders"}} {
		for _, key := range []string{"d", "ctrl+d"} {
			onScreen(t, uitest.Healthy(), p, func(c *console) {
				c.keys(key)
				c.sees("use D (delete the topic)")
			})
		}
	}
}
