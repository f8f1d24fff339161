package panes

import (
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/testkit/uitest"
)

func TestACaseShowsTheConsolesFaultsOnlyWhileItRunsHere(t *testing.T) {
	began := uitest.Now.Add(-time.Minute)
	recorded := recovery.FromEvents(uitest.Second())[0]
	for name, test := range map[string]struct {
		c          play.Case
		showsDrill bool
		want       string
	}{
		"it runs here":      {play.Case{Began: began}, true, "broker-2 killed"},
		"it runs elsewhere": {play.Case{Began: began}, false, "No fault has happened"},
		"it has not begun":  {play.Case{}, true, "No fault has happened"},
		"it has its record": {play.Case{Began: began, Failure: recorded}, true, "broker-3 paused"},
	} {
		data := uitest.Healthy()
		data.Failures, data.ShowsDrill = recovery.FromEvents(uitest.Fault()), test.showsDrill
		d := &Detail{Frame: uitest.Frame(data, 120, 20)}
		d.CaseChart("case", test.c)
		if got := ansi.Strip(d.Draw(d.Area())); !strings.Contains(got, test.want) {
			t.Errorf("%s: want %q in\n%s", name, test.want, got)
		}
	}
}
