package overview

import (
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// invitesSteps reports whether the cluster is the user's own, and nothing is written to it.
func (s *Screen) invitesSteps(d contract.Data) bool {
	isChangeable := d.Status != nil && d.Status.Attached == nil && d.Access.NoWrites == ""
	return isChangeable && len(s.clients) == 0 && !hasTraffic(d)
}

func (s *Screen) drawSteps(f contract.Frame) string {
	steps := [][2]string{{"n", "create a topic: its replicas appear on the brokers above"}}
	if s.ownTopics > 0 {
		steps = [][2]string{{"+", "start test clients, to measure outages"}}
	}
	steps = append(steps,
		[2]string{":demo", "start a demo shop with topics, writers and readers"},
		[2]string{"K", "kill the selected broker, and watch the others take over"},
		[2]string{"B", "begin the tutorial: predict what a failure does, and watch it"},
	)
	lines := make([]ui.Line, max(0, f.Height-ui.Border-len(steps))/2)
	for _, step := range steps {
		lines = append(lines, ui.Styled(themes.Key, " "+ui.KeyFor(step[0])).To(len(" :demo  ")).Text(step[1]))
	}
	pane := ui.Titled("First steps")
	return pane.Lines(f.Area(), lines...)
}
