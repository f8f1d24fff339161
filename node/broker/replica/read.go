package replica

import (
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/node/kafka/log"
)

// reader is the sender of a fetch: a consumer (id < 0) or the follower id.
type reader struct {
	id          int32
	brokerEpoch int64
	isolated    bool      // a consumer that reads only committed transactions (read_committed)
	anywhere    bool      // a consumer that may be served by a follower (KIP-392)
	rack        string    // rack of such a consumer
	since       time.Time // when a follower's request came
}

func (q reader) follows() bool { return q.id >= 0 }

// admits returns nil if this replica may serve a reader with a leader epoch. It must be the leader, or a follower if
// the reader accepts that. The caller holds mu.
func (p *partition) admits(by reader, epoch int32) error {
	if !by.anywhere || p.lead != nil || p.failed != nil {
		return p.leads(epoch)
	}
	if e := judgeEpoch(epoch, p.leaderEpoch); e != nil {
		return e
	}
	if isOffline := p.leader < 0; !p.following && !isOffline { // as in Kafka, a replica of an offline partition still answers
		return notLeader
	}
	return nil
}

// want is the part of a fetch for one partition.
type want struct {
	key
	topicID   [16]byte
	byID      bool // the request identifies topics by id
	epoch     int32
	offset    int64
	lastEpoch int32 // leader epoch of the record before offset; -1 unknown
	logStart  int64 // for a follower
	maxBytes  int32
}

// reading is the answer for one partition.
type reading struct {
	err       error
	records   []byte
	hw, start int64
	stable    int64         // last stable offset
	aborted   []log.Aborted // aborted transactions among the records, for an isolated reader
	limit     int64         // end of the readable part at that time
	diverging divergence
	nearer    int32 // a better replica for the consumer, or -1
	stale     bool  // not read yet
}

// divergence is the end of the largest epoch up to the reader's last one, if it differs from the reader's log.
type divergence struct {
	epoch int32 // -1: none
	end   int64
}

func failedReading(err error) reading {
	return reading{err: err, hw: -1, start: -1, stable: -1, diverging: divergence{-1, -1}, nearer: -1}
}

// standing is the state of a partition that a fetch needs before it reads the log.
type standing struct {
	epoch             int32
	hw, stable, limit int64
	end               int64
	nearer            int32 // same as in reading
	outOfSync         bool  // the reader is a follower outside of the isr
}

// admit checks whether this replica may serve a fetch.
func (p *partition) admit(w *want, by reader) (standing, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if w.byID && p.topicID != w.topicID {
		return standing{}, kerr.InconsistentTopicID
	}
	if err := p.admits(by, w.epoch); err != nil {
		return standing{}, err
	}
	s := standing{epoch: p.leaderEpoch, hw: p.hw, stable: p.log.Stable(p.hw), limit: p.hw, end: p.end, nearer: -1}
	if by.isolated {
		s.limit = s.stable
	}
	if !by.follows() {
		if p.lead != nil && by.rack != "" && p.r.cfg.Rack != nil {
			s.nearer = p.lead.nearest(by.rack, w.offset, p.r.cfg.Rack)
		}
		return s, nil
	}
	s.limit = p.end
	known, ok := p.lead.followers[by.id]
	switch {
	case !ok: // assigned, but no LeaderAndIsr has arrived yet
		return s, kerr.UnknownLeaderEpoch
	case by.brokerEpoch >= 0 && by.brokerEpoch < known.brokerEpoch: // sent before the follower restarted
		return s, notLeader
	case p.r.weaknesses.lags(p.key, by.id):
		return s, kerr.ReplicaNotAvailable
	}
	s.outOfSync = !slices.Contains(p.lead.isr, by.id)
	return s, nil
}

// read serves one partition of a fetch. A follower's fetch also shows its progress.
func (p *partition) read(w *want, by reader, maxBytes int, minOne bool, lent *loan) reading {
	s, err := p.admit(w, by)
	if err != nil {
		return failedReading(err)
	}
	out := reading{hw: s.hw, stable: s.stable, start: p.log.Start(), limit: s.limit, diverging: divergence{-1, -1}, nearer: s.nearer}
	if out.nearer >= 0 {
		return out
	}
	if w.lastEpoch >= 0 {
		switch found, end := p.endOfEpoch(w.lastEpoch, s); {
		case found < 0:
			return failedReading(kerr.OffsetOutOfRange)
		case found < w.lastEpoch || end < w.offset:
			out.diverging = divergence{found, end}
			return out
		}
	}
	if w.offset < out.start || w.offset > s.end {
		return failedReading(kerr.OffsetOutOfRange)
	}
	if w.offset < s.limit && (maxBytes > 0 || minOne) && !p.withholds(s) {
		if out.records, err = p.log.ReadInto(lent.take, w.offset, s.limit, maxBytes, minOne); err != nil {
			return failedReading(p.readError(err))
		}
		if by.isolated && len(out.records) > 0 {
			out.aborted = p.log.Aborted(w.offset, nextOffset(out.records, w.offset))
		}
	}
	if by.follows() {
		if err := p.followed(w, by, s.epoch); err != nil {
			return failedReading(err)
		}
	}
	return out
}

// endOfEpoch returns the end of an epoch in this leader's log. The current one has no end yet.
func (p *partition) endOfEpoch(epoch int32, s standing) (found int32, end int64) {
	if epoch == s.epoch {
		return epoch, s.end
	}
	return p.log.EndOfEpoch(epoch)
}

// readError handles a failed read. If the log was closed meanwhile, the partition has moved; a disk error fails the
// partition.
func (p *partition) readError(err error) error {
	if errors.Is(err, log.ErrStorage) {
		p.writer.Lock()
		p.fail(err)
		p.writer.Unlock()
	}
	return err
}

// followed records a follower's progress, which may add it to the isr and commit records.
func (p *partition) followed(w *want, by reader, epoch int32) error {
	now := time.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lead == nil || p.leaderEpoch != epoch {
		return notLeader
	}
	before, ok := p.lead.followers[by.id]
	if !ok {
		return kerr.UnknownLeaderEpoch
	}
	p.lead.followers[by.id] = before.fetches(w.offset, w.logStart, by.brokerEpoch, p.end, now)
	if !by.since.Before(p.lead.confirmed) { // otherwise it says nothing about a follower that was removed meanwhile
		p.expand(by.id)
	}
	if before.end != w.offset {
		p.advance(now)
	}
	if before.start != w.logStart {
		wake(p.deletions)
	}
	return nil
}

// limitFor returns the end of the readable part for a reader with a leader epoch, or -1 if it must not read.
func (p *partition) limitFor(by reader, epoch int32) int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.admits(by, epoch) != nil:
		return -1
	case by.follows():
		return p.end
	case by.isolated:
		return p.log.Stable(p.hw)
	}
	return p.hw
}
