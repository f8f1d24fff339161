package recovery

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/health"
	"kdrill/admin/outage"
	"kdrill/admin/statement"
	"kdrill/cluster"
)

// View is what a reader knows at one moment: the records, and the present state. For the costs alone, Faults is enough.
type View struct {
	Now time.Time
	// Step is an earlier moment of the faults, or zero. The snapshot, the outages and the waits are then those of that moment, while the
	// answers stay final.
	Step time.Time

	Faults []Record // that overlap, the oldest first
	// FormerLeaders has the leader before the faults of each partition that has changed since.
	FormerLeaders map[admin.TopicPartition]int32
	NewTopics     map[string]time.Time // were created since the first fault

	Status   *cluster.Status // may be nil
	Snapshot *admin.Snapshot // may be nil
	Counted  *admin.Snapshot // see [outage.Counted]
	Health   health.Health   // of Counted
	Troubles health.Troubles // of Counted
	Outages  outage.History  // ends with the state of Counted

	clocks    []Clock
	openWaits []waits.Wait // at the moment, each with its length then
}

// Conclusions has the statements about one moment. Those about some partitions are drawn on request, from the same evidence.
type Conclusions struct {
	Faults []Fault // the oldest first
	// Unseen has the brokers that left before anything observed the cluster. It is empty beside Faults.
	Unseen []Fault
	// Loss is about the records that the faults have lost in topics that still exist. A mere possibility stays in the answers.
	Loss statement.Statement
	// Failing counts the user's partitions in each state, the most first, if they decide the health of the cluster. The cause names
	// their topic if they share one.
	Failing []statement.Statement
	// Waiting has the clients that cannot write or read.
	Waiting []statement.Statement
	// Meaning is what the state of the cluster means for its clients, and Danger whether acknowledged records can be lost.
	Meaning, Danger statement.Meaning

	view View
}

// Fault has the statements about the fault of one command.
type Fault struct {
	ID    string   // f3; empty if only one console has seen it
	What  string   // broker-2 killed
	Names []string // for it, the longest first

	Answer statement.Answer
	Course statement.Statement
	// Hindrance says why the cluster cannot recover by itself, and Exit why the node has exited on its own.
	Hindrance, Exit statement.Statement
	Loss            statement.Statement // also if it does not lead the answer
	// Wait is the longest wait of a client, and WhyWaited its cause.
	Wait, WhyWaited statement.Statement
	// OtherCause names the brokers whose faults have added to this one, and Outcome is the part of its course that explains the answer.
	OtherCause, Outcome statement.Statement
	Setup               *admin.Setup // may be nil

	Caveats
	// Groups has the groups whose coordinator the fault has hit, the worst first.
	Groups []GroupResult

	Began, Ended time.Time // Ended is zero until the recovery
	Broker       int32     // -1 for another node
	Group        string    // of a consumer

	// Absence is nil unless no clock has measured the fault. Brokers then has all that it has hit.
	Absence *admin.Absence
	Brokers []int32

	IsOfCluster    bool // and not of a client
	PausesFollower bool
	HasOutage      bool
	// StandsAlone reports that the answer is worth a line without the other faults and the chart.
	StandsAlone bool
}

// IsOpen reports whether the cluster has not recovered yet.
func (f *Fault) IsOpen() bool { return f.Ended.IsZero() }

// Conclude returns the statements about a view. It is the only place that chooses them; package statement has an example.
func Conclude(e View) Conclusions {
	story := Story{Records: e.Faults}
	e.clocks, e.openWaits = story.Clocks(), waitingAt(story.AllWaits(), e.Step)
	c := Conclusions{view: e, Loss: e.loss(), Waiting: e.waiting()}
	for i := range e.Faults {
		c.Faults = append(c.Faults, e.fault(i))
	}
	if len(c.Faults) == 0 {
		c.Unseen = e.departuresOf(e.Snapshot.LeftUnseen)
	}
	c.Failing = e.failing()
	c.Meaning = e.meaning(c.Waiting)
	c.Danger = e.danger()
	return c
}

