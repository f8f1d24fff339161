package contract

import (
	"time"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/cluster"
	"kdrill/cluster/measure"
	"kdrill/internal/shell"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// SaveRecords writes records to such a file, as lines of JSON or as CSV. It reads a listed record again only if the screen has
// a part of it: the screen may have the last copy of a lost one.
type SaveRecords struct {
	Name string
	Spec records.Spec     // for all matching records
	Only []records.Record // only these records, if there are any
	CSV  bool
	// HasTopics adds a column for the topic to CSV.
	HasTopics bool
	Columns   []records.Expr
}

// SaveValue writes the complete value of a record to such a file. Without Whole, it reads the record again.
type SaveValue struct {
	Topic     string
	Partition int32
	Offset    int64
	Whole     []byte // the value, if the screen has all of it
}

// Spec returns the position of the record.
func (s SaveValue) Spec() records.Spec {
	return records.Spec{Topic: s.Topic, Partitions: []int32{s.Partition}, Start: records.Start{Kind: records.StartOffset, Offset: s.Offset}, Max: 1}
}

// Tail starts reading a topic. The records arrive as [Batch] with the same name. It ends with [Untail], or when another tail with this name starts.
type Tail struct {
	Name string
	Spec records.Spec
}

// Untail stops a tail.
type Untail struct{ Name string }

// Batch has records from a tail.
type Batch struct {
	Name string // of the tail
	records.Batch
	Ended bool
	Err   error // why it ended early
}

// ReadLog follows the log of a node. The lines arrive as [LogLines]. It ends with [Unread].
type ReadLog struct {
	Node   string
	IsLong bool // the user looks for an earlier time
}

// Unread stops following the log of a node.
type Unread struct{ Node string }

// LogLines are lines of a node's log, the oldest first.
type LogLines struct {
	Node  string
	Lines []string
	Err   error // why it ended, nil while it continues
}

// ReadConfigs reads all configs of a topic; the answer is [Configs].
type ReadConfigs struct{ Topic string }

// Configs are all configs of a topic.
type Configs struct {
	Topic   string
	Entries []kclient.ConfigEntry
	Err     error
}

// ReadTopicDefaults reads the configs that a new topic would inherit; the answer is [TopicDefaults].
type ReadTopicDefaults struct{}

// TopicDefaults has those configs by name, or nil if they could not be read.
type TopicDefaults struct{ Configs map[string]string }

// Action is a request that changes something: an [operate.Operation], an [operate.OnZnode], a [cluster.Order] or one of the types below. Line
// returns the equivalent command line, without secrets.
type Action interface{ Line() shell.Line }

// Measure starts clients that measure on a twin of a topic, or stops them and shows the verdict.
type Measure struct {
	Topic   string
	OnTopic bool // instead of on its twin
	Stop    bool
}

// Line implements Action.
func (m Measure) Line() shell.Line {
	if m.Stop {
		return shell.Command("kdrill client stop")
	}
	line := shell.Command("kdrill client start", m.Topic)
	if m.OnTopic {
		line = line.Add("--on-topic")
	}
	return line
}

// AddClient starts one consumer or writer on a topic itself.
type AddClient measure.Addition

// Line implements Action.
func (a AddClient) Line() shell.Line { return measure.Addition(a).Line() }

// Done is the result of an action. All screens get it.
type Done struct {
	Action Action
	Err    error
	Result string // the result of a success; a result of several lines opens in a pager
	At     time.Time
	Took   time.Duration
	// Measured is the result of a measurement that has ended, or nil.
	Measured *measure.Verdict
}

// Redirect replaces the open screen by another one, also in the history.
type Redirect ui.Open

// AddNode adds a node to a local cluster, and starts it.
type AddNode struct{ Role cluster.Role }

// Line implements Action.
func (a AddNode) Line() shell.Line { return shell.Command("kdrill add " + string(a.Role)) }

// StartProxy starts the proxy for applications. It changes nothing in the cluster.
type StartProxy struct{}

// Line implements Action.
func (StartProxy) Line() shell.Line { return shell.Command("kdrill proxy") }

// EditRecord opens a record in the user's editor, and then asks whether to write it. If the result is no record, the form opens again.
type EditRecord struct {
	operate.Produce
	Form  *form.Form
	Again bool // the user has edited it before
}
