package history

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kdrill/cluster/fault/impact"
)

func allReleased(t *testing.T) (all []Entry) {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(released, "*.kdrill"))
	for _, path := range paths {
		all = append(all, ByCommand(faultsIn(t, path))...)
	}
	if len(all) < 30 {
		t.Fatalf("only %d faults", len(all))
	}
	return all
}

func TestNoParagraphExceedsItsWords(t *testing.T) {
	long := strings.Repeat("a very long name ", 30)
	var together []impact.Impact
	for _, f := range allReleased(t) {
		wordy := *f.impact
		wordy.Names = append([]string{long}, wordy.Names...)
		together = append(together, *f.impact)
		for _, text := range []string{
			f.Paragraph(),
			impact.Paragraph([]impact.Impact{wordy}, impact.Place{Cluster: long}),
			impact.Paragraph(together, impact.Place{Cluster: "shop"}),
		} {
			if n := len(strings.Fields(text)); n > impact.MaxWords || !strings.Contains(text, f.Answer) {
				t.Errorf("%d words about %s: %s", n, f.impact.Headline(), text)
			}
		}
	}
}

func TestAReportHasOneFigureForItsOutageAndCallsNoAbsenceARecovery(t *testing.T) {
	outage := regexp.MustCompile(`writes stopped (for [^,]+?) on`)
	for _, f := range allReleased(t) {
		text := f.Report(nil, false).Document.Text(0)
		found := outage.FindAllStringSubmatch(text, -1)
		for _, figure := range found {
			if figure[1] != found[0][1] {
				t.Errorf("%q and %q:\n%s", found[0][0], figure[0], text)
			}
		}
		if strings.Contains(strings.ToLower(text), "recover") {
			t.Error(text)
		}
	}
}
