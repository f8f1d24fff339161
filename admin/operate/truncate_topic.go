package operate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/observe"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// TruncateTopics deletes the records of topics, or a part of them. The topics stay, and new records continue with the next offsets.
type TruncateTopics struct {
	Topics       []string
	Partitions   []int32   // of a single topic; none for all
	BeforeOffset *int64    // the first offset that stays; nil for no such limit
	Before       time.Time // the first record at or after this time stays; zero for no such limit

	cuts []cut                      // of a partial truncation
	ends map[string]map[int32]int64 // by topic and partition: only records before these offsets are deleted
	// compacted has the topics that are only compacted, each with its own values of [deletable].
	compacted map[string]map[string]string
	// unrestored names those among them that still have the configs of an interrupted truncation.
	unrestored []string
}

// Line implements Operation.
func (o TruncateTopics) Line() shell.Line {
	line := shell.Command("kdrill topic truncate", o.Topics...)
	for _, id := range o.Partitions {
		line = line.With("--partition", strconv.Itoa(int(id)))
	}
	if o.BeforeOffset != nil {
		line = line.With("--before-offset", strconv.FormatInt(*o.BeforeOffset, 10))
	}
	if !o.Before.IsZero() {
		line = line.With("--before", o.Before.Format(time.RFC3339Nano))
	}
	return line.Add("--yes")
}

func (o TruncateTopics) interest() interests.Interest { return interestInReaders(o.Topics) }

// Plan returns the plan of a whole truncation for a snapshot. It ignores empty topics.
func (o TruncateTopics) Plan(s *admin.Snapshot) (Plan, error) {
	if s == nil {
		return blindDeletion(o.Topics), nil
	}
	var plan Plan
	var emptied []string
	o.ends = map[string]map[int32]int64{}
	for _, name := range o.Topics {
		t, ok := s.Topic(name)
		if !ok {
			return Plan{}, kclient.NoTopic(s, name)
		}
		if i := slices.IndexFunc(t.Partitions, admin.Partition.Offline); i >= 0 {
			return Plan{}, fmt.Errorf("truncate topic %s: %w", name, noLeader(name, t.Partitions[i].ID))
		}
		o.ends[name] = endsOf(t)
		if n, known := plan.basis.countRecords(t); n > 0 || !known {
			before := holds(len(t.Partitions), n, known, t.IsCompacted())
			plan.Changes = append(plan.Changes, Change{What: "topic " + name, Before: before, After: "no records"})
			emptied = append(emptied, name)
		}
	}
	if len(emptied) > 0 {
		plan.describeLosses(s, emptied, "This permanently deletes the records, even if consumer groups have not read them yet.")
	}
	o.describeCompacted(&plan)
	plan.basis.bound = o
	plan.basis.whenBusy = "Records are still being written: those that arrive from now on stay."
	return plan, nil
}

// endsOf returns the end offsets that are known.
func endsOf(t *admin.Topic) map[int32]int64 {
	ends := map[int32]int64{}
	for _, p := range t.Partitions {
		if p.End >= 0 {
			ends[p.ID] = p.End
		}
	}
	return ends
}

var errCompacted = errors.New("the topic is compacted, and Kafka can only truncate topics with cleanup.policy=delete")

// keptRecords reports whether a topic may have records that arrived after the plan was made.
func (o TruncateTopics) keptRecords(ctx context.Context, c *kclient.Client) bool {
	s, err := observe.Once(ctx, c, interestInTopics(o.Topics))
	return err != nil || slices.ContainsFunc(s.Topics, func(t *admin.Topic) bool { return !maps.Equal(endsOf(t), o.ends[t.Name]) })
}

// bind reads what the operation needs, unless a confirmed plan has provided it.
func (o TruncateTopics) bind(ctx context.Context, c *kclient.Client) (TruncateTopics, error) {
	if o.ends != nil {
		return o, nil
	}
	if err := o.findCompacted(ctx, c); err != nil || !o.IsPartial() {
		return o, err
	}
	plan, err := o.planPart(ctx, c, interestInTopics(o.Topics))
	if err != nil {
		return o, err
	}
	return plan.basis.bound.(TruncateTopics), nil
}

