package operate

import (
	"testing"

	"kdrill/admin"
	"kdrill/admin/journal"
)

// Kafka leaves out the offsets of hidden topics without an error, so a team's login may not see all offsets of its own group.
func TestAnUndoAllowsForOffsetsInHiddenTopics(t *testing.T) {
	for _, hidden := range [][]string{nil, {admin.HiddenTopics}} {
		group := admin.Group{ID: "shop", Partitions: []admin.GroupLag{{Topic: "orders", Committed: 3}}}
		s := &admin.Snapshot{Hidden: hidden, Groups: []admin.Group{group}}
		plan, err := DeleteGroups{Groups: []string{"shop"}}.Plan(s)
		if entry, _ := entryOf(DeleteGroups{}, plan); err != nil || len(entry.Values) != 1 || (entry.Lasting != "") != (hidden != nil) {
			t.Errorf("hidden %v: the deletion has the entry %+v, error %v", hidden, entry, err)
		}

		undo := restoreOffsets{saved: SavedOffsets{}}
		if err := undo.add(journal.Value{Key: journal.Key{Group: "shop", Topic: "orders"}, IsNewGroup: true}); err != nil {
			t.Fatal(err)
		}
		if deletes := undo.hasOnlyOwnOffsets(s, "shop"); deletes != (hidden == nil) {
			t.Errorf("hidden %v: the undo of the reset deletes the group: %t", hidden, deletes)
		}
	}
}
