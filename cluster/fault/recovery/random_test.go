package recovery

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/internal/testkit/seed"
)

// undoings has some faults of a node, each with the step that ends it.
var undoings = [][2]string{
	{"kill %s", "start %s"},
	{"pause %s", "resume %s"},
	{"stop %s", "start %s"},
	{"pause-replication %s orders/0", "heal %s pause-replication orders/0"},
	{"cut %s", "heal %s cut"},
}

// randomSteps returns some overlapping faults, which are all undone in the end.
func randomSteps(r *rand.Rand) (steps []string) {
	nodes := []string{"broker-1", "broker-2", "broker-3", "coordinator-2", "coordinator-3"}
	lasting, at := map[string]string{}, 0.0
	toggle := func(node string) {
		step, isLasting := lasting[node]
		if delete(lasting, node); !isLasting {
			kinds := undoings[:2]
			if strings.HasPrefix(node, "broker") {
				kinds = undoings
			}
			kind := kinds[r.IntN(len(kinds))]
			step, lasting[node] = kind[0], kind[1]
		}
		steps = append(steps, fmt.Sprintf("%.1f "+step, at, node))
		at += []float64{0.4, 1.3, 3.5, 7}[r.IntN(4)]
	}

	for range 6 {
		toggle(nodes[r.IntN(len(nodes))])
	}
	for _, node := range nodes {
		if lasting[node] != "" {
			toggle(node)
		}
	}
	return append(steps, fmt.Sprintf("%.1f without busy", at+5))
}

func TestRandomFaults(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(seed.New(t), 0))
stories:
	for range 30 {
		script := []string{"with busy", "without busy"}[r.IntN(2)] + ";" + []string{"with", "without"}[r.IntN(2)] + " late events"
		s := newStage(t, "").play(script + "; end")
		for _, step := range randomSteps(r) {
			script += "; " + step
			if err := s.play(step + "; end").checkFailure(); err != nil {
				t.Errorf("%s: %v", script, err)
				continue stories
			}
		}
		if f := Of(&s.shown); f.IsOpen() {
			t.Errorf("%s: the cluster has recovered, but not these faults: %q", script, describe(f))
		}
	}
}

// checkFailure checks the present failure, and that a status and the next supervisor get the same one.
func (s *stage) checkFailure() error {
	f := s.tracker.ledger.Failure()
	if err := checkSpans(f); err != nil {
		return err
	}
	if orphans := f.Spans.In(failure.Failing...).Where(func(s *failure.Span) bool { return s.Cause == "" }); len(orphans) > 0 {
		return fmt.Errorf("no fault has caused %q", describeSpans(orphans))
	}

	var status cluster.Status
	if err := Publish(f, &status); err != nil {
		return err
	}
	if got := differences(Of(&status), f); got != "" {
		return fmt.Errorf("a status differs:%s", got)
	}

	var next Ledger
	next.Resume(Of(&status), s.timeline[:s.tracker.events], new(s.Status()))
	if got := differences(next.Failure(), f); !f.IsZero() && got != "" {
		return fmt.Errorf("the next supervisor differs:%s", got)
	}
	return nil
}

// describe returns the results and the spans of a failure.
func describe(f failure.Failure) []string {
	return append(describeFaults(f), describeSpans(f.Spans)...)
}

// differences returns the lines that only one of two failures has.
func differences(got, want failure.Failure) (text string) {
	missing := describe(want)
	for _, line := range describe(got) {
		if i := slices.Index(missing, line); i >= 0 {
			missing = slices.Delete(missing, i, i+1)
		} else {
			text += "\n+ " + line
		}
	}
	for _, line := range missing {
		text += "\n- " + line
	}
	return text
}
