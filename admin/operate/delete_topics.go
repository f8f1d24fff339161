package operate

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// DeleteTopics deletes topics and their records.
type DeleteTopics struct {
	Topics []string
	// IfExists counts a topic as deleted if the controller no longer knows it, while a broker still lists it.
	IfExists bool

	ids map[string]string // by name: only the topics with these ids are deleted
}

// Line implements Operation.
func (o DeleteTopics) Line() shell.Line {
	return shell.Command("kdrill topic delete", o.Topics...).Add("--yes")
}

func (o DeleteTopics) interest() interests.Interest { return interestInReaders(o.Topics) }

func interestInTopics(names []string) interests.Interest {
	return interests.Interest{Offsets: names, Only: names}
}

// Plan returns the plan for a snapshot.
func (o DeleteTopics) Plan(s *admin.Snapshot) (Plan, error) {
	if s == nil {
		return blindDeletion(o.Topics), nil
	}
	var plan Plan
	o.ids = map[string]string{}
	partitions, records, whole, anyCompacted := 0, int64(0), true, false
	for _, name := range o.Topics {
		t, ok := s.Topic(name)
		if !ok {
			return Plan{}, kclient.NoTopic(s, name)
		}
		o.ids[name] = t.ID
		n, known := plan.basis.countRecords(t)
		before := holds(len(t.Partitions), n, known, t.IsCompacted())
		plan.Changes = append(plan.Changes, Change{What: "topic " + name, Before: before, After: "deleted"})
		anyCompacted = anyCompacted || (t.IsCompacted() && n > 0)
		partitions, records, whole = partitions+len(t.Partitions), records+n, whole && known
	}
	plan.describeLosses(s, o.Topics, "This permanently deletes "+holds(partitions, records, whole, anyCompacted)+".")
	plan.basis.bound = o
	plan.basis.whenBusy = "Records are still being written: those that arrive before the deletion are deleted, too."
	return plan, nil
}

// blindDeletion returns the plan for deleting the records of topics in a cluster whose state is unknown.
func blindDeletion(topics []string) (plan Plan) {
	plan.alert(stateLoss(nil, topics...)...)
	plan.note("This permanently deletes all of their records.")
	plan.warnOf("It is unknown which groups are reading.")
	return plan
}

// askBrokers returns a refusal that no snapshot shows. The controller's config decides, which only a broker that is a controller
// can report.
func (o DeleteTopics) askBrokers(ctx context.Context, c *kclient.Client) error {
	const enable, roles = "delete.topic.enable", "process.roles"
	m, err := c.Brokers(ctx)
	if err != nil {
		return nil // the plan reports it
	}
	entries, _ := c.BrokerConfigs(ctx, strconv.Itoa(int(m.ControllerID)), enable, roles) // without them, the controller refuses later
	values := map[string]string{}
	for _, e := range entries {
		values[e.Name] = strings.TrimSpace(e.Value)
	}
	if strings.EqualFold(values[enable], "false") && values[roles] != "broker" {
		return fmt.Errorf("delete %s: this cluster deletes no topics, because %s is false: change it in the brokers' files, then restart",
			human.And(o.Topics), enable)
	}
	return nil
}

// countRecords is [recordsOf] for a plan that shows the partitions and the records of a topic.
func (b *basis) countRecords(t *admin.Topic) (n int64, known bool) {
	n, known = recordsOf(t)
	b.noteTopic(t.Name, t.ID)
	b.facts = append(b.facts, t.Name, strconv.Itoa(len(t.Partitions)))
	b.count(t.Name, n, known)
	return n, known
}

// recordsOf returns the number of records in a topic. known is false if it is unknown for a partition.
func recordsOf(t *admin.Topic) (n int64, known bool) {
	known = true
	for _, p := range t.Partitions {
		if p.End < 0 || p.Start < 0 {
			known = false
			continue
		}
		n += p.End - p.Start
	}
	return n, known
}

