package check

import (
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"kdrill/cluster/drill/script"
)

// History is what a check has observed. It contains no verdict and no secret. Of the program's records, it has only the
// samples of further stages.
type History struct {
	Format int     `json:"format"`
	Run    RunInfo `json:"run"`

	Profile  Profile           `json:"profile"`
	Expected Expectation       `json:"expected"`
	Writers  map[string]Writer `json:"writers,omitempty"` // by topic
	Readers  map[string]Reader `json:"readers,omitempty"` // by topic
	Groups   []string          `json:"groups,omitempty"`  // that it has joined, in the order of their first use
	Marker   marker            `json:"marker"`
	// Templates has a record for each lane, with the mark of serial number 0.
	Templates []Record `json:"templates,omitempty"`

	Cases   []CaseInfo    `json:"cases"`   // that have begun
	Phases  []*Phase      `json:"phases"`  // in the order of time
	Records []*SentRecord `json:"records"` // by serial number
	Fetched offsetRanges  `json:"fetched"` // everything that brokers have returned to the program

	CommitsInTransactions bool `json:"commits_in_transactions,omitempty"` // offsets of the input

	// LateWait is the last wait, for the missing records of all cases. It is nil until then.
	LateWait *Wait `json:"late_wait,omitempty"`

	Stage  *Stage     `json:"stage,omitempty"`  // nil for the first one
	Stages []*History `json:"stages,omitempty"` // the further ones, in the history of the first

	unrecorded []Unchecked // what the file of this history could not hold
}

// RunInfo identifies the run of a history.
type RunInfo struct {
	ID      string    `json:"id"`
	Drill   string    `json:"drill"`
	Title   string    `json:"title,omitempty"`
	Cluster string    `json:"cluster"`
	Began   time.Time `json:"began"`
	Ended   time.Time `json:"ended,omitzero"`
	Planned int       `json:"planned"`           // cases, with their repetitions
	Problem string    `json:"problem,omitempty"` // why it ended early
	Output  []string  `json:"output,omitempty"`  // the program's last lines, if its records could not be followed
	Log     string    `json:"log,omitempty"`     // the file with more of them
}

// CaseInfo is a case as it was planned.
type CaseInfo struct {
	Name      string    `json:"name"`
	Round     int       `json:"round,omitempty"`
	Limits    []Limit   `json:"limits,omitempty"`
	Again     string    `json:"again"` // the command that repeats it
	PlansKill bool      `json:"plans_kill,omitempty"`
	Began     time.Time `json:"began"`
	Ended     time.Time `json:"ended,omitzero"` // zero if it was interrupted
}

// Limit is the greatest value that a case allows for a measure.
type Limit struct {
	What script.Measure `json:"what"`
	Most int64          `json:"most"`
}

// Phase is one pass through the steps of a case, or the time between two cases. A case with a fault for writes has a pass for each
// output topic.
type Phase struct {
	Case        int       `json:"case,omitempty"`   // from 1; 0 between cases
	Output      string    `json:"output,omitempty"` // the topic that gets the faults, if there are several
	Began       time.Time `json:"began"`
	FirstRecord int       `json:"first_record"` // the following phase begins behind its last record
	Facts       []Fact    `json:"facts,omitempty"`
	BadRecord   *Record   `json:"bad_record,omitempty"` // that was not made from the sample
	NotTested   string    `json:"not_tested,omitempty"` // why the moment of a step never came
	Wait        Wait      `json:"wait,omitzero"`

	RefusedTries int           `json:"refused_tries,omitempty"` // of one record
	RefusedFor   time.Duration `json:"refused_ns,omitempty"`    // 0 if the program has ended the refusal by its reaction
	SharesClient bool          `json:"shares_client,omitempty"` // with another group, whose fetch may have got the fault
}

// Wait is the state in which a wait for records has ended.
type Wait struct {
	// Ended is the time of the last reading of the output, which may follow a SIGTERM that lets the program flush its buffers.
	Ended time.Time     `json:"ended"`
	Quiet time.Duration `json:"quiet_ns"` // for which the running program has delivered nothing
	Limit time.Duration `json:"limit_ns"` // for Quiet

	Exits      int           `json:"exits,omitempty"`       // since the last delivery
	ExitingFor time.Duration `json:"exiting_ns,omitempty"`  // the time since that delivery
	Silent     time.Duration `json:"silent_ns,omitempty"`   // since the program's last request
	Starting   bool          `json:"starting,omitempty"`    // the process has not joined its group, fetched or accepted a record yet
	Committed  offsets       `json:"committed,omitempty"`   // by the program
	FirstProbe int           `json:"first_probe,omitempty"` // serial number of the last records, one for each lane
	Unreadable string        `json:"unreadable,omitempty"`  // why the output could not be read
	Printed    []string      `json:"last_output,omitempty"` // by the program, if records are missing
	Backlogs   []Backlog     `json:"backlogs,omitempty"`    // with missing probes
}

func (w *Wait) timedOut() bool { return w.Limit > 0 && w.Quiet >= w.Limit }

// Writer is the weakest way in which a program has written to a topic.
type Writer struct {
	Acks       int16 `json:"acks"`
	Idempotent bool  `json:"idempotent"`
}

const allAcks = -1

// weakest combines the guarantees of two writers.
func (w Writer) weakest(other Writer) Writer {
	if w.Acks == allAcks || other.Acks == 0 {
		w.Acks = other.Acks
	}
	w.Idempotent = w.Idempotent && other.Idempotent
	return w
}

