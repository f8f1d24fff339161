// Package zkstate has the sessions of ZooKeeper, and the result of a search for it, as a snapshot knows them.
package zkstate

import (
	"strconv"
	"time"
)

// SessionID is the id of a ZooKeeper session, formatted as in ZooKeeper: 0x100000978bb0000.
type SessionID int64

// String implements fmt.Stringer.
func (id SessionID) String() string { return "0x" + strconv.FormatUint(uint64(id), 16) }

// MarshalText implements encoding.TextMarshaler.
func (id SessionID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// Sessions lists the sessions of a ZooKeeper ensemble, as far as its configuration permits.
type Sessions struct {
	List []Session `json:"sessions"`    // by owner, then id
	At   time.Time `json:"at,omitzero"` // time of the last reading
	// Hidden explains in one sentence why the list is incomplete, and which setting would change that.
	Hidden string `json:"hidden,omitempty"`
	// Error is the reason why the last reading failed; the list is then the previous one.
	Error string `json:"error,omitempty"`
}

// Session is one session of ZooKeeper.
type Session struct {
	ID         SessionID     `json:"id"`
	Owner      string        `json:"owner,omitempty"`   // broker-2, or kdrill for our own session
	Timeout    time.Duration `json:"timeout,omitempty"` // 0 unknown
	Client     string        `json:"client,omitempty"`  // host:port of its last connection
	Server     string        `json:"server,omitempty"`  // the ZooKeeper node to which the client is connected
	Connected  Connected     `json:"connected"`
	HeardAt    time.Time     `json:"heard_at,omitzero"` // latest known sign of life of the client
	Ephemerals []string      `json:"ephemerals,omitempty"`

	Received int64 `json:"-"` // packets received over its connection, -1 unknown
}

// Connected is the state of a client's connection.
type Connected string

// The states of a client's connection.
const (
	ConnectedUnknown Connected = "unknown" // its ZooKeeper node does not report it
	ConnectedYes     Connected = "yes"
	ConnectedNo      Connected = "no"
)

// Silent reports whether the client has been silent for longer than usual: a healthy one sends a ping after a third of
// the timeout.
func (s Session) Silent(now time.Time) bool {
	switch {
	case s.Connected == ConnectedNo:
		return true
	case s.Timeout == 0 || s.HeardAt.IsZero():
		return false
	}
	return now.Sub(s.HeardAt) > s.Timeout/2
}

// Left returns the maximum remaining time of a silent client's session, or 0 if it is unknown or over.
func (s Session) Left(now time.Time) time.Duration {
	if s.Timeout == 0 || s.HeardAt.IsZero() {
		return 0
	}
	return max(0, s.Timeout-now.Sub(s.HeardAt))
}

// Own is the owner of this program's own sessions, and of the supervisor's.
const Own = "kdrill"