// countText formats a result of [recordsOf]. The offsets of a compacted topic are an upper limit of its records.
func countText(records int64, known, isCompacted bool) string {
	if known {
		return human.AtMostIf(records, isCompacted)
	}
	return human.AtLeast(records, known)
}

func holds(partitions int, records int64, known, isCompacted bool) string {
	if known {
		return human.Plural(partitions, "partition") + " with " + human.Records(records, isCompacted)
	}
	return human.Plural(partitions, "partition") + " with " + human.AtLeast(records, known) + " records"
}

// prepare implements Operation.
func (o DeleteTopics) prepare(ctx context.Context, env Env) (Plan, error) {
	return planChecked(ctx, env.Client, o, o.interest(), o.askBrokers)
}

// apply implements Operation. It waits until the topics are no longer listed. If some are refused, the others are still
// deleted.
func (o DeleteTopics) apply(ctx context.Context, env Env) (Result, error) {
	results, err := o.send(ctx, env.Client)
	if err != nil {
		return Result{}, fmt.Errorf("delete %s: %w", human.And(o.Topics), err)
	}
	var deleted []string
	var refused error
	for _, name := range o.Topics {
		if err := results[name]; err == nil || o.IfExists && errors.Is(err, kerr.UnknownTopicOrPartition) {
			deleted = append(deleted, name)
		} else if refused == nil {
			refused = fmt.Errorf("delete topic %s: %w", name, orNoSuchTopic(name, err))
		}
	}
	if len(deleted) > 0 {
		late := strings.Join(deleted, ", ") + ": marked for deletion; its files are deleted when all brokers with a replica are running"
		err = until(ctx, env.Client, late, func(m *kmsg.MetadataResponse) bool {
			for _, t := range m.Topics {
				if t.ErrorCode != kerr.UnknownTopicOrPartition.Code {
					return false
				}
			}
			return true
		}, deleted...)
	}
	switch {
	case refused != nil && len(deleted) > 0:
		return Result{}, fmt.Errorf("%w (%s deleted)", refused, human.And(deleted))
	case errors.Is(refused, kerr.UnknownTopicID):
		return Result{}, ErrChanged
	case refused != nil:
		return Result{}, refused
	case len(deleted) == 1:
		return Result{Done: "Topic " + deleted[0] + " deleted."}, err
	}
	return Result{Done: human.Plural(len(deleted), "topic") + " deleted."}, err
}

// send asks the controller to delete the topics, and returns the result for each name.
func (o DeleteTopics) send(ctx context.Context, c *kclient.Client) (map[string]error, error) {
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.TimeoutMillis = requestTimeout
	req.TopicNames = o.Topics // for versions before 6, which have no ids
	names := map[[16]byte]string{}
	results := map[string]error{}
	for _, name := range o.Topics {
		t := kmsg.NewDeleteTopicsRequestTopic()
		if id, err := base64.RawURLEncoding.DecodeString(o.ids[name]); err == nil && len(id) == len(t.TopicID) {
			t.TopicID = [16]byte(id)
			names[t.TopicID] = name
		} else {
			t.Topic = &name
		}
		req.Topics = append(req.Topics, t)
		results[name] = errors.New("the controller's response has no result for it")
	}
	resp, err := c.Change(ctx, req)
	answer, answered := resp.(*kmsg.DeleteTopicsResponse)
	if !answered || len(answer.Topics) == 0 {
		return results, err
	}
	for _, t := range answer.Topics {
		name := names[t.TopicID]
		if name == "" && t.Topic != nil {
			name = *t.Topic
		}
		results[name] = kclient.Permission(kclient.ProtocolError(t.ErrorCode, t.ErrorMessage), req.Key(), name)
	}
	return results, nil
}

// orNoSuchTopic replaces a protocol error for a missing topic with a readable one.
func orNoSuchTopic(name string, err error) error {
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return kclient.NoSuchTopic(name)
	}
	return err
}
