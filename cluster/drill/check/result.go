package check

import (
	"fmt"
	"strings"
	"time"

	"kdrill/internal/human"
	"kdrill/internal/secret"
)

// Profile is what a program does without a fault.
type Profile struct {
	Program      string   `json:"program"`
	Software     string   `json:"software,omitempty"` // its client library
	Input        string   `json:"input"`              // a topic, a URL or a file
	Source       bool     `json:"source,omitempty"`   // the input is no topic
	Group        string   `json:"group,omitempty"`
	Outputs      []string `json:"outputs,omitempty"` // topics; none for a program with a results command
	Prints       bool     `json:"prints,omitempty"`  // its own output is followed
	Transactions bool     `json:"transactions,omitempty"`
	Followed     string   `json:"followed"` // the place of the marks: the field "id"
	// NoDuplicates and NoOrder say why these are not checked. They are empty if they are.
	NoDuplicates string   `json:"duplicates_not_checked,omitempty"`
	NoOrder      string   `json:"order_not_checked,omitempty"`
	NoOutage     bool     `json:"outage_not_checked,omitempty"` // no case has made its store unavailable
	WeakAcks     []string `json:"weak_acks,omitempty"`          // invoices with acks=1
	// IsOrderInDoubt is set if the check is inconclusive only because the program reorders records without a fault.
	IsOrderInDoubt bool `json:"order_in_doubt,omitempty"`

	Framework string        `json:"framework,omitempty"`
	PerRecord time.Duration `json:"per_record_ns,omitempty"` // 0 unless it is so slow that the cases are smaller
	Stages    []Profile     `json:"stages,omitempty"`        // the further ones that were tested
	Unchecked []Unchecked   `json:"not_checked,omitempty"`
}

// promisesExactlyOnce reports whether the program copies between topics in transactions, which it would not need otherwise.
func (p *Profile) promisesExactlyOnce() bool {
	copiesTopics := !p.Source && len(p.Outputs) > 0
	return copiesTopics && p.Transactions && p.NoDuplicates == ""
}

// String describes the program and its stages.
func (p *Profile) String() string {
	text := p.Program + p.describeFlow() + ". Followed: " + p.Followed + "."
	for _, stage := range p.Stages {
		text += " A further stage" + stage.describeFlow() + "."
	}
	if p.PerRecord > 0 {
		text += " It needs " + human.Seconds(p.PerRecord) + " for a record, so the cases are smaller."
	}
	return text
}

func (p *Profile) describeFlow() string {
	text := " reads " + p.Input
	if p.Source {
		text = " gets records from " + p.Input
	}
	if p.Group != "" {
		text += " as group " + p.Group
	}
	switch {
	case p.Prints:
		text += ", and prints the records"
	case len(p.Outputs) == 0:
		text += ", and stores the records outside of Kafka"
	default:
		text += ", and writes " + human.And(p.Outputs)
	}
	if p.Transactions {
		text += " in transactions"
	}
	return text
}

// Limits returns a sentence on what the marks cannot show.
func (p *Profile) Limits() string {
	parts := []string{"totals and other contents of the records"}
	if p.NoDuplicates != "" {
		parts = append(parts, "duplicates, because "+p.NoDuplicates)
	}
	if p.NoOrder != "" {
		parts = append(parts, "order, because "+p.NoOrder)
	}
	if p.Prints {
		parts = append(parts, "what it stores, which needs --results")
	}
	if p.NoOutage {
		parts = append(parts, "a failure of its store, which needs --outage")
	}
	return "Not checked: " + strings.Join(parts, "; ") + "."
}

// Result is what happened to the records of a case. A figure is nil if it is unknown.
type Result struct {
	Sent       int64  `json:"sent"` // and accepted
	Lost       *int64 `json:"lost,omitempty"`
	Duplicated *int64 `json:"duplicated,omitempty"`
	Reordered  *int64 `json:"reordered,omitempty"`
	Diverted   int64  `json:"diverted,omitempty"` // written to another topic instead, such as one for dead letters
	Crashed    bool   `json:"crashed,omitempty"`  // the program or a broker was killed, or the program failed
	Exits      int    `json:"exits,omitempty"`    // of the program on its own
	Pending    int64  `json:"pending,omitempty"`  // missing, while they may still come late
	// NotTested says why the moment of the fault never came. Doubt says why the records could not be counted.
	NotTested string    `json:"not_tested,omitempty"`
	Doubt     string    `json:"doubt,omitempty"`
	Findings  []Finding `json:"-"` // the run has those of all cases
}

// Kind is a kind of finding.
type Kind string

// The kinds.
const (
	Lost       Kind = "lost"
	Duplicated Kind = "duplicated"
	Reordered  Kind = "reordered"
	Stalled    Kind = "stalled"
	CrashLoop  Kind = "crash-loop"
)

// Finding is a mistake of the program.
type Finding struct {
	Kind    Kind     `json:"kind"`
	Case    string   `json:"case"`
	Round   int      `json:"round,omitempty"`
	Fails   bool     `json:"fails"` // it breaks its case; otherwise it is a warning
	Records int64    `json:"records"`
	Of      int64    `json:"of"`
	Summary string   `json:"summary"`
	First   *Record  `json:"first,omitempty"`
	Events  []Event  `json:"events"`
	Cause   string   `json:"likely_cause"`
	Output  []string `json:"output,omitempty"` // the last lines of a program that stalled or crashed
	Log     string   `json:"log,omitempty"`    // the file with more of its output
	Again   string   `json:"again"`            // the command that repeats the case

	afterCrash bool
}

// HideSecrets removes the secrets of the command from it, and from the quoted output.
func (f *Finding) HideSecrets() {
	secrets := secret.OfCommands(nil, f.Again)
	f.Again = secrets.HideInCommand(f.Again)
	for i, line := range f.Output {
		f.Output[i] = secrets.Hide(line)
	}
}

// Record is a record that kdrill has sent.
type Record struct {
	Topic     string `json:"topic,omitempty"` // empty if it was posted or appended
	Partition *int32 `json:"partition,omitempty"`
	Offset    *int64 `json:"offset,omitempty"`
	Key       string `json:"key,omitempty"`
	Value     string `json:"value"`
}

func (r *Record) String() string {
	const most = 200
	value := r.Value
	if runes := []rune(value); len(runes) > most {
		value = string(runes[:most]) + "…"
	}
	if r.Partition == nil || r.Offset == nil {
		return value
	}
	return fmt.Sprintf("%s/%d at %d  %s", r.Topic, *r.Partition, *r.Offset, value)
}

// Event is something that led to a finding.
type Event struct {
	At   time.Time `json:"at"`
	Text string    `json:"text"`
}
