// Package fault causes faults in a cluster. The command line, the console and drills use it, so that they have the same words and the same behaviour.
//
// [Faults] is the table of all faults, each with its key, its words and the verb that undoes it. [Resolve] finds the nodes with a role, such as the
// leader of a partition. [Ask] describes the consequences of an order, and [Do] carries it out on one node or several. A rolling restart waits for
// each node until the cluster can do without it.
//
// Everything is safe for concurrent use.
package fault
