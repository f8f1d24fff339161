package cli

import (
	"fmt"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
)

func TestALongPlanBeginsWithItsTotals(t *testing.T) {
	s := &admin.Snapshot{Brokers: []admin.Broker{{ID: 1, Registered: true}, {ID: 2, Registered: true}}}
	for i := range int64(maxPlanRows + 2) {
		topic := &admin.Topic{Name: fmt.Sprintf("t%02d", i), MinISR: 1}
		for id := range int32(2) {
			p := admin.Partition{ID: id, Leader: 1, Replicas: []int32{1}, ISR: []int32{1}, Size: i * 1e6}
			topic.Partitions = append(topic.Partitions, p)
		}
		s.Topics = append(s.Topics, topic)
	}
	plan, err := operate.Mover{Work: reassign.Request{Off: []int32{1}}}.Plan(s)
	if err != nil {
		t.Fatal(err)
	}
	plan.Changes = append(plan.Changes, operate.Change{What: "broker-1", Before: "running", After: "deleted"})
	var out strings.Builder
	a := &App{}
	a.Out = &out
	a.printLongMove(plan)
	text := strings.Join(strings.Fields(out.String()), " ")
	const beginning = "The plan changes 34 partitions of 17 topics, and copies 272 MB. TOPIC PARTITIONS COPIES BYTES t16 2 2 32 MB t15"
	const rest = "and 2 smaller topics To list each move, add: --dry-run | less WHAT NOW THEN broker-1 running deleted BROKER"
	if !isLongMove(plan) || !strings.HasPrefix(text, beginning) || !strings.Contains(text, rest) {
		t.Error(out.String())
	}
}
