package measure

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin/apps"
)

// A program that has written and read nothing could not notice a wait, so there is none to report.
func TestAProgramWithoutRecordsHasNoKnownWaits(t *testing.T) {
	for _, c := range []struct {
		client apps.Client
		known  bool
		want   string
	}{
		{apps.Client{Identity: apps.Identity{Software: "kgo"}, Writes: []string{"orders"}, Written: 7}, true, "billing wrote 7 records without a wait"},
		{apps.Client{Identity: apps.Identity{Software: "kgo"}, Writes: []string{"orders"}}, false, "billing wrote and read no records"},
		{apps.Client{}, false, "billing did not use the proxy, so its waits and errors are unknown: it must connect to BOOTSTRAP_SERVERS"},
	} {
		p := Observed("billing", []apps.Client{c.client})
		if (p.WriteStall != nil) != c.known || p.String() != c.want {
			t.Errorf("%v %q, want %v %q", p.WriteStall != nil, p, c.known, c.want)
		}
	}
}

// The death of a partition's leader tests a program only if the program has noticed it, or uses the topic.
func TestAFaultOfAnotherTopicIsNoEvidence(t *testing.T) {
	course := Course{Last: begun, Topics: map[string]string{"orders": "kill leader:orders/0"}}
	for name, c := range map[string]struct {
		client apps.Client
		want   string
	}{
		"its topic":         {apps.Client{Writes: []string{"orders"}}, ""},
		"a lost connection": {apps.Client{Writes: []string{"mail"}, Lost: 1}, ""},
		"another topic":     {apps.Client{Writes: []string{"mail"}}, "kill leader:orders/0 affected no client, because none uses topic orders"},
	} {
		c.client.Application, c.client.Written, c.client.LastRecord = "shop", 3, begun.Add(time.Second)
		j := newJudge()
		j.observed(Program{Name: "shop", User: true}, false, []apps.Client{c.client})
		if j.requireEffects(course, apps.Report{}); strings.Join(j.Doubts, "; ") != c.want {
			t.Errorf("%s: %q", name, j.Doubts)
		}
	}
}

func TestAVerdictKnowsTheUsersProgramsAndTheirTopicsWithWeakAcks(t *testing.T) {
	clients := []apps.Client{{Writes: []string{"orders"}}, {Writes: []string{"clicks"}, HasWeakAcks: true}}
	clients[0].Application, clients[1].Application = "shop", "shop"
	var v Verdict
	v.observed(Program{Name: "shop", User: true}, false, clients)
	v.observed(Program{Name: "writer"}, false, clients)
	if !slices.Equal(v.UserPrograms(), []string{"shop"}) || !slices.Equal(v.Programs[0].WeakTopics, []string{"clicks"}) {
		t.Errorf("got %+v", v.Programs)
	}
}
