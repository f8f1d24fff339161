package overview

import (
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// firstSteps shows what to do with a new cluster, as long as it has no topics.
func (s *Screen) firstSteps(p *parts.Pane) {
	const lines = 6
	if f := p.Frame; f.Snapshot == nil || f.Snapshot.Problem != "" || f.Status == nil || len(s.topics) > 0 || f.Access.NoWrites != "" || p.Left() < lines+leastEvents {
		return
	}
	p.Head(ui.Line{}.Dim("First steps"))
	for _, step := range [][2]string{
		{"s", "start a small shop: real records, and a problem to find"},
		{"n", "create a topic"},
		{"W", "measure what its clients notice while K kills a broker"},
		{"8", "run the tutorial: tests of broker, consumer and coordinator failures"},
	} {
		p.Lines(ui.Line{}.Gap(2).Add(themes.Key, step[0]).Gap(2).Text(step[1]))
	}
}