// Fact is something that happened in a phase. Partitions and offsets are those of the input.
type Fact struct {
	At        time.Time `json:"at"`
	Kind      factKind  `json:"kind"`
	Text      string    `json:"text,omitempty"` // empty for ordinary traffic
	Partition int32     `json:"partition,omitempty"`
	From      int64     `json:"from,omitempty"`
	End       int64     `json:"end,omitempty"`
	Topic     string    `json:"topic,omitempty"`   // of a write
	Records   int64     `json:"records,omitempty"` // of a write, or of the writes that were held at an exit
}

type factKind string

// The facts about processes.
const (
	processStarted    factKind = "started"
	processExited     factKind = "exited" // on its own
	processKilled     factKind = "killed"
	processTerminated factKind = "terminated" // got SIGTERM
	shutdownSucceeded factKind = "shutdown-succeeded"
	shutdownFailed    factKind = "shutdown-failed"
)

// The facts about ordinary traffic.
const (
	readingBegan     factKind = "reading-began"
	latestRequested  factKind = "latest-requested" // the program has asked for the end of a partition
	offsetOutOfRange factKind = "offset-out-of-range"
	recordsFetched   factKind = "fetched"
	offsetCommitted  factKind = "committed"
	commitSent       factKind = "commit-sent" // the broker may store it, although the program dies before the response
	recordsWritten   factKind = "written"
)

// The facts about faults.
const (
	commitHeld        factKind = "commit-held"
	commitWasEarly    factKind = "early-commit" // it covered a record that was not in the output
	writeRefused      factKind = "write-refused"
	refusalEnded      factKind = "refusal-ended"
	responseLost      factKind = "response-lost"
	writeOvertaken    factKind = "write-overtaken"
	writeUnreplicated factKind = "write-unreplicated"
	fetchFailed       factKind = "fetch-failed"
	requestHit        factKind = "request-hit" // by any other fault
	brokerFailed      factKind = "broker-failed"
	leadersRestored   factKind = "leaders-restored"
	groupRebalanced   factKind = "rebalanced"
	producerFenced    factKind = "fenced" // by the other instance
	recordsDeleted    factKind = "records-deleted"
	partitionAdded    factKind = "partition-added"
	badRecordSent     factKind = "bad-record"
	commandStarted    factKind = "command-started"
)

func (p *Phase) has(kinds ...factKind) bool {
	return slices.ContainsFunc(p.Facts, func(f Fact) bool { return slices.Contains(kinds, f.Kind) })
}

// SentRecord is a marked record, with its copies in the output.
type SentRecord struct {
	Serial    int         `json:"serial"`
	Lane      int         `json:"lane"` // the records of a lane have one key and one partition, and are sent in order
	State     recordState `json:"state"`
	Partition int32       `json:"partition,omitempty"`
	Offset    int64       `json:"offset,omitempty"`
	Copies    []Copy      `json:"copies,omitempty"` // in the order in which they were read

	place place
}

type recordState string

const (
	queued   recordState = "queued"
	accepted recordState = "accepted" // the program must deliver it
	excused  recordState = "excused"  // the program has rejected it, or it was deleted before the program could read it
)

// Copy is a mark in the output. It has no topic if the program or its results command has printed it.
type Copy struct {
	Route
	Offset int64     `json:"offset,omitempty"`
	Seen   time.Time `json:"seen"`
}

// Route has the records whose order a consumer can rely on.
type Route struct {
	Topic     string `json:"topic,omitempty"`
	Partition int32  `json:"partition,omitempty"`
	Key       int    `json:"key,omitempty"` // a number for each distinct key, 0 for none
}

// asOf returns a record with the copies that had been read at a time.
func (r *SentRecord) asOf(t time.Time) *SentRecord {
	earlier := *r
	if i := slices.IndexFunc(r.Copies, func(c Copy) bool { return c.Seen.After(t) }); i >= 0 {
		earlier.Copies = r.Copies[:i]
	}
	return &earlier
}

func (r *SentRecord) isAccepted() bool { return r.State == accepted }

// recordsOf returns the records that were sent in the phase with an index.
func (h *History) recordsOf(phase int) []*SentRecord {
	end := len(h.Records)
	if phase+1 < len(h.Phases) {
		end = h.Phases[phase+1].FirstRecord
	}
	return h.Records[h.Phases[phase].FirstRecord:end]
}

// describe returns a record as it was sent.
func (h *History) describe(r *SentRecord) *Record {
	var described Record
	if r.Lane < len(h.Templates) {
		old, mark := h.Marker.mark(0), h.Marker.mark(r.Serial)
		withMark := strings.NewReplacer(old, mark, hex.EncodeToString([]byte(old)), hex.EncodeToString([]byte(mark)))
		described.Key = withMark.Replace(h.Templates[r.Lane].Key)
		described.Value = withMark.Replace(h.Templates[r.Lane].Value)
	}
	if h.Profile.Source {
		return &Record{Value: described.Value}
	}
	described.Topic = h.Profile.Input
	described.Partition = new(r.Partition)
	described.Offset = new(r.Offset)
	return &described
}

// filter returns the records for which a function is true.
func filter(all []*SentRecord, matches func(*SentRecord) bool) (some []*SentRecord) {
	for _, r := range all {
		if matches(r) {
			some = append(some, r)
		}
	}
	return some
}

// every reports whether a function is true for all records.
func every(all []*SentRecord, matches func(*SentRecord) bool) bool {
	return !slices.ContainsFunc(all, func(r *SentRecord) bool { return !matches(r) })
}
