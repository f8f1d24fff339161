// Package recovery keeps the record of each failure: a [failure.Failure].
//
// Only a [Ledger] writes one. It gives events and snapshots to the sources of spans, keeps the list of faults, and decides when each of
// them is over. It has no clock and does no I/O. A [Tracker] runs it beside the supervisor, stores the result, and puts it into the status.
// A console without a supervisor runs a ledger of its own.
//
// Everything else only reads: [Of] takes the failure from a status, and [Load] all failures from a recording.
//
// A ledger and a tracker each belong to one goroutine.
package recovery
