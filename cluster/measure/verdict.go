package measure

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"kdrill/admin/apps/waits"
	"kdrill/node/client"
)

// Outcome is the result of a measurement in a word.
type Outcome string

// The outcomes.
const (
	Held         Outcome = "held"
	Broken       Outcome = "broken"
	Inconclusive Outcome = "inconclusive" // no broken promise was found, but not everything could be checked
)

// Word returns the outcome for a reader. JSON has the outcome itself.
func (o Outcome) Word() string {
	if o == Held {
		return "passed"
	}
	return string(o)
}

// Verdict is the result of a measurement. Counts are in records, and times in milliseconds.
type Verdict struct {
	Verdict Outcome `json:"verdict"`
	// Reasons are the broken promises, for writers with acks=all and idempotence. Doubts are the reasons why something could not be checked.
	Reasons []string `json:"reasons,omitempty"`
	Doubts  []string `json:"doubts,omitempty"`
	// Disturbance is the first doubt that a pause or an overload of this computer has caused. It is empty if there is none.
	Disturbance string `json:"-"`
	// Evidence lists what the measurement had to observe.
	Evidence []Observation `json:"evidence,omitempty"`
	// Failed are the reasons that concern the user's own programs. No limit allows them.
	Failed        []string `json:"failed,omitempty"`
	failedClients []string // that Failed is about

	// KeptGroups are the clients' groups that were not deleted with them, because others use them.
	KeptGroups []string `json:"-"`

	// Without a writer or a consumer group, some figures are 0 because they are unknown.
	NoWriter bool `json:"no_writer,omitempty"`
	NoGroup  bool `json:"no_group,omitempty"`
	// NoProbe is true if a writer ran without a probe. A cluster stall of 0 is then unknown.
	NoProbe bool `json:"no_probe,omitempty"`
	// ProxyFailed is true if the proxy of the clients did not work all the time. Their waits then say nothing about them or the cluster.
	ProxyFailed bool `json:"proxy_failed,omitempty"`

	Sent         int64 `json:"sent"`
	Acknowledged int64 `json:"acknowledged"`
	Refused      int64 `json:"refused"`     // rejected, so they do not exist
	Unknown      int64 `json:"unknown"`     // never answered, so they may exist or not
	Lost         int64 `json:"lost"`        // records that were acknowledged, but are missing
	Duplicated   int64 `json:"duplicated"`  // records found more often than they were sent
	Reordered    int64 `json:"reordered"`   // records found after one that was sent later
	Redelivered  int64 `json:"redelivered"` // records delivered to a group again
	Unread       int64 `json:"unread"`      // never delivered to a group
	Read         int64 `json:"-"`           // delivered to a group, and still in the topic
	// Unchecked are the acknowledged records like a sample. They cannot be recognised, so the other counts leave them out.
	Unchecked int64 `json:"unchecked,omitempty"`

	// The longest stall of any partition.
	ClusterStall int64 `json:"cluster_stall_ms"` // the longest time in which the cluster took no writes
	ClientStall  int64 `json:"client_stall_ms"`  // the longest wait of a writer
	ReadStall    int64 `json:"read_stall_ms"`    // the longest wait of a reader
	// Late is the normal time for a write, LateRead for the delivery of a record. Anything slower is a stall.
	Late     int64 `json:"late_ms"`
	LateRead int64 `json:"late_read_ms"`

	// Like are the client libraries whose waits the clients imitated, such as java.
	Like []string `json:"like,omitempty"`

	Programs   []Program   `json:"programs,omitempty"` // the user's own
	Partitions []Partition `json:"partitions"`
	Stalls     Stalls      `json:"stalls,omitempty"` // sorted by time
	Writes     []Answered  `json:"writes,omitempty"` // the duration of writes, ten times a second
}

// Answered is the slowest of the writes that were acknowledged at about the same time.
type Answered struct {
	At   time.Time `json:"at"`
	Took int64     `json:"ms"`
}

