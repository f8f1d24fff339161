package panes

import (
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
)

func TestLatestShowsTheStateOfAGroupWhateverCameBefore(t *testing.T) {
	for _, old := range []string{"", "Empty", "PreparingRebalance", "CompletingRebalance"} {
		change := []admin.Event{{Subject: "orders.kdrill", Detail: admin.GroupChanged{From: old, To: "Stable"}}}
		for _, events := range [][]admin.Event{change, slices.Repeat(change, wording.RebalancesFrom)} {
			for width := 40; width <= 120; width++ {
				sheet := Sheet{Frame: contract.Frame{Width: width, Height: 1, Theme: themes.New(themes.Plain)}}
				sheet.LatestLines("", RecentOf(events, func(admin.Event) bool { return true }))
				if !strings.Contains(sheet.rows[0], "Stable") {
					t.Fatalf("the state is missing in %d cells: %s", width, sheet.rows[0])
				}
			}
		}
	}
}

func TestANoteKeepsItsFirstClausesThatFit(t *testing.T) {
	const note = "it is back in sync; that took 9 s"
	for room, want := range map[int]string{40: note, 25: "it is back in sync …", 5: ""} {
		if got := withNote(nil, note, room).String(); got != want {
			t.Errorf("in %d cells: got %q, want %q", room, got, want)
		}
	}
}
