package tui

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/records/schemas"
	"kdrill/admin/security"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

const (
	// offersTimeout is how long the form for a record waits for its schemas. Then it opens, and asks the user to choose.
	offersTimeout = 5 * time.Second
	// offersNoticeAfter is the wait after which the console explains it.
	offersNoticeAfter = 300 * time.Millisecond
)

// offersLate asks for a notice if an overlay still waits.
type offersLate struct {
	by    *checking
	topic string
}

// readOffers keeps the input for a form until its schemas are known, so that a quick user does not send plain text.
func (c *changes) readOffers(r contract.ReadOffers) ui.Request {
	b := c.backend
	if b.kafka == nil {
		return ui.Ask{Overlay: r.Open(schemas.Offers{})}
	}
	waiting := &checking{}
	read := func() tea.Msg {
		ctx, cancel := security.WithTimeout(b.ctx, offersTimeout)
		defer cancel()
		offers := b.kafka.Offers(ctx, r.Topic, r.Like)
		return checked{waiting, ui.Next(func() ui.Request { return ui.Ask{Overlay: r.Open(offers)} })}
	}
	late := tea.Tick(offersNoticeAfter, func(time.Time) tea.Msg { return offersLate{waiting, r.Topic} })
	return tea.Batch(c.dialogs.push(waiting), read, late)
}

func (c *changes) onOffersLate(msg offersLate) ui.Request {
	if c.dialogs.top() != msg.by {
		return nil
	}
	return ui.Toast{Text: "Looking for a schema of " + msg.topic + "."}
}

// readSubjects returns [contract.Subjects].
func (b *backend) readSubjects() tea.Cmd {
	return func() tea.Msg {
		ctx, cancel := security.WithTimeout(b.ctx, actionTimeout)
		defer cancel()
		names, err := b.kafka.Subjects(ctx)
		return contract.Subjects{Names: names, Err: err}
	}
}

// readSchema returns [contract.SchemaRead].
func (b *backend) readSchema(name string) tea.Cmd {
	return func() tea.Msg {
		ctx, cancel := security.WithTimeout(b.ctx, actionTimeout)
		defer cancel()
		return contract.SchemaRead{Name: name, Offer: b.kafka.Schema(ctx, name)}
	}
}
