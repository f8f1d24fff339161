package e2e

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/testkit/uitest"
)

// answer confirms the open question.
func (c *console) answer() {
	c.pass(time.Second)
	c.keys("y", "enter")
}

// orders returns the faults in the action log, such as "pause broker-2 orders/0".
func (c *console) orders() (all []string) {
	for _, done := range c.model.State().Actions {
		if o, isOrder := done.Action.(cluster.Order); isOrder {
			all = append(all, strings.Join(slices.Concat([]string{string(o.Verb)}, o.Nodes, o.Extent.Partitions, o.Extent.Peers), " "))
		}
	}
	return all
}

// withLeader returns the healthy cluster with another leader of orders/0.
func withLeader(id int32) contract.Data {
	d := uitest.Healthy()
	p, _ := d.Snapshot.Partition(admin.TopicPartition{Topic: "orders"})
	p.Leader = id
	return d
}

func TestAPauseRunsTheSelectedOption(t *testing.T) {
	const ofFollower = string(cluster.PauseReplication) + " broker-2 orders/0"
	for name, test := range map[string]struct {
		isApache bool
		keys     string
		want     string
	}{
		"the follower":         {false, "right P", ofFollower},
		"its process":          {false, "right P down down", "pause broker-2"},
		"the follower again":   {false, "right P down up", ofFollower},
		"without a choice":     {false, "P", ofFollower},
		"the other follower":   {false, "P down", string(cluster.PauseReplication) + " broker-3 orders/0"},
		"in the list of all":   {false, "1 F P", ofFollower},
		"the leader, last":     {false, "P up", "pause broker-1"},
		"the chosen leader":    {false, "right left P", "pause broker-1"},
		"the leader's fetches": {false, "right left P down", string(cluster.PauseReplication) + " broker-1"},
		"Apache's follower":    {true, "right P", "cut broker-2 broker-1"},
		"Apache's process":     {true, "right P down down", "pause broker-2"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, d := open(t, nil), uitest.Healthy()
			if test.isApache {
				d.Status.Nodes[1].Engine = "apache-4.1.0"
				d.Status.Nodes = append(d.Status.Nodes, uitest.CutOff().Status.Nodes[6]) // the relay
			}
			c.data(d)
			c.run(c.model.GoTo(screens.Place{Screen: contract.TopicScreen, Arg: "orders"}))
			c.keys(strings.Fields(test.keys)...)
			c.answer()
			c.pass(time.Second)
			if got := c.orders(); !slices.Equal(got, []string{test.want}) {
				t.Errorf("%s: got %q, want %q:\n%s", name, got, test.want, c.screen())
			}
		})
	}
}

func TestALeaderThatMovesDuringTheQuestionNeedsASecondAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.command("kill leader:orders/0")
		c.data(withLeader(3))
		c.answer()
		c.did()
		c.answer()
		c.did("kill broker-3 by console")
	})
}

func TestARepeatedFaultHitsTheNewLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.command("kill leader:orders/0")
		c.answer()
		c.data(withLeader(3))
		c.keys(".")
		c.answer()
		c.did("kill broker-1 by console", "kill broker-3 by console")
	})
}

func TestACommandWithoutAValidTargetDoesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		for _, line := range []string{
			"kill broker-9", "kill leader:refunds/0", "heal leader:refunds/0", "mark broker-1", "measure refunds",
		} {
			c.command(line)
			if state := c.model.State(); state.Dialog() != nil || len(state.Actions) > 0 || state.Notice == "" {
				t.Fatalf("%s: the actions are %v:\n%s", line, state.Actions, c.screen())
			}
		}
	})
}

// faultyNodes is a supervisor with a fixed status. It keeps the ids of the faults that its orders name.
type faultyNodes struct {
	*fake
	status *cluster.Status
	undone []string
}

func (f *faultyNodes) Status(context.Context) (cluster.Status, error) { return *f.status, nil }

func (f *faultyNodes) Do(_ context.Context, node string, o cluster.Order) error {
	f.undone = append(f.undone, string(o.Verb), node, o.Fault)
	return nil
}

func TestHealingAFaultByItsIDLeavesTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := uitest.Failed()
		uitest.Hurt(&d, uitest.Killed(), uitest.Paused())
		nodes := &faultyNodes{fake: &fake{}, status: d.Status}
		c := open(t, func(cfg *tui.Config) { cfg.Nodes = nodes })
		c.data(d)
		c.command("heal f2")
		if want := []string{string(cluster.Undo), "broker-3", "f2"}; !reflect.DeepEqual(nodes.undone, want) || len(nodes.actions) > 0 {
			t.Errorf("got the orders %q and %q, want only %q", nodes.undone, nodes.actions, want)
		}
	})
}

func TestTheHeaderNamesTheOnlyTopicThatFails(t *testing.T) {
	for failing, want := range map[string]string{"orders": " in topic orders", "orders payments": ""} {
		synctest.Test(t, func(t *testing.T) {
			c, d := open(t, nil), uitest.Failed()
			for _, topic := range d.Snapshot.Topics {
				topic.MinISR = 1
				if strings.Contains(failing, topic.Name) {
					topic.MinISR = 3
				}
			}
			d.SetSnapshot(d.Snapshot)
			c.send(tea.WindowSizeMsg{Width: 120, Height: 30})
			c.data(d)
			c.seesLines(`below min ISR` + want + `, so acks=all fails  `)
		})
	}
}

func TestAnElectionIsNoEffectOfADeadConsumer(t *testing.T) {
	for subject, isMarked := range map[string]bool{"broker-1": true, "consumer-1": false} {
		synctest.Test(t, func(t *testing.T) {
			c, d := open(t, nil), withLeader(2)
			kill := uitest.CourseOf(admin.Event{
				At: uitest.Now.Add(-time.Second), Fault: "f1", Subject: subject, Detail: admin.Faulted{Verb: string(cluster.Kill)},
			})
			uitest.Hurt(&d, kill)
			election := admin.Event{At: uitest.Now, Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: 2}}
			d.Events = []admin.Event{kill.Event, election}
			c.data(d)
			if got := strings.Contains(c.screen(), "orders      ◆"); got != isMarked {
				t.Errorf("after the kill of %s, the mark of a new leader is %v:\n%s", subject, got, c.screen())
			}
		})
	}
}

func TestOnlyAScreenWithAPredictionIsCalledAPreview(t *testing.T) {
	for tab, want := range map[string]bool{"1": true, "2": false} {
		synctest.Test(t, func(t *testing.T) {
			c := open(t, nil)
			c.data(uitest.Healthy())
			c.keys(tab, "K")
			c.sees("Kill broker-1")
			if got := strings.Contains(c.screen(), "preview below; now:"); got != want {
				t.Errorf("tab %s: preview is %v:\n%s", tab, got, c.screen())
			}
		})
	}
}

func TestThePreviewOfASecondKillElectsTheLeadersOfTheFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, d := open(t, nil), fixture("dying") // broker-2 is dead, and still leads
		orders, _ := d.Snapshot.Topic("orders")
		orders.Partitions[0].Leader, orders.Partitions[0].Replicas, orders.Partitions[0].ISR = 2, []int32{2, 1}, []int32{2, 1}
		c.data(d)
		c.command("kill broker-3")
		c.sees("if killed", "┃ orders      ◆")
	})
}
