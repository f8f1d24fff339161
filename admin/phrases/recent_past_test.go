package phrases

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func TestThePastOfAGroupSaysWhetherItStillCommits(t *testing.T) {
	noon := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for ago, want := range map[time.Duration]string{time.Second: "every 5 s, the last at 12:00:00", time.Hour: "; until then every 5 s"} {
		p := &admin.GroupPast{LastCommit: noon, CommitEvery: 5 * time.Second, Restarts: 2}
		p.At = noon.Add(ago)
		if got := fmt.Sprint(GroupRows(p, time.Time.UTC)); !strings.Contains(got, want) || !strings.Contains(got, "2 restarts") {
			t.Errorf("got %s, want %s and the restarts", got, want)
		}
	}
}

func TestTheStandingOfAController(t *testing.T) {
	s := &admin.Snapshot{Mode: admin.ModeKRaft, Observers: []admin.Coordinator{{ID: 1, Role: "observer", Lag: 4}}}
	s.Coordinators = []admin.Coordinator{{ID: 101, Role: "leader", Zxid: 9}, {ID: 102, Error: "is silent"}}
	for id, want := range map[int32]string{101: "leader, log end 9", 102: "is silent", 1: "observer, lag 4", 2: ""} {
		if got, _, _ := strings.Cut(Standing(s, id), " ("); got != want {
			t.Errorf("%d: got %q, want %q", id, got, want)
		}
	}

	s.Mode, s.Controller = admin.ModeUnknown, -1
	if got := Standing(s, 101) + ControllerName(s); got != "unknown" {
		t.Errorf("in an unknown mode, got %q", got)
	}
}

func TestAWaitNamesWhatAClientCannotDo(t *testing.T) {
	for want, e := range map[string]admin.Event{
		"cannot read":         {Detail: admin.Waited{IsRead: true, IsOpen: true}},
		"could not read for ": admin.EventJSON{Kind: admin.KindReadStall, New: "2.0 s"}.Event(),
	} {
		if got := Stall(e); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
