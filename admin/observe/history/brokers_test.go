package history

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestANewEndChangesNeitherSnapshotsNorOtherBrokers(t *testing.T) {
	var h Brokers
	at := admin.TopicPartition{Topic: "bills"}
	h.NoteReplicaEnds(1, map[admin.TopicPartition]int64{at: 5}, nil, time.Time{})
	h.NoteReplicaEnds(2, map[admin.TopicPartition]int64{at: 5}, nil, time.Time{})
	published := h.ReplicaEnds
	h.NoteReplicaEnds(2, map[admin.TopicPartition]int64{at: 9}, nil, time.Time{})
	if published[2][at].Offset != 5 || h.ReplicaEnds[1][at].Offset != 5 || h.ReplicaEnds[2][at].Offset != 9 {
		t.Errorf("published %v, now %v", published, h.ReplicaEnds)
	}
}
