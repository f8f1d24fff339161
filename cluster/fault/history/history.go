// Package history lists what happened to a cluster: faults that a user caused, faults that nobody ordered, and drills.
//
// [Of] words the stored failures, on a running cluster and on a recording. Each [Entry] has a line,
// a paragraph and a report. The last two come from an [Incident], which [Present] also builds for the state of a cluster.
package history

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/fault/impact"
)

// State says whether the cluster has recovered from a fault.
type State string

// The states.
const (
	Open      State = "open"
	Recovered State = "recovered"
	Ended     State = "ended"   // by another fault of the same node, which has the recovery
	Unknown   State = "unknown" // nothing measured the recovery to its end
)

// Entry is a fault or a drill, with its effects.
type Entry struct {
	ID       string    `json:"id"`                // such as f3
	At       time.Time `json:"at"`                // when the fault began
	What     string    `json:"what"`              // such as "broker-2 killed"
	By       string    `json:"by,omitempty"`      // console, command line, or drill NAME; empty if unknown
	State    State     `json:"state"`             // open, recovered, ended (by another fault of the node) or unknown
	OverAt   time.Time `json:"over_at,omitzero"`  // when the fault was over
	Took     int64     `json:"took_ms,omitempty"` // milliseconds until the recovery, or the length of the drill
	Recovery string    `json:"recovery"`          // the details in words
	// EndedBy is the id of the fault that has ended this one, as a kill ends a pause.
	EndedBy string `json:"ended_by,omitempty"`
	Answer  string `json:"answer,omitempty"`  // the impact of the whole command, as in its headline
	Command string `json:"command,omitempty"` // the id of the command's first fault, if it has hit several nodes
	// Remarks are sentences on what the answer leaves out: clients, reasons, other partitions, limits, and the timeout.
	Remarks []string `json:"remarks,omitempty"`
	// Clients are the clients, applications and groups that had to wait, as far as they were observed.
	Clients []string `json:"clients,omitempty"`
	// Leaderless is the number of partitions that had no leader for some time.
	Leaderless int `json:"leaderless,omitempty"`
	// Unobserved is true if kdrill did not observe the whole fault. It may then have affected more.
	Unobserved bool `json:"unobserved,omitempty"`
	// Longest is the longest time without a leader, or of a waiting client, in milliseconds.
	Longest int64 `json:"longest_ms,omitempty"`
	// Failed is the number of partitions that took no writes with acks=all for some time. A partition counts for each node of the
	// command that its outage lacked. The field needs the recording of the fault, and is missing if kdrill observed no outage.
	Failed int `json:"failed,omitempty"`
	// LongestOutage is the longest unbroken time in which one of those partitions took no writes, also if other faults had a part in it.
	LongestOutage int64    `json:"longest_outage_ms,omitempty"`
	Outages       []Outage `json:"outages,omitempty"` // the states that the fault itself has caused, the worst first
	// OtherFaults are the ids of the faults that had a part in the outage of the headline, or whose nodes were missing in it.
	OtherFaults []string `json:"other_faults,omitempty"`
	// OwnShare is the part of that outage that this command has caused, in milliseconds. It is missing if that is the whole outage.
	OwnShare int64 `json:"own_share_ms,omitempty"`
	// WithoutCoordinator are the active groups that had no coordinator for some time, the worst first.
	WithoutCoordinator []GroupOutage `json:"without_coordinator,omitempty"`
	// Loss counts the lost records. It is missing if kdrill has no evidence that records are gone, or may be.
	Loss *Loss `json:"loss,omitempty"`

	// Inferred is the evidence of a fault that only Kafka's logs show, and the range of its beginning.
	Inferred *Inferred `json:"inferred,omitempty"`

	Drill string `json:"drill,omitempty"` // the id of the drill's saved run
	// Run is the saved run of a drill. For another fault, it is the JSON of its report.
	Run play.Run `json:"-"`

	clientWait  time.Duration // the longest one
	away        string        // the absence of its node
	isRebalance bool          // only the group of a consumer has recovered

	briefly string
	end     string         // of an absence
	impact  *impact.Impact // of the whole command; nil for a drill

	ids   []string // of the timeline
	whole *Entry   // of the command, if it has hit several nodes
}

// Source is what is known about the past of a cluster.
type Source struct {
	Cluster  string            // its name
	Events   []admin.Event     // oldest first
	Failures []failure.Failure // the result of recovery.Load
	Runs     []play.Run        // saved runs of drills on any cluster
	Now      time.Time
	// Absences come from Kafka's logs, and may be nil. The events win for the time that they cover.
	Absences *admin.Absences
	Snapshot *admin.Snapshot // has the present of those that last; may be nil
}

