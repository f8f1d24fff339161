package predict

import (
	"cmp"
	"fmt"
	"slices"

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
	// IsEmptied reports that Stale wins as the last leader, although it has lost its log: see [admin.Succession.Emptied].
	IsEmptied bool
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
	order.Losses = findEmptied(s, r.Brokers)
	var open []race
	for _, one := range findRaces(s) {
		switch {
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
	return order
}

func (r race) lossTo(stale int32) StartLoss {
	return StartLoss{TopicPartition: r.TopicPartition, Stale: stale, Complete: r.Best, IsDoubtful: r.isDoubtful}
}

// findEmptied returns the partitions whose emptied last leader leads once some brokers have returned, in whichever order.
func findEmptied(s *admin.Snapshot, brokers []int32) (losses []StartLoss) {
	for _, t := range s.Topics {
		for i := 0; t.Totals().Offline > 0 && i < len(t.Partitions); i++ {
			p := &t.Partitions[i]
			if !p.Offline() || p.Eligible == nil {
				continue
			}
			if u := s.SuccessionOf(t, p); u.Best >= 0 && u.LeadsAfter(u.Emptied, brokers) {
				at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
				losses = append(losses, StartLoss{TopicPartition: at, Stale: u.Emptied, Complete: u.Best, IsEmptied: true})
			}
		}
	}
	return losses
}

func findRaces(s *admin.Snapshot) (all []race) {
	for _, t := range s.Topics {
		isDoubtful := !t.AllowsUnclean && t.MinISR == 0 // both are read together
		if !t.AllowsUnclean && !isDoubtful || t.Totals().Offline == 0 {
			continue
		}

		for i := range t.Partitions {
			p := &t.Partitions[i]
			if !p.Offline() || p.Opaque() {
				continue
			}
			if u := s.SuccessionOf(t, p); u.Best >= 0 {
				at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
				all = append(all, race{at, u, admin.Without(p.Replicas, u.Complete), isDoubtful})
			}
		}
	}
	return all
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
			return id != r.Best && slices.Contains(r.Complete, id) && slices.Contains(left, r.Best)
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
		text = fmt.Sprintf("%s has lost records of %s, but as its last leader it would lead again. The copy on %s would be lost, too.",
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

// RescueSteps returns what saves the partitions of an emptied last leader, if that is the first loss. While that broker is stopped, the
// complete replicas return, and win an unclean election.
func (o Starts) RescueSteps() (stop string, start []string, elect shell.Line) {
	var partitions []string
	for _, loss := range o.Losses {
		if !loss.IsEmptied || loss.Stale != o.Losses[0].Stale {
			continue
		}
		partitions = append(partitions, loss.String())
		if name := admin.NodeName(loss.Complete); !slices.Contains(start, name) {
			start = append(start, name)
		}
	}
	return admin.NodeName(o.Losses[0].Stale), start, shell.Command("kdrill elect", partitions...).Add("--unclean")
}

// Rescue returns [Starts.RescueSteps] as a command line, for brokers that a supervisor runs.
func (o Starts) Rescue() string {
	stop, start, elect := o.RescueSteps()
	return fmt.Sprintf("%s && %s && %s && kdrill heal", shell.Command("kdrill stop", stop), shell.Command("kdrill start", start...), elect)
}