// Partition is the result for one partition, with its longest stalls.
type Partition struct {
	Partition    string      `json:"partition"` // orders/0
	Lost         int64       `json:"lost"`
	ClusterStall int64       `json:"cluster_stall_ms"`
	ClientStall  int64       `json:"client_stall_ms"`
	ReadStall    *int64      `json:"read_stall_ms,omitempty"` // nil if no group reads it
	Cause        waits.Cause `json:"cause,omitempty"`         // of the client stall
	ReadCause    waits.Cause `json:"read_cause,omitempty"`
	// NoWriter is true if it gets no numbered records, but only those of programs or samples. Lost and ClusterStall are then unknown.
	NoWriter bool `json:"no_writer,omitempty"`
	// NoProbe is true if only ClusterStall is unknown.
	NoProbe bool `json:"no_probe,omitempty"`
}

// MarshalJSON leaves out unknown figures.
func (p Partition) MarshalJSON() ([]byte, error) {
	type plain Partition
	all := struct {
		plain
		Lost         *int64 `json:"lost,omitempty"`
		ClusterStall *int64 `json:"cluster_stall_ms,omitempty"`
	}{plain: plain(p)}
	if !p.NoWriter {
		all.Lost, all.ClusterStall = &p.Lost, &p.ClusterStall
	}
	if p.NoProbe {
		all.ClusterStall = nil
	}
	return json.Marshal(all)
}

// Seen returns a verdict that has nothing but explained waits, because no client has counted records.
func Seen(all []waits.Wait, past waits.History) *Verdict {
	v := &Verdict{NoWriter: true, NoGroup: true, Stalls: all}
	v.explain(past)
	v.Partitions = []Partition{}
	return v
}

func (v *Verdict) partition(name string) *Partition {
	i, found := slices.BinarySearchFunc(v.Partitions, name, func(p Partition, name string) int { return compareNames(p.Partition, name) })
	if !found {
		v.Partitions = slices.Insert(v.Partitions, i, Partition{Partition: name})
	}
	return &v.Partitions[i]
}

// compareNames sorts orders/9 before orders/10.
func compareNames(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }

// explain sorts and explains the waits, and finds the longest ones of each kind and partition.
func (v *Verdict) explain(past waits.History) {
	v.Stalls = past.ExplainAll(v.Stalls)
	slices.SortStableFunc(v.Stalls, func(a, b waits.Wait) int { return a.From.Compare(b.From) })
	byPartition := slices.SortedStableFunc(slices.Values(v.Stalls), func(a, b waits.Wait) int { return compareNames(a.Partition.String(), b.Partition.String()) })
	for _, w := range byPartition { // in this order, new partitions are appended
		length, p := w.Took().Milliseconds(), v.partition(w.Partition.String())
		all, one, cause := &v.ClientStall, &p.ClientStall, &p.Cause
		switch {
		case w.Cluster:
			all, one, cause = &v.ClusterStall, &p.ClusterStall, new(waits.Cause)
		case w.Does == waits.Read:
			p.ReadStall = cmp.Or(p.ReadStall, new(int64))
			all, one, cause = &v.ReadStall, p.ReadStall, &p.ReadCause
		}
		if *all = max(*all, length); length > *one {
			*one, *cause = length, w.Avoidable().Cause
		}
	}
}

// wrote adds the duration of writes.
func (v *Verdict) wrote(at time.Time, took time.Duration) {
	if n := len(v.Writes); n > 0 && at.Sub(v.Writes[n-1].At) < client.Pulse/2 { // from another writer
		v.Writes[n-1].Took = max(v.Writes[n-1].Took, took.Milliseconds())
		return
	}
	v.Writes = append(v.Writes, Answered{at, took.Milliseconds()})
}

func (v *Verdict) broken(format string, args ...any) {
	v.Reasons = append(v.Reasons, fmt.Sprintf(format, args...))
}

func (v *Verdict) conclude() {
	switch {
	case len(v.Reasons) > 0:
		v.Verdict = Broken
	case len(v.Doubts) > 0:
		v.Verdict = Inconclusive
	default:
		v.Verdict = Held
	}
}

// fail adds a reason that concerns a program of the user.
func (v *Verdict) fail(client, why string) {
	v.Failed = append(v.Failed, why)
	v.failedClients = append(v.failedClients, client)
}
