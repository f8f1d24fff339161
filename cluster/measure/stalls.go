package measure

import (
	"cmp"
	"encoding/json"
	"time"

	"kdrill/admin/apps/waits"
)

// Stalls are waits, with the fields in JSON that saved runs have.
type Stalls []waits.Wait

type savedStall struct {
	Kind      string    `json:"kind"`      // cluster, client or read
	Partition string    `json:"partition"` // empty if unknown
	By        string    `json:"by"`        // the client, or the group
	Since     time.Time `json:"since"`
	Length    int64     `json:"length_ms"`
	// Cause is why the client recovered much later than necessary.
	Cause    waits.Cause  `json:"cause,omitempty"`
	Software string       `json:"software,omitempty"`
	Open     bool         `json:"open,omitempty"`
	Parts    []waits.Part `json:"parts,omitempty"`
}

// MarshalJSON implements json.Marshaler.
func (all Stalls) MarshalJSON() ([]byte, error) {
	saved := make([]savedStall, len(all))
	for i, w := range all {
		saved[i] = savedStall{"client", w.Partition.String(), w.Client, w.From, w.Took().Milliseconds(), w.Avoidable().Cause, w.Software, w.Open, w.Parts}
		switch {
		case w.Cluster:
			saved[i].Kind = "cluster"
		case w.Does == waits.Read:
			saved[i].Kind = "read"
		}
		if len(w.Parts) == 0 {
			saved[i].Cause = w.Cause
		}
	}
	return json.Marshal(saved)
}

// UnmarshalJSON implements json.Unmarshaler.
func (all *Stalls) UnmarshalJSON(text []byte) error {
	var saved []savedStall
	if err := json.Unmarshal(text, &saved); err != nil {
		return err
	}
	*all = make(Stalls, len(saved))
	for i, s := range saved {
		w := waits.Wait{
			Client: s.By, Software: s.Software, Does: waits.Write, Partition: waits.PartitionNamed(s.Partition), From: s.Since, Seconds: float64(s.Length) / 1000,
			Open: s.Open, Cluster: s.Kind == "cluster", Parts: s.Parts,
		}
		if s.Kind == "read" {
			w.Does = waits.Read
		}
		if len(s.Parts) == 0 {
			w.Cause, w.Software = s.Cause, cmp.Or(s.Software, waits.OwnClient)
		}
		(*all)[i] = w
	}
	return nil
}
