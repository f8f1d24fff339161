package records

import (
	"slices"
	"strings"
	"testing"

	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

func TestLayoutIsRestored(t *testing.T) {
	r := read(t, 300)
	r.stop()
	before := contract.Layout{Filter: "key:^1.7$", Columns: []string{"$offset", "$partition"}}
	r.Screen = New("orders")
	r.Arrange(before)
	r.do(r.Enter())
	r.until("all ten are found", func() bool { return len(r.list.rows) == 10 && !r.session.IsSearching() })
	if l := r.Layout(); !l.Equal(before) {
		t.Errorf("the layout is now %+v", l)
	}
	const reminder = "This filter is from last time. Press esc to show all records."
	if text := see(r.Screen, 80, 10); !strings.Contains(text, reminder) || !strings.Contains(text, "$offset") {
		t.Errorf("got\n%s", text)
	}
	r.press("esc")
	r.until("all records are shown", func() bool { return len(r.list.rows) > 10 })
	if text := see(r.Screen, 80, 10); r.Layout().Filter != "" || strings.Contains(text, "last time") {
		t.Errorf("the filter is still there:\n%s", text)
	}
}

func TestUnusableLayoutIsIgnored(t *testing.T) {
	for _, l := range []contract.Layout{
		{Filter: ".a >"},
		{Filter: "a\x1b[2Jb"},
		{Columns: []string{".a |", "\x1b]0;x\a"}},
		{Columns: []string{".a\n| .b"}},
	} {
		s := New("orders")
		s.Arrange(l)
		if got := s.Layout(); !got.Equal(contract.Layout{}) || s.filter.reminder() != "" {
			t.Errorf("%q became %+v", l, got)
		}
	}
}

// A search that the user has not started must not cost anything while another screen is open.
func TestRestoredSearchEndsWithItsScreen(t *testing.T) {
	s := New("orders")
	s.Arrange(contract.Layout{Filter: "rare"})
	s.Enter()
	if !slices.ContainsFunc(s.Leave(), func(r ui.Request) bool { _, stops := r.(contract.Untail); return stops }) {
		t.Error("the search continues after the user has left")
	}
	if len(s.Enter()) == 0 {
		t.Error("the search does not start again")
	}
}
