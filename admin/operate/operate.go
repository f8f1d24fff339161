// Package operate changes Kafka clusters. Each operation has its own file.
//
// An operation is a value. The command line is parsed into it, and the console creates the same value from a form or a
// key. Its plan is the question asked before it runs, and its command line appears in the console's action log. A new
// operation needs a file here, a command, a key, and a case in confirm_test.go.
//
// A plan names its harms: see [Harm]. A new operation also needs a case in harm_test.go.
//
// [Prepare] reads the plan, and [Prepared.Run] makes the change, given the user's [Consent]. No other package can call the methods
// that change the cluster, so none can leave out a check. Run also saves the old values of the plan in the journal, for [Undo].
//
// The cluster may change while a question is open. After the answer, Run compares the confirmed plan with the cluster. It binds the
// operation to the plan's ids, offsets and versions, or returns [ErrChanged], after which the caller asks again.
//
// Requests are kadm's, but sent by [kclient.Client.AtController]: kadm alone would wait for a broker that hangs, and
// would repeat a request that may already have succeeded. Changes of a group go to its coordinator, by
// [kclient.Client.AtGroup]. To check whether a change has reached the whole cluster, the first broker that answers is
// asked.
//
// Operations hold no state. They may run on any goroutine and take as long as they need.
package operate

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/journal"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/planner"
	"kdrill/admin/records"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/background"
	"kdrill/internal/shell"
)

// Remains ends the message of a panic during an operation.
const Remains = "A part of the change may have been made: check the cluster before you repeat it."

// Operation changes something in a cluster. Only [Prepared.Run] carries it out.
type Operation interface {
	// Line returns the equivalent command line. It contains no secrets and does not name the cluster.
	Line() shell.Line
	// prepare reads the cluster, and returns the changes that the operation would make. It returns an error if they are impossible.
	prepare(ctx context.Context, env Env) (Plan, error)
	// apply makes the changes.
	apply(ctx context.Context, env Env) (Result, error)
}

// Env has the connections of an operation.
type Env struct {
	Client *kclient.Client // nil for an [OnZnode]
	Znodes *znodes.Client  // only for an [OnZnode]
	Source *kclient.Client // the cluster that a copy reads; nil stands for Client
	// Listener gets the progress and the warnings of a move or a copy.
	Listener reassign.Listener
	// Journal gets the old values of a user's change. It is nil for the changes of drills and other programs.
	Journal *journal.Journal
}

// Allowed returns an error if the cluster must not be changed. It may ask for the name of a production cluster.
func (env Env) Allowed() error {
	if env.Znodes != nil {
		return env.Znodes.Allowed()
	}
	return env.Client.Config().Allowed()
}

func (env Env) source() *kclient.Client { return cmp.Or(env.Source, env.Client) }

// Result is what an operation has done. After an error, it may have the part that was done.
type Result struct {
	Done       string // in sentences
	Warning    string // why the change is missing in the journal, or empty
	IsUndoable bool

	Topic     *CreatedTopic  // of [CreateTopic]
	Elections []Election     // of [Elect]
	Offsets   []OffsetChange // of [ResetOffsets]
	Copied    records.Copied // of [CopyRecords]
	Znode     ZnodeDone      // of an [OnZnode]

	values  []journal.Value // that it has replaced, if isExact
	isExact bool
}

func resultOf(done string, err error) (Result, error) { return Result{Done: done}, err }

// ConnectAhead begins to open the connections for the plan of an operation, so that they are ready after the checks before it.
func ConnectAhead(c *kclient.Client, o Operation) {
	var parts []Operation
	switch o := o.(type) {
	case interface{ interest() interests.Interest }:
		observe.ConnectAhead(c, o.interest())
	case AlterTopic:
		parts = o.Parts()
	case Undo:
		parts, _ = inverseOf(o.Entry.Values) // the plan reports a damaged entry
	case restoreOffsets:
		c.ConnectAhead(kmsg.Metadata)
	}
	for _, part := range parts {
		ConnectAhead(c, part)
	}
}

// snapshotPlanner is an operation whose plan is a plain function of a snapshot, so that a form can plan while the user types.
type snapshotPlanner interface {
	Operation
	Plan(s *admin.Snapshot) (Plan, error)
}

func readSnapshot(ctx context.Context, c *kclient.Client, o Operation, interest interests.Interest) (*admin.Snapshot, error) {
	return observe.Once(ctx, c, withStreams(ctx, c, interest, o))
}

func planFromSnapshot(ctx context.Context, c *kclient.Client, o snapshotPlanner, interest interests.Interest) (Plan, error) {
	s, err := readSnapshot(ctx, c, o, interest)
	if err != nil {
		return Plan{}, err
	}
	return o.Plan(s)
}

// planChecked is [planFromSnapshot] with a check by the brokers. Both run at once, to save round trips. A refusal ends the reading.
func planChecked(
	ctx context.Context, c *kclient.Client, o snapshotPlanner, interest interests.Interest,
	check func(context.Context, *kclient.Client) error,
) (Plan, error) {
	reading, cancel := context.WithCancel(ctx)
	defer cancel()
	var checking background.Group
	var refusal error
	checking.Go(func() {
		if refusal = check(ctx, c); refusal != nil {
			cancel()
		}
	})

	s, err := readSnapshot(reading, c, o, interest)
	checking.Wait()
	if err = cmp.Or(refusal, err); err != nil {
		return Plan{}, err
	}
	return o.Plan(s)
}

// Plan lists the changes that an operation would make.
type Plan struct {
	Changes []Change
	// Brokers has the brokers that a move of replicas changes, and all of them for a balance.
	Brokers []planner.BrokerChange
	// Move is nil unless the plan moves replicas.
	Move *reassign.Preview

	remarks  []remark    // the source of [Plan.Cost], [Plan.Warning] and the sentences of [Plan.Question]
	subjects Subjects    // replaces the changes, if it has rows
	losses   []topicLoss // replaces the subjects

	configs []configChange // its changes, if it alters configs

	values   []journal.Value // that it replaces, if they can be restored
	lasting  string          // why another part cannot be undone
	isUnread bool            // the cluster was not read for it

	basis basis
}

// Change is a value that would change.
type Change struct {
	What   string `json:"what"`
	Before string `json:"before"` // empty if there is no value yet
	After  string `json:"after"`
	Effect string `json:"effect,omitempty"` // the consequence: "skips 17,691"
}

// sentences joins the texts that are not empty.
func sentences(all ...string) string {
	return strings.Join(slices.DeleteFunc(all, func(text string) bool { return text == "" }), " ")
}
