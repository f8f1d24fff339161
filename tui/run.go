package tui

import (
	"context"
	"errors"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/internal/background"
	"kdrill/tui/backend"
	"kdrill/tui/terminal"
	"kdrill/tui/widgets/ui"
)

// framesPerSecond limits how often the terminal is drawn. The first key after a pause is drawn at once.
const framesPerSecond = 60

// Run opens the console and returns how the user left it.
func Run(ctx context.Context, cfg Config) (Outcome, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer ui.UseKeymap(cfg.Keys)()
	m := New(cfg)
	options := []tea.ProgramOption{tea.WithContext(ctx), tea.WithFPS(framesPerSecond), tea.WithoutSignalHandler()}
	if cfg.Input != nil {
		options = append(options, tea.WithInput(cfg.Input))
	}
	if cfg.Output != nil {
		options = append(options, tea.WithOutput(cfg.Output))
	}
	if cfg.Environment != nil {
		options = append(options, tea.WithEnvironment(cfg.Environment))
	}
	if cfg.Debug != nil {
		options = append(options, tea.WithFilter(logged(cfg.Debug)))
	}
	p := tea.NewProgram(m, options...)
	m.Connect(ctx, p.Send)
	var forwarders background.Tasks
	forwarders.Go(func() { forward(ctx, cfg, p.Send) })
	forwarders.Go(func() { terminal.ForwardContinues(ctx, p.Send) })
	defer terminal.Lend(ctx, p.Send)()
	_, err := p.Run()
	isInterrupted := ctx.Err() != nil && !errors.Is(err, tea.ErrProgramPanic)
	cancel()
	forwarders.Wait()
	m.backend.Wait()
	if cfg.Layouts != nil {
		_ = cfg.Layouts.Save() // a change just before the end
	}
	if errors.Is(err, tea.ErrProgramKilled) && isInterrupted {
		err = nil
	}
	return m.outcome, err
}

// gatherTime is how long events are collected for one message.
const gatherTime = 20 * time.Millisecond

// forward sends the values of the channels to the program until ctx ends.
func forward(ctx context.Context, cfg Config, send func(tea.Msg)) {
	var events []admin.Event
	var due <-chan time.Time
	snapshots, statuses, news, views := cfg.Snapshots, cfg.Statuses, cfg.Events, cfg.Apps
	for {
		select {
		case <-ctx.Done():
			return
		case s, ok := <-snapshots:
			if !ok {
				snapshots = nil
				continue
			}
			send(SnapshotMsg{s})
		case s, ok := <-statuses:
			if !ok {
				statuses = nil
				continue
			}
			send(backend.StatusMsg(s))
		case v, ok := <-views:
			if !ok {
				views = nil
				continue
			}
			send(AppsMsg(v))
		case e, ok := <-news:
			if !ok {
				news = nil
				continue
			}
			events = append(events, e)
			if due == nil {
				due = time.After(gatherTime)
			}
		case <-due:
			send(EventsMsg(events))
			events, due = nil, nil
		}
	}
}
