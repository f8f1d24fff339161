package script

import (
	"slices"
	"testing"

	"kdrill/cluster"
)

// drillWith returns a drill with a writer, one case, and further lines.
func drillWith(t *testing.T, lines string) Drill {
	t.Helper()
	d, err := Parse("d.yaml", []byte("topics: {a: {}}\nclients: {writer: {produce: a}}\ncases: {one: {do: [kill broker-1]}}\n"+lines))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestACaseMayLoseNothingUnlessItsFileSaysSo(t *testing.T) {
	for lines, want := range map[string][]Limit{
		"":                    {{What: Lost}},
		"expect: {lost: 5}":   {{What: Lost, Most: 5}},
		"expect: {lost: any}": nil,
	} {
		if got := drillWith(t, lines).Cases[0].LimitsWithLoss(); !slices.Equal(got, want) {
			t.Errorf("%q: got %v, want %v", lines, got, want)
		}
	}
}

func TestADrillIsMeantForShortTimeoutsUnlessItLimitsSeconds(t *testing.T) {
	for lines, want := range map[string]cluster.Timing{
		"":                          cluster.Brisk,
		"timing: apache":            cluster.Apache,
		"expect: {client wait: 8s}": cluster.Apache,
	} {
		if got := drillWith(t, lines).MeantTiming(); got != want {
			t.Errorf("%q: got %s, want %s", lines, got, want)
		}
	}
}
