// Package observer follows the metadata log of a KRaft cluster without a vote, as brokers do.
//
// An [Observer] fetches the log from the leader of the controllers, and passes an [image.Image] for each committed
// change. It keeps everything in memory: after a restart it fetches the newest snapshot and the records after it. Other
// requests to the active controller take the same way ([Observer.Ask]).
//
// Run has one goroutine, which also calls Publish. All other methods are safe for concurrent use.
package observer
