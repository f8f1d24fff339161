package e2e

import (
	"slices"
	"strconv"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/internal/testkit/synctest"
	"kdrill/tui/testkit/uitest"
)

// openWithHotPartition returns a company in which one partition on broker-4 gets 900 more records a second.
func openWithHotPartition(t *testing.T) *company {
	c := openCompany(t, 120, 36, nil)
	var extra int64
	c.change = func(s *admin.Snapshot) {
		topic, _ := s.Topic(uitest.CompanyTopic)
		hot := slices.IndexFunc(topic.Partitions, func(p admin.Partition) bool { return p.Leader == 4 })
		extra += 900
		topic.Partitions[hot].PerSecond += 900
		topic.Partitions[hot].End += extra
		topic.PerSecond += 900
		s.Count()
	}
	c.watch(8)
	return c
}

func TestAHotPartitionIsMarkedOnTheWayToIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openWithHotPartition(t)
		c.seesEach(`broker-4 .*! 936/s`, `refund-request.* ! 948/s`)

		c.keys("3")
		c.filter("rate>100")
		c.seesEach(`\[1 of 152\]`, `> .*refund-request.* ! 948/s`)

		c.keys("2")
		c.command("sort writes")
		c.keys("enter")
		c.seesEach(`Nodes > broker-4\[146\]`, `> .*refund-request.*/2 +● leader +! 908/s +▇{12} +\d.* .B`)
		c.filter("writes>100")
		c.sees("[1 of 146]")

		c.keys("enter")
		c.seesEach(`Topics > .*refund-request`, `rate .* size`, `> +2 .*\[● broker-4\].* ! 908/s`)
	})
}

func TestABrokersPageTailsAndFailsAPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(uitest.Healthy())
		c.keys("2", "enter")
		c.filter("orders/1")
		c.sees("Nodes > broker-1", "in sync")

		c.keys("K")
		c.sees("Kill broker-1")
		c.keys("esc", "t")
		c.sees("Records > orders")
	})
}

func TestNodesCountsLeadersAsTheShellDoes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, d := open(t, nil), uitest.Healthy()
		c.data(d)
		c.keys("2")
		c.filter("leads=" + strconv.Itoa(d.Snapshot.Loads()[1].Leads))
		c.sees("> broker-1")
	})
}

func TestTheLegendHasOnlyTheSignsOnTheCards(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.send(tea.WindowSizeMsg{Width: 120, Height: 40})
		c.data(uitest.Healthy())
		c.seesLines(`hidden +● leader  ○ in sync *\n`)

		c.data(uitest.Failed())
		c.seesLines(`hidden +● leader  ◆ new leader  ○ in sync  × out of sync *\n`)
	})
}

func TestTheLagPaneKeepsAGroupsName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, d := open(t, nil), uitest.Healthy()
		d.Snapshot.Groups[0].ID = "billing-invoice-mailer"
		c.send(tea.WindowSizeMsg{Width: 90, Height: 24})
		c.data(d)
		c.sees("billing-invoice-mailer")
	})
}
