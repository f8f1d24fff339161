// Package sameuser reports whether a connection comes from another user of this machine.
//
// The nodes of a cluster send each other commands, for example to follow a leader, to delete a replica or to vote.
// Apache's brokers send and accept these without authentication, so there is no shared secret to check. On a loopback
// address, Linux reports the owner of the other end of a connection. Commands are accepted from root and from the user
// of this process, and refused from all others. The proxy applies the same rule to its HTTP API, and to applications if
// it uses a client certificate for them.
//
// Connections from other hosts are not checked here. Protect a listener for them as with Apache's brokers: with SASL,
// TLS and ACLs, or with a firewall. On systems that do not report the owner, such as macOS, all connections are
// accepted.
//
// The functions hold no state.
package sameuser
