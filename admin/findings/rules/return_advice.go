package rules

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// AdviseHeal returns the advice that brings back all nodes of a supervisor. It names the order of the brokers, or the loss if no order
// keeps all records.
func AdviseHeal(s *admin.Snapshot) string {
	s = s.BeforeStarts()
	order := predict.StartOrder(s, predict.Return{Brokers: predict.AbsentBrokers(s), RestoresQuorum: true})
	if len(order.Erasures) == 0 {
		return adviseOrder(s, order)
	}
	if len(order.Losses) > 0 {
		return order.DescribeErasures() + " " + adviseOrder(s, order)
	}
	if heal, isFound := predict.HarmlessHeal(s); isFound {
		return order.DescribeErasures() + " The offline partitions need another broker first: " + heal.String()
	}
	return order.DescribeErasures() + " To accept their loss: " + shell.Command("kdrill heal").Add("--yes").String()
}

func adviseOrder(s *admin.Snapshot, order predict.Starts) string {
	heal := shell.Command("kdrill heal")
	first, isOrdered := order.Awaited()
	switch {
	case len(order.Losses) > 0 && order.Losses[0].IsEmptied && !s.Failover().IsOutage():
		return order.DescribeLosses() + " To keep them: " + order.Rescue()
	case len(order.Losses) > 0 && order.Losses[0].IsEmptied:
		return order.DescribeLosses() + " First bring back only the quorum: kdrill heal coordinators"
	case len(order.Losses) > 0 && order.CanForbidUnclean(s):
		return "In any order of starts, " + order.DescribeLosses() + " First forbid that: " + order.ForbidUnclean().String()
	case len(order.Losses) > 0:
		return "When the nodes return, " + order.DescribeLosses() + " To accept the loss: " + heal.Add("--yes").String()
	case isOrdered:
		const text = "Start %s first, so that no unclean election loses records of %s. This command keeps that order: %s"
		var topics []string
		for _, at := range first.Revives {
			topics = append(topics, at.Topic)
		}
		return fmt.Sprintf(text, brokerNames(first.Leaders), some(slices.Compact(topics)), heal)
	}
	return "Bring back all nodes: " + heal.String()
}

// describeEnding returns a sentence about the end of a process that a supervisor has seen.
func describeEnding(e admin.Ending) string {
	switch e {
	case admin.Killed:
		return "Its process was killed."
	case admin.StoppedCleanly:
		return "Its process was stopped."
	case admin.RanOutOfSpace:
		return "Its process has ended, because kdrill filled its disk."
	case admin.Crashed:
		return "Its process has failed."
	}
	return "Its process has ended."
}

// adviseReturn returns the advice for a broker that has left the cluster.
func adviseReturn(s *admin.Snapshot, b *admin.Broker) string {
	name := admin.NodeName(b.ID)
	if !b.IsMissing() {
		return adviseStartByHand(s, b.ID)
	}

	switch found := s.BeforeStarts(); {
	case found.Counted().Offline > 0 && (len(predict.AbsentBrokers(found)) > 1 || len(startAlone(found, b.ID).Losses) > 0),
		len(s.Erasures([]int32{b.ID})) > 0:
		return AdviseHeal(s)
	case b.IsHalted():
		return "End the pause: " + shell.Command("kdrill resume", name).String()
	case b.IsCutOff():
		return "Repair its links: " + shell.Command("kdrill heal", name).String()
	case s.EndingOf(b.ID) == admin.RanOutOfSpace:
		return "Make space, and start it: " + shell.Command("kdrill heal", name).String()
	case s.EndingOf(b.ID) == admin.Crashed:
		return "Its log has the reason. If its disk cannot be repaired, empty its log directories. Then start it: " +
			shell.Command("kdrill heal", name).String()
	}
	return "Start it: " + shell.Command("kdrill heal", name).String()
}

func startAlone(s *admin.Snapshot, broker int32) predict.Starts {
	return predict.StartOrder(s, predict.Return{Brokers: []int32{broker}})
}

// adviseStartByHand returns the advice for a broker that the user has to start.
func adviseStartByHand(s *admin.Snapshot, broker int32) string {
	const start = "Look at its log and its host, and start it again."
	if s.Counted().Offline == 0 {
		return start
	}

	alone := startAlone(s, broker)
	if len(alone.Losses) == 0 {
		return start + describeNeeds(s, broker)
	}
	all := predict.StartOrder(s, predict.Return{Brokers: predict.AbsentBrokers(s)})
	switch {
	case alone.Losses[0].IsEmptied:
		return "Do not start it yet: " + alone.DescribeLosses() + " " + describeRescue(alone)
	case len(all.Losses) > 0:
		const text = "Do not start it yet. In any order of starts, %s First forbid that: %s"
		return fmt.Sprintf(text, all.DescribeLosses(), all.ForbidUnclean())
	}
	return "Start " + admin.NodeName(alone.Losses[0].Complete) + " first, and this broker afterwards. Otherwise " + alone.DescribeLosses()
}

// describeRescue returns [predict.Starts.RescueSteps] for brokers that the user has to stop and start.
func describeRescue(order predict.Starts) (text string) {
	stop, start, elect := order.RescueSteps()
	if stop != "" {
		text += "Stop " + stop + ". "
	}
	if len(start) > 0 {
		text += "Start " + human.And(start) + ". "
	}
	return text + "Then run: " + elect.String()
}

// describeNeeds returns sentences about the offline partitions of a broker, after a space, or "". Kafka trusts a broker even if it returns
// with a new disk, and kdrill cannot see that before.
func describeNeeds(s *admin.Snapshot, broker int32) (text string) {
	warning := ""
	for at, p := range s.Replicas(broker) {
		t, _ := s.Topic(at.Topic)
		awaited := s.Awaits(t, p)
		if text == "" && len(awaited) > 0 && !slices.Equal(awaited, []int32{broker}) {
			text = " " + describeAwaited(s, t, p)
		}
		if warning == "" && slices.Contains(awaited, broker) && len(p.Replicas) > 1 {
			warning = " If it has lost its disk, do not start it yet: it could lead " + at.String() + " with an empty log. " +
				"Start the other replicas, and give the offline partitions a leader with kdrill elect --unclean."
		}
	}
	return text + warning
}

// describeAwaited returns a sentence about the brokers that an offline partition needs.
func describeAwaited(s *admin.Snapshot, t *admin.Topic, p *admin.Partition) string {
	u := s.SuccessionOf(t, p)
	at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
	mayLead := func(id int32) bool { return u.ProspectOf(id) == admin.LeadsIfClean }
	var names []string
	for _, id := range u.Awaited {
		names = append(names, admin.NodeName(id))
	}

	switch {
	case len(names) == 1:
		return fmt.Sprintf("%s waits for %s.", at, names[0])
	case slices.ContainsFunc(u.Awaited, mayLead):
		return fmt.Sprintf("%s needs %s. One is enough if it stopped cleanly. After crashes, each is needed.", at, human.And(names))
	}
	return fmt.Sprintf("%s needs %s, because each has crashed.", at, human.And(names))
}
