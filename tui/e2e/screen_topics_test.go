package e2e

import (
	"slices"
	"strings"
	"testing"

	"kdrill/internal/testkit/synctest"
	"kdrill/tui/contract"
)

func TestTopicsListsTheWorstFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := open(t, nil)
		c.data(fixture("healthy"))
		c.keys("3")
		table := c.model.State().Screen.(contract.Tabular).Tables()[0]
		listed := func(want ...string) {
			t.Helper()
			if got := slices.Collect(table.Shown()); !slices.Equal(got, want) || table.Selection() != want[0] {
				t.Fatalf("listed %v, want %v with the cursor on the first:\n%s", got, want, c.screen())
			}
		}
		listed("orders", "payments", "주문-내역")
		failed := fixture("healthy")
		last, _ := failed.Snapshot.Topic("주문-내역")
		last.Partitions[0].Leader, last.Partitions[0].ISR = -1, nil
		c.data(failed)
		listed("orders", "주문-내역", "payments")
		c.keys("1", "3")
		listed("주문-내역", "orders", "payments")
	})
}

func TestALongNameGivesWayBeforeTheFiguresOfItsTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openCompany(t, 120, 36, nil)
		c.keys("3")
		c.sees("partitions  RF  state", "records  replica size")
	})
}

func TestAWideScreenGivesTheWritesOfATopicAWideChart(t *testing.T) {
	for _, filter := range []string{"events.v2", "product-review.events.v2"} {
		synctest.Test(t, func(t *testing.T) {
			c := openCompany(t, 200, 50, nil)
			c.keys("3", "/")
			c.typed(filter)
			c.keys("enter")
			c.sees("╭─ Writes "+strings.Repeat("─", 30), "Groups", "Latest events")
		})
	}
}
