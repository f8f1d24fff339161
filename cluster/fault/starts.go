package fault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/predict"
	"kdrill/cluster"
	"kdrill/cluster/recording"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/majority"
	"kdrill/internal/shell"
	"kdrill/internal/sleep"
)

// Starts is the order in which brokers return, so that no stale replica wins an unclean election. The zero value has no order.
type Starts struct {
	predict.Starts
	// Doubt is a sentence if the partitions are unknown, and a broker could take over from one that may have more records.
	Doubt  string
	before *admin.Snapshot
}

// Returns reports whether a verb brings nodes back that are down or paused.
func Returns(verb cluster.Verb) bool {
	return verb == cluster.Start || verb == cluster.Restart || verb == cluster.Resume
}

// PlanStarts returns the order for the return of some nodes, or of all if none is named. It asks the brokers if one serves, and otherwise
// takes the partitions from the recording. In a local cluster, it also compares the logs on the disks.
func PlanStarts(ctx context.Context, status cluster.Status, nodes ...string) Starts {
	if !MayNeedOrder(&status, nodes) {
		return Starts{}
	}
	s := knownLeaders(ctx, status, nodes...)
	order := OrderStarts(&status, s, nodes)
	order.Doubt = doubtAbout(&status, s, nodes)
	return order
}

// doubtAbout returns [Starts.Doubt] for the return of some nodes, or of all.
//
// A local cluster is recorded from a moment after its start, and its supervisor knows when each broker ended. Brokers that ended together
// count as equal. Any other cluster is recorded only at times, and its brokers may have ended unseen. So each broker that stays away may
// be ahead there. If all return, the user could not choose a safer order.
func doubtAbout(status *cluster.Status, s *admin.Snapshot, nodes []string) string {
	const maxAge = 5 * time.Minute // of a reading that still shows the state at the end of a broker
	returns := func(n cluster.NodeStatus) bool { return len(nodes) == 0 || slices.Contains(nodes, n.Name) }
	mayBeAhead := func(n, of cluster.NodeStatus) bool {
		if status.Attached == nil {
			return s == nil && n.Since.Sub(of.Since) > cluster.SessionOf(status.Nodes)/2
		}
		return !returns(n) && (s == nil || n.Since.Sub(s.TopicsAt) > maxAge)
	}

	isOther := func(n cluster.NodeStatus) bool { return n.Role != cluster.Broker || !hasEnded(n) }
	ended := slices.DeleteFunc(slices.Clone(status.Nodes), isOther)
	slices.SortStableFunc(ended, func(a, b cluster.NodeStatus) int { return b.Since.Compare(a.Since) })
	for _, ahead := range ended {
		if i := slices.IndexFunc(ended, func(n cluster.NodeStatus) bool { return returns(n) && mayBeAhead(ahead, n) }); i >= 0 {
			const text = "No broker answers, and no recording shows which replicas have all records. If a topic allows unclean " +
				"elections, %s may win one, and the records that only %s has would be lost."
			return fmt.Sprintf(text, ended[i].Name, ahead.Name)
		}
	}
	return ""
}

// knownLeaders returns the best knowledge about the leaders and replicas of partitions before some nodes start, or nil.
func knownLeaders(ctx context.Context, status cluster.Status, starting ...string) *admin.Snapshot {
	serving, voters := CountVoters(&status)
	hasQuorum := voters == 0 || majority.Holds(serving, voters)
	s := readLeaders(ctx, status, hasQuorum || status.Mode == cluster.KRaft) // a broker needs ZooKeeper to read the configs of a topic
	switch {
	case s == nil:
		s = LastKnown(&status, time.Now())
	case slices.ContainsFunc(s.Topics, func(t *admin.Topic) bool { return t.Totals().Offline > 0 && t.MinISR == 0 }):
		s = withRecordedConfigs(s, recording.LastKnown(status.Directory, time.Now()))
	}
	return WithKnownPast(&status, s, starting...)
}

