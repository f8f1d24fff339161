package reassign

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

// Ongoing is a reassignment that the cluster is carrying out, whichever tool has started it.
type Ongoing struct {
	admin.TopicPartition
	Replicas []int32   `json:"replicas"` // old and new ones
	Adding   []int32   `json:"adding"`
	Removing []int32   `json:"removing"`
	Dirs     []DirMove `json:"log_dirs,omitempty"`
	Left     int64     `json:"left"` // bytes that are still to be copied, -1 unknown

	size         int64           // of the largest old replica, -1 unknown
	copied       map[int32]int64 // bytes on each new broker
	copiedWithin int64           // bytes in the future directories
}

// Origin returns the replicas that remain if the move is cancelled.
func (o Ongoing) Origin() []int32 { return without(o.Replicas, o.Adding) }

// Target returns the replicas after the move.
func (o Ongoing) Target() []int32 { return without(o.Replicas, o.Removing) }

// ChangesBrokers reports whether the controller lists the move. Otherwise it is only one between directories.
func (o Ongoing) ChangesBrokers() bool { return len(o.Adding)+len(o.Removing) > 0 }

func (o Ongoing) reassignment() Reassignment {
	return Reassignment{TopicPartition: o.TopicPartition, From: o.Origin(), To: o.Target(), Dirs: o.Dirs}
}

// Summarize returns "3 partitions are moving, 1.2 GB left to copy".
func Summarize(all []Ongoing) string {
	left := int64(0)
	for _, o := range all {
		if o.Left < 0 {
			left = -1
			break
		}
		left += o.Left
	}
	verb := " are moving, "
	if len(all) == 1 {
		verb = " is moving, "
	}
	return human.Plural(len(all), "partition") + verb + human.Bytes(left) + " left to copy"
}

// List returns the ongoing reassignments, by topic and partition. It does not need the stored plan.
func (e Executor) List(ctx context.Context) ([]Ongoing, error) {
	t := &tracker{Executor: e, plan: &planStore{}}
	err := t.poll(ctx)
	return t.others, err
}

func (e Executor) listReassignments(ctx context.Context) ([]Ongoing, error) {
	listed, err := e.Cluster.Reassignments(ctx)
	if err != nil {
		return nil, fmt.Errorf("could not read the list of moves: %w", err)
	}
	return listed, nil
}

// findFutures returns the partitions that brokers copy between their directories. Only that needs a list of all replicas, so it first
// asks which brokers have several directories.
func (e Executor) findFutures(ctx context.Context, brokers []int32) map[int32][]admin.TopicPartition {
	wanted := map[int32][]admin.TopicPartition{}
	for _, id := range brokers {
		wanted[id] = []admin.TopicPartition{{Topic: "__consumer_offsets"}} // it need not exist
	}
	several := map[int32][]admin.TopicPartition{}
	for id, answer := range e.Cluster.LogDirs(ctx, wanted) {
		if len(answer.Dirs) > 1 {
			several[id] = nil
		}
	}
	return futuresIn(e.Cluster.LogDirs(ctx, several))
}

func futuresIn(dirs map[int32]LogDirs) map[int32][]admin.TopicPartition {
	futures := map[int32][]admin.TopicPartition{}
	for id, answer := range dirs {
		if len(answer.Futures) > 0 {
			futures[id] = sortedPartitions(answer.Futures)
		}
	}
	return futures
}

// withDirMoves adds the future replicas to the controller's list, and measures what is left to copy.
func withDirMoves(listed []Ongoing, dirs map[int32]LogDirs, replicasOf func(admin.TopicPartition) []int32) (all []Ongoing) {
	byPartition := map[admin.TopicPartition]Ongoing{}
	for _, o := range listed {
		o.measure(dirs)
		byPartition[o.TopicPartition] = o
	}
	for _, id := range slices.Sorted(maps.Keys(dirs)) {
		for at, future := range dirs[id].Futures {
			from, size := dirs[id].find(at)
			if from == "" { // the rest of a replica that was deleted, or whose directory has failed
				continue
			}
			o, isListed := byPartition[at]
			if !isListed {
				o = Ongoing{TopicPartition: at, Replicas: append([]int32{}, replicasOf(at)...), Adding: []int32{}, Removing: []int32{}}
			}
			o.Dirs = append(o.Dirs, DirMove{Broker: id, From: from, To: future.Dir})
			o.copiedWithin += future.Size
			if o.Left >= 0 {
				o.Left += max(0, size-future.Size)
			}
			byPartition[at] = o
		}
	}
	for _, at := range sortedPartitions(byPartition) {
		all = append(all, byPartition[at])
	}
	return all
}

// measure compares the new replicas with the largest old one. The amount stays unknown if a broker does not answer.
func (o *Ongoing) measure(dirs map[int32]LogDirs) {
	whole := int64(-1)
	for _, id := range o.Origin() {
		if dir, size := dirs[id].find(o.TopicPartition); dir != "" {
			whole = max(whole, size)
		}
	}
	o.size = whole
	o.Left = 0
	o.copied = map[int32]int64{}
	for _, id := range o.Adding {
		_, o.copied[id] = dirs[id].find(o.TopicPartition)
		if whole < 0 || !dirs[id].isKnown() || o.Left < 0 {
			o.Left = -1
		} else {
			o.Left += max(0, whole-o.copied[id])
		}
	}
}

// RequireIdle refuses a second move, because that would replace the first.
func RequireIdle(ongoing []Ongoing) error {
	if len(ongoing) == 0 {
		return nil
	}
	const ways = "wait for them (kdrill topic move --verify), or cancel them (kdrill topic move --cancel --all-moves)"
	return fmt.Errorf("other replicas are still moving, such as %s: %s", ongoing[0].TopicPartition, ways)
}
