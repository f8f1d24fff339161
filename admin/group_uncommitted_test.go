package admin

import "testing"

func TestAPartitionWithoutACommitCountsOnlyRetainedRecords(t *testing.T) {
	for name, tt := range map[string]struct{ start, end, maybeUnread, lag int64 }{
		"all are retained": {0, 50, 50, -1},
		"some are deleted": {30, 50, 20, -1},
		"all are deleted":  {50, 50, 0, 0},
		"an unknown start": {-1, 50, 0, -1},
	} {
		partitions := []Partition{{ID: 0, End: 9}, {ID: 1, Start: tt.start, End: tt.end}, {ID: 2, End: 7}}
		s := &Snapshot{Topics: []*Topic{{Name: "orders", Partitions: partitions}}}
		g := &Group{MaybeUnread: 7 + tt.maybeUnread, Partitions: []GroupLag{{Topic: "orders", Committed: 9, End: 9}}}

		rows := s.WithAllPartitions(g).Partitions
		if len(rows) != 3 || rows[1].MaybeUnread != tt.maybeUnread || rows[1].Lag != tt.lag {
			t.Errorf("%s: got %+v, want lag %d and up to %d unread records in partition 1", name, rows, tt.lag, tt.maybeUnread)
		}
	}
}