// readLeaders returns [observe.Leaders] from the brokers that are not away, or nil.
func readLeaders(ctx context.Context, status cluster.Status, mayReadConfigs bool) (s *admin.Snapshot) {
	status.Bootstrap = slices.DeleteFunc(slices.Clone(status.Bootstrap), func(address string) bool {
		return slices.ContainsFunc(status.Nodes, func(n cluster.NodeStatus) bool { return n.Address == address && isAway(n) })
	})
	if len(status.Bootstrap) == 0 {
		return nil
	}

	ask(ctx, status, func(ctx context.Context, client *kclient.Client) {
		if now, err := observe.Leaders(ctx, client, mayReadConfigs); err == nil {
			s = now
		}
	})
	return s
}

// MayNeedOrder reports whether the return of some nodes, or of all, could lose records. In a local cluster, the disk of any broker may
// have changed. Elsewhere it takes two brokers that are away, or one and a voter. In KRaft mode, the return of a single broker can also let
// an emptied last leader lead.
func MayNeedOrder(status *cluster.Status, nodes []string) bool {
	isChosenLocalBroker := func(n cluster.NodeStatus) bool {
		isChosen := slices.Contains(nodes, n.Name) || (len(nodes) == 0 && isAway(n))
		return isChosen && n.Role == cluster.Broker && status.Attached == nil
	}
	if slices.ContainsFunc(status.Nodes, isChosenLocalBroker) {
		return true
	}

	brokers, voters, chosen := 0, 0, 0
	for _, n := range status.Nodes {
		if !n.Role.Member() || !isAway(n) {
			continue
		}
		if n.Role == cluster.Broker {
			brokers++
		}
		if Votes(n) {
			voters++
		}
		if len(nodes) == 0 || slices.Contains(nodes, n.Name) {
			chosen++
		}
	}
	return chosen > 0 && brokers > 0 && (brokers+voters > 1 || status.Mode != cluster.ZooKeeper)
}

// isAway reports whether the cluster may have given up a node.
func isAway(n cluster.NodeStatus) bool { return n.State != cluster.Serving || n.Hurt }

// withRecordedConfigs completes the topics whose configs are unknown. Brokers cannot read them while ZooKeeper is down.
func withRecordedConfigs(s, recorded *admin.Snapshot) *admin.Snapshot {
	if recorded == nil {
		return s
	}
	return s.WithTopics(func(t *admin.Topic) {
		if was, found := recorded.Topic(t.Name); found && t.MinISR == 0 {
			t.MinISR, t.AllowsUnclean = was.MinISR, was.AllowsUnclean
		}
	})
}

// OrderStarts is [PlanStarts] for a snapshot that knows the missing nodes. Without a snapshot, there is no order.
func OrderStarts(status *cluster.Status, s *admin.Snapshot, nodes []string) Starts {
	if s == nil {
		return Starts{}
	}

	s = s.BeforeStarts()
	serving, size := CountVoters(status)
	r := predict.Return{MissingVotes: majority.Of(size) - serving}
	for _, n := range status.Nodes {
		if !isAway(n) || len(nodes) > 0 && !slices.Contains(nodes, n.Name) {
			continue
		}
		r.RestoresQuorum = r.RestoresQuorum || Votes(n)
		switch id := int32(n.ID); {
		case n.Role == cluster.Broker && n.Voter && n.State != cluster.Serving:
			r.Brokers, r.Voters = append(r.Brokers, id), append(r.Voters, id)
		case n.Role == cluster.Broker:
			r.Brokers = append(r.Brokers, id)
		case Votes(n) && n.State != cluster.Serving:
			r.MissingVotes--
		}
	}
	return Starts{Starts: predict.StartOrder(s, r), before: s}
}

// Naming returns the order without the erasures of the brokers that the user has named. Such a start is the way to accept an earlier loss.
func (o Starts) Naming(words []string) Starts {
	o.Erasures = slices.DeleteFunc(slices.Clone(o.Erasures), func(e admin.Erasure) bool {
		return slices.ContainsFunc(words, func(word string) bool { return admin.ParseBroker(word) == e.Broker })
	})
	return o
}

