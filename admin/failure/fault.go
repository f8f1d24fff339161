package failure

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"kdrill/admin"
)

// Fault is one command, such as the kill of a rack, or the first symptom of a failure that nobody has ordered.
type Fault struct {
	Targets []Target `json:"targets"` // one for each node, the oldest first
	// Partitions is the number of partitions in the cluster, without internal topics.
	Partitions int `json:"partitions,omitempty"`
}

// Target is the part of a fault that has hit one node, or the applications behind the proxy.
type Target struct {
	// Event is the line of the timeline. Event.Subject is the node, Event.New the verb (kill), and Event.Fault the id of the target (f3).
	Event admin.Event `json:"event"`
	// EarlierIDs has the ids of earlier faults in the proxy that were merged into this target.
	EarlierIDs []string `json:"earlier_ids,omitempty"`
	// IsLate reports that Event.At is when kdrill noticed the fault, and not when it began.
	IsLate bool `json:"late,omitempty"`

	Group   string        `json:"group,omitempty"`   // of a consumer
	Session time.Duration `json:"session,omitempty"` // how long the cluster or the group waits for the node, 0 if unknown
	Peers   []string      `json:"peers,omitempty"`   // at the other ends of the links that it has cut
	// IsOfFollower reports that the broker only stops fetching. Followed then has the partitions, and is empty for all.
	IsOfFollower bool     `json:"follower,omitempty"`
	Followed     []string `json:"followed,omitempty"`

	IsUndone bool `json:"undone,omitempty"` // the node was resumed or healed
	// Hindrance says why the cluster cannot recover by itself now. It is empty if it can.
	Hindrance string `json:"hindrance,omitempty"`
	End       End    `json:"end,omitzero"`
	Losses    []Loss `json:"losses,omitempty"`
}

// End is the end of a target's fault. The cluster has recovered if only At is set. It is zero while the fault is open.
type End struct {
	At time.Time `json:"at"`
	// Next is the fault of the same node that has replaced it, as a kill ends a pause.
	Next *admin.Event `json:"next,omitempty"`
	// Unmeasured is the reason why the recovery is unknown. At is then the end of the measurement.
	Unmeasured string `json:"unmeasured,omitempty"`
}

// IsRecovery reports whether the cluster was seen to recover.
func (e End) IsRecovery() bool { return !e.At.IsZero() && e.Next == nil && e.Unmeasured == "" }

// Node returns the name of the target.
func (t *Target) Node() string { return t.Event.Subject }

// IsOpen reports whether the cluster has not recovered yet.
func (t *Target) IsOpen() bool { return t.End.At.IsZero() }

// IDs returns the ids of the target on the timeline, the oldest first. Without a supervisor, it returns one empty id.
func (t *Target) IDs() []string { return append(slices.Clip(t.EarlierIDs), t.Event.Fault) }

// Key distinguishes the target from all others, also without an id.
func (t *Target) Key() string {
	switch {
	case len(t.EarlierIDs) > 0:
		return t.EarlierIDs[0]
	case t.Event.Fault != "":
		return t.Event.Fault
	}
	return t.Node() + "@" + strconv.FormatInt(t.Event.At.UnixMicro(), 10)
}

// ID returns the id of the first target, such as f3.
func (f *Fault) ID() string { return f.Targets[0].IDs()[0] }

// Begin returns the time of the first target.
func (f *Fault) Begin() time.Time { return f.Targets[0].Event.At }

// Main returns the target that stands for the fault: its first broker, or else its first node.
func (f *Fault) Main() *Target {
	return &f.Targets[max(slices.IndexFunc(f.Targets, func(t Target) bool { return t.Event.Broker() >= 0 }), 0)]
}

// Nodes returns the names of the targets.
func (f *Fault) Nodes() (names []string) {
	for i := range f.Targets {
		names = append(names, f.Targets[i].Node())
	}
	return names
}

// IsOpen reports whether the cluster has not recovered from one of the targets.
func (f *Fault) IsOpen() bool {
	return slices.ContainsFunc(f.Targets, func(t Target) bool { return t.IsOpen() })
}

// End returns the end of the last target, or zero while one is open. It is a recovery only if all ends are.
func (f *Fault) End() (end End) {
	if f.IsOpen() {
		return end
	}
	for i := range f.Targets {
		own := f.Targets[i].End
		end = End{At: Later(end.At, own.At), Next: cmp.Or(end.Next, own.Next), Unmeasured: cmp.Or(end.Unmeasured, own.Unmeasured)}
	}
	return end
}

// HasKey reports whether a key is that of one of the targets.
func (f *Fault) HasKey(key string) bool {
	for i := range f.Targets {
		if f.Targets[i].Key() == key {
			return true
		}
	}
	return false
}

// Losses returns the losses of all targets.
func (f *Fault) Losses() (all []Loss) {
	for i := range f.Targets {
		all = append(all, f.Targets[i].Losses...)
	}
	return all
}

// Only returns the fault with one of its targets.
func (f *Fault) Only(target int) *Fault {
	return &Fault{Targets: f.Targets[target : target+1], Partitions: f.Partitions}
}

// MayCause reports whether an event of the timeline can be an effect of the fault. A paused follower causes no election.
func (f *Fault) MayCause(e admin.Event) bool {
	isElection := e.Kind() == admin.KindLeader || e.Kind() == admin.KindOffline
	return !e.At.Before(f.Begin().Truncate(time.Millisecond)) && (!f.Main().IsOfFollower || !isElection)
}

// TargetsOf returns the targets of some faults, the oldest first.
func TargetsOf(faults []Fault) (all []*Target) {
	for i := range faults {
		for n := range faults[i].Targets {
			all = append(all, &faults[i].Targets[n])
		}
	}
	slices.SortStableFunc(all, func(a, b *Target) int { return a.Event.At.Compare(b.Event.At) })
	return all
}
