package e2e

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster/measure"
	"kdrill/internal/testkit/need"
)

// faultReport compares kdrill's report of a fault with the observations of a client.
type faultReport struct {
	fault  string
	at     time.Time
	hit    map[string]time.Time // partitions whose isr the node has left, and the time
	stalls []waits.Wait
}

// stallEnd returns the end of the stall of a partition that the client observed when the node was declared dead.
// Shorter stalls do not count: it must cover most of the time since the fault.
func (f faultReport) stallEnd(partition string, givenUp time.Time) (end time.Time, ok bool) {
	for _, s := range f.stalls {
		from, to := s.From, s.End()
		if s.Cluster && s.Partition.String() == partition && from.Before(f.at.Add(givenUp.Sub(f.at)/2)) && !to.Before(givenUp) {
			return to, true
		}
	}
	return end, false
}

// lastHit returns the time at which the node left the isr of its last partition.
func (f faultReport) lastHit() (at time.Time) {
	for _, one := range f.hit {
		if one.After(at) {
			at = one
		}
	}
	return at
}

const measuredTopic = "orders" // the client measures a copy of this topic

// measureFaults applies a fault to each broker in turn while a client writes. Each broker leads two of six partitions,
// follows in two, and has no replica of the other two.
func measureFaults(t testing.TB) (all []faultReport) {
	c := startLocal(t, "--brokers", "3", "--coordinators", "1")
	place(t, c, measuredTopic, []int32{1, 2}, []int32{2, 1}, []int32{1, 3}, []int32{3, 1}, []int32{2, 3}, []int32{3, 2})
	c.Run("client", "start", measuredTopic, "--rate", "300")
	for _, f := range []struct{ verb, node, undo string }{{"kill", "broker-1", "start"}, {"pause", "broker-2", "resume"}, {"stop", "broker-3", "start"}} {
		begun := time.Now()
		happened := func(kind, subject string) bool {
			return slices.ContainsFunc(c.Events(begun), func(e admin.Event) bool { return e.Kind() == kind && e.Subject == subject })
		}
		c.Run(f.verb, f.node, "--yes")
		eventually(t, f.node+" is given up", func() bool { return happened("session", f.node) && len(hits(c.Events(begun), f.node)) == 4 })
		c.Run(f.undo, f.node)
		eventually(t, f.node+" is in sync again", func() bool { return happened("recovered", f.node) })
		c.Run("elect") // otherwise the next fault may interrupt the controller while it returns the node's partitions
		one := faultReport{fault: f.verb + " " + f.node, hit: hits(c.Events(begun), f.node)}
		for _, e := range c.Events(begun) {
			if e.Kind() == "fault" && e.Subject == f.node {
				one.at = e.At
			}
		}
		all = append(all, one)
	}
	out, errText, err := c.Try("client", "stop", "--output", "json")
	var verdict measure.Verdict
	parseErr := json.Unmarshal([]byte(out), &verdict)
	if parseErr != nil || err != nil || verdict.Lost > 0 {
		t.Fatalf("%v, %v: %s%s", parseErr, err, out, errText)
	}
	for i := range all {
		all[i].stalls = verdict.Stalls
	}
	return all
}

// hits returns the partitions whose isr a node has left, with the first time.
func hits(events []admin.Event, node string) map[string]time.Time {
	hit, id := map[string]time.Time{}, strings.TrimPrefix(node, "broker-")
	for _, e := range events {
		left := e.Kind() == "isr" && slices.Contains(strings.Split(e.Words().Old, ","), id) &&
			!slices.Contains(strings.Split(e.Words().New, ","), id)
		if _, known := hit[e.Subject]; left && !known && strings.HasPrefix(e.Subject, measure.Twin(measuredTopic)+"/") {
			hit[e.Subject] = e.At
		}
	}
	return hit
}

// A fault hits exactly those partitions that accept no records until the time in kdrill's report. The test runs alone,
// because a client that waits for the processor cannot tell short stalls apart.
func TestReportedPartitionsAreThoseThatStall(t *testing.T) {
	need.Long(t, "a series of faults")
	for _, f := range measureFaults(t) {
		for id := range 6 {
			partition := fmt.Sprintf("%s/%d", measure.Twin(measuredTopic), id)
			givenUp, hit := f.hit[partition]
			if !hit {
				givenUp = f.lastHit()
			}
			_, stalled := f.stallEnd(partition, givenUp)
			if stopped := strings.HasPrefix(f.fault, "stop"); stalled != (hit && !stopped) { // a stopping broker first hands over its leadership
				t.Errorf("%s: %s was hit according to kdrill: %v, according to a client: %v, in %+v", f.fault, partition, hit, stalled, f.stalls)
			}
		}
	}
}

// BenchmarkWhatAClientFeels prints how much later than in kdrill's report a client can write again. It prints one value
// for each partition, in the order in which kdrill reports their new leaders and isrs.
func BenchmarkWhatAClientFeels(b *testing.B) {
	for b.Loop() {
		out := tabwriter.NewWriter(os.Stdout, 0, 8, 2, ' ', 0)
		fmt.Fprintln(out, "\nfault\tpartition\tkdrill\tclient\tlater")
		for _, f := range measureFaults(b) {
			order := slices.SortedFunc(maps.Keys(f.hit), func(x, y string) int { return f.hit[x].Compare(f.hit[y]) })
			for _, partition := range order {
				reported := f.hit[partition].Sub(f.at).Milliseconds()
				if end, ok := f.stallEnd(partition, f.hit[partition]); ok {
					observed := end.Sub(f.at).Milliseconds()
					fmt.Fprintf(out, "%s\t%s\t%d ms\t%d ms\t%d ms\n", f.fault, partition, reported, observed, observed-reported)
				} else {
					fmt.Fprintf(out, "%s\t%s\t%d ms\tno stall\n", f.fault, partition, reported)
				}
			}
		}
		out.Flush()
	}
}
