package reassign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/reassign/planner"
	"kdrill/internal/human"
)

// Partitions grow while they move, and other files fill disks, too. A preview can only estimate that, because retention may delete as
// much as producers write. So it warns, and the run checks the disk limit at each poll.

// addGrowth raises the peaks by the writes to the new replicas during a plan. It returns a warning if a disk then passes its limit.
func (o *Outcome) addGrowth(seconds float64) (warning string) {
	const maxGrowth = 1 << 50 // for a move that may never end
	exceeds := map[int32]bool{}
	for _, r := range o.Start {
		for _, id := range r.receivers() {
			bytes := int64(min(max(r.Writes, 0)*seconds, maxGrowth/float64(len(o.Start))))
			if disks := o.disks[id]; disks != nil && bytes > 0 {
				exceeds[id] = !disks.Grow(r.dirOn(id), bytes) || exceeds[id]
				o.PeakDisk[id] = min(disks.Peak(), 100)
			}
		}
	}
	maps.DeleteFunc(exceeds, func(_ int32, isOver bool) bool { return !isOver })
	if len(exceeds) == 0 {
		return ""
	}
	const text = "New records fill a disk of %s beyond its limit before the moves end, unless retention deletes old ones."
	return fmt.Sprintf(text, BrokerNames(slices.Sorted(maps.Keys(exceeds))))
}

// dirOn returns the directory that a move names on a broker, or "".
func (r Reassignment) dirOn(broker int32) string {
	if i := slices.IndexFunc(r.Dirs, func(d DirMove) bool { return d.Broker == broker }); i >= 0 {
		return r.Dirs[i].To
	}
	return ""
}

// warnOfGrowth adds to the warning of [Outcome.addGrowth] what happens at the limit.
func (o Request) warnOfGrowth(warning string) string {
	switch {
	case warning == "":
		return ""
	case o.AtOnce:
		return warning + " With --wait=false, nothing stops the moves then."
	}
	return warning + " kdrill then cancels the moves that do not fit, and waits for space. A higher --throttle ends them sooner."
}

// protectDisks cancels the moves whose rest no longer fits below the disk limit. They begin again when the guard finds room.
//
// A move that cannot be cancelled safely is not slowed down either: the throttle would also keep its old replicas from catching up, and
// only they can make the cancellation safe.
func (r *run) protectDisks(ctx context.Context) error {
	if len(findOverflows(r.ownMoves(), withUnknownBytes(r.dirs), r.plan.DiskLimit)) == 0 {
		r.overflow = ""
		return nil
	}
	if time.Since(r.disksAt) < metadataEvery {
		return nil
	}
	s, err := r.readState(ctx, slices.Sorted(maps.Keys(r.dirs))...)
	if err != nil {
		return err
	}
	r.disksAt = time.Now()
	own := slices.DeleteFunc(s.Ongoing, func(o Ongoing) bool {
		_, isOwn := r.own[o.TopicPartition]
		return !isOwn
	})
	overflows := findOverflows(own, s.Dirs, r.plan.DiskLimit)
	if len(overflows) == 0 {
		r.overflow = ""
		return nil
	}
	return r.withdraw(ctx, overflows)
}

// withdraw cancels moves as far as that is safe, and returns them to the waiting ones.
func (r *run) withdraw(ctx context.Context, reasons map[admin.TopicPartition]error) error {
	selected := func() []Ongoing {
		return slices.DeleteFunc(r.ownMoves(), func(o Ongoing) bool { return reasons[o.TopicPartition] == nil })
	}
	c, failure := r.cancelSafely(ctx, selected, isWarning)
	sent := map[admin.TopicPartition]bool{}
	for at := range c.sent {
		sent[at] = true
	}
	for _, h := range c.kept {
		delete(sent, h.TopicPartition)
	}
	if r.withdrawn == nil {
		r.withdrawn = map[admin.TopicPartition]bool{}
	}
	maps.Copy(r.withdrawn, sent)
	r.overflow = ""
	if len(c.kept) > 0 {
		const text = "%v. Its move continues, because it cannot be cancelled safely. %v"
		r.overflow = fmt.Sprintf(text, reasons[c.kept[0].TopicPartition], c.kept[0].Err)
	}
	if len(sent) > 0 && failure == nil {
		const text = "kdrill has cancelled the move of %s, such as %s, because the rest would fill a disk beyond its limit."
		notice := fmt.Sprintf(text, human.Plural(len(sent), "partition"), sortedPartitions(sent)[0])
		r.send(r.Notify, sentences(notice, describeHarms(sortedHarms(c.warnings), drawbacks...)))
	}
	return errors.Join(failure, r.removeFromBatch(sent))
}

// withUnknownBytes prepares answers that list only some replicas. Directories with the same free space then count as one disk.
func withUnknownBytes(answers map[int32]LogDirs) map[int32]LogDirs {
	all := map[int32]LogDirs{}
	for id, answer := range answers {
		answer.Dirs = slices.Clone(answer.Dirs)
		for i := range answer.Dirs {
			answer.Dirs[i].Bytes = -1
		}
		all[id] = answer
	}
	return all
}

// findOverflows returns the moves whose rest does not fit. Those that are nearest to their end get the room first.
func findOverflows(moves []Ongoing, dirs map[int32]LogDirs, limit int) map[admin.TopicPartition]error {
	disks := map[int32]*planner.Disks{}
	for id, answer := range dirs {
		open := slices.Clone(answer.Dirs)
		for i := range open {
			open[i].Cordoned = false // a cordon does not stop a copy that has begun
		}
		disks[id] = planner.NewDisks(id, open, limit, planner.Shared)
	}
	overflows := map[admin.TopicPartition]error{}
	for _, o := range slices.SortedStableFunc(slices.Values(moves), func(a, b Ongoing) int { return cmp.Compare(a.Left, b.Left) }) {
		for _, rest := range o.rests(dirs) {
			if _, err := disks[rest.broker].Reserve(o.TopicPartition, rest.bytes, rest.dir); errors.Is(err, planner.ErrNoRoom) {
				overflows[o.TopicPartition] = err
				break
			}
		}
	}
	return overflows
}

// copyRest is what a directory still gets for a move.
type copyRest struct {
	broker int32
	dir    string // empty until the broker has created the replica
	bytes  int64  // -1 unknown
}

// rests leaves out the brokers that do not answer.
func (o Ongoing) rests(dirs map[int32]LogDirs) (all []copyRest) {
	for _, id := range o.Adding {
		dir, copied := dirs[id].find(o.TopicPartition)
		rest := copyRest{broker: id, dir: dir, bytes: max(0, o.size-copied)}
		if o.size < 0 {
			rest.bytes = -1
		}
		if future, isRedirected := dirs[id].Futures[o.TopicPartition]; isRedirected {
			rest.dir = future.Dir
		}
		if dirs[id].isKnown() {
			all = append(all, rest)
		}
	}
	for _, d := range o.Dirs {
		_, size := dirs[d.Broker].find(o.TopicPartition)
		all = append(all, copyRest{broker: d.Broker, dir: d.To, bytes: max(0, size-dirs[d.Broker].Futures[o.TopicPartition].Size)})
	}
	return all
}
