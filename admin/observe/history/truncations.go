package history

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// A leader knows at which offset each earlier leader epoch ends in its log (KIP-320). If that is before an offset that was
// seen in the epoch, records are gone. This holds however long ago the election was, and however far the log has grown
// since. It also does not depend on the high watermark, which may be lower for a moment after a clean election.

// lowerEndLasts is how long an end must stay lower to prove a loss without epochs.
const lowerEndLasts = 30 * time.Second

// epochEnd is a leader's response about one epoch.
type epochEnd struct {
	offset      int64 // -1 if the leader does not report it
	leaderEpoch int32 // of that leader
	askedAt     time.Time
}

// EpochQuery asks the leader in an epoch for the end of the same epoch, or of an earlier one.
type EpochQuery struct {
	PartitionEpoch
	LeaderEpoch int32
}

// lossCheck is one pass over the former ends and the commits.
type lossCheck struct {
	history *Partitions
	now     time.Time
	used    map[PartitionEpoch]bool
	asked   map[admin.TopicPartition]bool // a request names a partition only once
	queries map[int32][]EpochQuery        // by leader
}

// CheckLosses draws conclusions from the responses so far. It returns the queries that are still needed, by leader.
func (h *Partitions) CheckLosses(now time.Time, withCommits bool) map[int32][]EpochQuery {
	h.expire(now)
	c := &lossCheck{
		history: h, now: now,
		used: map[PartitionEpoch]bool{}, asked: map[admin.TopicPartition]bool{}, queries: map[int32][]EpochQuery{},
	}
	maps.DeleteFunc(h.FormerEnds, func(_ PartitionEpoch, end admin.FormerEnd) bool { return c.verifyEnd(end) })
	if withCommits {
		h.lostCommits = c.findLostCommits()
	}
	maps.DeleteFunc(h.epochEnds, func(key PartitionEpoch, _ epochEnd) bool { return !c.used[key] })
	return c.queries
}

// lookUpEnd returns the end of an epoch, or -1 if the leader does not report it. Without a response, it adds a query. The
// current epoch still grows, so its end must have been read after since.
func (c *lossCheck) lookUpEnd(key PartitionEpoch, p *admin.Partition, since time.Time) (end int64, answered bool) {
	if key.Epoch < 0 {
		return -1, true
	}
	c.used[key] = true
	known, found := c.history.epochEnds[key]
	isCurrent := key.Epoch < p.LeaderEpoch || !known.askedAt.Before(since)
	if found && known.leaderEpoch == p.LeaderEpoch && isCurrent {
		return known.offset, true
	}
	if c.history.cluster.MayAnswer(p.Leader) && !c.asked[key.TopicPartition] {
		c.asked[key.TopicPartition] = true
		c.queries[p.Leader] = append(c.queries[p.Leader], EpochQuery{key, p.LeaderEpoch})
	}
	return -1, false
}

// verifyEnd adds a truncation if the leader lacks records before a former end. It reports whether that is decided.
func (c *lossCheck) verifyEnd(former admin.FormerEnd) (decided bool) {
	p := c.history.cluster.Partition(former.TopicPartition)
	if p == nil || p.LeaderEpoch < former.LeaderEpoch {
		return true
	}
	if p.Offline() {
		return false
	}
	end, answered := c.lookUpEnd(PartitionEpoch{former.TopicPartition, former.LeaderEpoch}, p, former.Since)
	if !answered {
		return false
	}
	if end >= former.Offset {
		return true
	}
	if end < 0 || former.LeaderEpoch == p.LeaderEpoch { // only the high watermark is left as evidence
		if p.End >= former.Offset {
			return true
		}
		stillLower := p.End >= 0 && c.history.cluster.readSince(former.TopicPartition, former.Since.Add(lowerEndLasts))
		if !stillLower {
			return false
		}
		end = p.End
	}
	c.history.addTruncation(admin.Truncation{
		TopicPartition: former.TopicPartition, From: end, To: former.Offset, At: c.now, Leader: p.Leader, LeaderEpoch: p.LeaderEpoch,
		Unclean: former.Outsider,
	})
	return true
}

// findLostCommits returns the commits that follow records which their partitions do not have.
func (c *lossCheck) findLostCommits() []admin.LostCommit {
	var all []admin.LostCommit
	for _, g := range c.history.cluster.Groups {
		if g.Type == admin.Share {
			continue
		}
		for i := range g.Partitions {
			if lost, found := c.verifyCommit(&g.Group, &g.Partitions[i]); found {
				all = append(all, lost)
			}
		}
	}
	slices.SortFunc(all, compareLostCommits)
	return all
}

func compareLostCommits(a, b admin.LostCommit) int {
	return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
}

// verifyCommit compares one commit with the log. It tolerates a commit just after the end, which some applications make.
func (c *lossCheck) verifyCommit(g *admin.Group, row *admin.GroupLag) (lost admin.LostCommit, found bool) {
	p := c.history.cluster.Partition(row.At())
	if p == nil || row.Committed <= 1 {
		return lost, false
	}
	lost = admin.LostCommit{Position: admin.Position{TopicPartition: row.At(), Offset: row.Committed}, Group: g.ID}
	earlier, wasLost := c.earlierResult(lost)
	hasOldEpoch := row.LeaderEpoch >= 0 && row.LeaderEpoch < p.LeaderEpoch
	isBeyond := p.End >= 0 && row.Committed > p.End+1
	mayBeOverwritten := hasOldEpoch && !g.MayRepeatEpochs() && row.Committed > p.Start
	if !isBeyond && !mayBeOverwritten {
		return earlier, wasLost && p.End < 0
	}
	if isBeyond && !c.history.cluster.readSince(row.At(), row.Since) {
		return earlier, wasLost
	}
	key := PartitionEpoch{row.At(), p.LeaderEpoch}
	if hasOldEpoch {
		key.Epoch = row.LeaderEpoch
	}
	end, answered := c.lookUpEnd(key, p, row.Since)
	if !answered {
		return earlier, wasLost
	}
	lost.Proof = proofOf(row, p, isBeyond && end >= 0)
	if wasLost { // a later election proves nothing about this commit, and later records do not undo its loss
		lost.Proof = earlier.Proof
	}
	lost.LogEnd = end
	if end < 0 {
		lost.LogEnd = p.End
	}
	return lost, lost.LogEnd >= 0 && row.Committed > lost.LogEnd+1
}

// earlierResult returns the result of the last pass about the same commit.
func (c *lossCheck) earlierResult(commit admin.LostCommit) (earlier admin.LostCommit, found bool) {
	all := c.history.lostCommits
	i, found := slices.BinarySearchFunc(all, commit, compareLostCommits)
	if !found || all[i].Offset != commit.Offset {
		return earlier, false
	}
	return all[i], true
}

func proofOf(row *admin.GroupLag, p *admin.Partition, beyondLog bool) admin.LossProof {
	switch {
	case p.LeaderEpoch >= 0 && p.LeaderEpoch <= max(row.LeaderEpoch, 0):
		return admin.NoElection
	case row.LeaderEpoch >= 0 && beyondLog:
		return admin.ReadBeforeEnd
	}
	return admin.PossibleLoss
}

// ApplyEpochEnds stores a leader's response for the next check.
func (h *Partitions) ApplyEpochEnds(queries []EpochQuery, ends map[admin.TopicPartition]int64, askedAt time.Time) {
	for _, q := range queries {
		if end, answered := ends[q.TopicPartition]; answered {
			h.epochEnds[q.PartitionEpoch] = epochEnd{offset: end, leaderEpoch: q.LeaderEpoch, askedAt: askedAt}
		}
	}
}
