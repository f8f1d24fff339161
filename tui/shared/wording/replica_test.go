package wording

import (
	"testing"

	"kdrill/themes"
	"kdrill/tui/contract"
)

func TestALegendLeavesOutTheSignsThatAreExplainedElsewhere(t *testing.T) {
	signs := Signs{}
	signs.Add(contract.Leads)
	signs.Add(contract.InSync)
	if got := signs.Legend(contract.Leads).String(); got != themes.InSync+" in sync" {
		t.Errorf("got %q", got)
	}
}
