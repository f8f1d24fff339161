package feed

import (
	"time"

	"kdrill/cluster/recording"
	"kdrill/tui/contract"
)

// describeGap returns a sentence if the moment is the last one before a gap. The user gets it for every time within the gap, too.
func describeGap(p recording.Past, d *contract.Data) string {
	clock := func(at time.Time) string { return d.Local(at).Format(time.TimeOnly) }
	isShown := func(at time.Time) bool { return p.At().Sub(at).Abs() <= time.Millisecond } // times of moments are rounded
	if p.Ended && isShown(p.To) {
		return "Nothing was recorded after " + clock(p.To) + "."
	}
	for _, gap := range p.Gaps {
		if isShown(gap.From) {
			return "Nothing was recorded between " + clock(gap.From) + " and " + clock(gap.To) + "."
		}
	}
	return ""
}
