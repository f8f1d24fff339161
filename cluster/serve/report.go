package serve

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/internal/plain"
)

// action is a fault that a test has caused or healed.
type action struct {
	at    time.Time
	text  string
	fault *apps.Injection // a fault for applications, instead of a text

	hasHit bool // see [API.rememberHits]
}

const mostActions = 1000

func (a *API) note(at time.Time, text string) { a.record(action{at: at, text: text}) }

func (a *API) record(done action) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.done = append(a.done[max(0, len(a.done)+1-mostActions):], done)
}

// readSince returns the time in the parameter since_ms, or the zero time.
func readSince(r *http.Request) (time.Time, error) {
	text := r.URL.Query().Get("since_ms")
	if text == "" {
		return time.Time{}, nil
	}
	millis, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return time.Time{}, badRequest(fmt.Errorf("since_ms=%s: write the milliseconds since 1970", text))
	}
	return time.UnixMilli(millis), nil
}

// report describes the faults and waits since a time, for the output of a test that has failed.
func (a *API) report(r *http.Request) (any, error) {
	since, err := readSince(r)
	if err != nil {
		return nil, err
	}
	var text strings.Builder
	actions, recent, _ := a.actionsSince(r.Context(), since) // after an error, the hits of all faults are unknown
	for _, done := range actions {
		if done.fault != nil {
			done.text = recent.describe(done.fault)
		}
		fmt.Fprintf(&text, "%s  %s\n", done.at.Format(time.TimeOnly), plain.Line(done.text))
	}
	if text.Len() == 0 {
		text.WriteString("the test caused no faults\n")
	}
	seen, err := a.Proxy.Clients(r.Context())
	var waited string
	if err == nil {
		for i := range seen.Clients {
			c := &seen.Clients[i]
			c.Stalls = slices.DeleteFunc(c.Stalls, func(w waits.Wait) bool { return w.From.Add(w.Took()).Before(since) })
			if c.LastRecord.Before(since) { // its records belong to earlier tests
				c.Written, c.Read = 0, 0
			}
		}
		waited, err = a.Waits(r.Context(), seen.Clients)
	}
	if err != nil {
		waited = fmt.Sprintf("the waits of clients are unknown: %v\n", err)
	}
	return map[string]string{"text": text.String() + waited}, nil
}
