// Package fault causes faults in a cluster. The command line, the console and drills use it, so that they have the same words and the same behaviour.
//
// [Faults] is the table of all faults, each with its key, its words and the verb that undoes it. [Resolve] finds the nodes with a role, such as the
// leader of a partition. [Ask] describes the consequences of an order. A rolling restart waits for each node until the cluster can do
// without it.
//
// [Prepare] plans an [Operation], which is a [Causing] or a [Healing], and [operate.Prepared.Run] carries it out.
//
// Everything but a [Causing] is safe for concurrent use.
//
// Each fault has an id, a clock and a scope, such as the process or one replica, so a node can have several. A fault ends an open one
// with the same scope.
//
// A roll is a rolling restart with a change: another engine or setting. The spec has each node's rollback until the roll finishes. After
// a failure, healing applies it.
package fault
