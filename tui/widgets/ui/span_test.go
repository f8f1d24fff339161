package ui

import "testing"

func TestAChangeLosesItsOldValueFirst(t *testing.T) {
	for _, c := range []struct {
		text  string
		width int
		want  string
	}{
		{"PreparingRebalance → Stable", 27, "PreparingRebalance → Stable"},
		{"PreparingRebalance → Stable", 26, "PreparingRebalan~ → Stable"},
		{"leader broker-2 → broker-3", 19, "leader ~ → broker-3"},
		{"leader broker-2 → broker-3", 0, "leader ~ → broker-3"},
		{"name: 주문내역 → a", 15, "name: 주문~ → a"},
		{"broker-2 → broker-1 (32), broker-3 (8)", 20, "broker-2 → broker-1 (32), broker-3 (8)"},
		{"name:  → a", 3, "name:  → a"},
		{"3 → 6 partitions", 8, "3 → 6 partitions"},
		{"created, 3 partitions", 8, "created, 3 partitions"},
	} {
		if got := Plain(c.text).CutOldValue(c.width).String(); got != c.want {
			t.Errorf("%q in %d cells is %q, want %q", c.text, c.width, got, c.want)
		}
	}
}

func TestALineThatEndsAtItsWidthIsMarkedOnlyIfTextFollows(t *testing.T) {
	for rest, want := range map[string]string{"": "four", "s": "fou~"} {
		if got := (Line{{Text: "four"}, {Text: rest}}).Cut(4).String(); got != want {
			t.Errorf("before %q: got %q, want %q", rest, got, want)
		}
	}
}
