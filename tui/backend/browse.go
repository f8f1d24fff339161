package backend

import (
	"context"
	"errors"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/sleep"
	"kdrill/tui/contract"
)

var errNoZooKeeper = errors.New("the address of ZooKeeper is unknown: start kdrill with --zookeeper host:port")

// browsing is the browser of znodes that is running, if any.
type browsing struct {
	browser Browser
	cancel  context.CancelFunc
}

// browseZnodes sends the browser the znodes that the screen needs, and starts it the first time. A slow screen gets only the newest view.
func (b *Backend) browseZnodes(spec znodes.Spec) tea.Cmd {
	b.mu.Lock()
	running := b.browse.browser
	b.mu.Unlock()
	if running != nil {
		running.Show(spec)
		return nil
	}
	if b.with.Znodes == nil {
		return answer(contract.Znodes{Err: errNoZooKeeper})
	}
	browser, err := b.with.Znodes.Browse(spec)
	if err != nil {
		return answer(contract.Znodes{Err: err})
	}
	ctx, cancel := context.WithCancel(b.ctx)
	b.mu.Lock()
	b.browse = browsing{browser, cancel}
	b.mu.Unlock()
	b.ending.Go(func() { _ = browser.Run(ctx) })
	return func() tea.Msg {
		for v := range browser.Views() {
			if ctx.Err() == nil {
				b.send(contract.Znodes{View: v})
				sleep.For(ctx, frameTime)
			}
		}
		return nil
	}
}

func (b *Backend) stopBrowsing() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.browse.cancel != nil {
		b.browse.cancel()
	}
	b.browse = browsing{}
}
