package e2e

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"kdrill/cluster/fault/history"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// watchDurations polls "faults" and the console until the returned function is called. That claims that no outage was shown longer than
// it turned out to be.
func (r *summaryTrial) watchDurations() (check func()) {
	const poll = time.Second // of a KRaft cluster
	listed := map[string]time.Duration{}
	var shown time.Duration
	ctx, cancel := context.WithCancel(r.T.Context())
	var watcher background.Group
	watcher.Go(func() {
		for sleep.For(ctx, poll/2) == nil {
			var all []history.Entry
			out, _, _ := r.Try("faults", "-o", "json")
			_ = json.Unmarshal([]byte(out), &all) // a suspended supervisor gives no answer
			for _, f := range all {
				listed[f.ID] = max(listed[f.ID], time.Duration(f.LongestOutage)*time.Millisecond)
			}
			if screen := r.console.String(); len(all) > 0 && all[0].At.After(r.from) && strings.Contains(screen, all[0].What) {
				shown = max(shown, longestOutageIn(screen))
			}
		}
	})

	return func() {
		cancel()
		watcher.Wait()
		var longest time.Duration
		var all []history.Entry
		if err := json.Unmarshal([]byte(r.Run("faults", "-o", "json")), &all); err != nil {
			r.T.Fatal(err)
		}
		for _, f := range all {
			final := time.Duration(f.LongestOutage) * time.Millisecond
			longest = max(longest, final)
			r.claimTime(listed[f.ID] <= final+poll, "%s was listed with %s, and ends as %q", f.ID, listed[f.ID], f.Answer)
		}
		r.claimTime(shown <= longest+poll, "the console showed an outage of %s, but the longest took %s", shown, longest)
	}
}

func longestOutageIn(text string) (longest time.Duration) {
	for _, o := range outagesIn(text) {
		longest = max(longest, o.length)
	}
	return longest
}