// Harm returns sentences about the records that the return loses, and about a way to keep them. It returns "" if it loses none.
func (o Starts) Harm() string {
	return strings.TrimSpace(o.harmOfElections() + " " + o.DescribeErasures())
}

func (o Starts) harmOfElections() string {
	switch {
	case len(o.Losses) > 0:
	case o.Doubt != "":
		return o.Doubt + " It is safest to begin with the broker that stopped last."
	default:
		return ""
	}

	isOrdered := func(t predict.Turn) bool { return slices.Contains(t.Brokers, o.Losses[0].Complete) }
	isPending := o.before.Serves(o.Losses[0].Stale)
	switch {
	case o.Losses[0].IsEmptied:
		return o.DescribeLosses() + " To keep them, run this instead: " + o.Rescue() + "."
	case isPending:
		return "With a quorum, " + o.DescribeLosses()
	case !slices.ContainsFunc(o.Turns, isOrdered):
		if heal, isFound := predict.HarmlessHeal(o.before); isFound {
			return o.DescribeLosses() + " To keep them, first run " + heal.String() + "."
		}
		return o.DescribeLosses() + " To keep them, start the brokers in the right order: " + shell.Command("kdrill heal").String() + "."
	case o.CanForbidUnclean(o.before):
		return o.DescribeLosses() + " No order of starts avoids that. To keep them, first run " + o.ForbidUnclean().String() + "."
	}
	return o.DescribeLosses() + " No order of starts avoids that."
}

// StartsError refuses a return that loses records, until the user accepts that.
type StartsError struct {
	Harm string
	// IsUnplanned reports that some nodes have returned already, and that only their answers have shown the harm.
	IsUnplanned bool
}

func (e StartsError) Error() string { return e.Harm }

// harmOfStarts describes the records that the return of some nodes, or of all, would lose. The nodes may also be ids of faults.
// words are those that the user has typed for them: see [Starts.Naming].
func harmOfStarts(ctx context.Context, supervisor Nodes, nodes, words []string) (string, error) {
	defer background.Changing(remainsOfFaults)()
	status, err := supervisor.Status(ctx)
	if err != nil {
		return "", err
	}

	if AreIDs(nodes) {
		if nodes = subjectsOf(openOf(&status, nodes)); len(nodes) == 0 {
			return "", nil // undoByID reports the ids
		}
	}
	return PlanStarts(ctx, status, nodes...).Naming(words).Harm(), nil
}

// turnOf returns the index of a node's turn. Nodes that need no order have the first one.
func (o Starts) turnOf(node string) int {
	isNode := func(id int32) bool { return admin.NodeName(id) == node }
	return max(0, slices.IndexFunc(o.Turns, func(t predict.Turn) bool { return slices.ContainsFunc(t.Brokers, isNode) }))
}

