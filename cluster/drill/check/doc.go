// Package check finds out whether a program of the user loses, duplicates or reorders records.
//
// It has two halves. A [Session] records a [History]: it starts the program behind a proxy in this process, sends copies of a sample
// with a mark in one field, causes faults, and searches the output for the marks. [Judge] is a pure function that draws all
// conclusions from the history, by the rules in rules.go and cause.go. A session only decides when to stop waiting.
//
// [Request.Plan] writes the drill of kdrill check, and package play runs it. [Session.Learn] finds the field and the usual output
// without a fault. [Session.Play] runs a case, and [Session.Finish] waits for the late records of all cases. The cases use the same
// topics and files, one after the other. Each further [Stage] of a pipeline then gets a session of its own. The verdict lists
// everything else that the proxy has seen as [Unchecked].
//
// One goroutine calls the methods of a session, and starts and restarts the program. Others read the output, send records and serve
// the proxy's connections. They share one state, which has a mutex.
package check
