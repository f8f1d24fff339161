package serve

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"kdrill/admin/apps"
	"kdrill/internal/human"
)

// recentFaults are the faults that the proxy remembers, with their hits.
type recentFaults []apps.Injection

// hitsOf returns the number of requests that a fault has hit. It is unknown after a restart of the proxy, and after 100 newer faults.
func (r recentFaults) hitsOf(f *apps.Injection) (hits int, known bool) {
	i := slices.IndexFunc(r, func(recent apps.Injection) bool { return recent.ID == f.ID && recent.Began.Equal(f.Began) })
	if i < 0 {
		return 0, false
	}
	return r[i].Hits, true
}

// describe returns the command line of a fault, and its hits.
func (r recentFaults) describe(f *apps.Injection) string {
	hits, known := r.hitsOf(f)
	switch {
	case !known:
		return fmt.Sprintf("%s: its hits are unknown", f.Line())
	case hits == 0:
		return fmt.Sprintf("%s: hit no request", f.Line())
	}
	return fmt.Sprintf("%s: hit %s", f.Line(), human.Plural(hits, "request"))
}

// actionsSince returns the actions from a time on, and the hits of their faults.
func (a *API) actionsSince(ctx context.Context, since time.Time) ([]action, recentFaults, error) {
	a.mu.Lock()
	actions := slices.DeleteFunc(slices.Clone(a.done), func(done action) bool { return done.at.Before(since) })
	a.mu.Unlock()
	recent, err := a.Proxy.RecentFaults(ctx)
	return actions, recent, err
}

// hits returns the number of requests that each fault for applications has hit.
func (a *API) hits(r *http.Request) (any, error) {
	since, err := readSince(r)
	if err != nil {
		return nil, err
	}
	actions, recent, err := a.actionsSince(r.Context(), since)
	if err != nil {
		return nil, err
	}
	all := []int{}
	for _, done := range actions {
		if done.fault == nil {
			continue
		}
		hits, known := recent.hitsOf(done.fault)
		if !known {
			return nil, fmt.Errorf("%s, because the proxy keeps only the last 100 faults since its start", recent.describe(done.fault))
		}
		all = append(all, hits)
	}
	return map[string][]int{"hits": all}, nil
}

// rememberHits notes the faults that have hit a request, because a new fault may make the proxy forget the oldest one.
func (a *API) rememberHits(ctx context.Context) {
	recent, _ := a.Proxy.RecentFaults(ctx) // the request for the new fault reports an error
	a.mu.Lock()
	defer a.mu.Unlock()
	for i, done := range a.done {
		if done.fault != nil && !done.hasHit {
			hits, _ := recentFaults(recent).hitsOf(done.fault)
			a.done[i].hasHit = hits > 0
		}
	}
}

// takeWarnings returns a warning for each fault since the last call that has hit no request. The packages fail their test with it.
func (a *API) takeWarnings(r *http.Request) (any, error) {
	a.mu.Lock()
	since := a.warnedUntil
	a.warnedUntil = time.Now()
	a.mu.Unlock()
	actions, recent, _ := a.actionsSince(r.Context(), since) // after an error, the hits of all faults are unknown
	warnings := []string{}
	for _, done := range actions {
		if done.fault == nil || done.hasHit {
			continue
		}
		if hits, known := recent.hitsOf(done.fault); !known {
			warnings = append(warnings, recent.describe(done.fault))
		} else if hits == 0 {
			warnings = append(warnings, recent.describe(done.fault)+": check its arguments, and that the application uses this cluster")
		}
	}
	return map[string][]string{"warnings": warnings}, nil
}
