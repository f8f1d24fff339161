package records

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/fault/recovery"
	"kdrill/themes"
	"kdrill/tui/shared/failover"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

// fails shows an outage without a known fault.
func (c *tailScene) fails(outage failure.Span) {
	c.d.Failures = []failure.Failure{{Spans: failure.Spans{outage}, AsOf: c.d.Now}}
}

func TestAMixedLaneHasTheSameTimeAxis(t *testing.T) {
	c := newTailScene("orders")
	c.orders.Partitions = uitest.Topic("orders", 6, 3, false).Partitions
	c.orders.Partitions[5].ISR = []int32{3, 1}
	all := []admin.TopicPartition{{Topic: "orders"}, {Topic: "orders", Partition: 1}}
	c.fails(uitest.Outage(failure.TooFewInSync, c.d.Now.Add(-time.Second), time.Time{}, all...))
	c.receive(0)

	screen := see(c.Screen, 80, 20)
	column := func(label string) int {
		before, _, _ := strings.Cut(lineWith(screen, label), themes.Stopped)
		return ui.Width(before)
	}
	if mixed, other := column("leaders vary"), column("0, 3"); mixed != other || mixed >= 80 {
		t.Errorf("one outage begins in the columns %d and %d:\n%s", mixed, other, screen)
	}
}

func TestACalmTailHasNoLanes(t *testing.T) {
	c := newTailScene("orders")
	c.receive(0, "paid")
	if got := see(c.Screen, 120, 36); strings.Contains(got, "Leader and writes") {
		t.Error(got)
	}
}

func TestTheLanesLeaveWithTheirFault(t *testing.T) {
	for age, want := range map[time.Duration]bool{10 * time.Second: true, 50 * time.Second: false} {
		c := newTailScene("orders")
		events := uitest.Fault()
		story := recovery.FromEvents(events)[0]
		story.Faults[0].Main().End.At = uitest.Now
		c.d = uitest.Healthy()
		c.d.Now = uitest.Now.Add(age)
		c.d.Story = (*failover.Story)(nil).Next(story, events)
		c.d.Conclude()
		c.receive(0, "paid")

		f := frame(120, 36)
		f.Data = c.data
		if screen := c.View(f); strings.Contains(screen, "broker-3") != want || c.ShowsAnswer() != want {
			t.Errorf("%v after the fault, want lanes: %t\n%s", age, want, screen)
		}
	}
}
