package raft

import (
	"time"
)

// Role is the part of a node in its epoch.
type Role int8

// The roles. An observer is only Unattached or Follower.
const (
	Unattached  Role = iota // knows no leader, and asks for one
	Prospective             // asks whether it would be elected
	Candidate               // asks for votes
	Leader
	Resigned // led this epoch, and does so no more
	Follower
)

func (r Role) String() string {
	return [...]string{"unattached", "prospective", "candidate", "leader", "resigned", "follower"}[r]
}

// Raft is one node of the quorum. It is not safe for concurrent use.
type Raft struct {
	cfg  Config
	log  history
	now  time.Time
	next time.Time // of the earliest timer
	disk disk

	role          Role
	epoch         int32
	leader        int32 // Nobody unless known; a Resigned node is its own leader
	leaderAt      []Endpoint
	voted         Key
	highWatermark int64     // -1 until known; never decreases, except for a new leader, which does not know it yet
	deadline      time.Time // when the role ends
	fetched       bool      // Follower: the leader of this epoch has answered a fetch
	updated       bool      // Follower: the leader knows the endpoints of this voter
	updateAt      time.Time // Follower: when they are compared again
	keepAliveAt   time.Time // Follower: when it fetches although it waits for its disk

	votes      map[int32]bool // Prospective, Candidate: the answers
	successors []Key          // Resigned: the voters with the best logs first
	informed   map[int32]bool // Resigned: voters that know it
	led        *reign         // Leader

	fetching *download // Follower: the snapshot that the leader sends

	links     map[string]*link
	bootstrap int // index of the next node to ask for the leader
	requests  uint64
	parked    []parked
	heldVotes []heldVote
	out       Output
}

type download struct {
	id Position
	at int64
}

// Stored is what a node finds on its disk.
type Stored struct {
	Election Election
	Start    Position // where the log begins
	Snapshot Position // end of the newest snapshot
	Voters   Voters   // of the snapshot that Start belongs to, or of the first checkpoint
	Version  int16    // of kraft.version there
	Log      []Entry  // Data is not needed
}

// New returns a node as it starts. Call Tick next.
func New(cfg Config, s Stored, now time.Time) *Raft {
	r := &Raft{
		cfg: cfg, now: now, epoch: s.Election.Epoch, leader: Nobody, voted: s.Election.Voted,
		highWatermark: -1, links: map[string]*link{},
	}
	r.log = history{start: s.Start, snapshot: s.Snapshot, end: s.Start.Offset}
	first := votersAt{offset: s.Start.Offset - 1, version: s.Version, voters: s.Voters}
	if s.Voters == nil {
		first.voters = cfg.Static
	}
	r.log.voters = []votersAt{first}
	for _, e := range s.Log {
		r.log.append(e)
	}
	r.disk = disk{end: r.log.end, election: s.Election, next: Write{Truncate: -1}}
	if s.Start.Offset > 0 {
		r.highWatermark = s.Start.Offset
	}
	last := r.log.last()
	switch {
	case last.Epoch > r.epoch: // the file with the election is lost
		r.epoch, r.voted = last.Epoch, nobody
		r.wait(Unattached)
	case s.Election.Leader == cfg.Self.ID:
		// Unsynced records of this epoch may be lost, so it must not lead in it again.
		r.leader, r.leaderAt = cfg.Self.ID, cfg.Self.Endpoints
		r.resign(r.others()) // in any order: if all stood at once, they could split the votes
	case s.Election.Leader != Nobody && r.addressOf(s.Election.Leader) != "":
		r.leader = s.Election.Leader
		r.leaderAt = r.endpointsOf(r.leader)
		r.wait(Follower)
	default:
		r.wait(Unattached)
		if last.Offset == 0 && r.first() {
			r.deadline = now
		}
	}
	return r
}

var nobody = Key{ID: Nobody}

// first reports whether this node stands at once in an empty cluster: the voter with the lowest id. If several did, they
// could split the votes.
func (r *Raft) first() bool {
	ids := r.Voters().IDs()
	return r.isVoter() && ids[0] == r.cfg.Self.ID
}

// Role returns the role of the node.
func (r *Raft) Role() Role { return r.role }

// Epoch returns the newest known epoch.
func (r *Raft) Epoch() int32 { return r.epoch }