// Follow calls bring for some nodes, turn by turn. Between two turns, it waits for the leaders that the next one needs. If a broker does
// not return, the later ones stay away.
func (o Starts) Follow(ctx context.Context, supervisor Statuses, nodes []string, report func(Step), bring func([]string) error) error {
	for i := range max(1, len(o.Turns)) {
		before, err := supervisor.Status(ctx)
		if err != nil {
			return err
		}
		now := slices.DeleteFunc(slices.Clone(nodes), func(name string) bool { return o.turnOf(name) != i })
		later := slices.DeleteFunc(slices.Clone(nodes), func(name string) bool { return o.turnOf(name) <= i })
		if len(now) > 0 {
			err = bring(now)
		}

		if err == nil && len(later) > 0 && len(o.Turns[i].Revives) > 0 {
			const text = "%s will follow once %s a leader with all records"
			report(Step{Text: fmt.Sprintf(text, human.And(later), haveOrHas(o.Turns[i].Revives)), Waits: true})
			err = o.awaitNextTurn(ctx, supervisor, before, o.Turns[i], later)
		}
		if _, isRefusal := errors.AsType[StartsError](err); err != nil && !isRefusal && len(later) > 0 {
			err = fmt.Errorf("%w; %s stayed away, so that no unclean election loses records", err, human.And(later))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// awaitNextTurn waits for the leaders of a turn, and refuses the later nodes if the brokers now show a loss that the plan lacked. A
// recording may be outdated, and the disks do not show which replica Kafka waits for.
func (o Starts) awaitNextTurn(ctx context.Context, supervisor Statuses, before cluster.Status, turn predict.Turn, later []string) error {
	if err := o.awaitLeaders(ctx, supervisor, before, turn); err != nil {
		return err
	}
	status, err := supervisor.Status(ctx)
	if err != nil {
		return err
	}

	now := PlanStarts(ctx, status, later...)
	isNew := func(loss predict.StartLoss) bool {
		isSame := func(planned predict.StartLoss) bool { return planned.TopicPartition == loss.TopicPartition }
		return loss.IsEmptied && !slices.ContainsFunc(o.Losses, isSame)
	}
	if slices.ContainsFunc(now.Losses, isNew) {
		return StartsError{Harm: now.Harm(), IsUnplanned: true}
	}
	return nil
}

func haveOrHas(partitions []admin.TopicPartition) string {
	if len(partitions) == 1 {
		return partitions[0].String() + " has"
	}
	return human.Plural(len(partitions), "partition") + " have"
}

// Statuses is the part of a supervisor that reports its nodes.
type Statuses interface {
	Status(context.Context) (cluster.Status, error)
}

// awaitLeaders waits until the brokers of a turn serve, and its partitions have new leaders.
//
// A broker that was paused reports its old leadership at first, so only a newer leader epoch counts. The epoch stays if the cluster never
// noticed the absence. So the wait ends a session timeout after the brokers serve: by then they have registered in any case.
func (o Starts) awaitLeaders(ctx context.Context, supervisor Statuses, before cluster.Status, turn predict.Turn) error {
	const every, unknownSession = 50 * time.Millisecond, 20 * time.Second
	var servingSince time.Time
	for deadline := time.Now().Add(Patience(before)); ; {
		status, err := supervisor.Status(ctx)
		if err != nil {
			return err
		}
		session := cmp.Or(cluster.SessionOf(status.Nodes), unknownSession)
		absent, hasFailed := firstAbsent(&before, &status, turn.Leaders)
		switch {
		case hasFailed:
			return fmt.Errorf("%s: %s", absent.Name, absent.Failure())
		case absent.Name != "" && time.Now().After(deadline):
			return fmt.Errorf("%s does not serve after %s", absent.Name, Patience(before))
		case absent.Name != "":
		case servingSince.IsZero():
			servingSince = time.Now()
			continue
		case time.Since(servingSince) > session || o.haveNewLeaders(ctx, status, turn.Revives):
			return nil
		}

		if err := sleep.For(ctx, every); err != nil {
			return err
		}
	}
}

// firstAbsent returns a broker that does not serve, or the zero value.
func firstAbsent(before, now *cluster.Status, brokers []int32) (absent cluster.NodeStatus, hasFailed bool) {
	for _, id := range brokers {
		was, _ := before.Node(admin.NodeName(id))
		if n, _ := now.Node(was.Name); n.State != cluster.Serving {
			return n, failed(was, n)
		}
	}
	return absent, false
}

func (o Starts) haveNewLeaders(ctx context.Context, status cluster.Status, partitions []admin.TopicPartition) bool {
	s := readLeaders(ctx, status, false)
	return s != nil && !slices.ContainsFunc(partitions, func(at admin.TopicPartition) bool {
		was, _ := o.before.Partition(at)
		p, exists := s.Partition(at)
		return !exists || p.Offline() || p.LeaderEpoch <= was.LeaderEpoch
	})
}
