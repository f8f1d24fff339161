// Package waits describes the times in which a client could not write or read, and explains them.
//
// The proxy and kdrill's own clients observe a [Wait], with the steps that the client took. [History.Explain] divides it into parts, each with a
// [Cause], from these steps and the events of the cluster. [Fold] joins similar waits for people. Every screen, command and report uses these two.
//
// All values are plain data, and no function changes its arguments.
package waits

import (
	"encoding/json"
	"fmt"
	"math"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// Partition is one partition of a topic. Its topic is empty if it is unknown.
type Partition struct {
	Topic  string `json:"topic"`
	Number int32  `json:"partition"`
}

// PartitionNamed returns a partition by its name, such as orders/0.
func PartitionNamed(name string) Partition {
	if at, ok := admin.ParsePartition(name); ok {
		return Partition{at.Topic, at.Partition}
	}
	return Partition{}
}

func (p Partition) String() string {
	if p == (Partition{}) {
		return ""
	}
	return fmt.Sprintf("%s/%d", p.Topic, p.Number)
}

// The values of Wait.Does.
const (
	Write = "write"
	Read  = "read"
)

// Wait is a period in which a client could not write to or read from a partition.
type Wait struct {
	Client   string `json:"client,omitempty"` // or the group
	Software string `json:"software,omitempty"`
	Does     string `json:"does"`
	Partition
	From    time.Time `json:"from"`
	Seconds float64   `json:"seconds"`
	Steps   []Step    `json:"steps,omitempty"` // of the client, in this period
	// Unfinished is true if the client ended before a request succeeded, Open if it still waits.
	Unfinished bool `json:"unfinished,omitempty"`
	Open       bool `json:"open,omitempty"`
	// Cluster is true if no client could have written to the partition.
	Cluster bool `json:"cluster,omitempty"`
	// Cause is set by an observer that knows more than the steps show. It applies to the time that nothing else explains.
	Cause Cause  `json:"cause,omitempty"`
	Parts []Part `json:"parts,omitempty"` // set by [History.Explain]
}

// Took returns the length of the wait.
func (w Wait) Took() time.Duration { return duration(w.Seconds) }

// End returns the end of the wait.
func (w Wait) End() time.Time { return w.From.Add(w.Took()) }

// Overlaps reports whether two waits lasted at the same time.
func (w Wait) Overlaps(o Wait) bool { return w.From.Before(o.End()) && o.From.Before(w.End()) }

// String describes the wait: 3.9 s to write orders/0.
func (w Wait) String() string {
	return fmt.Sprintf("%s to %s %s", human.Seconds(w.Took()), w.Does, w.Partition)
}

func duration(seconds float64) time.Duration {
	return time.Duration(math.Round(seconds * float64(time.Second)))
}

// Details returns the wait for [admin.Event.Wait].
func (w Wait) Details() json.RawMessage {
	text, _ := json.Marshal(w) // it has only texts, times and finite numbers
	return text
}

// Of returns the wait that an event of the timeline reports.
func Of(e admin.Event) (w Wait) {
	_ = json.Unmarshal(e.Waited().Wait, &w) // it comes from [Wait.Details]
	w.Client, w.Does, w.Open = e.Subject, Write, e.Waited().IsOpen
	switch {
	case e.Kind() == admin.KindReadStall:
		w.Does = Read
	case !e.OfApplication():
		w.Client, w.Partition = e.By, PartitionNamed(e.Subject)
	}
	return w
}

// Step is something that happened to a client: a request for metadata, a refusal or a lost connection.
type Step struct {
	At         time.Time `json:"at"`
	What       string    `json:"what"`            // one of the constants below
	Error      string    `json:"error,omitempty"` // of a refused request
	Does       string    `json:"does,omitempty"`  // write or read, of a refused request
	*Partition           // of a refused request
	Broker     int32     `json:"broker,omitempty"`  // that was replaced, or of a lost connection: -1 if it was the first one, to any broker
	Seconds    float64   `json:"seconds,omitempty"` // waiting time of the oldest request on a lost connection
}

// The values of Step.What.
const (
	AskedMetadata  = "metadata"
	Refused        = "refused"
	LostConnection = "lost"
	Unanswered     = "late"     // a request ended after a long time without a response
	Unread         = "unread"   // until then, no member of the client's group read the partition
	Replaced       = "replaced" // in a fault, the partitions of a broker got other leaders
)

// String describes the step in plain words.
func (s Step) String() string {
	switch s.What {
	case AskedMetadata:
		return "asked for metadata"
	case Refused:
		if s.Partition == nil {
			return "got " + s.Error
		}
		return fmt.Sprintf("could not %s %s: %s", s.Does, s.Partition, s.Error)
	case Unread:
		return fmt.Sprintf("began to read %s, which no consumer of its group did", s.Partition)
	case Replaced:
		return "the partitions of " + admin.NodeName(s.Broker) + " got other leaders"
	case Unanswered:
		return "waited " + human.Seconds(duration(s.Seconds)) + " for " + admin.NodeName(s.Broker)
	case LostConnection:
		text := "lost the connection to " + admin.NodeName(s.Broker)
		if s.Broker < 0 {
			text = "lost its first connection"
		}
		if waited := duration(s.Seconds); waited > brief {
			text += " after " + human.Seconds(waited) + " without a response"
		}
		return text
	}
	return s.What
}

// StepsBetween returns the steps of a period. If there are many, it returns the first ones, which show the cause, and the last ones, which show
// the end.
func StepsBetween(all []Step, from, to time.Time) (steps []Step) {
	const most = 40
	for _, s := range all {
		if !s.At.Before(from) && !s.At.After(to) {
			steps = append(steps, s)
		}
	}
	if len(steps) > most {
		steps = append(steps[:most/2:most/2], steps[len(steps)-most/2:]...)
	}
	return steps
}
