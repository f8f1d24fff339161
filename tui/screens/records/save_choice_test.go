package records

import (
	"errors"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// saved returns the values that a key of the menu saves, and whether the file is a table.
func (c *tailScene) saved(key rune) (values string, isCSV bool) {
	_, requests := c.save()[0].(ui.Ask).Overlay.Press(tea.KeyPressMsg{Code: key, Text: string(key)})
	request := requests[0].(contract.SaveRecords)
	var all []string
	for _, r := range request.Only {
		all = append(all, string(r.Value))
	}
	return strings.Join(all, " "), request.CSV
}

func TestTheSelectionDecidesWhichRecordsAreSaved(t *testing.T) {
	for name, test := range map[string]struct {
		choose func(*tailScene)
		want   string
	}{
		"a kept record":                {func(c *tailScene) { c.choose(0) }, "kept a b new"},
		"a lost record":                {func(c *tailScene) { c.choose(1) }, "a b"},
		"marks":                        {func(c *tailScene) { c.choose(3); c.mark(); c.choose(0); c.mark() }, "kept new"},
		"two marks at the same offset": {func(c *tailScene) { c.choose(3); c.mark(); c.choose(1); c.mark() }, "a new"},
	} {
		for _, key := range "wc" {
			c := newSceneWithLoss()
			test.choose(c)
			if got, isCSV := c.saved(key); got != test.want || isCSV != (key == 'c') {
				t.Errorf("%s: %c saves %q, as CSV: %v; want %q", name, key, got, isCSV, test.want)
			}
		}
	}
}

// Another record may have the offset of a lost one.
func TestALostValueIsNeverReadAgain(t *testing.T) {
	for name, test := range map[string]struct {
		row, cut int
		want     string
	}{
		"a whole lost value": {1, 0, "a"},
		"a cut lost value":   {1, 9, "refused"},
		"a cut kept value":   {3, 9, ""},
	} {
		c := newSceneWithLoss()
		c.choose(test.row)
		if test.cut > 0 {
			c.list.selected().Cut = records.Cut{Value: 9}
		}
		got := "refused"
		if request, isSaved := c.saveValue()[0].(contract.SaveValue); isSaved {
			got = string(request.Whole)
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestTheLatestValuesCountTheKeysThatDoNotFit(t *testing.T) {
	c := newTailScene("orders")
	c.toggleLatest()
	b := batch(0, 3)
	b.Name, b.Missed = c.session.Name, 40
	c.Update(b)
	c.Update(contract.Batch{Name: c.session.Name, Ended: true, Err: errors.New("no leader")})
	if len(c.list.rows) != 3 || c.list.countFound(c.session) != 43 || c.session.Problem != "no leader" {
		t.Errorf("%d rows of %d keys, with the problem %q", len(c.list.rows), c.list.countFound(c.session), c.session.Problem)
	}
}

func TestMovingBeyondTheLastRowFollowsUnlessOnlyLostOnesAreListed(t *testing.T) {
	for _, key := range []string{"k", "F"} {
		c := newSceneWithLoss()
		press(t, c.Screen, key)
		c.choose(len(c.list.rows))
		if c.list.follow != (key == "k") {
			t.Errorf("after %s, the list follows: %v", key, c.list.follow)
		}
	}
}
