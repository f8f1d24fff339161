package tui

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/records/schemas"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// offersNoticeAfter is the wait after which the console explains it.
const offersNoticeAfter = 300 * time.Millisecond

// offersLate asks for a notice if an overlay still waits.
type offersLate struct {
	by    *checking
	topic string
}

// readOffers keeps the input for a form until its schemas are known, so that a quick user does not send plain text.
func (c *changes) readOffers(r contract.ReadOffers) ui.Request {
	if c.cfg.Kafka == nil {
		return ui.Ask{Overlay: r.Open(schemas.Offers{})}
	}
	waiting := &checking{}
	read := func() tea.Msg {
		offers := c.backend.Offers(r)
		return checked{waiting, ui.Next(func() ui.Request { return ui.Ask{Overlay: r.Open(offers)} })}
	}
	late := tea.Tick(offersNoticeAfter, func(time.Time) tea.Msg { return offersLate{waiting, r.Topic} })
	return tea.Batch(c.dialogs.Push(waiting), read, late)
}

func (c *changes) onOffersLate(msg offersLate) ui.Request {
	if c.dialogs.Top() != msg.by {
		return nil
	}
	return ui.Toast{Text: "Looking for a schema of " + msg.topic + "."}
}
