package tui

import (
	"testing"
	"time"

	"kdrill/cluster/recovery"
)

func TestAnOpenFaultShowsWhatClientsFeel(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	stalled := []recovery.Stall{{Of: "orders.kdrill/0", Since: now.Add(-2 * time.Second)}, {Of: "orders.kdrill/1", Since: now.Add(-5100 * time.Millisecond)}}
	for want, c := range map[string]recovery.Interruptions{
		"": {},
		" clients   orders.kdrill/1 CANNOT WRITE 5.1 s and 1 more partition": {Stalled: stalled, Stall: 9 * time.Second},
		" clients   g1 NOT READING 2.0 s   could not write for 2.1 s":        {Stall: 2100 * time.Millisecond, Unread: []recovery.Stall{{Of: "g1", Since: now.Add(-2 * time.Second)}}},
		" clients   could not write for 5.2 s   billing could not write for 3.9 s   mail CANNOT READ 2.0 s": {Stall: 5200 * time.Millisecond, Applications: []recovery.Felt{
			{Name: "billing", Write: recovery.Interruption{Longest: 3900 * time.Millisecond}}, {Name: "mail", Read: recovery.Interruption{Since: now.Add(-2 * time.Second)}},
		}},
		" clients   could not read for 2.1 s": {ReadStall: 2100 * time.Millisecond},
	} {
		got := ""
		for _, line := range interruptions(&recovery.Clock{Interruptions: c}, now) {
			got += line.String()
		}
		if got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