// Of returns the faults and the drills of a cluster, the newest first.
func Of(s Source) (all []Entry) {
	runs := s.ownRuns()
	drills := map[string]int{} // by run, the index in all
	events := indexEvents(s.Events)
	var faults []Entry
	for _, f := range s.Failures {
		faults = append(faults, s.entriesOf(f, events)...)
	}
	for _, f := range faults {
		n := slices.IndexFunc(runs, func(r *play.Run) bool { return !f.At.Before(r.Began) && !f.At.After(r.Ended) })
		if n < 0 {
			all = append(all, f)
			continue
		}
		at, known := drills[runs[n].ID]
		if !known {
			at = len(all)
			drills[runs[n].ID] = at
			all = append(all, ofDrill(runs[n]))
		}
		all[at].add(f)
	}
	all = append(all, s.Inferred()...)
	slices.SortStableFunc(all, func(a, b Entry) int { return b.At.Compare(a.At) })
	return all
}

// ByCommand returns one entry for each command or key, however many nodes it has hit.
func ByCommand(all []Entry) (commands []Entry) {
	for _, f := range all {
		if f.whole == nil {
			commands = append(commands, f)
		} else if f.ID == f.Command {
			commands = append(commands, *f.whole)
		}
	}
	return commands
}

// Find returns the fault with an id. The id of a fault in a drill finds the drill.
func Find(all []Entry, id string) (Entry, bool) {
	i := slices.IndexFunc(all, func(f Entry) bool { return slices.Contains(f.ids, id) || f.Drill == id && id != "" })
	if i < 0 {
		return Entry{}, false
	}
	return all[i], true
}

// ownRuns returns the runs that caused one of the faults. Others ran on another cluster.
func (s *Source) ownRuns() (runs []*play.Run) {
	type cause struct {
		at   int64
		node string
	}
	known := map[cause]bool{}
	for _, f := range s.Failures {
		for _, t := range failure.TargetsOf(f.Faults) {
			known[cause{t.Event.At.UnixNano(), t.Node()}] = true
		}
	}
	for n := range s.Runs {
		if slices.ContainsFunc(s.Runs[n].Cases, func(c play.Case) bool {
			return slices.ContainsFunc(c.Timeline, func(e admin.Event) bool {
				return e.Kind() == admin.KindFault && known[cause{e.At.UnixNano(), e.Subject}]
			})
		}) {
			runs = append(runs, &s.Runs[n])
		}
	}
	return runs
}

// ofDrill returns the entry of a drill, without its faults.
func ofDrill(r *play.Run) Entry {
	return Entry{
		At: r.Began, What: "drill " + r.Drill + ": " + r.Verdict.Word(), By: "drill " + r.Drill,
		State: Recovered, OverAt: r.Ended, Took: r.Ended.Sub(r.Began).Milliseconds(),
		Answer: report.Opening(*r), Recovery: report.Conclusion(*r), Remarks: r.Remarks, Drill: r.ID, Run: *r,
	}
}

// add adds a fault to the entry of its drill.
func (f *Entry) add(o Entry) {
	if f.ID == "" {
		f.ID = o.ID
	}
	if o.State != Recovered && o.State != Ended && f.State != Open {
		f.State = o.State
	}
	f.ids, f.Unobserved = append(f.ids, o.ids...), f.Unobserved || o.Unobserved
	f.Clients = append(f.Clients, o.Clients...)
	slices.Sort(f.Clients)
	f.Clients = slices.Compact(f.Clients)
	f.clientWait = max(f.clientWait, o.clientWait)
	f.Leaderless, f.Longest = max(f.Leaderless, o.Leaderless), max(f.Longest, o.Longest)
	f.Failed = max(f.Failed, o.Failed)
	f.LongestOutage = max(f.LongestOutage, o.LongestOutage)
	f.Loss = f.Loss.plus(o.Loss)
}

// GroupOutage is the longest time in which a group had no coordinator.
type GroupOutage struct {
	Group   string `json:"group"`      // the name of the group
	Longest int64  `json:"longest_ms"` // its longest time without a coordinator
}

// Outage has the partitions that a fault has put into one state.
type Outage struct {
	State      admin.Condition `json:"state"`       // the state, as in topic describe
	Partitions int             `json:"partitions"`  // the number of partitions in that state
	Shortest   int64           `json:"shortest_ms"` // the shortest time of one partition in that state
	Longest    int64           `json:"longest_ms"`  // the longest such time
}
