package play

import (
	"context"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/background"
)

// follow adds the events of the cluster to the case while do runs.
func (p *Player) follow(ctx context.Context, do func() error) error {
	p.events = p.Cluster.NextEventNumber()
	done := make(chan struct{})
	ended := make(chan struct{})
	background.Go(func() {
		defer close(ended)
		tick := time.NewTicker(500 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				p.read(ctx)
			case <-done:
				p.read(ctx)
				return
			}
		}
	})
	err := do()
	close(done)
	<-ended
	return err
}

// read adds new events, except those of internal partitions, because there are dozens of each.
func (p *Player) read(ctx context.Context) {
	var news []admin.Event
	for e, err := range p.Cluster.Events(ctx, p.events, false) {
		if err != nil {
			return // the next call continues
		}
		if p.events++; !e.Internal() && !p.isFromBuild(e) {
			news = append(news, e)
		}
	}
	if len(news) > 0 {
		p.current(func(c *Case) { c.Timeline = append(slices.Clip(c.Timeline), news...) })
	}
}

// isFromBuild reports whether an event is a late reading of a config that the copy got before the drill.
func (p *Player) isFromBuild(e admin.Event) bool {
	return e.Kind() == admin.KindConfig && p.copy != nil && !p.copy.isChanged && !p.book.planned.HasPermanentSteps()
}
