package cluster

import "testing"

func TestEventsOfFormat5GetTheValuesOfTheirNotes(t *testing.T) {
	for line, want := range map[string]string{
		`{"kind":"isr","note":"broker-3 is no longer a replica, broker-2 is out of sync"}`: "3|",
		`{"kind":"isr","note":"broker-3, broker-12 are no longer a replica"}`:              "3,12|",
		`{"kind":"isr","note":"broker-2 is out of sync"}`:                                  "|",
		`{"kind":"group","note":"2 members -> 1 member: m2 left"}`:                         "|m2 left",
		`{"kind":"group","note":"rebalanced: a: b left","rebalance":"m2 left"}`:            "|m2 left",
		`{"kind":"group","note":"other: words","format":12}`:                               "|",
		`{"kind":"fault","note":"by hand: broker-3 is no longer a replica"}`:               "|",
	} {
		if e, err := EventLine(line).Event(); err != nil || e.Removed+"|"+e.Rebalance != want {
			t.Errorf("%s: got %+v, want %s: %v", line, e, want, err)
		}
	}
}
