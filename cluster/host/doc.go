// Package host starts and watches processes, causes faults in them, and undoes the faults.
//
// A [Machine] runs the nodes of a cluster on this computer, each from a [Plan]. A node has its own session and writes its output to a file, so it
// survives its supervisor. Every process of a cluster has a mark in its environment. [FindMarked] finds processes by this mark, and only marked
// processes get signals. A [Process] is a pid with its start time, which distinguishes it from a later process with the same pid.
//
// A [Managed] is a process that kdrill did not start: systemd on another host, Docker or Kubernetes manages it. A targets file names it with a
// [Place].
package host
