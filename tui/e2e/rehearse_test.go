package e2e

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/cluster"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui"
	"kdrill/tui/backend"
	"kdrill/tui/testkit/uitest"
)

type fakeCopier struct{ newest, flags string }

func (f *fakeCopier) Copy(_ context.Context, _ string, flags []string, _ func(string)) error {
	f.flags = strings.Join(flags, " ")
	return nil
}

func (f *fakeCopier) Newest() (string, cluster.Origin) {
	return f.newest, cluster.Origin{Name: "other"}
}

func openOriginal(t *testing.T, copier backend.Copier) *console {
	c := open(t, func(cfg *tui.Config) { cfg.Cluster, cfg.ReadOnly, cfg.Nodes, cfg.Copier = "other", true, nil, copier })
	c.data(uitest.Healthy())
	return c
}

func (c *console) switchesTo(name string) {
	c.t.Helper()
	if got := c.model.State().Outcome.Context; got != name {
		c.t.Errorf("the console switches to %q instead of %q:\n%s", got, name, c.screen())
	}
}

func TestRefusalOffersACopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		copier := &fakeCopier{}
		c := openOriginal(t, copier)
		c.keys("K")
		c.sees("ctrl+t")
		c.keys("ctrl+t", "tab")
		c.sees("--cluster copy --like other")
		c.typed("orders")
		c.keys("ctrl+s")
		c.switchesTo("copy")
		if copier.flags != "--topics orders" {
			t.Errorf("the copy gets the flags %q", copier.flags)
		}
	})
}

func TestPlanOffersTheExistingCopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openOriginal(t, &fakeCopier{newest: "monday"})
		c.typed(":plan")
		c.keys("enter")
		c.sees("try on a copy")
		c.keys("ctrl+t")
		c.pass(time.Second)
		c.keys("enter")
		c.switchesTo("monday")
	})
}

func TestCopyOpensWithThePlan(t *testing.T) {
	for existing, keys := range map[string][]string{"": {"ctrl+s"}, "copy": {"enter"}} {
		synctest.Test(t, func(t *testing.T) {
			c := openOriginal(t, &fakeCopier{newest: existing})
			planned := plannedBalance(4)
			c.send(planned)
			c.keys("ctrl+t")
			c.pass(time.Second)
			c.keys(keys...)
			c.switchesTo("copy")

			scaled := uitest.Grown(4) // with these sizes, a new balance would have other moves
			for _, topic := range scaled.Topics {
				for i := range topic.Partitions {
					topic.Partitions[i].Size = 1000
				}
			}
			got, err := operate.Mover{Work: c.model.State().Outcome.Plan}.Plan(scaled)
			if err != nil {
				t.Fatal(err)
			}
			isSame := func(a, b reassign.Reassignment) bool {
				return a.TopicPartition == b.TopicPartition && slices.Equal(a.To, b.To)
			}
			if !slices.EqualFunc(got.Move.Moves, planned.Plan.Move.Moves, isSame) {
				t.Errorf("the copy has other moves: %v", got.Move.Moves)
			}
			onCopy := open(t, func(cfg *tui.Config) { cfg.Plan = reassign.Request{Balance: true} })
			onCopy.data(uitest.Healthy())
			onCopy.sees("a plan: nothing is changed yet")
		})
	}
}

func TestCopyIsMarkedAndLeadsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, func(cfg *tui.Config) { cfg.CopyNotes = []string{"Not copied: records."} })
		d := uitest.Healthy()
		d.Status.CopyOf = &cluster.Origin{Name: "other", At: time.Now().Add(-time.Hour)}
		c.data(d)
		c.sees("copy of other, as of 23:00")
		c.keys("ctrl+t")
		c.sees("Not copied: records.")
		c.pass(time.Second)
		c.keys("right", "enter")
		c.switchesTo("other")
	})
}
