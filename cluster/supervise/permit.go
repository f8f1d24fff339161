package supervise

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/background"
)

// If two faults were permitted at the same time, each would be judged on a healthy cluster. So only one fault at a time is judged and injected into nodes on
// other hosts. One supervisor serializes its own faults. Supervisors of other machines and users share only the hosts with it. Therefore each supervisor
// holds all reachable nodes on their hosts before it judges a fault. The reports of the hosts then include all earlier faults.

// holdTries is the number of attempts to hold the nodes while another supervisor holds them.
const holdTries = 8

// permitted returns an error if a fault of a node on another host is not permitted. Otherwise no other fault can begin there until release is called.
func (s *Supervisor) permitted(ctx context.Context, o cluster.Order) (release func(), err error) {
	select {
	case s.deciding <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	releaseNodes := func() {}
	release = func() { releaseNodes(); <-s.deciding }
	for try := range holdTries {
		if releaseNodes, err = s.hold(ctx); !errors.Is(err, host.ErrHeld) || try == holdTries-1 {
			break
		}
		host.Wait(ctx, time.Duration(200+rand.IntN(800))*time.Millisecond) // each may have blocked the other; a random delay resolves this
	}
	if err == nil && s.permit != nil {
		err = s.permit(ctx, s.Status(), o)
	}
	if err != nil {
		release()
		return nil, err
	}
	return release, nil
}

// hold holds all reachable nodes and updates their state. If it cannot hold one of them, it releases all.
func (s *Supervisor) hold(ctx context.Context) (release func(), err error) {
	var reachable []*member
	err = s.ask(ctx, func() error {
		for _, m := range s.targets() {
			if m.State != cluster.Unseen { // unseen nodes count as down
				reachable = append(reachable, m)
			}
		}
		return nil
	})
	if err != nil {
		return func() {}, err
	}
	var all background.Group
	reports, releases, errs := make([]host.Report, len(reachable)), make([]func(), len(reachable)), make([]error, len(reachable))
	for i, m := range reachable {
		all.Go(func() {
			reports[i], releases[i], errs[i] = m.Managed().Hold(context.WithoutCancel(ctx), s.name+"-"+m.Name)
		})
	}
	all.Wait()
	release = func() {
		for _, releaseNode := range releases {
			if releaseNode != nil {
				all.Go(releaseNode)
			}
		}
		all.Wait()
	}
	for i, m := range reachable {
		switch {
		case errors.Is(errs[i], host.ErrHeld):
			err = fmt.Errorf("%s: %w", m.Name, errs[i])
		case errs[i] != nil && err == nil:
			err = fmt.Errorf("cannot check whether another fault of %s is in progress: %w", m.Name, errs[i])
		}
	}
	if err != nil {
		release()
		return func() {}, err
	}
	return release, s.ask(ctx, func() error {
		for i, m := range reachable {
			s.updated(m, reports[i])
		}
		return nil
	})
}