// apply implements Operation.
func (o TruncateTopics) apply(ctx context.Context, env Env) (Result, error) {
	c := env.Client
	o, err := o.bind(ctx, c)
	if err != nil {
		return Result{}, err
	}
	if err := each(o.Topics, func(name string) error { return o.empty(ctx, c, name) }); err != nil {
		return Result{}, err
	}
	if o.IsPartial() {
		return Result{Done: o.describePart()}, nil
	}
	if o.ends != nil && o.keptRecords(ctx, c) {
		return Result{Done: "Records of " + human.And(o.Topics) + " deleted, except for those that arrived after the question."}, nil
	}
	if len(o.Topics) == 1 {
		return Result{Done: "Topic " + o.Topics[0] + " is now empty."}, nil
	}
	return Result{Done: human.Plural(len(o.Topics), "topic") + " are now empty."}, nil
}

// truncation empties one topic. Each partition loses the records that it had when a leader was first asked. If the
// leader changes, the new one is asked to delete the same records.
type truncation struct {
	c            *kclient.Client
	topic        string
	hasNewPolicy bool // a leader may not know yet that it may delete records
	isPartial    bool // only the partitions in ends lose records, and their ends never change

	mu    sync.Mutex
	ends  map[int32]int64 // by partition: all records before this offset are deleted
	empty map[int32]bool  // finished partitions
}

// leaderTimeout is how long a leader waits for its followers. It is short, because Apache's brokers wait for the whole
// time even after they have lost the leadership.
const leaderTimeout = 3 * time.Second

func (o TruncateTopics) truncate(ctx context.Context, c *kclient.Client, topic string) error {
	t := &truncation{c: c, topic: topic, ends: map[int32]int64{}, empty: map[int32]bool{}, hasNewPolicy: o.compacted[topic] != nil}
	maps.Copy(t.ends, o.ends[topic])
	if t.isPartial = o.IsPartial(); t.isPartial && len(t.ends) == 0 {
		return nil
	}
	again := time.NewTicker(100 * time.Millisecond)
	defer again.Stop()
	for begun := time.Now(); ; {
		err := t.try(ctx)
		if err == nil {
			return nil
		}
		if _, passes := errors.AsType[passingError](err); !passes || time.Since(begun) > kclient.LeaderPatience {
			return fmt.Errorf("truncate topic %s: %w (%s)", topic, err, t.progress())
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-again.C:
		}
	}
}

func (t *truncation) progress() string {
	if t.isPartial {
		return human.Plural(len(t.empty), "partition") + " truncated"
	}
	return human.Plural(len(t.empty), "partition") + " emptied"
}

// passingError is a temporary refusal, until a new leader is known or followers have caught up.
type passingError struct{ error }

func (e passingError) Unwrap() error { return e.error }

// try asks the leaders of all unfinished partitions. It returns a permanent error rather than a temporary one.
func (t *truncation) try(ctx context.Context) error {
	m, err := t.c.Metadata(ctx, t.topic)
	if err != nil {
		return err
	}
	leaders := map[int32][]int32{}
	for _, topic := range m.Topics {
		if err := kclient.Permission(kerr.ErrorForCode(topic.ErrorCode), m.Key(), t.topic); err != nil {
			return orNoSuchTopic(t.topic, err)
		}
		for _, p := range topic.Partitions {
			if t.isDue(p.Partition) {
				leaders[p.Leader] = append(leaders[p.Leader], p.Partition)
			}
		}
	}
	var refused error
	var asking background.Group // each leader waits until its followers fetch again
	for leader, partitions := range leaders {
		asking.Go(func() {
			err := t.at(ctx, leader, partitions)
			t.mu.Lock()
			defer t.mu.Unlock()
			if _, passes := errors.AsType[passingError](err); err != nil && (refused == nil || !passes) {
				refused = err
			}
		})
	}
	asking.Wait()
	return refused
}

