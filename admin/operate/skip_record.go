package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/sleep"
)

// SkipRecord commits the offset behind a record that a group cannot process. Kafka accepts this only while the group has
// no members, so it waits for that moment.
type SkipRecord struct {
	Group string
	admin.Position
	Wait time.Duration // for the members to stop
	// Waiting receives the names of the members when the wait begins. It may be nil.
	Waiting func(members string)
	// Restarts has the client ids of the members that the caller stops before the skip, and starts afterwards.
	Restarts []string

	planned *Plan // the record is only skipped while this plan holds
}

// SkipWait is the default of [SkipRecord.Wait].
const SkipWait = 2 * time.Minute

// Line implements Operation.
func (o SkipRecord) Line() shell.Line {
	line := shell.Command("kdrill group skip", o.Group, o.TopicPartition.String(), strconv.FormatInt(o.Offset, 10))
	if o.Wait != SkipWait {
		line = line.Add("--wait " + o.Wait.String())
	}
	return line
}

func (o SkipRecord) interest() interests.Interest {
	return interests.Interest{Group: o.Group, Only: []string{o.Topic}, Readers: true}
}

// Plan returns the plan for a snapshot.
func (o SkipRecord) Plan(s *admin.Snapshot) (Plan, error) {
	g, m, err := o.move(s)
	if err != nil {
		return Plan{}, err
	}
	plan := Plan{Changes: []Change{{What: m.String(), Before: human.Count(m.from), After: human.Count(m.to), Effect: effect(m)}}}
	if skips, _ := countJumps(m); skips > 1 {
		const text = "The group has only committed %d, so this also skips up to %s before that one."
		plan.harm(LosesData, fmt.Sprintf(text, m.from, human.Plural(int(skips-1), "record")))
	}
	plan.alert(warnOfStandalone(s, o.Group))
	plan.note("The group will not process the record. It stays in the topic.")
	plan.basis.facts = []string{strconv.FormatInt(m.from, 10)} // the members are expected to change
	plan.basis.noteTopics(s, m)
	plan.values = offsetValues(s, o.Group, g.Type == admin.Share, m)
	if len(o.Restarts) > 0 {
		plan.note("kdrill restarts " + human.Some(o.Restarts, 3) + " to finish the skip.")
	}
	others := slices.DeleteFunc(slices.Clone(g.Members), func(m admin.Member) bool { return slices.Contains(o.Restarts, m.ClientID) })
	if len(others) > 0 {
		const text = "Kafka accepts this only while the group has no members, and it has %d (%s). " +
			"kdrill waits up to %s for you to stop or restart them%s"
		ending := cmp.Or(adviseOnStaticMembers(g.ID, others), ".")
		plan.warnOf(fmt.Sprintf(text, len(others), where(others), human.Age(o.Wait), ending))
	}
	o.planned = new(plan)
	plan.basis.bound = o
	return plan, nil
}

// move returns the change of the offset. It fails if the group has moved past the record.
func (o SkipRecord) move(s *admin.Snapshot) (*admin.Group, move, error) {
	g, err := known(s, o.Group)
	if err != nil {
		return nil, move{}, err
	}
	p, ok := s.Partition(o.TopicPartition)
	switch {
	case !ok:
		return nil, move{}, reassign.NoSuchPartition(o.TopicPartition)
	case p.End < 0:
		return nil, move{}, fmt.Errorf("the end of %s is unknown: try again when its leader answers", o.TopicPartition)
	case o.Offset >= p.End:
		return nil, move{}, fmt.Errorf("%s has no offset %d: it ends before %d", o.TopicPartition, o.Offset, p.End)
	}
	for _, row := range g.Of(o.Topic) {
		switch {
		case row.Partition != o.Partition || row.Committed < 0:
		case row.Committed > o.Offset:
			return nil, move{}, fmt.Errorf("nothing to skip: group %s has already committed %d in %s", o.Group, row.Committed, o.TopicPartition)
		default:
			return g, move{TopicPartition: o.TopicPartition, from: row.Committed, to: o.Offset + 1, start: p.Start}, nil
		}
	}
	return nil, move{}, fmt.Errorf("group %s has no committed offset in %s: kdrill group reset sets one", o.Group, o.TopicPartition)
}

