package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// MoveReplicas moves replicas of partitions to other brokers, or changes their number. It moves as few as possible.
type MoveReplicas struct {
	Topics     []string // all topics if empty
	Partitions []int32  // of a single topic; all its partitions if empty
	To         []int32  // exactly these brokers, the first one as leader; excludes the other options
	Brokers    []int32  // distribute evenly over these
	Off        []int32  // away from these
	Factor     int      // number of replicas for each partition; 0 keeps the current number
	Throttle   int64    // limit in bytes per second for each broker; 0: no limit

	planned []relocation // only these moves begin
}

// ReadBrokers parses a list of brokers: 2,3,1 or broker-2 broker-3.
func ReadBrokers(text string) (ids []int32, err error) {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' || r == ' ' }) {
		id, err := strconv.ParseInt(strings.TrimPrefix(word, "broker-"), 10, 32)
		if err != nil || id < 0 {
			return nil, fmt.Errorf("%q is not a broker: write numbers, such as 2,3,1", word)
		}
		if slices.Contains(ids, int32(id)) {
			return nil, fmt.Errorf("%s is listed twice: a broker can have only one replica of a partition", admin.NodeName(int32(id)))
		}
		ids = append(ids, int32(id))
	}
	return ids, nil
}

// ReadThrottle parses a rate in bytes per second, such as 10MB. An empty text means no limit.
func ReadThrottle(text string) (int64, error) {
	if strings.TrimSpace(text) == "" {
		return 0, nil
	}
	value, err := admin.ParseConfig("throttle.bytes", text)
	n, failed := strconv.ParseInt(value, 10, 64)
	if err != nil || failed != nil || n < 1 {
		return 0, fmt.Errorf("throttle %q: write bytes a second, such as 10MB or 10000000", text)
	}
	return n, nil
}

// Line implements Operation.
func (o MoveReplicas) Line() shell.Line {
	line := shell.Command("kdrill topic move", o.Topics...)
	for _, list := range []struct {
		flag string
		ids  []int32
	}{{"partition", o.Partitions}, {"to", o.To}, {"brokers", o.Brokers}, {"off", o.Off}} {
		if len(list.ids) > 0 {
			line = line.With("--"+list.flag, admin.IDs(list.ids))
		}
	}
	if o.Factor > 0 {
		line = line.With("--replication-factor", strconv.Itoa(o.Factor))
	}
	if o.Throttle > 0 {
		line = line.With("--throttle", strconv.FormatInt(o.Throttle, 10))
	}
	return line
}

// Check returns an error, in one sentence, if the operation is invalid in every cluster.
func (o MoveReplicas) Check() error {
	spread := len(o.Brokers)+len(o.Off)+o.Factor > 0
	switch {
	case len(o.To) == 0 && !spread:
		return errors.New("the destination is missing: name the brokers that get the replicas, share them, or lose them")
	case len(o.To) > 0 && spread:
		return errors.New("give either an exact list of brokers for the replicas, or the options that spread them")
	case len(o.Topics) != 1 && len(o.Partitions) > 0:
		return errors.New("partitions need one topic: name it")
	case len(o.Topics) == 0 && len(o.Off) == 0:
		return errors.New("the topic is missing: only moving replicas away from a broker works for all topics at once")
	}
	return nil
}

// relocation is a partition that gets other replicas, or the same ones in another order.
type relocation struct {
	admin.TopicPartition
	from, to []int32
	size     int64 // of one replica, -1 unknown
}

// adding returns the brokers that get a copy.
func (r relocation) adding() []int32 {
	return slices.DeleteFunc(slices.Clone(r.to), func(id int32) bool { return slices.Contains(r.from, id) })
}

