package records

import (
	"testing"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
)

func TestASelectedBrokerKeepsATargetThatItLeads(t *testing.T) {
	for node, want := range map[string]string{
		"broker-1":      "kill broker-1 leader:orders/3",
		"broker-2":      "kill broker-2 leader:orders/1",
		"coordinator-1": "kill broker-1 leader:orders/3",
	} {
		c := newTailScene("orders")
		c.orders.Partitions = uitest.Topic("orders", 6, 3, false).Partitions
		c.Update(contract.Selection{Partition: admin.TopicPartition{Topic: "orders", Partition: 3}})
		c.Update(contract.Selection{Node: node})
		if got := c.order("K"); got != want {
			t.Errorf("%s: got %q, want %q", node, got, want)
		}
	}
}
