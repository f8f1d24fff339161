package console

import (
	"context"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/admin/observe"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/fault/recovery"
	"kdrill/cmd/cli"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// lookAgain is the pause between attempts to find the recording of a cluster while no broker answers.
const lookAgain = 5 * time.Second

// followRecord sends the recorded events of a cluster that kdrill did not start, so that all consoles and commands show the same. Without a
// recording, it sends the events of this console's observer.
func followRecord(
	ctx context.Context, a *cli.App, observer *observe.Observer,
	statuses chan cluster.Status, proxies chan string, events chan<- admin.Event,
) {
	found, recorded := make(chan *control.Client, 1), make(chan admin.Event)
	flags := *a // the console may switch clusters before this goroutine ends
	background.Go(func() { findRecord(ctx, &flags, found) })
	var watched <-chan cluster.Status
	var followEvents func() // most clusters never have a recorder
	var last time.Time      // of the last event from this console's observer
	recording := false
	pass := func(e admin.Event) {
		select {
		case events <- e:
		case <-ctx.Done():
		}
	}
	for {
		select {
		case <-ctx.Done():
			return
		case record := <-found:
			watched = record.Watch(ctx)
			followEvents = sync.OnceFunc(func() {
				background.Go(func() { follow(ctx, record, recorded) })
			})
		case s, ok := <-watched:
			before := recording
			if recording = ok && s.Problem == ""; !recording {
				s = cluster.Status{At: s.At}
			}
			if recording || before {
				followEvents()
				observer.Beside(s.ZooKeeperSession)
				observer.SetFaults(recovery.OrderedFaults(s))
				observer.SetStoppedWriters(s.StoppedWriters)
				newest(proxies, proxyAddress(s))
				newest(statuses, s)
			}
		case e := <-observer.Events():
			if !recording {
				last = e.At
				pass(e)
			}
		case e := <-recorded:
			if e.At.After(last) {
				pass(e)
			}
		}
	}
}

// findRecord sends the supervisor that records the cluster, as soon as a broker answers.
func findRecord(ctx context.Context, a *cli.App, found chan<- *control.Client) {
	for ctx.Err() == nil {
		if record, err := a.Supervisor(ctx); err == nil {
			if !a.ReadOnly {
				_ = record.TakeOver(ctx)
				_, _ = record.ResumeRecording(ctx) // the past shows where a recording has ended
			}
			found <- record.Passive()
			return
		}
		_ = sleep.For(ctx, lookAgain)
	}
}