// relocations returns the planned changes, by topic and partition.
func (o MoveReplicas) relocations(s *admin.Snapshot) ([]relocation, error) {
	if err := o.Check(); err != nil {
		return nil, err
	}
	places := make([]Place, len(o.Topics))
	for i, topic := range o.Topics {
		places[i] = Place{Topic: topic, Partitions: o.Partitions}
	}
	if len(places) == 0 {
		for _, t := range s.Topics {
			places = append(places, Place{Topic: t.Name})
		}
	}
	partitions, err := placesIn(s, places)
	if err != nil {
		return nil, err
	}
	var over []int32 // the running brokers
	for _, b := range s.Brokers {
		if s.Serves(b.ID) && !slices.Contains(o.Off, b.ID) && (len(o.Brokers) == 0 || slices.Contains(o.Brokers, b.ID)) {
			over = append(over, b.ID)
		}
	}
	for _, id := range o.Brokers {
		if !slices.Contains(over, id) && !slices.Contains(o.Off, id) {
			return nil, notThere(s, id)
		}
	}
	stays := func(id int32) bool {
		return !slices.Contains(o.Off, id) && (len(o.Brokers) == 0 || slices.Contains(o.Brokers, id))
	}
	l := placementOf(s)
	var all []relocation
	for _, at := range partitions {
		p, _ := s.Partition(at)
		r := relocation{TopicPartition: at, from: p.Replicas, to: o.To, size: p.Size}
		for _, id := range r.adding() {
			if !s.Serves(id) {
				return nil, notThere(s, id)
			}
		}
		if len(o.To) == 0 {
			wanted := len(p.Replicas)
			if o.Factor > 0 {
				wanted = o.Factor
			}
			if r.to = l.place(at.Topic, p, stays, over, wanted); len(r.to) < wanted {
				return nil, fmt.Errorf("%s needs %s, but only %s can have one: add a broker (kdrill add broker), or use a lower --replication-factor",
					at, human.Plural(wanted, "replica"), brokerNames(r.to))
			}
		}
		all = append(all, r)
	}
	if len(o.To) == 0 {
		l.even(all, over, len(o.Brokers) > 0)
	}
	all = slices.DeleteFunc(all, func(r relocation) bool { return slices.Equal(r.from, r.to) })
	return all, requireSurvivors(s, all)
}

func notThere(s *admin.Snapshot, broker int32) error {
	if b, _ := s.Broker(broker); s.IsSilent(broker) {
		return fmt.Errorf("%s %s: wait until it answers, or name another broker", admin.NodeName(broker), b.Error)
	}
	return fmt.Errorf("%s is currently not a member of the cluster: start it, or name another broker", admin.NodeName(broker))
}

func brokerNames(ids []int32) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = admin.NodeName(id)
	}
	return human.And(names)
}

// Interest implements Interested.
func (o MoveReplicas) Interest() admin.Interest { return admin.Interest{LogDirs: true} }

// Plan implements Operation.
func (o MoveReplicas) Plan(s *admin.Snapshot) (Plan, error) {
	if s == nil {
		return Plan{Cost: "Replicas are copied to other brokers."}, o.Check()
	}
	all, err := o.relocations(s)
	if err != nil {
		return Plan{}, err
	}
	var plan Plan
	bytes, whole := int64(0), true
	copies := map[int32]int64{}
	for _, r := range all {
		adding := r.adding()
		for _, id := range adding {
			copies[id] += max(r.size, 0)
		}
		bytes += max(r.size, 0) * int64(len(adding))
		whole = whole && (r.size >= 0 || len(adding) == 0)
		plan.Changes = append(plan.Changes, Change{What: "replicas of " + r.String(), Before: admin.IDs(r.from), After: admin.IDs(r.to), Effect: r.effect(s)})
		plan.basis.noteRelocation(s, r)
	}
	if len(all) > 0 {
		risks := moveRisks(s, all)
		plan.basis.facts = append(plan.basis.facts, risks)
		plan.Cost = o.cost(bytes, whole, copies) + " " + cmp.Or(risks, "Clients are not interrupted.")
	}
	o.planned = all
	plan.basis.bound = o
	plan.basis.count("bytes to copy", bytes, whole)
	plan.basis.whenBusy = "Records are still being written, so the amount to copy grows."
	return plan, nil
}

// noteRelocation notes what a plan shows of a relocation, except for its size.
func (b *basis) noteRelocation(s *admin.Snapshot, r relocation) {
	t, _ := s.Topic(r.Topic)
	b.noteTopic(t.Name, t.ID)
	r.size = 0
	b.facts = append(b.facts, fmt.Sprint(r.TopicPartition, r.from, r.to, r.effect(s)))
}

// PlanNow implements Current. A snapshot does not have the throttles.
func (o MoveReplicas) PlanNow(ctx context.Context, c *kclient.Client) (Plan, error) {
	plan, err := planFromSnapshot(ctx, c, o)
	if err != nil {
		return Plan{}, err
	}
	warning, err := throttle(ctx, c, plan.basis.bound.(MoveReplicas).planned, o.Throttle, true)
	plan.Cost = sentences(plan.Cost, warning)
	plan.basis.facts = append(plan.basis.facts, warning)
	return plan, err
}

// effect describes notable consequences for one partition.
func (r relocation) effect(s *admin.Snapshot) string {
	adding := r.adding()
	p, _ := s.Partition(r.TopicPartition)
	switch {
	case len(adding) > 0 && p.Offline():
		return "has no leader: copying starts when it has one"
	case len(adding) > 0 && r.size < 0:
		return "copies " + human.Unknown
	case len(adding) > 0:
		return "copies " + human.Bytes(r.size*int64(len(adding)))
	}
	for _, id := range r.to {
		if s.IsSilent(id) {
			return admin.NodeName(id) + " does not answer"
		}
		if !s.Serves(id) {
			return admin.NodeName(id) + " is down"
		}
	}
	if len(r.to) == len(r.from) {
		return "copies nothing"
	}
	return ""
}

