package ask

import (
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

func TestAConfigIsSetOrRevertedInAllTopics(t *testing.T) {
	for _, test := range []struct{ topics, config, value, want string }{
		{"a b", "retention.ms", "1h", "Change retention.ms of 2 topics: kdrill topic alter a b --config retention.ms=1h"},
		{"a b", "retention.ms", "", "Change retention.ms of 2 topics: kdrill topic alter a b --delete-config retention.ms"},
		{"a b", "", "1h", "name the config"},
		{"a b", "retention.ms=1h", "", "type only the name here"},
	} {
		f := ConfigureTopics(uitest.Healthy(), strings.Fields(test.topics))[0].(ui.Ask).Overlay.(*form.Form)
		f.Paste(test.config)
		f.Focus("value")
		f.Paste(test.value)
		closed, requests := f.Press(tea.KeyPressMsg{Code: 's', Mod: tea.ModCtrl})
		got := strings.Join(f.Box(ui.Area{Width: 200, Height: 24, Theme: themes.New(themes.Plain)}).Drawn, "\n")
		if closed {
			preview := requests[0].(contract.Preview)
			got = preview.Title + ": " + preview.Of.Line().String()
		}
		if !strings.Contains(got, test.want) {
			t.Errorf("got\n%s\nwant %s", got, test.want)
		}
	}
}

func TestOffsetsAreCopiedOnlyToAnUnusedName(t *testing.T) {
	for name, isValid := range map[string]bool{"": false, "billing": false, "billing-v2": true} {
		if err := checkNewGroup(uitest.Healthy(), name); (err == nil) != isValid {
			t.Errorf("%q: got %v", name, err)
		}
	}
}
