package shop

import (
	"encoding/json"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestOnlyTheBrokenOrderIsNotShipped(t *testing.T) {
	for number := int64(firstOrder); number < firstOrder+100; number++ {
		var value any = newOrder(number)
		var err error
		for _, s := range Services[1:] {
			if err == nil {
				text, _ := json.Marshal(value)
				value, err = s.process(text)
			}
		}
		if (err != nil) != (number == brokenOrder) {
			t.Errorf("order %d: %v", number, err)
		}
	}
}

// Without an earlier record, the group would have no committed offset there, and so no lag.
func TestTheBrokenOrderIsNotTheFirstOfItsPartition(t *testing.T) {
	partition := func(number int64) int {
		return kgo.StickyKeyPartitioner(nil).ForTopic(Orders).Partition(&kgo.Record{Key: []byte(newOrder(number).ID)}, Partitions)
	}
	for number := int64(firstOrder); number < brokenOrder; number++ {
		if partition(number) == partition(brokenOrder) {
			return
		}
	}
	t.Error("no earlier order has the same partition")
}