func (t *truncation) isDue(partition int32) bool {
	_, isChosen := t.ends[partition]
	return !t.empty[partition] && (isChosen || !t.isPartial)
}

func noLeader(topic string, partition int32) error {
	return fmt.Errorf("%s/%d has no leader: start its brokers and try again", topic, partition)
}

// at asks one broker to delete the records of partitions that it leads.
func (t *truncation) at(ctx context.Context, leader int32, partitions []int32) error {
	if leader < 0 {
		return noLeader(t.topic, partitions[0])
	}
	ends, err := t.findEnds(ctx, leader, partitions)
	if err != nil {
		return err
	}
	topic := kmsg.NewDeleteRecordsRequestTopic()
	topic.Topic = t.topic
	for _, id := range partitions {
		p := kmsg.NewDeleteRecordsRequestTopicPartition()
		p.Partition, p.Offset = id, ends[id]
		topic.Partitions = append(topic.Partitions, p)
	}
	req := kmsg.NewPtrDeleteRecordsRequest()
	req.Topics, req.TimeoutMillis = append(req.Topics, topic), int32(leaderTimeout.Milliseconds())
	answer, err := t.c.AtLeader(ctx, leader, req)
	if err != nil {
		return err
	}
	resp, ok := answer.(*kmsg.DeleteRecordsResponse)
	if !ok {
		return errors.New("the broker sent an unexpected response")
	}
	for _, topic := range resp.Topics {
		for _, p := range topic.Partitions {
			if refused := t.judge(p); refused != nil {
				err = refused
			}
		}
	}
	return err
}

// findEnds returns the ends of the committed records. It asks a leader for those that are unknown.
func (t *truncation) findEnds(ctx context.Context, leader int32, partitions []int32) (map[int32]int64, error) {
	t.mu.Lock()
	unknown := slices.DeleteFunc(slices.Clone(partitions), func(id int32) bool {
		_, known := t.ends[id]
		return known
	})
	t.mu.Unlock()
	send := func(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
		return t.c.AtLeader(ctx, leader, req)
	}
	results, err := listoffsets.Query{Partitions: listoffsets.InTopic(t.topic, unknown), Time: listoffsets.Latest}.Read(ctx, send)

	t.mu.Lock()
	defer t.mu.Unlock()
	for r := range results.All {
		if refused := t.refusal(r.Partition, r.ErrorCode); refused != nil {
			err = refused
			continue
		}
		t.ends[r.Partition] = r.Offset
	}
	return maps.Clone(t.ends), err
}

// judge processes the answer for one partition.
func (t *truncation) judge(p kmsg.DeleteRecordsResponseTopicPartition) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch code := kerr.ErrorForCode(p.ErrorCode); {
	case code == nil:
		t.empty[p.Partition] = true
		return nil
	case errors.Is(code, kerr.RequestTimedOut):
		return passingError{fmt.Errorf("the leader of %s/%d deleted the records, but some replicas have not done so yet", t.topic, p.Partition)}
	case errors.Is(code, kerr.PolicyViolation) && t.hasNewPolicy:
		return passingError{errCompacted}
	case errors.Is(code, kerr.PolicyViolation):
		return errCompacted
	case errors.Is(code, kerr.OffsetOutOfRange) && !t.isPartial: // the new leader has fewer records: read its end again
		delete(t.ends, p.Partition)
		return passingError{t.refusal(p.Partition, p.ErrorCode)}
	}
	return t.refusal(p.Partition, p.ErrorCode)
}

func (t *truncation) refusal(partition int32, code int16) error {
	err := kclient.Permission(kerr.ErrorForCode(code), int16(kmsg.DeleteRecords), t.topic)
	if err == nil {
		return nil
	}
	err = fmt.Errorf("%s/%d: %w", t.topic, partition, err)
	if kerr.IsRetriable(err) {
		return passingError{err}
	}
	return err
}
