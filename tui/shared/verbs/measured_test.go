package verbs

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/measure"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestTheResultOfAMeasurementClaimsOnlyWhatWasMeasured(t *testing.T) {
	start := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	wait := waits.Wait{Client: "writer-1", Does: waits.Write, Partition: waits.Partition{Topic: "bills"}, From: start, Seconds: 2.5}
	writes := []measure.Answered{{At: start}, {At: start.Add(time.Minute)}}
	killed := []admin.Event{{At: start, Subject: "broker-1", Fault: "f1", Detail: admin.Faulted{Verb: "kill"}}}
	failures := []failure.Failure{uitest.With(recovery.FromEvents(killed)[0], failure.OfWait(wait))}
	for wanted, v := range map[string]measure.Verdict{
		"No acknowledged record was lost.|acknowledged 900   consumed 900   lost 0|slowest write 2.5 s|broker-1 killed|waited 2.5 s": {
			Verdict: measure.Held, Acknowledged: 900, Read: 900, Stalls: measure.Stalls{wait}, Writes: writes,
		},
		"Acknowledged records were lost.|lost 7":                     {Verdict: measure.Held, Lost: 7}, // acks=1 promises nothing
		"No loss was found, but a promise was broken.":               {Verdict: measure.Broken},
		"No writer ran|acknowledged 0   lost ?|longest wait unknown": {Verdict: measure.Held, NoWriter: true},
		"No loss was found, but not everything could be checked.|paused": {
			Verdict: measure.Inconclusive, Doubts: []string{"it was paused"},
		},
	} {
		text := ""
		for _, line := range MeasuredPager(&v, &contract.Data{Failures: failures, Now: start.Add(time.Minute)}).Lines(80) {
			text += line.String() + "\n"
		}
		if first, _, _ := strings.Cut(wanted, "|"); !strings.HasPrefix(text, first) {
			t.Errorf("%q is not first in\n%s", first, text)
		}
		for want := range strings.SplitSeq(wanted, "|") {
			if !strings.Contains(text, want) {
				t.Errorf("no %q in\n%s", want, text)
			}
		}
	}
}

func TestTheCopyOfAMeasurementIsTheParagraphOfItsFault(t *testing.T) {
	start := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	killed := []admin.Event{{At: start, Subject: "broker-1", Fault: "f1", Detail: admin.Faulted{Verb: "kill"}}}
	d := contract.Data{Cluster: "shop", Failures: recovery.FromEvents(killed), Now: start.Add(time.Minute)}
	v := measure.Verdict{Verdict: measure.Held, Lost: 7, Writes: []measure.Answered{{At: start}, {At: d.Now}}}

	got := MeasuredPager(&v, &d).Copy
	if !strings.HasPrefix(got, "broker-1 killed: ") || !strings.Contains(got, "Acknowledged records were lost.\nCluster shop, ") {
		t.Errorf("got %q, want the fault, the loss and the place", got)
	}
}

func TestOnlyAnEmptyLocalTopicGetsTestRecords(t *testing.T) {
	for name, c := range map[string]struct {
		status *cluster.Status
		end    int64
		want   bool
	}{
		"empty": {&cluster.Status{}, 0, true}, "used": {&cluster.Status{}, 5, false},
		"unknown": {&cluster.Status{}, -1, false}, "of another cluster": {nil, 0, false},
	} {
		s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "bills", Partitions: []admin.Partition{{End: c.end}}}}}
		question := AskMeasure(contract.Data{Status: c.status, Snapshot: s}, "bills")[0].(ui.Ask).Overlay.(*ui.Confirm)
		if got := question.Choices[0].Act.(contract.Measure).OnTopic; got != c.want {
			t.Errorf("%s: on the topic itself: %v", name, got)
		}
	}
}
