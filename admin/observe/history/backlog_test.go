package history

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestAGroupThatKeepsUpHasTheWholeRetentionLeft(t *testing.T) {
	now := time.Unix(100_000, 0)
	topic := &admin.Topic{Name: "orders", Retention: admin.Retention{Known: true, Time: time.Hour, Bytes: -1}}
	topic.Partitions = []admin.Partition{{Leader: 1, End: 101}}
	g := &admin.Group{ID: "billing", At: now}
	row := &admin.GroupLag{Topic: "orders", Committed: 100, End: 101, Lag: 1}

	h := NewBacklog(&Cluster{}, &Transactions{})
	earlier := now.Add(-50 * time.Second)
	h.samples[sampled{g.ID, row.At()}] = sample{offset: 40, dated: earlier, at: earlier}
	times := h.track(topic, 0)
	times.NoteEnd(now.Add(-2*time.Second), now.Add(-time.Second), 100)
	times.NoteEnd(now.Add(-time.Second), now, 101)

	h.addBacklog(g, row, topic, &topic.Partitions[0])
	if left := row.DeletedAt.Sub(now); left < time.Hour-2*time.Second || left > time.Hour {
		t.Errorf("%v are left for a record that is %v old", left, row.Delay())
	}
}
