package recovery

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin/failure"
	"kdrill/cluster/fault/impact"
)

// A scenario has a script for [stage.play], and the lines that it must give:
//
//	f1 broker-1 killed: … (over at 9.6)   the headline and the end of each fault
//	f1 writer-1 could not write for 2.4 s.  its second line, if it has one
//	dead broker-1 0..8 f1                   a span with its cause; 1~2 is a time between two readings
//	no no_records                           a state without spans
//
// Only the states that a scenario names are compared, but these with all their spans. "…" stands for any text.
type scenario struct{ name, script, want string }

// playAll plays each scenario in both orders of events and snapshots.
func playAll(t *testing.T, all []scenario) {
	t.Parallel()
	for _, one := range all {
		for _, order := range []string{"early events", "late events"} {
			t.Run(one.name+"/"+order, func(t *testing.T) {
				s := newStage(t, t.TempDir()).play("with " + order + ";" + one.script)
				expect(t, s.failures(), one.want)
			})
		}
	}
}

func expect(t *testing.T, all []failure.Failure, lines string) {
	t.Helper()
	var want, got, spans []string
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		want = append(want, strings.TrimSpace(line))
	}
	for _, f := range all {
		got, spans = append(got, describeFaults(f)...), append(spans, describeSpans(f.Spans)...)
		if err := checkSpans(f); err != nil {
			t.Error(err)
		}
	}
	for _, span := range spans {
		state, _, _ := strings.Cut(span, " ")
		if slices.ContainsFunc(want, func(line string) bool { return line == "no "+state || strings.HasPrefix(line, state+" ") }) {
			got = append(got, span)
		}
	}

	want = slices.DeleteFunc(want, func(line string) bool { return strings.HasPrefix(line, "no ") })
	isMissing := func(pattern string) bool {
		head, tail, hasGap := strings.Cut(pattern, "…")
		matches := func(line string) bool {
			return line == pattern || hasGap && strings.HasPrefix(line, head) && strings.HasSuffix(line, tail)
		}
		return !slices.ContainsFunc(got, matches)
	}
	if len(got) != len(want) || slices.ContainsFunc(want, isMissing) {
		t.Errorf("got\n%s\nwant\n%s\nall spans: %s", strings.Join(got, "\n"), strings.Join(want, "\n"), strings.Join(spans, "; "))
	}
}

func describeFaults(f failure.Failure) (lines []string) {
	for _, i := range impact.All(f) {
		how := "open"
		switch end := i.Fault.End(); {
		case end.Unmeasured != "":
			how = end.Unmeasured
		case end.Next != nil:
			how = "replaced at " + second(end.At)
		case end.IsRecovery():
			how = "over at " + second(end.At)
		}
		lines = append(lines, fmt.Sprintf("%s %s (%s)", i.Fault.ID(), i.Headline(), how))
		if clients := i.Clients(); clients != "" {
			lines = append(lines, i.Fault.ID()+" "+clients)
		}
	}
	return lines
}

func describeSpans(all failure.Spans) (lines []string) {
	for _, s := range all {
		subject := s.Name
		for i := 0; s.Name == "" && i < len(s.Partitions); i++ {
			subject += " " + s.Partitions[i].String()
		}
		line := fmt.Sprintf("%s %s %s..%s %s", s.State, subject, describeTime(s.From), describeTime(s.To), s.Cause)
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines
}

func describeTime(t failure.Time) string {
	if t.Earliest.Equal(t.Latest) {
		return second(t.Latest)
	}
	return second(t.Earliest) + "~" + second(t.Latest)
}

func second(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return fmt.Sprint(float64(at.Sub(start).Round(time.Millisecond).Milliseconds()) / 1000)
}

// checkSpans checks what holds for every failure: lengths are ordered, and a partition has one condition at a time.
func checkSpans(f failure.Failure) error {
	for i := range f.Spans {
		s := &f.Spans[i]
		if l := s.Length(f.AsOf); l.Min > l.Likely || l.Likely > l.Max || s.End(f.AsOf).Before(s.Begin()) {
			return fmt.Errorf("%s has the length %#v", describeSpans(f.Spans[i:i+1]), l)
		}
	}
	for _, o := range f.Spans.Outages(f.AsOf) {
		if l := o.Length(); l.Min > l.Likely || l.Likely > l.Max {
			return fmt.Errorf("the outage of %s has the length %#v", o.Partition, l)
		}
	}

	conditions := f.Spans.In(failure.Conditions...)
	for i, a := range conditions {
		for _, b := range conditions[:i].During(a.Begin(), a.To.Moment()) {
			for _, at := range a.Partitions {
				if slices.Contains(b.Partitions, at) {
					return fmt.Errorf("these spans overlap: %q", describeSpans(failure.Spans{a, b}))
				}
			}
		}
	}
	return nil
}
