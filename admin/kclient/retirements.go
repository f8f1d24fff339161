package kclient

import (
	"context"

	"kdrill/admin"
)

// Supervisor runs the brokers of a cluster that kdrill started.
type Supervisor interface {
	HasBroker(id int32) bool
	// StopBroker returns when the broker has no process.
	StopBroker(ctx context.Context, id int32) error
	// RemoveBroker deletes a stopped broker with its files.
	RemoveBroker(ctx context.Context, id int32) error
}

// RetirementNote is a user's note about a broker. Kafka itself cannot mark a broker as leaving.
type RetirementNote struct {
	Stage   admin.Retirement `json:"stage"`
	Address string           `json:"address,omitempty"` // empty if the broker was down
	Cordon  string           `json:"cordon,omitempty"`  // the broker's own cordoned.log.dirs before the retirement
	// IsCordoned reports whether the retirement has cordoned the broker.
	IsCordoned bool `json:"cordoned,omitempty"`
}

type retirementNotes struct {
	Brokers map[int32]RetirementNote `json:"brokers,omitempty"`
}

// Retirements returns the notes about the cluster's brokers, by id. It sends no request.
func (c *Client) Retirements() map[int32]RetirementNote {
	v := c.cluster.Load()
	if v == nil {
		return nil
	}
	notes := v.retirements.Load().Brokers
	for address, id := range v.ids {
		note := notes[id]
		isNamesake := note.Address != "" && note.Address != address // for example in a clone with the same cluster id
		if isNamesake || note.Stage == admin.Retired {
			delete(notes, id)
		}
	}
	return notes
}

// NoteRetirement replaces the note about a broker, or removes it if it has no stage. After an error, only this client knows the note.
func (c *Client) NoteRetirement(ctx context.Context, id int32, note RetirementNote) error {
	v, err := c.view(ctx)
	if err != nil {
		return err
	}
	for address, member := range v.ids {
		if member == id {
			note.Address = address
		}
	}
	return v.retirements.Update(func(notes *retirementNotes) {
		if notes.Brokers == nil {
			notes.Brokers = map[int32]RetirementNote{}
		}
		notes.Brokers[id] = note
		if note.Stage == "" {
			delete(notes.Brokers, id)
		}
	})
}
