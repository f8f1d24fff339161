package replica

import (
	"os"
	"slices"
	"sync/atomic"
	"time"

	"kdrill/node/kafka/weakness"
)

// weaknessInterval is the time between two looks at the file.
const weaknessInterval = 100 * time.Millisecond

// weaknesses keep followers out of the isr in a copy of a cluster. Leaders apply them, because an idle follower that only stopped
// fetching would stay in sync.
type weaknesses struct {
	current    atomic.Pointer[restrictions] // nil without a file
	fetchAfter time.Time                    // set before the first fetcher starts

	file os.FileInfo // as it was last read; belongs to [Replicas.readWeaknesses]
}

type replicaKey struct {
	key
	broker int32
}

type restrictions struct {
	lagging map[replicaKey]bool
	held    []int32
}

// lags reports whether a follower gets no records, and has to leave the isr.
func (w *weaknesses) lags(k key, broker int32) bool {
	r := w.current.Load()
	return r != nil && r.lagging[replicaKey{k, broker}]
}

// keepsOut reports whether a follower must not join the isr.
func (w *weaknesses) keepsOut(k key, broker int32) bool {
	r := w.current.Load()
	return r != nil && (r.lagging[replicaKey{k, broker}] || slices.Contains(r.held, broker))
}

// readWeaknesses applies the file if it has changed. It returns the delay for the first fetch after a start.
func (r *Replicas) readWeaknesses() (catchUp time.Duration, hasChanged bool) {
	w, path := &r.weaknesses, r.cfg.Settings.WeaknessFile
	info, err := os.Stat(path)
	if err != nil || w.file != nil && os.SameFile(info, w.file) && info.ModTime().Equal(w.file.ModTime()) && info.Size() == w.file.Size() {
		return 0, false
	}
	w.file = info
	set, err := weakness.Read(path)
	if err != nil {
		r.log.Error("weaknesses of the original are not applied", "err", err)
		return 0, false
	}
	next := &restrictions{lagging: map[replicaKey]bool{}}
	for broker, topics := range set.Lagging {
		for topic, partitions := range topics {
			for _, id := range partitions {
				next.lagging[replicaKey{key{Topic: topic, Partition: id}, broker}] = true
			}
		}
	}
	if set.Drill != nil {
		next.held = set.Drill.Held
		set.CatchUp = 0
	}
	w.current.Store(next)
	return set.CatchUp, true
}

func (r *Replicas) followWeaknesses(now time.Time) {
	if _, hasChanged := r.readWeaknesses(); hasChanged && len(r.weaknesses.current.Load().lagging) > 0 {
		r.shrinkISRs(now)
	}
}

// dropLagging returns the members of the isr that a weakness holds back. It forgets their progress, so that the high watermark
// does not wait for them. The caller holds mu.
func (p *partition) dropLagging(now time.Time) (out []int32) {
	for _, id := range p.lead.isr {
		if id != p.lead.self && p.r.weaknesses.lags(p.key, id) {
			unknown := unknownFollower(false, now)
			unknown.brokerEpoch = p.lead.followers[id].brokerEpoch
			p.lead.followers[id] = unknown
			out = append(out, id)
		}
	}
	if len(out) > 0 {
		p.notifyFeeds(true)
	}
	return out
}