// cost summarises the amount of data to copy. The broker that receives the most determines the minimum duration.
func (o MoveReplicas) cost(bytes int64, whole bool, copies map[int32]int64) string {
	text := "No data is copied."
	switch {
	case !whole:
		text = "Copies at least " + human.Bytes(bytes) + "; the size of some replicas is unknown."
	case bytes > 0:
		text = "Copies " + human.Bytes(bytes) + "."
	}
	most := int64(0)
	for _, n := range copies {
		most = max(most, n)
	}
	if o.Throttle > 0 && most > o.Throttle {
		text += " This takes about " + human.Age(time.Duration(float64(most)/float64(o.Throttle)*float64(time.Second))) + "."
	}
	return text
}

// CheckNow implements Checked. It refuses a second move, because that would replace the first.
func (o MoveReplicas) CheckNow(ctx context.Context, c *kclient.Client) error {
	moving, err := Moves(ctx, c)
	if err != nil {
		return fmt.Errorf("could not check for current moves: %w", err)
	}
	if len(moving) > 0 {
		return fmt.Errorf("other replicas are still moving, such as %s: wait for them (kdrill topic move --verify), or cancel the move (kdrill topic move --cancel)", moving[0].TopicPartition)
	}
	return nil
}

// Do implements Operation. It returns when the controller has started the move; [Follow] reports the progress.
func (o MoveReplicas) Do(ctx context.Context, c *kclient.Client) (string, error) {
	began, warning, err := o.Begin(ctx, c)
	if err != nil || len(began) == 0 {
		return "Nothing to do: all replicas are already on these brokers.", err
	}
	return sentences("Replicas of "+human.Plural(len(began), "partition")+" are moving.", warning), nil
}

// Begin starts the move. It returns the future replicas of each partition, and a warning for scripts, which do not see the plan.
func (o MoveReplicas) Begin(ctx context.Context, c *kclient.Client) (began map[admin.TopicPartition][]int32, warning string, err error) {
	all := o.planned
	if all == nil {
		if err := o.CheckNow(ctx, c); err != nil {
			return nil, "", err
		}
		s, err := observe.Once(ctx, c, o.Interest())
		if err != nil {
			return nil, "", err
		}
		if all, err = o.relocations(s); err != nil || len(all) == 0 {
			return nil, "", err
		}
		warning = moveRisks(s, all)
	}
	otherThrottles, err := throttle(ctx, c, all, o.Throttle, false)
	if err != nil {
		return nil, "", fmt.Errorf("no replica was moved, because the throttle could not be set: %w", err)
	}
	if o.planned == nil {
		warning = sentences(warning, otherThrottles)
	}
	req := kadm.AlterPartitionAssignmentsReq{}
	began = map[admin.TopicPartition][]int32{}
	for _, r := range all {
		req.Assign(r.Topic, r.Partition, r.to)
		began[r.TopicPartition] = r.to
	}
	if err := reassign(ctx, c, req); err != nil {
		if o.Throttle > 0 && o.CheckNow(ctx, c) == nil { // nothing moves
			err = errors.Join(err, Unthrottle(ctx, c))
		}
		return nil, "", fmt.Errorf("move replicas: %w", err)
	}
	return began, warning, nil
}

// reassign sends assignments to the controller. Its error names the refused ones and counts the others.
func reassign(ctx context.Context, c *kclient.Client, req kadm.AlterPartitionAssignmentsReq) error {
	var answer kadm.AlterPartitionAssignmentsResponses
	err := c.AtController(ctx, func(ctx context.Context, k *kadm.Client) (err error) {
		answer, err = k.AlterPartitionAssignments(ctx, req)
		if refused, ok := errors.AsType[*kadm.ErrAndMessage](err); ok {
			return kclient.Permission(kclient.InWords(refused.Err, refused.ErrMessage), int16(kmsg.AlterPartitionAssignments), "")
		}
		return err
	})
	if err != nil {
		return err
	}
	done := 0
	for _, r := range answer.Sorted() {
		if r.Err == nil || errors.Is(r.Err, kerr.NoReassignmentInProgress) {
			done++
		} else if err == nil {
			err = fmt.Errorf("%s/%d: %w", r.Topic, r.Partition, kclient.InWords(r.Err, r.ErrMessage))
		}
	}
	if err != nil && done > 0 {
		return fmt.Errorf("%w (%s accepted)", err, human.Plural(done, "other partition"))
	}
	return err
}
