// Package operate changes Kafka clusters. Each operation has its own file.
//
// An operation is a value. The command line is parsed into it, and the console creates the same value from a form or a
// key. Its plan is the question asked before it runs, and its command line appears in the console's action log. A new
// operation needs a file here, a command, a key, and a case in confirm_test.go.
//
// A plan names its harms: see [Harm]. A new operation also needs a case in harm_test.go.
//
// The cluster may change while a question is open. After the answer, [Verify] compares the confirmed plan with the cluster. It returns
// the operation that is bound to the plan's ids, offsets and versions, or [ErrChanged], after which the caller asks again.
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

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/planner"
	"kdrill/internal/background"
	"kdrill/internal/shell"
)

// Remains ends the message of a panic during an operation.
const Remains = "A part of the change may have been made: check the cluster before you repeat it."

// Operation changes something in a cluster.
type Operation interface {
	// Line returns the equivalent command line. It contains no secrets and does not name the cluster.
	Line() shell.Line
	// Plan returns the changes that the operation would make to the cluster in s, which is nil if unknown. It returns
	// an error if the operation is impossible.
	Plan(s *admin.Snapshot) (Plan, error)
	// Do carries out the operation and describes the result in a sentence.
	Do(ctx context.Context, c *kclient.Client) (done string, err error)
}

// Interested is an operation whose plan needs more data than every snapshot has.
type Interested interface{ Interest() interests.Interest }

// Checked is an operation with conditions that no snapshot can show.
type Checked interface {
	CheckNow(ctx context.Context, c *kclient.Client) error
}

// Current is an operation whose plan depends on what no snapshot has. PlanNow reads that, and replaces Plan.
type Current interface {
	PlanNow(ctx context.Context, c *kclient.Client) (Plan, error)
}

// Preview plans an operation for the current state of the cluster.
func Preview(ctx context.Context, c *kclient.Client, o Operation) (Plan, error) {
	if current, ok := o.(Current); ok {
		return current.PlanNow(ctx, c)
	}
	return planFromSnapshot(ctx, c, o)
}

// ConnectAhead begins to open the connections for the plan of an operation, so that they are ready after the checks before it.
func ConnectAhead(c *kclient.Client, o Operation) {
	switch o := o.(type) {
	case Mover:
		observe.ConnectAhead(c, interests.Interest{LogDirs: true})
	case Interested:
		observe.ConnectAhead(c, o.Interest())
	}
}

func planFromSnapshot(ctx context.Context, c *kclient.Client, o Operation) (Plan, error) {
	reading, cancel := context.WithCancel(ctx)
	defer cancel()
	var checking background.Group
	var refusal error
	if checked, ok := o.(Checked); ok {
		checking.Go(func() {
			if refusal = checked.CheckNow(ctx, c); refusal != nil {
				cancel()
			}
		})
	}
	var interest interests.Interest
	if i, ok := o.(Interested); ok {
		interest = i.Interest()
	}
	s, err := observe.Once(reading, c, WithStreams(reading, c, interest, o))
	checking.Wait()
	if err = cmp.Or(refusal, err); err != nil {
		return Plan{}, err
	}
	if reset, ok := o.(ResetOffsets); ok {
		reset.noteAbsentGroups(ctx, c, s)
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
