package reassign

import (
	"encoding/json"
	"os"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/atomicfile"
)

// batchNote has what the cluster cannot show after the end of a run: a cancelled move looks like one that has not begun, and a log that
// has lost records looks like a short one. It is a file beside the plan, which only the plan's runner writes.
type batchNote struct {
	fileHead
	Began time.Time   `json:"began"` // of the plan
	Moves []begunMove `json:"moves"`
	Loss  string      `json:"loss,omitempty"` // sentences about records that were lost during the batch
}

// begunMove is a move that the cluster has accepted.
type begunMove struct {
	admin.TopicPartition
	End   int64  `json:"end"`             // the last known high watermark, -1 unknown
	Epoch *int32 `json:"epoch,omitempty"` // the leader epoch in which End was read, nil unknown

	isr         []int32 // at the last reading of this process
	hadNoLeader bool    // that answered, at an earlier reading
}

func (s *planStore) batchPath() string { return s.path + ".batch" }

// readBatch returns an empty note unless the file belongs to the plan.
func (s *planStore) readBatch() batchNote {
	var note batchNote
	if s.path == "" || readClusterFile(s.batchPath(), &note) != nil || !note.Began.Equal(s.Began) {
		return batchNote{}
	}
	return note
}

func (s *planStore) writeBatch(note batchNote) error {
	if s.path == "" {
		return nil
	}
	if len(note.Moves) == 0 && note.Loss == "" {
		return os.RemoveAll(s.batchPath())
	}
	note.Began = s.Began
	note.fileHead = s.key.head()
	data, err := json.Marshal(note)
	if err != nil {
		return err
	}
	return atomicfile.Write(s.batchPath(), data, 0o600, true)
}

func (n batchNote) partitions() map[admin.TopicPartition]bool {
	all := map[admin.TopicPartition]bool{}
	for _, m := range n.Moves {
		all[m.TopicPartition] = true
	}
	return all
}

// addToBatch notes the moves that have begun.
func (r *run) addToBatch(moves []Reassignment) error {
	if r.batch == nil {
		r.batch = map[admin.TopicPartition]Reassignment{}
	}
	before := len(r.batch)
	for _, m := range moves {
		if _, isKnown := r.batch[m.TopicPartition]; !isKnown && !r.withdrawn[m.TopicPartition] {
			r.batch[m.TopicPartition] = m
			r.note.Moves = append(r.note.Moves, begunMove{TopicPartition: m.TopicPartition, End: -1})
		}
	}
	if len(r.batch) == before {
		return nil
	}
	return r.plan.writeBatch(r.note)
}

// removeFromBatch forgets moves that this run cancels itself, so that they can begin again.
func (r *run) removeFromBatch(partitions map[admin.TopicPartition]bool) error {
	for at := range partitions {
		delete(r.batch, at)
	}
	r.note.Moves = slices.DeleteFunc(r.note.Moves, func(m begunMove) bool { return partitions[m.TopicPartition] })
	return r.plan.writeBatch(r.note)
}

func (r *run) forgetBatch() error {
	r.batch = nil
	r.note = batchNote{}
	r.withdrawn = nil
	r.overflow = ""
	return r.plan.writeBatch(r.note)
}

// takeOverBatch continues the batch of an earlier run. With repeats, the moves that were cancelled meanwhile begin again.
func (r *run) takeOverBatch(repeats bool) error {
	r.note = r.plan.readBatch()
	r.batch = map[admin.TopicPartition]Reassignment{}
	hasBegun := r.note.partitions()
	cancelled := map[admin.TopicPartition]bool{}
	for _, m := range r.moves {
		if hasBegun[m.TopicPartition] {
			r.batch[m.TopicPartition] = m.Reassignment
		}
		if repeats && (m.State == MoveWaiting || m.State == MoveForeign) {
			cancelled[m.TopicPartition] = true
		}
	}
	return r.removeFromBatch(cancelled)
}

// hasCancelledMove reports whether a move of the last batch is back in its old place. The plan must have no runner.
func (t *tracker) hasCancelledMove() bool {
	hasBegun := t.plan.readBatch().partitions()
	return slices.ContainsFunc(t.moves, func(m ReassignmentStatus) bool {
		_, isKnown := t.placed.partition(m.TopicPartition)
		return hasBegun[m.TopicPartition] && m.State == MoveWaiting && isKnown && t.requireArrival(m, m.Reassignment) != nil
	})
}