// Leader returns the leader of the epoch or Nobody, and its endpoints.
func (r *Raft) Leader() (int32, []Endpoint) { return r.leader, r.leaderAt }

// Joined reports whether the high watermark is that of the current leader. Before, it may be much older.
func (r *Raft) Joined() bool {
	return r.role == Follower && r.fetched || r.role == Leader && r.led.committed >= 0
}

// HighWatermark returns the end of the committed records, or -1 if it is unknown.
func (r *Raft) HighWatermark() int64 { return r.highWatermark }

// Last returns the end of the log.
func (r *Raft) Last() Position { return r.log.last() }

// Voters returns the newest list of voters, which may not be committed yet.
func (r *Raft) Voters() Voters { return r.log.current().voters }

// Version returns the newest kraft.version.
func (r *Raft) Version() int16 { return r.log.current().version }

// EpochStart returns the offset of the first record of this node's term as a leader, or -1. Once the high watermark is
// greater, everything before the term is committed.
func (r *Raft) EpochStart() int64 {
	if r.role != Leader {
		return -1
	}
	return r.led.start
}

// Next returns the time of the next Tick.
func (r *Raft) Next() time.Time { return r.next }

// Take returns the messages that the caller has to send, and forgets them.
func (r *Raft) Take() Output {
	out := r.out
	r.out = Output{}
	return out
}

// Tick lets the node act on the time.
func (r *Raft) Tick(now time.Time) {
	r.now = now
	r.next = now.Add(time.Hour)
	for r.step() {
	}
	r.expireParked()
	r.answerHeldVotes()
	r.send()
}

// due reports whether a time has come. If not, the next Tick happens then at the latest.
func (r *Raft) due(at time.Time) bool {
	if !r.now.Before(at) {
		return true
	}
	if at.Before(r.next) {
		r.next = at
	}
	return false
}

// isVoter reports whether this node is in the newest list of voters.
func (r *Raft) isVoter() bool { return r.Voters().Has(r.cfg.Self.Key) }

// mayStand reports whether this node may ask for votes. A removed voter may, until its removal is committed: it can be
// the only one whose log is long enough. It then leads without a vote of its own, and resigns after that commit.
func (r *Raft) mayStand() bool {
	lists := r.log.voters
	for i := len(lists) - 1; i >= 0; i-- {
		if lists[i].voters.Has(r.cfg.Self.Key) {
			return true
		}
		if lists[i].offset < r.highWatermark {
			return false
		}
	}
	return false
}

// step ends the role if its time is over, and reports whether it did.
func (r *Raft) step() bool {
	switch r.role {
	case Leader:
		return r.checkQuorum()
	case Resigned:
		if r.alone() {
			r.stand()
			return true
		}
		if r.due(r.deadline) {
			r.detach(r.epoch + 1)
			return true
		}
	case Unattached, Follower:
		return r.standIfDue()
	case Prospective, Candidate:
		return r.endElectionIfDue()
	}
	return false
}

// standIfDue begins an election if this node has waited long enough for a leader, and reports whether it did.
func (r *Raft) standIfDue() bool {
	if !r.mayStand() {
		return false
	}
	needsNoVotes := r.role == Unattached && r.alone() && r.cfg.Stands
	if !needsNoVotes && !r.due(r.deadline) {
		return false
	}
	if r.waitsForDisk() {
		r.fetched = false // the leader is silent, so this node grants pre-votes
		return false
	}
	r.stand()
	return true
}

// endElectionIfDue ends an election that has had its time, and reports whether it did.
func (r *Raft) endElectionIfDue() bool {
	if !r.due(r.deadline) || r.waitsForDisk() {
		return false
	}
	r.noteSilent()
	if r.role == Candidate {
		r.stand()
	} else {
		r.giveUp()
	}
	return true
}

// alone reports whether this node is the only voter, and needs no one to be elected.
func (r *Raft) alone() bool { return len(r.Voters()) == 1 && r.isVoter() }

func (r *Raft) note(kind NoteKind, nodes ...int32) {
	r.out.Notes = append(r.out.Notes, Note{Kind: kind, Nodes: nodes})
}

// VotersAt returns kraft.version and the voters as they were before an offset.
func (r *Raft) VotersAt(end int64) (int16, Voters) {
	at := r.log.voters[0]
	for _, v := range r.log.voters {
		if v.offset < end {
			at = v
		}
	}
	return at.version, at.voters
}
