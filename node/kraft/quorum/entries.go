package quorum

import (
	"iter"
	"time"

	"kdrill/node/kafka/checkpoint"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/record"
	"kdrill/node/kraft/quorum/raft"
)

// entryOf describes a batch for the state machine.
func entryOf(b log.Batch) (raft.Entry, error) {
	e := raft.Entry{Offset: b.BaseOffset(), Next: b.LastOffset() + 1, Epoch: b.LeaderEpoch(), Data: b}
	if err := b.Check(); err != nil || !b.Control() {
		return e, err
	}
	decoded, err := checkpoint.Decode(b)
	if err != nil {
		return e, err
	}
	e.Control = controlOf(decoded.Control)
	return e, nil
}

func controlOf(records []record.Control) *raft.Control {
	c := &raft.Control{Version: -1}
	for _, r := range records {
		switch r := r.(type) {
		case *record.KRaftVersion:
			c.Version = r.KRaftVersion
		case *record.KRaftVoters:
			c.Voters = votersOf(r)
		}
	}
	return c
}

func votersOf(r *record.KRaftVoters) raft.Voters {
	voters := raft.Voters{}
	for _, v := range r.Voters {
		one := raft.Voter{
			Key:        raft.Key{ID: v.VoterID, Directory: v.VoterDirectoryID},
			MinVersion: v.KRaftVersionFeature.MinSupportedVersion, MaxVersion: v.KRaftVersionFeature.MaxSupportedVersion,
		}
		for _, e := range v.Endpoints {
			one.Endpoints = append(one.Endpoints, raft.Endpoint{Listener: e.Name, Host: e.Host, Port: e.Port})
		}
		voters = append(voters, one)
	}
	return voters
}

// recordsOf returns the control records of a batch, or of a snapshot.
func recordsOf(c raft.Control) (records []record.Control) {
	if l := c.Leader; l != nil {
		change := &record.LeaderChange{LeaderID: l.Leader}
		for _, id := range l.Voters {
			change.Voters = append(change.Voters, record.Voter{VoterID: id})
		}
		for _, id := range l.Granting {
			change.GrantingVoters = append(change.GrantingVoters, record.Voter{VoterID: id})
		}
		records = append(records, change)
	}
	if c.Version >= 0 {
		records = append(records, &record.KRaftVersion{KRaftVersion: c.Version})
	}
	if c.Voters != nil {
		list := &record.KRaftVoters{}
		for _, v := range c.Voters {
			one := record.VoterNode{
				VoterID: v.ID, VoterDirectoryID: v.Directory,
				KRaftVersionFeature: record.VersionRange{MinSupportedVersion: v.MinVersion, MaxSupportedVersion: v.MaxVersion},
			}
			for _, e := range v.Endpoints {
				one.Endpoints = append(one.Endpoints, record.VoterEndpoint{Name: e.Listener, Host: e.Host, Port: e.Port})
			}
			list.Voters = append(list.Voters, one)
		}
		records = append(records, list)
	}
	return records
}

// batchOf returns the bytes of an entry that this node appends or has fetched.
func batchOf(e raft.Entry) log.Batch {
	b, ok := e.Data.(log.Batch)
	if !ok {
		now := time.Now().UnixMilli()
		var list []log.Record
		for _, c := range recordsOf(*e.Control) {
			list = append(list, log.Record{Timestamp: now, Key: record.ControlKey(c), Value: record.AppendControl(nil, c, 0)})
		}
		b = log.EncodeBatch(list...)
		b.SetControl()
	}
	b.Place(e.Offset, e.Epoch)
	return b
}

// committedBatch returns a batch for the Machine. Its memory is not shared.
func committedBatch(b log.Batch) (Batch, error) {
	out := Batch{Offset: b.BaseOffset(), Epoch: b.LeaderEpoch(), Time: time.UnixMilli(b.BaseTimestamp()), Control: b.Control()}
	if err := b.Check(); err != nil {
		return out, err
	}
	for r, err := range b.Records() {
		if err != nil {
			return out, err
		}
		out.Records = append(out.Records, append([]byte(nil), r.Value...))
	}
	return out, nil
}

// checkedSnapshot yields the batches of a snapshot. It ends with an error if the file is damaged or incomplete.
func checkedSnapshot(file []byte) iter.Seq2[Batch, error] {
	return func(yield func(Batch, error) bool) {
		for b, err := range checkpoint.Read(file) {
			one := Batch{Offset: b.Offset, Epoch: b.Epoch, Time: b.Time, Control: len(b.Control) > 0, Records: b.Records}
			if !yield(one, err) || err != nil {
				return
			}
		}
	}
}
