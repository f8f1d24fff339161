// Package check finds out whether a program of the user loses, duplicates or reorders records.
//
// [Request.Plan] writes the drill of kdrill check. Package play runs it, and passes the steps that concern the program to a [Session]. The session starts
// the program behind a proxy in this process, so that it can hold a request while it acts. It sends copies of a sample with a mark in one field, and
// searches the output for the marks. [Session.Learn] does this without a fault, to find the field and the usual output. Each case then ends with a
// [Result], which compares its records with that.
//
// All cases use the same topics and the same files of the program, one after the other. Each judges only its own records.
//
// One goroutine calls the methods of a session, and starts and restarts the program. Others read the output, send records and serve the proxy's
// connections. One mutex guards what they share.
package check
