package verbs

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

func TestClientsMeasureWhereverTopicsCanBeMade(t *testing.T) {
	for _, access := range []contract.Access{{}, {NoFaults: "no supervisor"}, {NoWrites: "read-only"}} {
		if measure := MeasureKey(contract.Data{Access: access}, "orders", ""); measure.Keys != "W" || measure.Not != access.NoWrites {
			t.Errorf("%+v: %s is refused with %q", access, measure.Keys, measure.Not)
		}
	}
}

func TestKeysThatHurtNothingHereAreNotInTheFooter(t *testing.T) {
	for why, want := range map[string]bool{"": true, "no supervisor": false} {
		d := contract.Data{Access: contract.Access{NoFaults: why}}
		for _, keys := range [][]ui.Key{
			FaultKeys(d, "broker-1", "", ""), FaultsKeys(d, []string{"broker-1", "broker-2"}),
		} {
			kill, there := ui.Find(keys, "K")
			if !there || (kill.Hint != "") != want || kill.Not == "" {
				t.Errorf("access %q: %+v", why, kill)
			}
		}
	}
}

func TestAnElectionNamesWhoWouldLead(t *testing.T) {
	s := &admin.Snapshot{Topics: []*admin.Topic{{Name: "orders", Partitions: []admin.Partition{
		{ID: 0, Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}},
		{ID: 1, Leader: 1, Replicas: []int32{2, 1}, ISR: []int32{1, 2}},
	}}}}
	preview := AskElect(nil)[0].(contract.Preview)
	plan, err := preview.Of.(operate.Elect).Plan(s)
	question := contract.Planned{Preview: preview, Plan: plan, Err: err}.Requests(contract.Data{Page: 20})[0]
	var shown strings.Builder
	for _, line := range question.(ui.Ask).Overlay.Box(ui.Area{Width: 80, Height: 24}).Lines {
		shown.WriteString(line.String() + "\n")
	}
	if want := "orders/1   broker-1 → broker-2"; !strings.Contains(shown.String(), want) {
		t.Errorf("it says %q, without %q", shown.String(), want)
	}
}
