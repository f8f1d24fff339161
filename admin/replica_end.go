package admin

import "time"

// ReplicaEnd is the end of one replica's log, as its own broker has reported it. It may be above the high watermark.
type ReplicaEnd struct {
	Offset int64
	At     time.Time
}

// ReplicaEnds has the last known ends by broker. A broker that does not answer keeps its values.
type ReplicaEnds map[int32]map[TopicPartition]ReplicaEnd
