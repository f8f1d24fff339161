package serve

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/waits"
	"kdrill/internal/plain"
)

// action is a fault that a test has caused or healed.
type action struct {
	at   time.Time
	text string
}

const mostActions = 1000

func (a *API) note(at time.Time, text string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.done = append(a.done[max(0, len(a.done)+1-mostActions):], action{at, text})
}

// report describes the faults and waits since a time, for the output of a test that has failed.
func (a *API) report(r *http.Request) (any, error) {
	var since time.Time
	if text := r.URL.Query().Get("since_ms"); text != "" {
		millis, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			return nil, badRequest(fmt.Errorf("since_ms=%s: write the milliseconds since 1970", text))
		}
		since = time.UnixMilli(millis)
	}
	var text strings.Builder
	a.mu.Lock()
	for _, done := range a.done {
		if !done.at.Before(since) {
			fmt.Fprintf(&text, "%s  %s\n", done.at.Format(time.TimeOnly), plain.Line(done.text))
		}
	}
	a.mu.Unlock()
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
