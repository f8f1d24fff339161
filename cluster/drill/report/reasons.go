package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/internal/majority"
)

// Reasons explains the result of a case that was played step by step, from its events, waits and counts. Each is a short paragraph.
func Reasons(c *play.Case) []string {
	if c.Measured == nil {
		return nil
	}
	wait, answer := decidingWait(c)
	isAboutWaits := aspectOf(c) == script.AboutWrites || aspectOf(c) == script.AboutReads
	var all []string
	if isAboutWaits || c.Lesson.Partition != "" {
		repair := repairTime(c)
		isOutside := func(e admin.Event) bool { return e.At.Before(c.Began) || e.At.After(repair) }
		events := slices.DeleteFunc(slices.Clone(c.Timeline), isOutside)
		course := describePartition(events, cmp.Or(c.Lesson.Partition, wait.Partition.String()))
		all = append(all, strings.TrimSpace(describeQuorum(events, c.Lesson.Voters)+" "+course))
	}
	if isAboutWaits && answer != unharmed && c.Lost == 0 {
		all = append(all, describeWait(wait))
	}
	all = append(all, describeRecords(c))
	return slices.DeleteFunc(all, func(text string) bool { return text == "" })
}

func describeWait(w waits.Wait) string {
	return fmt.Sprintf("%s waited %s to %s %s: %s.", w.Client, human.Seconds(w.Took()), w.Does, w.Partition, w.Because())
}

// describeQuorum reports how many voters were left, if any has exited.
func describeQuorum(events []admin.Event, voters []string) string {
	exited := map[string]bool{}
	fewest := len(voters)
	for _, e := range events {
		switch {
		case e.Kind() == admin.KindExit && slices.Contains(voters, e.Subject):
			exited[e.Subject] = true
		case e.Kind() == admin.KindStarted:
			delete(exited, e.Subject)
		}
		fewest = min(fewest, len(voters)-len(exited))
	}
	switch {
	case fewest == len(voters):
		return ""
	case majority.Holds(fewest, len(voters)):
		return fmt.Sprintf("%d of the quorum's %d nodes kept running, which is a majority.", fewest, len(voters))
	}
	return fmt.Sprintf("The quorum lost its majority (%d of %d running), so no leader or ISR could change.", fewest, len(voters))
}

// describePartition has a sentence for each of the latest changes of a partition. It joins successive changes of the ISR.
func describePartition(events []admin.Event, partition string) string {
	const most = 5
	var changes []admin.Event
	for _, e := range events {
		switch last := len(changes) - 1; {
		case e.Subject != partition || describeChange(e) == "":
		case last >= 0 && e.ISRChanged().Shrinks() && changes[last].Kind() == admin.KindISR:
			changes[last].Detail = admin.ISRChanged{Before: changes[last].ISRChanged().Before, After: e.ISRChanged().After}
		default:
			changes = append(changes, e)
		}
	}
	var sentences []string
	for _, e := range changes[max(len(changes)-most, 0):] {
		sentences = append(sentences, describeChange(e))
	}
	return strings.Join(sentences, " ")
}

func describeChange(e admin.Event) string {
	switch {
	case e.Kind() == admin.KindLeader && e.Next() != e.Former():
		return e.Next() + " became the leader of " + e.Subject + "."
	case e.Kind() == admin.KindISR:
		return "The ISR of " + e.Subject + " changed from " + e.Words().Old + " to " + e.Words().New + "."
	case e.Kind() == admin.KindOffline:
		return e.Subject + " had no leader."
	case e.Kind() == admin.KindBelowMinISR:
		return "The ISR was then below min ISR."
	case e.Kind() == admin.KindLost:
		return "The new leader lacked " + admin.AtLeast + e.Words().New + "."
	}
	return ""
}

func describeRecords(c *play.Case) string {
	if c.NoWriter || c.Acknowledged == 0 {
		return ""
	}
	text := "Kafka acknowledged " + human.Counted(int(c.Acknowledged), "record") + ". "
	if aspectOf(c) == script.AboutDeliveries && !c.NoGroup {
		return text + "The groups missed " + countOrNone(c.Unread) + ", and got " + countOrNone(c.Redelivered) + " twice."
	}
	text += "It lost " + countOrNone(c.Lost) + ", and stored " + countOrNone(c.Duplicated) + " twice."
	switch {
	case c.Lost > 0 && allWriters(c, func(w measure.Client) bool { return w.Acks == "1" }):
		text += " With acks=1, a leader acknowledges records that no follower has yet."
	case c.Duplicated > 0 && allWriters(c, func(w measure.Client) bool { return !isIdempotent(w) }):
		text += " Without idempotence, a broker does not recognise a write that is sent again."
	case c.Duplicated == 0 && c.Lesson.LosesResponse && len(c.Doubts) == 0 && allWriters(c, isIdempotent):
		text += " The write without a response was sent again, and the broker recognised it by its sequence number."
	case c.Redelivered > 0 && aspectOf(c) == script.AboutReads:
		text += " The groups got " + human.Counted(int(c.Redelivered), "record") + " twice, because a new reader begins at the last commit."
	}
	return text
}

func isIdempotent(w measure.Client) bool {
	if w.Idempotent != nil {
		return *w.Idempotent
	}
	return w.Acks != "0" && w.Acks != "1"
}

func allWriters(c *play.Case, is func(measure.Client) bool) bool {
	differs := func(w measure.Client) bool { return len(w.Consume) == 0 && !is(w) }
	return len(c.Lesson.Clients) > 0 && !slices.ContainsFunc(c.Lesson.Clients, differs)
}

func countOrNone(n int64) string {
	if n == 0 {
		return "none"
	}
	return human.Count(n)
}
