package contract

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/tui/widgets/ui"
)

func TestMarksNameTheirNodesAsFarAsThereIsRoom(t *testing.T) {
	from := time.Unix(6000, 0)
	for want, seconds := range map[string][]int{
		"▲kill broker-1":                       {10},
		"kill broker-1▲":                       {58},
		"▲kill broker-1 kill broker-2▲":        {10, 58},
		"kill broker-1▲ ▲kill broker-2":        {20, 30},
		"2 faults: kill broker-1, broker-2▲ ▲": {44, 58},
		"▲▲2 faults: kill broker-1, broker-2":  {10, 11},
		"▲2 faults: kill broker-1, broker-2":   {10, 10},
		"▲kill ▲kill ▲kill ▲kill ▲kill":        {5, 17, 29, 41, 53},
	} {
		var d Data
		for i, second := range seconds {
			at := from.Add(time.Duration(second) * time.Second)
			d.Events = append(d.Events, admin.Event{At: at, Subject: admin.NodeName(int32(i + 1)), Detail: admin.Faulted{Verb: "kill"}})
		}
		axis := ui.Axis{From: from, To: from.Add(time.Minute), Cells: 60}
		d.MarkFaults(&axis)
		if got := strings.Join(strings.Fields(axis.Line().String()), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOneCommandOnSeveralNodesHasOneMark(t *testing.T) {
	from := time.Unix(6000, 0)
	var d Data
	for _, node := range []string{"broker-1", "broker-2"} {
		d.Events = append(d.Events, admin.Event{At: from, Subject: node, Detail: admin.Faulted{Verb: "kill", AllNodes: "rack c"}})
	}
	axis := ui.Axis{From: from, To: from.Add(time.Minute), Cells: 60}
	d.MarkFaults(&axis)
	if got := strings.TrimSpace(axis.Line().String()); got != "▲kill rack c" {
		t.Errorf("got %q", got)
	}
}
