package predict

import (
	"cmp"
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// Return is a wish to bring brokers back: to start them, resume them, or repair their links.
type Return struct {
	Brokers []int32
	// RestoresQuorum is true if ZooKeeper nodes or controllers return, too.
	RestoresQuorum bool
	// Voters are the brokers that are also controllers. No broker can join until MissingVotes of them have returned.
	Voters       []int32
	MissingVotes int
}

// Starts is the order of a [Return] that keeps the most records.
//
// If a topic allows unclean elections, the first replica that returns leads an offline partition, and the others delete what it lacks. So a
// stale replica must wait for a complete one. Each turn has the brokers that need not wait. If all must, two partitions need opposite
// orders, or a complete replica does not return. The broker that harms the fewest partitions then goes first.
type Starts struct {
	Turns  []Turn
	Losses []StartLoss
	// Erasures has the copies of lost records that the returning brokers delete, in whichever order.
	Erasures []admin.Erasure

	rescuers []int32 // see [Starts.RescueSteps]
}

// Turn has brokers that can return together.
type Turn struct {
	Brokers []int32
	// Revives has the partitions that must have leaders before the next turn, and Leaders the brokers that they need.
	Revives []admin.TopicPartition
	Leaders []int32
	IsLossy bool
}

// StartLoss is a partition in which a stale replica wins an unclean election.
type StartLoss struct {
	admin.TopicPartition
	Stale, Complete int32
	// IsDoubtful reports that the topic's unclean.leader.election.enable could not be read.
	IsDoubtful bool
	// IsEmptied reports that Kafka takes Stale for complete, although it has lost records: see [admin.Succession.Emptied].
	IsEmptied bool
	// IsStaleDown and IsCompleteUp report that a step of the rescue is done already.
	IsStaleDown, IsCompleteUp bool
}

// race is an offline partition that the first of its replicas to return may lead.
type race struct {
	admin.TopicPartition
	admin.Succession
	stale      []int32
	isDoubtful bool
}

// StartOrder returns the order for brokers that return. The snapshot must know the missing nodes: see [admin.Snapshot.Without].
func StartOrder(s *admin.Snapshot, r Return) (order Starts) {
	order.Losses, order.Erasures = findEmptied(s, r.Brokers), s.Erasures(r.Brokers)
	races := findRaces(s)
	var open []race
	for _, one := range races {
		switch {
		case slices.ContainsFunc(order.Losses, func(l StartLoss) bool { return l.TopicPartition == one.TopicPartition }):
		case one.Pending < 0:
			open = append(open, one)
		case r.RestoresQuorum && s.Failover().State == admin.FailoverLost: // only the outage has postponed the election
			order.Losses = append(order.Losses, one.lossTo(one.Pending))
		}
	}

	for left := slices.Clone(r.Brokers); len(left) > 0; {
		brokers := chooseTurn(left, open)
		if len(order.Turns) == 0 {
			brokers = r.withVotes(brokers, open)
		}
		left = admin.Without(left, brokers)
		open = order.add(brokers, left, open)
	}
	order.rescuers = findRescuers(order.Losses, races)
	return order
}

func (r race) lossTo(stale int32) StartLoss {
	isEmptied := slices.Contains(r.Emptied, stale)
	return StartLoss{
		TopicPartition: r.TopicPartition, Stale: stale, Complete: r.Best,
		IsDoubtful: r.isDoubtful && !isEmptied, IsEmptied: isEmptied, IsStaleDown: isEmptied && stale != r.Pending,
	}
}

// offline yields the offline partitions whose replicas are known.
func offline(s *admin.Snapshot) iter.Seq2[*admin.Topic, *admin.Partition] {
	return func(yield func(*admin.Topic, *admin.Partition) bool) {
		for _, t := range s.Topics {
			for i := 0; t.Totals().Offline > 0 && i < len(t.Partitions); i++ {
				if p := &t.Partitions[i]; p.Offline() && !p.Opaque() && !yield(t, p) {
					return
				}
			}
		}
	}
}

// findEmptied returns the partitions that an emptied replica leads once some brokers have returned, in whichever order.
func findEmptied(s *admin.Snapshot, brokers []int32) (losses []StartLoss) {
	for t, p := range offline(s) {
		u := s.SuccessionOf(t, p)
		winner := u.EmptiedWinner(brokers)
		if winner < 0 || len(u.Complete) == 0 {
			continue
		}

		loss := StartLoss{TopicPartition: admin.TopicPartition{Topic: t.Name, Partition: p.ID}, Stale: winner, Complete: u.Best}
		loss.IsEmptied, loss.IsStaleDown = true, !s.Serves(winner)
		if i := slices.IndexFunc(u.Complete, s.Serves); i >= 0 {
			loss.Complete, loss.IsCompleteUp = u.Complete[i], true
		}
		losses = append(losses, loss)
	}
	return losses
}

func findRaces(s *admin.Snapshot) (all []race) {
	for t, p := range offline(s) {
		r := race{TopicPartition: admin.TopicPartition{Topic: t.Name, Partition: p.ID}, Succession: s.SuccessionOf(t, p)}
		if r.Best < 0 {
			continue
		}

		r.isDoubtful = !t.AllowsUnclean && t.MinISR == 0 // both are read together
		r.stale = r.Emptied
		if t.AllowsUnclean || r.isDoubtful {
			isAsGood := func(id int32) bool { return r.HasAllOf(id, r.Best) }
			r.stale = slices.DeleteFunc(admin.Without(p.Replicas, r.Complete), isAsGood)
			r.Complete = admin.Without(p.Replicas, r.stale)
			if !slices.ContainsFunc(p.Replicas, func(id int32) bool { return !isAsGood(id) }) {
				continue // any replica may lead
			}
		} else if len(r.stale) == 0 || r.NeedsUnclean { // no order helps against an emptied replica that Kafka waits for
			continue
		}
		all = append(all, r)
	}
	return all
}

// findRescuers returns the brokers that have to return for [Starts.RescueSteps]: those with the copies, and those that they must wait for.
func findRescuers(losses []StartLoss, races []race) (brokers []int32) {
	add := func(id int32) {
		if id != losses[0].Stale && !slices.Contains(brokers, id) {
			brokers = append(brokers, id)
		}
	}
	for _, loss := range losses {
		if loss.IsEmptied && loss.Stale == losses[0].Stale && !loss.IsCompleteUp {
			add(loss.Complete)
		}
	}
	for i := 0; i < len(brokers); i++ {
		for _, r := range races {
			if slices.Contains(r.stale, brokers[i]) {
				add(r.Best)
			}
		}
	}
	return brokers
}

// chooseTurn returns the next brokers, at least one.
func chooseTurn(left []int32, open []race) []int32 {
	safe := slices.DeleteFunc(slices.Clone(left), func(id int32) bool { return countStale(open, id) > 0 })
	if len(safe) == 0 {
		return []int32{leastHarmful(left, open)}
	}

	// Kafka may not have reported the last changes of an ISR. So even a complete replica waits for a better one, if that costs nothing.
	best := slices.DeleteFunc(slices.Clone(safe), func(id int32) bool {
		return slices.ContainsFunc(open, func(r race) bool {
			mayBeBehind := id != r.Best && !r.HasAllOf(id, r.Best)
			return mayBeBehind && slices.Contains(r.Complete, id) && slices.Contains(left, r.Best)
		})
	})
	if len(best) > 0 {
		return best
	}
	return safe
}

// countStale counts the partitions in which a broker is stale. One that needs an unclean election outweighs all others, because the user
// can save those by turning such elections off.
func countStale(open []race, broker int32) (n int) {
	for i := range open {
		switch {
		case !slices.Contains(open[i].stale, broker):
		case open[i].NeedsUnclean:
			n += len(open)
		default:
			n++
		}
	}
	return n
}

func leastHarmful(brokers []int32, open []race) int32 {
	return slices.MinFunc(brokers, func(a, b int32) int { return cmp.Compare(countStale(open, a), countStale(open, b)) })
}

// withVotes adds the voters without which a turn cannot join the cluster.
func (r Return) withVotes(turn []int32, open []race) []int32 {
	for {
		others := admin.Without(r.Voters, turn)
		if len(others) == 0 || len(r.Voters)-len(others) >= r.MissingVotes {
			return turn
		}
		turn = append(turn, leastHarmful(others, open))
	}
}

// add appends a turn, and returns the races that it does not decide. later has the brokers of the further turns.
func (o *Starts) add(brokers, later []int32, open []race) (undecided []race) {
	turn := Turn{Brokers: brokers}
	returns := func(id int32) bool { return slices.Contains(brokers, id) }
	follows := func(id int32) bool { return slices.Contains(later, id) }
	for _, r := range open {
		switch stale := slices.IndexFunc(r.stale, returns); {
		case stale >= 0:
			turn.IsLossy = true
			o.Losses = append(o.Losses, r.lossTo(r.stale[stale]))
		case !slices.ContainsFunc(r.Complete, returns):
			undecided = append(undecided, r)
		case slices.ContainsFunc(r.stale, follows), slices.ContainsFunc(r.Complete, follows):
			turn.Revives = append(turn.Revives, r.TopicPartition)
			turn.Leaders = append(turn.Leaders, r.Complete...)
		}
	}

	turn.Leaders = admin.Without(brokers, admin.Without(brokers, turn.Leaders))
	o.Turns = append(o.Turns, turn)
	return undecided
}

// Awaited returns the first turn that later ones wait for, and whether there is one.
func (o Starts) Awaited() (Turn, bool) {
	i := slices.IndexFunc(o.Turns, func(t Turn) bool { return len(t.Revives) > 0 })
	if i < 0 {
		return Turn{}, false
	}
	return o.Turns[i], true
}

// DescribeLosses returns a sentence about the losses, or "".
func (o Starts) DescribeLosses() string {
	if len(o.Losses) == 0 {
		return ""
	}

	first := o.Losses[0]
	text := fmt.Sprintf("%s would win an unclean election of %s, and the acknowledged records that only %s has would be lost.",
		admin.NodeName(first.Stale), first.TopicPartition, admin.NodeName(first.Complete))
	if first.IsEmptied {
		text = fmt.Sprintf("%s has lost records of %s, but Kafka would still elect it. The records on %s would be lost, too.",
			admin.NodeName(first.Stale), first.TopicPartition, admin.NodeName(first.Complete))
	}
	if first.IsDoubtful {
		text = "If " + first.Topic + " allows it, which could not be read, " + text
	}
	if len(o.Losses) > 1 {
		text += " The same holds for " + human.More(len(o.Losses)-1, "partition") + "."
	}
	return text
}

// DescribeErasures returns sentences about the erasures, or "".
func (o Starts) DescribeErasures() string {
	if len(o.Erasures) == 0 {
		return ""
	}

	first := o.Erasures[0]
	const text = "%s has acknowledged records of %s that a later leader lacks. They would be lost for good when it returns."
	sentences := fmt.Sprintf(text, admin.NodeName(first.Broker), first.TopicPartition)
	if len(o.Erasures) == 1 {
		return sentences + " To keep them, first copy " + first.Folder + "."
	}

	var logDirs []string
	for _, e := range o.Erasures {
		logDirs = append(logDirs, filepath.Dir(e.Folder))
	}
	slices.Sort(logDirs)
	sentences += " The same holds for " + human.More(len(o.Erasures)-1, "replica") + "."
	return sentences + " To keep the records, first copy " + human.And(slices.Compact(logDirs)) + "."
}

// CanForbidUnclean reports whether [Starts.ForbidUnclean] works now, and keeps all records of its topic.
func (o Starts) CanForbidUnclean(s *admin.Snapshot) bool {
	needsUnclean := func(r race) bool { return r.Topic == o.Losses[0].Topic && r.NeedsUnclean }
	canAlter := s.Problem == "" && s.Members() > 0 && !s.Failover().IsOutage()
	return canAlter && !o.Losses[0].IsDoubtful && !slices.ContainsFunc(findRaces(s), needsUnclean)
}

// ForbidUnclean returns the command after which the first loss cannot happen.
func (o Starts) ForbidUnclean() shell.Line {
	return shell.Command("kdrill topic alter", o.Losses[0].Topic).With("--config", "unclean.leader.election.enable=false")
}

// RescueSteps returns what saves the partitions of an emptied replica, if that is the first loss. While that broker is stopped, the
// complete replicas return, and win an unclean election. stop is "" if it is down already.
func (o Starts) RescueSteps() (stop string, start []string, elect shell.Line) {
	var partitions []string
	for _, loss := range o.Losses {
		if o.isRescued(loss) {
			partitions = append(partitions, loss.String())
		}
	}
	for _, id := range o.rescuers {
		start = append(start, admin.NodeName(id))
	}
	if !o.Losses[0].IsStaleDown {
		stop = admin.NodeName(o.Losses[0].Stale)
	}
	return stop, start, shell.Command("kdrill elect", partitions...).Add("--unclean")
}

func (o Starts) isRescued(loss StartLoss) bool {
	return loss.IsEmptied && loss.Stale == o.Losses[0].Stale
}

// Rescue returns [Starts.RescueSteps] as a command line, for brokers that a supervisor runs. It ends with the return of all other nodes,
// unless that has a harm of its own.
func (o Starts) Rescue() string {
	stop, start, elect := o.RescueSteps()
	var steps []string
	if stop != "" {
		steps = append(steps, shell.Command("kdrill stop", stop).String())
	}
	if len(start) > 0 {
		steps = append(steps, shell.Command("kdrill heal", start...).String())
	}
	steps = append(steps, elect.String())
	if len(o.Erasures) == 0 && !slices.ContainsFunc(o.Losses, func(loss StartLoss) bool { return !o.isRescued(loss) }) {
		steps = append(steps, "kdrill heal")
	}
	return strings.Join(steps, " && ")
}

// HarmlessHeal returns the step to take while a heal of all nodes would erase records: the return of one broker that loses none, and gives
// an offline partition its leader. isFound is false if nothing would be erased, or if there is no such broker.
func HarmlessHeal(s *admin.Snapshot) (heal shell.Line, isFound bool) {
	var brokers []int32
	for t, p := range offline(s) {
		if u := s.SuccessionOf(t, p); u.Best >= 0 && u.ProspectOf(u.Best) == admin.LeadsAtOnce && !slices.Contains(brokers, u.Best) {
			brokers = append(brokers, u.Best)
		}
	}
	if len(brokers) == 0 || s.Failover().IsOutage() || len(s.Erasures(AbsentBrokers(s))) == 0 {
		return heal, false
	}

	slices.Sort(brokers)
	for _, id := range brokers {
		if alone := StartOrder(s, Return{Brokers: []int32{id}}); len(alone.Losses) == 0 && len(alone.Erasures) == 0 {
			return shell.Command("kdrill heal", admin.NodeName(id)), true
		}
	}
	return heal, false
}

// AbsentBrokers returns the brokers that should serve, but do not.
func AbsentBrokers(s *admin.Snapshot) (ids []int32) {
	for i := range s.Brokers {
		if b := &s.Brokers[i]; !b.Serves() && !s.Removed(b) {
			ids = append(ids, b.ID)
		}
	}
	return ids
}
