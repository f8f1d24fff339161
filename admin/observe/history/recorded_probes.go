package history

import "kdrill/admin"

// ResumeProbes takes over the next records of a recorded moment, which may be nil. So a single reading spends its budget on the
// records that are still unknown, and an age that was known stays known.
func (h *Backlog) ResumeProbes(r *admin.Snapshot) {
	if r == nil {
		return
	}
	for i := range r.Groups {
		for j := range r.Groups[i].Partitions {
			h.resumeRow(r, &r.Groups[i].Partitions[j])
		}
	}
}

func (h *Backlog) resumeRow(r *admin.Snapshot, row *admin.GroupLag) {
	p := h.cluster.Partition(row.At())
	was, found := r.Partition(row.At())
	if p == nil || !found {
		return
	}
	t := h.cluster.Topics[row.Topic]
	recorded, _ := r.Topic(row.Topic)
	if t.ID != recorded.ID || p.End < was.End {
		return
	}
	isSameEpoch := p.LeaderEpoch == was.LeaderEpoch
	isFinal := isSameEpoch && (p.Storage.Remote || was.Storage.Remote)
	isDated := row.Next.State == admin.NextFound && !row.Backlog.Oldest.IsZero()
	isEmpty := row.Next.State == admin.NextNone && isSameEpoch
	if (isDated || isEmpty) && !h.Forbidden {
		at := admin.Position{TopicPartition: row.At(), Offset: max(row.Committed, was.Start)}
		h.Probes[at] = &Probe{
			State: row.Next.State, Offset: row.Next.Offset, Size: row.Next.Bytes, Dated: row.Backlog.Oldest,
			at: r.At, Bytes: ProbeBytes, isRecorded: isDated && !isFinal,
		}
	}
	if isFinal && !row.Backlog.Newest.IsZero() && row.Backlog.NewestEnd == p.End {
		times := h.track(t, p.ID)
		times.newest = row.Backlog.Newest
		times.newestOffset = p.End - 1
		times.newestEnd = p.End
	}
}
