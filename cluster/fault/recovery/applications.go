package recovery

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
)

// Felt is how a fault affects an application behind the proxy.
type Felt struct {
	Name  string       `json:"name"`
	Write Interruption `json:"write,omitzero"`
	Read  Interruption `json:"read,omitzero"`
}

// Interruption is the time in which an application cannot write, or cannot read.
type Interruption struct {
	Since   time.Time     `json:"since,omitzero"`    // zero if it is over
	Longest time.Duration `json:"longest,omitempty"` // of those that are over
}

// String describes the effect at a time: billing could not write for 3.9 s.
func (f Felt) String(now time.Time) string {
	var parts []string
	for _, i := range []struct {
		Interruption
		does string
	}{{f.Write, "write"}, {f.Read, "read"}} {
		switch {
		case !i.Since.IsZero():
			parts = append(parts, "has not been able to "+i.does+" for "+human.Seconds(now.Sub(i.Since)))
		case i.Longest > 0:
			parts = append(parts, "could not "+i.does+" for "+human.Seconds(i.Longest))
		}
	}
	return f.Name + " " + strings.Join(parts, ", ")
}

// Waits reports whether the application still cannot write or read.
func (f Felt) Waits() bool { return !f.Write.Since.IsZero() || !f.Read.Since.IsZero() }

// longest returns the longest wait until now.
func (f Felt) longest(now time.Time) time.Duration {
	return max(f.Write.Longest, f.Read.Longest, now.Sub(cmp.Or(f.Write.Since, now)), now.Sub(cmp.Or(f.Read.Since, now)))
}

// Summary returns the answer, the course, and what applications felt.
func (r *Record) Summary() string {
	now := later(r.AsOf, r.OverAt)
	text := r.Pending(now).Long()
	isOutdated := !r.Open() && r.Answer.IsOpen() // another node of the command is still down
	switch loss := r.Loss(); {
	case r.needsNoRecovery(), r.Group != "" && !r.IsReplaced:
		text = r.outages().Words()
	case r.Answer.Total > 0 && (!r.Late || r.Answer.HasOutage()) && !isOutdated:
		text = r.Result().Answer.Words() + "; " + text
	case !loss.IsZero():
		text = loss.String() + "; " + text
	}

	const most = 3
	longestFirst := func(a, b Felt) int { return cmp.Compare(b.longest(now), a.longest(now)) }
	for i, f := range slices.SortedStableFunc(slices.Values(r.Applications), longestFirst) {
		if i == most {
			return text + "; " + human.More(len(r.Applications)-most, "application") + " waited less"
		}
		text += "; " + f.String(now)
	}
	return text
}

// felt takes the begin or the end of an application's stall. Stalls that begin after the recovery have another cause and are ignored.
func (c *Clock) felt(e admin.Event) {
	began := e.At.Add(-phrases.Stalled(e))
	i := slices.IndexFunc(c.Applications, func(f Felt) bool { return f.Name == e.Subject })
	if !e.At.After(c.Fault.At) || i < 0 && !c.Open() && began.After(c.OverAt) {
		return
	}
	c.Applications = slices.Clone(c.Applications)
	if i < 0 {
		i, c.Applications = len(c.Applications), append(c.Applications, Felt{Name: e.Subject})
	}
	at := &c.Applications[i].Write
	if e.Kind == admin.KindReadStall {
		at = &c.Applications[i].Read
	}
	if at.Since = began; e.New != "" {
		*at = Interruption{Longest: max(at.Longest, phrases.Stalled(e))}
	}
}

// forApplications reports whether the fault only affects applications behind the proxy. The cluster then has nothing to recover from.
func (c *Clock) forApplications() bool { return c.Fault.Subject == admin.Applications }

// whatApplicationsGet describes a fault for applications.
func (c *Clock) whatApplicationsGet() string {
	if f, err := apps.ParseFault(strings.Fields(c.Fault.Extent)); err == nil {
		return f.String()
	}
	return "fail " + c.Fault.Extent
}
