package records

import (
	"fmt"
	"slices"

	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// newest reads the newest matching records of a scope, for the screens [Search] and [Keys].
type newest struct {
	name  string // of its tail
	scope contract.Scope
	data  contract.Data

	started, running, follows bool
	hidden                    bool             // another screen is open
	found                     []records.Record // the oldest first
	delivered                 []records.Record // the same, with the states in which the tail has read them
	transactions              transactions
	progress                  records.Progress
	problem                   string // why reading ended
}

func readNewest(screen ui.ScreenName, scope string) newest {
	return newest{name: string(screen) + " " + scope, scope: contract.ParseScope(scope)}
}

// start reads the last records again. most limits the bytes of each key and value, 0 for the usual limit.
func (r *newest) start(last, most int, follow bool) []ui.Request {
	r.started, r.running, r.follows, r.found, r.progress, r.problem = true, false, follow, nil, records.Progress{}, ""
	r.delivered = nil
	spec, err := r.scope.Spec(last)
	if err != nil {
		r.problem = err.Error()
		return r.stop()
	}
	r.running, spec.Follow, spec.Most = true, follow, most
	return []ui.Request{contract.Tail{Name: r.name, Spec: spec}}
}

func (r *newest) stop() []ui.Request {
	r.running = false
	return []ui.Request{contract.Untail{Name: r.name}}
}

func (r *newest) stopKey() ui.Key {
	return ui.Key{Keys: "esc", Does: "stop the search", Hint: "stop", Act: r.stop}
}

// searching reports whether existing records are still being read.
func (r *newest) searching() bool { return r.running && !r.progress.Live }

// Leave implements contract.Visited. A search continues until it has read the existing records.
func (r *newest) Leave() []ui.Request {
	if r.hidden = true; r.running && !r.searching() {
		return append(r.stop(), r.transactions.stop()...)
	}
	return r.transactions.stop()
}

// update handles a message, and reports whether the records have changed.
func (r *newest) update(msg any) (changed bool, requests []ui.Request) {
	switch msg := msg.(type) {
	case contract.Data:
		r.data = msg
	case contract.Batch:
		switch {
		case msg.Name != r.name:
			r.transactions.take(msg, r.data.Now)
		case msg.Ended:
			if r.running = false; msg.Err != nil {
				r.problem = msg.Err.Error()
			}
		default:
			changed = r.take(msg.Batch)
			if r.hidden && msg.Live {
				requests = r.stop()
			}
		}
	}
	if r.hidden {
		return changed, requests
	}

	for i := range r.found {
		changed = r.transactions.settle(&r.found[i]) || changed
	}
	return changed, append(requests, r.transactions.watch(r.name, r.found, r.data.Now)...)
}

// take replaces the records by those of a batch, and reports whether they have changed.
func (r *newest) take(b records.Batch) bool {
	r.progress = b.Progress
	if len(b.Records) == len(r.delivered) && (len(b.Records) == 0 || &b.Records[0] == &r.delivered[0]) {
		return false
	}
	r.found, r.delivered = b.Records, b.Records
	if slices.ContainsFunc(r.found, isPending) {
		r.found = slices.Clone(r.found) // the tail still has them
	}
	return true
}

// heading returns the topics and the filter within a width.
func (r *newest) heading(names *ui.Names, screen, filter string, width int) ui.Line {
	const frame = 10
	room := max(width-frame-len(screen)-ui.Width(filter), width/2, 10)
	line := ui.Line{}.Dim(screen).Strong(names.Label(r.scope.Title(), room))
	if filter != "" {
		line = line.Gap(2).Add(themes.Accent, ui.Cut("/"+ui.Clean(filter), width-line.Width()-6, true))
	}
	return line
}

// state describes the progress.
func (r *newest) state() ui.Line {
	p := r.progress
	switch {
	case !r.started:
		return nil
	case r.problem != "":
		return ui.Styled(themes.Bad, "failed")
	case p.Live && r.running && r.follows:
		return ui.Line{}.Dim(human.Plural(p.Topics, "topic")+" searched, ").Add(themes.Good, "following")
	case p.Live:
		return ui.Line{}.Dim(human.Plural(p.Topics, "topic") + " searched")
	case !r.running:
		return ui.Styled(themes.Warn, fmt.Sprintf("stopped at %d %%", p.Searched*100/max(p.Of, 1)))
	case p.Of == 0:
		return ui.Styled(themes.Warn, "searching")
	}
	return ui.Styled(themes.Warn, fmt.Sprintf("searched %d %%", p.Searched*100/p.Of)).Dim(fmt.Sprintf(", %d of %s", p.TopicsRead, human.Plural(p.Topics, "topic")))
}
