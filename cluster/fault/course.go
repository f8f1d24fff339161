package fault

import (
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/cluster"
)

// Course is how a fault takes a node out of its cluster, if at all.
type Course int

// The courses, from the most sudden one.
const (
	Crash           Course = iota // the process stops serving immediately
	Controlled                    // the node hands over its partitions first
	ExitsLater                    // the process runs until its next write
	Isolated                      // the process runs, but the cluster gives the node up
	KeepsMembership               // nothing fails over, but replicas may fall behind
)

// CourseOf returns the course of a fault with an extent.
func CourseOf(f Kind, e cluster.Extent) Course {
	switch {
	case f.Verb == cluster.Stop || f.Verb == cluster.Restart:
		return Controlled
	case f.Verb == cluster.Fill:
		return ExitsLater
	case f.Verb == cluster.Cut && (len(e.Peers) == 0 || slices.ContainsFunc(e.Peers, keepsMetadata)):
		return Isolated
	case f.KeepsRunning:
		return KeepsMembership
	}
	return Crash
}

// keepsMetadata reports whether a word of [cluster.Extent] names nodes that keep the metadata.
func keepsMetadata(word string) bool {
	return strings.HasPrefix(word, string(cluster.Coordinator)) || strings.HasPrefix(word, string(cluster.Controller))
}

// CourseOfEvent returns the course of the fault on a line of the timeline.
func CourseOfEvent(e admin.Event) Course {
	extent := ExtentOf(e)
	if len(extent.Peers) > 0 { // a cut between a broker and the quorum may name either end first
		extent.Peers = append(slices.Clip(extent.Peers), e.Subject)
	}
	return CourseOf(Of(cluster.VerbOf(e)), extent)
}
