package overview

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// hasTraffic reports whether records were written lately.
func hasTraffic(d contract.Data) bool {
	return slices.ContainsFunc(d.Rates[""], func(rate float64) bool { return rate > 0 })
}

// drawTraffic draws the records that were written since the console opened, the latest at the right, and the busiest topics beside them.
func (s *Screen) drawTraffic(f contract.Frame) string {
	pane := ui.Titled("Traffic")
	pane.Focused = s.focus() == topicsPane
	if n := health.UserPartitions(f.Snapshot); n > 0 {
		topics := human.Counted(s.ownTopics, wording.Visible(f.Snapshot, admin.HiddenTopics)+"topic")
		pane.Footer = ui.Styled(themes.Dim, topics+", "+human.Counted(n, "partition"))
	}
	if len(f.Rates[""]) > 0 {
		pane.Note = ui.Styled(themes.Dim, "records written ").Text(human.Rate(s.writeRate))
		if s.readRate != human.Unknown {
			pane.Note = pane.Note.Dim("   read ").Text(s.readRate)
		}
		pane.Note = ui.FirstFitting(f.Width-16, slices.Concat(pane.Note, s.usage), pane.Note)
	}
	topics := ui.Slot{Least: s.topicsWidth(f.Width), Draw: f.Draws(s.drawTopics)}
	content := ui.Columns(f.Area().Inside(), ui.Slot{Grow: 1, Draw: f.Draws(drawRates)}, topics)
	return f.Area().Clickable(pane.Around(f.Area(), content), func() []ui.Request {
		s.choose(topicsPane)
		return nil
	})
}

func drawRates(f contract.Frame) string {
	p := &panes.Sheet{Frame: f}
	switch rates := f.Rates[""]; {
	case len(rates) == 0:
		addSentence(p, themes.Faint, "No rate has been measured yet.")
	case !hasTraffic(f.Data) && rates[len(rates)-1] < 0:
		p.Note(themes.Faint, "The rate is unknown.")
	case !hasTraffic(f.Data) && f.Snapshot.MayHide(admin.HiddenTopics):
		p.Note(themes.Faint, "No visible topic has been written lately.")
	case !hasTraffic(f.Data):
		p.Note(themes.Faint, "No record has been written lately.")
	default:
		p.PlotRates(rates)
	}
	return p.String()
}

// describeReadRate returns the records per second that all groups read.
func describeReadRate(s *admin.Snapshot) string {
	sum, isWhole := s.ReadPerSecond()
	if rate := human.Rate(sum); isWhole || rate == human.Unknown {
		return rate
	}
	return "at least " + human.Rate(sum)
}
