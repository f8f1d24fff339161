package terminal

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/background"
	"kdrill/internal/tty"
)

// Lend lets a source of credentials ask the user until end is called. The console is hidden while it asks.
func Lend(ctx context.Context, send func(tea.Msg)) (end func()) {
	return tty.Lend(func(work func()) {
		done := make(chan struct{})
		awaitWork := func() {
			select {
			case <-done:
			case <-ctx.Done(): // ctrl+c
			}
		}
		run := tea.Exec(inNormalMode(func() error {
			background.Go(func() {
				defer close(done)
				work()
			})
			awaitWork()
			return nil
		}), nil)
		send(run())
		awaitWork()
	})
}
