package observe

import (
	"slices"
	"time"

	"kdrill/admin"
)

// A fetch or a search by time in a tiered topic may read an object store, which is slow and billed. Its old records do not change,
// so each fact about them is read once.

const (
	// remoteRetryAfter is the pause after probes that got nothing. The broker may have read the object store all the same.
	remoteRetryAfter = 5 * time.Minute
	// remoteWaitMillis is the time that a broker gets for a remote read. It sends local records at once.
	remoteWaitMillis = 500
)

// resumeRemote takes over the timestamps that a recorded moment has from tiered topics. r may be nil.
func (h *backlogHistory) resumeRemote(r *admin.Snapshot) {
	if r == nil {
		return
	}
	for i := range r.Groups {
		for j := range r.Groups[i].Partitions {
			h.resumeRemoteRow(r, &r.Groups[i].Partitions[j])
		}
	}
}

func (h *backlogHistory) resumeRemoteRow(r *admin.Snapshot, row *admin.GroupLag) {
	p := h.cluster.partition(row.At())
	was, found := r.Partition(row.At())
	if p == nil || !found {
		return
	}
	t := h.cluster.topics[row.Topic]
	recorded, _ := r.Topic(row.Topic)
	isRemote := p.Storage.Remote || was.Storage.Remote
	isSameLog := t.ID == recorded.ID && p.LeaderEpoch == was.LeaderEpoch && p.End >= was.End
	if !isRemote || !isSameLog {
		return
	}
	isDated := row.Next.State == admin.NextFound && !row.Backlog.Oldest.IsZero()
	if isDated || row.Next.State == admin.NextNone {
		at := admin.Position{TopicPartition: row.At(), Offset: max(row.Committed, was.Start)}
		h.probes[at] = &probe{state: row.Next.State, offset: row.Next.Offset, dated: row.Backlog.Oldest, at: r.At, bytes: probeBytes}
	}
	if !row.Backlog.Newest.IsZero() && row.Backlog.NewestEnd == p.End {
		times := h.track(t, p.ID)
		times.newest = row.Backlog.Newest
		times.newestOffset = p.End - 1
		times.newestEnd = p.End
	}
}

// postponeFruitless delays the remote searches of a request if none has advanced. A broker may serve only one of them at a time.
func (h *backlogHistory) postponeFruitless(searches []search, results map[admin.Position]probe, now time.Time) {
	hasAdvanced := func(s search) bool {
		result := results[s.Position]
		return s.isRemote && (result.state == admin.NextFound || result.offset > s.from)
	}
	if slices.ContainsFunc(searches, hasAdvanced) {
		return
	}
	for _, s := range searches {
		if known := h.probes[s.Position]; known != nil && s.isRemote && known.state != admin.NextBlocked {
			known.notBefore = now.Add(remoteRetryAfter)
		}
	}
}