// prepare implements Operation.
func (o SkipRecord) prepare(ctx context.Context, env Env) (Plan, error) {
	return planFromSnapshot(ctx, env.Client, o, o.interest())
}

// apply implements Operation.
func (o SkipRecord) apply(ctx context.Context, env Env) (Result, error) {
	c := env.Client
	if err := c.Config().Allowed(); err != nil {
		return Result{}, err
	}
	if err := Permitted(ctx, c, o); err != nil {
		return Result{}, err
	}
	return o.skipWhenStopped(ctx, c)
}

// read returns the current state, unless the confirmed plan no longer holds there.
func (o SkipRecord) read(ctx context.Context, c *kclient.Client) (*admin.Snapshot, error) {
	s, err := readMembers(ctx, c, o.interest())
	if err != nil || o.planned == nil {
		return s, err
	}
	now, err := o.Plan(s)
	if err == nil && !o.planned.hasSameFacts(now) {
		err = ErrChanged
	}
	return s, err
}

func (o SkipRecord) skipWhenStopped(ctx context.Context, c *kclient.Client) (Result, error) {
	const every = 250 * time.Millisecond
	for until := time.Now().Add(o.Wait); ; _ = sleep.For(ctx, every) { // the next reading reports a cancellation
		s, err := o.read(ctx, c)
		if err != nil {
			return Result{}, err
		}
		g, m, err := o.move(s)
		if err != nil {
			return Result{}, err
		}
		if _, err = stopped(s, o.Group); err != nil && time.Now().Before(until) {
			if o.Waiting != nil {
				o.Waiting(where(g.Members))
				o.Waiting = nil
			}
			continue
		} else if err != nil {
			return Result{}, fmt.Errorf("nothing was skipped: %w", err)
		}
		c.NoteReset(ctx, g.ID)
		switch _, err := sendMoves(ctx, c, g, []move{m}); {
		case err == nil:
			done := fmt.Sprintf("Group %s continues at offset %d of %s.", o.Group, m.to, o.TopicPartition)
			return Result{Done: done, values: offsetValues(s, o.Group, g.Type == admin.Share, m), isExact: true}, nil
		case !errors.Is(err, errJoined) || !time.Now().Before(until):
			return Result{}, fmt.Errorf("skip a record for group %s: %w", o.Group, err)
		}
	}
}

// RemedyFor returns the operation that helps against a finding, or nil.
func RemedyFor(f *admin.Finding) Operation {
	switch {
	case f.Remedy == admin.RemedyElect:
		return Elect{}
	case f.Remedy == admin.RemedyBalance:
		return Mover{reassign.Request{Balance: true}}
	case f.Remedy == admin.RemedyBalanceDirs:
		brokers, _ := reassign.ReadBrokers(f.Subject)
		return Mover{reassign.DirBalance{Brokers: brokers}}
	case f.Remedy == admin.RemedyElectAway:
		if brokers, _ := reassign.ReadBrokers(f.Subject); len(brokers) == 1 {
			return ElectAway{Broker: brokers[0]}
		}
	case f.Remedy == admin.RemedyElectUnclean && len(f.Partitions) > 0:
		return ElectUnclean{Partitions: f.Partitions}
	case f.Remedy == admin.RemedyTerminate:
		return TerminateTransactions{IDs: []string{f.TransactionalID}}
	case f.Remedy == admin.RemedyReset && len(f.Partitions) > 0:
		return ResetOffsets{Groups: []string{f.Subject}, To: Target{Option: ToEarliest}, Only: placesOfPartitions(f.Partitions)}
	case f.Record == nil:
	case f.Remedy == admin.RemedySkip:
		return SkipRecord{Group: f.Subject, Position: *f.Record, Wait: SkipWait}
	case f.Remedy == admin.RemedyAbort:
		return AbortTransaction{TopicPartition: f.Record.TopicPartition, StartOffset: f.Record.Offset}
	}
	return nil
}

// placesOfPartitions returns a place for each topic of some sorted partitions.
func placesOfPartitions(all []admin.TopicPartition) (places []Place) {
	for i, at := range all {
		if i == 0 || at.Topic != all[i-1].Topic {
			places = append(places, Place{Topic: at.Topic})
		}
		last := &places[len(places)-1]
		last.Partitions = append(last.Partitions, at.Partition)
	}
	return places
}
