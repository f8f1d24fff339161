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
	order := predict.StartOrder(s, predict.Return{Brokers: absentBrokers(s), RestoresQuorum: true})
	heal := shell.Command("kdrill heal")
	first, isOrdered := order.Awaited()
	switch {
	case len(order.Losses) > 0 && order.CanForbidUnclean(s):
		return "In any order of starts, " + order.DescribeLosses() + " First forbid that: " + order.ForbidUnclean().String()
	case len(order.Losses) > 0:
		return "When the nodes return, " + order.DescribeLosses() + " To accept that: " + heal.Add("--yes").String()
	case isOrdered:
		const text = "Start %s first, so that no unclean election loses records of %s. This command keeps that order: %s"
		return fmt.Sprintf(text, brokerNames(first.Leaders), first.Revives[0].Topic, heal)
	}
	return "Bring back all nodes: " + heal.String()
}

// absentBrokers returns the brokers that should serve, but do not.
func absentBrokers(s *admin.Snapshot) (ids []int32) {
	for i := range s.Brokers {
		if b := &s.Brokers[i]; !b.Serves() && !s.Removed(b) {
			ids = append(ids, b.ID)
		}
	}
	return ids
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
		return "Look at its log and its host, and start it again." + describeOthersFirst(s, b.ID)
	}

	switch {
	case s.Counted().Offline > 0 && len(absentBrokers(s)) > 1:
		return AdviseHeal(s)
	case b.IsHalted():
		return "End the pause: " + shell.Command("kdrill resume", name).String()
	case b.IsCutOff():
		return "Repair its links: " + shell.Command("kdrill heal", name).String()
	case s.EndingOf(b.ID) == admin.RanOutOfSpace:
		return "Make space, and start it: " + shell.Command("kdrill heal", name).String()
	case s.EndingOf(b.ID) == admin.Crashed:
		return "Its log has the reason. Then start it: " + shell.Command("kdrill heal", name).String()
	}
	return "Start it: " + shell.Command("kdrill heal", name).String()
}

// describeOthersFirst returns a sentence that begins with a space if the start of a broker loses records or does not suffice, or else "".
func describeOthersFirst(s *admin.Snapshot, broker int32) string {
	if s.Counted().Offline == 0 {
		return ""
	}

	if alone := predict.StartOrder(s, predict.Return{Brokers: []int32{broker}}); len(alone.Losses) > 0 {
		all := predict.StartOrder(s, predict.Return{Brokers: absentBrokers(s)})
		if len(all.Losses) > 0 {
			return " In any order of starts, " + all.DescribeLosses() + " First forbid that: " + all.ForbidUnclean().String()
		}
		return " But start " + admin.NodeName(alone.Losses[0].Complete) + " before it. Otherwise " + alone.DescribeLosses()
	}

	for at, p := range s.Replicas(broker) {
		t, _ := s.Topic(at.Topic)
		if awaited := s.Awaits(t, p); len(awaited) > 0 && !slices.Equal(awaited, []int32{broker}) {
			return " " + describeAwaited(s, t, p)
		}
	}
	return ""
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
		return fmt.Sprintf("%s needs %s, which has every committed record.", at, names[0])
	case slices.ContainsFunc(u.Awaited, mayLead):
		return fmt.Sprintf("%s needs %s: one of them if it has stopped cleanly, and all of them after crashes.", at, human.And(names))
	}
	return fmt.Sprintf("%s needs %s, because all of them have crashed.", at, human.And(names))
}
