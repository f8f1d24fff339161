package records

import (
	"fmt"

	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// newest reads the newest matching records of a scope, for the screen [Keys].
type newest struct {
	name  string // of its tail
	scope contract.Scope
	data  contract.Data

	running  bool
	found    []records.Record // the oldest first
	progress records.Progress
	problem  string // why reading ended
}

// start reads the last records again, with the beginnings of their keys and values.
func (r *newest) start(last int) []ui.Request {
	r.running, r.found, r.progress, r.problem = false, nil, records.Progress{}, ""
	spec, err := r.scope.Spec(last)
	if err != nil {
		r.problem = err.Error()
		return r.stop()
	}
	r.running, spec.Most = true, entry.MaxInRow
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

// Leave implements contract.Visited. The sample is read to its end.
func (r *newest) Leave() []ui.Request { return nil }

func (r *newest) update(msg any) {
	switch msg := msg.(type) {
	case contract.Data:
		r.data = msg
	case contract.Batch:
		switch {
		case msg.Name != r.name:
		case msg.Ended:
			if r.running = false; msg.Err != nil {
				r.problem = msg.Err.Error()
			}
		default:
			r.progress, r.found = msg.Progress, msg.Records
		}
	}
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
	case !r.running && p.Of == 0 && r.problem == "" && !p.Live:
		return nil
	case r.problem != "":
		return ui.Styled(themes.Bad, "failed")
	case p.Live:
		return ui.Line{}.Dim(human.Plural(p.Topics, "topic") + " searched")
	case !r.running:
		return ui.Styled(themes.Warn, "stopped at "+human.Percent(p.Searched*100/max(p.Of, 1)))
	case p.Of == 0:
		return ui.Styled(themes.Warn, "searching")
	}
	return ui.Styled(themes.Warn, "searched "+human.Percent(p.Searched*100/p.Of)).Dim(
		fmt.Sprintf(", %d of %s", p.TopicsRead, human.Plural(p.Topics, "topic")))
}
