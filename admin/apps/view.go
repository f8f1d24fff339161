package apps

import (
	"slices"
	"time"

	"kdrill/admin/apps/waits"
)

// View is what is known of the applications that use a proxy: its latest report, and the rates since earlier ones. It never changes.
type View struct {
	Address string // of the proxy, as applications use it; empty if none runs
	Problem string // why there is no newer report
	Report
	PerSecond map[Identity]float64 // records; clients without two reports are missing

	counts []count // of the latest reports, oldest first
}

// count has the records of each client at one time.
type count struct {
	at      time.Time
	records map[Identity]int64
}

// counted is the number of reports behind a rate. Clients send and fetch in batches, so the rate between two reports would jump.
const counted = 4

// overlap is the time for which reports repeat waits, since the proxy may add a wait a moment after its end.
const overlap = 5 * time.Second

// after returns the time after which the next report has to contain the waits.
func (v View) after() time.Time {
	if v.At.IsZero() {
		return time.Time{}
	}
	return v.At.Add(-overlap)
}

// with returns the view after a report that contains only the waits since v.after.
func (v View) with(r Report) View {
	next := View{Report: r, PerSecond: map[Identity]float64{}}
	now := count{r.At, make(map[Identity]int64, len(r.Clients))}
	for _, c := range r.Clients {
		now.records[c.Identity] = c.Written + c.Read
	}
	if !r.Since.Equal(v.Since) { // the proxy has restarted
		next.counts = []count{now}
		return next
	}
	if len(v.counts) > 0 {
		before := v.counts[0]
		for who, n := range now.records {
			if earlier, known := before.records[who]; known && r.At.After(before.at) {
				next.PerSecond[who] = float64(n-earlier) / r.At.Sub(before.at).Seconds()
			}
		}
	}
	next.counts = append(slices.Clone(v.counts[max(0, len(v.counts)-counted+1):]), now)
	earlier := make(map[Identity][]waits.Wait, len(v.Clients))
	for _, c := range v.Clients {
		earlier[c.Identity] = c.Stalls
	}
	next.Clients = slices.Clone(r.Clients)
	for i := range next.Clients {
		c := &next.Clients[i]
		c.Stalls = join(earlier[c.Identity], c.Stalls, v.after())
	}
	return next
}

// mostStalls limits the number of waits of a client.
const mostStalls = 1000

// join returns the waits that ended until a time, and the newer ones.
func join(earlier, newer []waits.Wait, after time.Time) []waits.Wait {
	repeated := func(s waits.Wait) bool { return s.End().After(after) }
	if len(newer) == 0 && !slices.ContainsFunc(earlier, repeated) {
		return earlier
	}
	all := append(slices.DeleteFunc(slices.Clone(earlier), repeated), newer...)
	return all[max(0, len(all)-mostStalls):]
}