// Shown returns the newest open fault, or else the newest one. It returns nil without faults.
func (c *Conclusions) Shown() *Fault {
	if len(c.Faults) == 0 {
		return nil
	}
	return &c.Faults[IndexOfShown(c.view.Faults)]
}

// Caveats returns those of [Conclusions.Shown]. Where it has no timeout or no hanging clients, they have those of another fault.
func (c *Conclusions) Caveats() (caveats Caveats) {
	if shown := c.Shown(); shown != nil {
		caveats = shown.Caveats
	}
	for _, f := range slices.Backward(c.Faults) {
		if caveats.Timeout.IsZero() {
			caveats.Timeout, caveats.Try = f.Timeout, f.Try
		}
		if caveats.Hang.IsZero() {
			caveats.Hang = f.Hang
		}
	}
	return caveats
}

// IndexOfShown returns the index of the newest open fault, or else of the newest one.
func IndexOfShown(all []Record) int {
	for i := range slices.Backward(all) {
		if all[i].Open() {
			return i
		}
	}
	return len(all) - 1
}

// HasFaults reports whether any fault is shown, open or not.
func (c *Conclusions) HasFaults() bool { return len(c.Faults) > 0 }

// IsOfStep reports whether the statements are about an earlier step of the faults.
func (c *Conclusions) IsOfStep() bool { return !c.view.Step.IsZero() }

// Begin returns when the first fault began, or zero.
func (c *Conclusions) Begin() time.Time {
	if len(c.Faults) == 0 {
		return time.Time{}
	}
	return c.Faults[0].Began
}

func (e *View) fault(index int) Fault {
	a := &e.Faults[index]
	f := Fault{
		ID: a.Fault.Fault, What: a.What(), Names: a.names(), Answer: e.answer(index), Course: a.Course(e.Now), Loss: lossOf(a.Losses),
		Began: a.Fault.At, Ended: a.OverAt, Broker: a.Broker, Group: a.Group,
		IsOfCluster: a.IsOfCluster(), PausesFollower: a.PausesFollower(), HasOutage: a.Answer.HasOutage(),
	}
	f.Caveats, f.Groups, f.Setup = a.caveats(), a.WorstGroups(), a.Fault.Setup
	f.Wait, f.WhyWaited = a.longestWait()
	f.OtherCause, f.Outcome = a.otherCause(), a.outcome(&f)
	if a.Open() && a.Blocked != "" {
		f.Hindrance = because(statement.Hindered, a.Blocked)
	}
	if why := a.Reason(); a.Open() && why != "" {
		f.Exit = because(statement.Hindered, why)
	}

	countsOnlyAPart := a.Answer.IsOpen() && a.Answer.Already > 0
	saysNothing := a.Late && !a.Answer.HasOutage()
	f.StandsAlone = f.IsOfCluster && !countsOnlyAPart && !saysNothing
	return f
}

// shown returns the account of [Conclusions.Shown], or nil.
func (e *View) shown() *Record {
	if len(e.Faults) == 0 {
		return nil
	}
	return &e.Faults[IndexOfShown(e.Faults)]
}

func said(condition statement.Condition) statement.Statement {
	return statement.Statement{Condition: condition}
}

func about(condition statement.Condition, name string) statement.Statement {
	return statement.Statement{Condition: condition, Subject: statement.Named(name)}
}

func because(condition statement.Condition, why string) statement.Statement {
	return statement.Statement{Condition: condition, Cause: statement.Cause{Why: why}}
}

func blaming(condition statement.Condition, name string) statement.Statement {
	return statement.Statement{Condition: condition, Cause: statement.Cause{Name: name}}
}

func timed(condition statement.Condition, length time.Duration) statement.Statement {
	return statement.Statement{Condition: condition, Duration: statement.Exactly(length)}
}
