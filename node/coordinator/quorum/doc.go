// Package quorum replicates proposals between the nodes of an ensemble with Raft. It uses go.etcd.io/raft, a state
// machine without clock, network or disk; this package adds those.
//
//	Submit -> outbox -> turn of Raft -> transport -> the leader -> … -> committed entry -> Applier.Apply on every node
//
// Raft may lose a proposal on its way to the leader, and may commit a repeated one twice. The outbox delivers each
// proposal exactly once and in order: a node numbers its proposals and repeats the unconfirmed ones after each change
// of leader. All nodes ignore an entry with any other number than the next one of its sender.
//
// An election begins as soon as the connection to the leader's process ends, without waiting for a timeout. A node that
// has granted its vote gives that election time to finish. Clock ticks count only after all earlier messages are
// handled, so a process or machine that was paused does not suspect its leader. An election waits for
// slow disks, and the nodes wait for a stalled one that their majority needs. An idle follower wakes up only
// for heartbeats, which also advance its clock.
//
// A node starts to serve clients when it has caught up with a leader. If it loses the leader, it continues for a grace
// period of two election timeouts, and then calls [Applier.Down].
//
// The Applier sets the members of the ensemble ([Node.SetMembers], [Node.TryMembers]). The leader changes Raft's
// configuration accordingly, in joint steps. Raft's learners are the nodes without a vote: observers, nodes that are
// joining, and removed nodes that still run.
//
// Goroutines: a goroutine with an event for Raft (a proposal, a message, a finished write) also runs Raft's next turn
// and applies the committed entries. Only one goroutine does so at a time (turns). A write therefore passes through a
// node without waking a goroutine for each step. The disk is the exception: one goroutine writes the log, so that a
// slow disk does not delay heartbeats. The applier's own goroutine does long work such as restoring a snapshot, and
// another one writes snapshots. Each peer has one goroutine that keeps a connection open and one that receives. The
// goroutine that ran the turn sends the messages (package socket).
//
// A leader sends a batch of entries to the other nodes before it writes the batch to its own disk. Entries that arrive
// during that write form the next batch.
package quorum
