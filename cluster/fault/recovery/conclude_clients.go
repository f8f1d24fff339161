package recovery

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/outage"
	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// notableWait is the length from which a wait can change an answer. Clients need about as long to find a new leader.
const notableWait = time.Second

func everywhere(admin.TopicPartition) bool { return true }

// waitingAt returns the waits that lasted at a step, or else the open ones.
func waitingAt(all []waits.Wait, step time.Time) (open []waits.Wait) {
	for _, w := range all {
		if !step.IsZero() {
			w.Open = !w.From.After(step) && (w.Open || w.End().After(step))
			w.Seconds = step.Sub(w.From).Seconds()
		}
		if w.Open {
			open = append(open, w)
		}
	}
	return open
}

// withClients adds what clients have measured in some partitions, or else what their end offsets show.
func (r *Record) withClients(answer statement.Answer, isShown func(admin.TopicPartition) bool) statement.Answer {
	if r.Broker < 0 {
		return answer
	}
	if answer = r.withWaits(answer, isShown); slices.ContainsFunc(answer.All(), statement.Statement.IsOfClient) {
		return answer
	}
	return r.withStandstills(answer, isShown)
}

// withStandstills begins an answer with the partitions that got no records for clearly longer than any partition failed.
func (r *Record) withStandstills(answer statement.Answer, isShown func(admin.TopicPartition) bool) statement.Answer {
	s := said(statement.StoodStill)
	shortest := time.Duration(math.MaxInt64)
	for _, still := range r.Standstills {
		if length := still.To.Sub(still.From); isShown(still.Partition) && length > answer.LongestOutage()+notableWait {
			s.Subject = statement.Subject{Name: still.Partition.String(), Count: s.Subject.Count + 1}
			s.Duration.Length, s.Duration.IsOpen = max(s.Duration.Length, length), s.Duration.IsOpen || still.IsOpen
			shortest = min(shortest, length)
		}
	}
	if s.Subject.Count == 0 || r.Answer.IsOpen() {
		return answer
	}

	if s.Subject.Count > 1 {
		s.Subject.Name = ""
	}
	if s.Duration.Length-shortest > notableWait {
		s.Duration.Bound, s.Duration.Shortest = statement.AtMost, shortest
	}
	return ledByWait(answer, s)
}

// withWaits adds the waits of clients, if they were longer than the partitions failed, or for more of them.
func (r *Record) withWaits(answer statement.Answer, isShown func(admin.TopicPartition) bool) statement.Answer {
	measured := slices.DeleteFunc(slices.Clone(r.Waits),
		func(w waits.Wait) bool { return w.Took() < notableWait || !isShown(partitionOf(w)) })
	if len(measured) == 0 {
		return answer
	}

	longest := slices.MaxFunc(measured, func(v, w waits.Wait) int { return cmp.Compare(v.Seconds, w.Seconds) })
	keepsConnections := r.hangs() || r.fault().Verb == cluster.Cut
	if keepsConnections && longest.Took() > answer.LongestOutage()+notableWait {
		return ledByWait(answer, describeWait(longest))
	}
	if longest.Does != waits.Write || !r.Answer.HasOutage() || !r.Outages.Covers(r.Fault.At) {
		return answer
	}
	return r.withNeighbours(answer, longest, measured)
}

// ledByWait puts a wait before all but lost records.
func ledByWait(answer statement.Answer, wait statement.Statement) statement.Answer {
	if answer.IsOfLoss() {
		return answer.WithFirst(wait)
	}
	return answer.LedBy(wait)
}

func describeWait(w waits.Wait) statement.Statement {
	s := about(statement.CouldNotWrite, cmp.Or(w.Client, "a client"))
	s.Duration = statement.Duration{Length: w.Took(), IsOpen: w.Open}
	if w.Does == waits.Read {
		s.Condition = statement.CouldNotRead
	}
	if w.Unfinished {
		s.Duration.Bound = statement.AtLeast
	}
	return s
}

// withNeighbours adds the partitions that worked, but for which the client with the longest wait has waited, too. A broker answers the
// requests of a connection in order, so one partition can hold up all others of its leader.
func (r *Record) withNeighbours(answer statement.Answer, longest waits.Wait, all []waits.Wait) statement.Answer {
	awaited := map[admin.TopicPartition]bool{}
	share := outage.Share{Shortest: longest.Took(), Longest: longest.Took()}
	for _, w := range all {
		if w.Client == longest.Client && w.Does == waits.Write && w.Topic != "" {
			awaited[partitionOf(w)] = true
			share.Shortest = min(share.Shortest, w.Took())
		}
	}

	s := describeWait(longest)
	if len(awaited) > answer.Troubled() {
		s.Condition, s.Subject.Count = statement.CouldNotWriteTo, len(awaited)
		if !share.IsUniform() {
			s.Duration.Bound, s.Duration.Shortest = statement.AtMost, share.Shortest
		}
		if answer.Main.Condition == statement.NoWrites && answer.Troubled() == answer.Main.Subject.Count { // beside the other count
			answer.Main.Condition = statement.OnlyStopped
		}
		return ledByWait(answer, s)
	}

	for _, p := range r.Outages.Periods() {
		delete(awaited, p.Partition)
	}
	note := about(statement.AlsoWaited, s.Subject.Name)
	switch others := slices.Collect(maps.Keys(awaited)); len(others) {
	case 0:
		return answer
	case 1:
		note.Cause.Name = others[0].String()
	default:
		note.Cause.Name = human.More(len(others), "partition")
	}
	return answer.WithFirst(note)
}

// hangs reports whether a broker keeps its connections open without answering.
func (c *Clock) hangs() bool {
	isSilent := unordered(c.Fault) && c.Fault.Note == silentNote
	return c.Broker >= 0 && (c.Fault.New == string(cluster.Pause) || isSilent)
}
