package tui

import (
	"slices"
	"strings"

	"kdrill/admin/interests"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/feed"
	"kdrill/tui/screens"
	"kdrill/tui/screens/nodes"
	"kdrill/tui/widgets/ui"
)

// keptScreens is how many screens keep their cursor and filter when the user leaves them.
const keptScreens = 40

// router has the open screen and the history. It sends data to the screens, and returns their requests.
type router struct {
	feed    *feed.Feed
	layouts *screens.Layouts
	backend *backend.Backend

	history []screens.Place
	at      int // the open place in history
	kept    map[screens.Place]contract.Screen
	order   []screens.Place // of kept, the most recently opened last

	isEnlarged bool // the focused pane fills the open screen
}

func (r *router) here() screens.Place { return r.history[r.at] }

func (r *router) screen() contract.Screen { return r.kept[r.here()] }

// IsOverview implements [feed.Screens].
func (r *router) IsOverview() bool { return r.here().Screen == contract.OverviewScreen }

func (r *router) newScreen(p screens.Place) contract.Screen {
	return p.Row().Create(p.Arg, r.feed.Actions())
}

// load creates the screen of a place if it was not kept, or is broken.
func (r *router) load(p screens.Place) {
	if _, isKept := r.kept[p]; !isKept || r.isBroken(p) {
		delete(r.kept, p)
		r.call(p, func(contract.Screen) []ui.Request {
			r.kept[p] = r.newScreen(p)
			r.layouts.Restore(p, r.kept[p])
			return nil
		})
	}
	r.order = append(slices.DeleteFunc(r.order, func(q screens.Place) bool { return q == p }), p)
	if len(r.order) > keptScreens {
		delete(r.kept, r.order[0])
		r.order = r.order[1:]
	}
}

// open opens a place. It removes the places after the current one from the history.
func (r *router) open(p screens.Place) ui.Request {
	if p.Row() == nil {
		return ui.Toast{Text: "There is no screen " + string(p.Screen) + "."}
	}
	var leave ui.Request
	if len(r.history) > 0 {
		if p == r.here() {
			return nil
		}
		leave = r.leave()
		r.history = r.history[:r.at+1]
	}
	r.clearFilter(p)
	r.load(p)
	r.history = append(r.history, p)
	r.at = len(r.history) - 1
	return ui.InOrder(leave, r.Enter())
}

// clearFilter shows a topic, a group or a choice whole when it is opened again. Only going back keeps its filter.
func (r *router) clearFilter(p screens.Place) {
	kept, hasTables := r.kept[p].(contract.Tabular)
	if list, isPicker := kept.(contract.Picker); isPicker && list.StartsName("a") {
		list.SetFilter("")
	}
	if !hasTables || p.Screen != contract.TopicScreen && p.Screen != contract.GroupScreen {
		return
	}
	for _, table := range kept.Tables() {
		table.SetFilter("")
	}
	r.send(p, contract.Reopened{})
}

// openRequested opens a place for a key or a command. A named tail starts again, while the tab Records stays as the user has left it.
func (r *router) openRequested(p screens.Place) ui.Request {
	_, isKept := r.kept[p]
	opened := r.open(r.withSelectedTopic(p))
	if isKept && p.Screen == contract.RecordsScreen && p.Arg != "" {
		return ui.InOrder(opened, r.send(p, contract.Reopened{}))
	}
	return opened
}

// withSelectedTopic gives the tab Records the topics that the user has looked at last, if they still exist.
func (r *router) withSelectedTopic(p screens.Place) screens.Place {
	snapshot := r.feed.Shown().Snapshot
	if p != (screens.Place{Screen: contract.RecordsScreen}) || snapshot == nil {
		return p
	}
	for _, visited := range slices.Backward(r.order) {
		subject := visited.Arg
		if list, ok := r.kept[visited].(contract.Selector); ok && visited.Screen == contract.TopicsScreen {
			subject = list.Selection()
		} else if visited.Screen != contract.TopicScreen && visited.Screen != contract.RecordsScreen {
			continue
		}
		isGone := func(topic string) bool { _, exists := snapshot.Topic(topic); return !exists }
		if topics := contract.ParseScope(subject).Topics; len(topics) > 1 && !slices.ContainsFunc(topics, isGone) {
			return screens.Place{Screen: contract.RecordsScreen, Arg: subject}
		}
		topic, _, _ := strings.Cut(subject, "/")
		if !isGone(topic) {
			return screens.Place{Screen: contract.RecordsScreen, Arg: topic}
		}
	}
	return p
}

// redirect opens a place instead of the current one, so that going back does not return to that.
func (r *router) redirect(p screens.Place) ui.Request {
	from := r.at
	opened := r.open(p)
	if r.at > from {
		r.history = slices.Delete(r.history, from, from+1)
		r.at = from
	}
	return opened
}

// openNode opens the list of nodes and selects the named one.
func (r *router) openNode(name string) ui.Request {
	opened := r.open(screens.Place{Screen: contract.NodesScreen})
	if s, ok := r.screen().(*nodes.Screen); ok && name != "" && !s.Select(name) {
		return ui.InOrder(opened, ui.Warning("There is no node "+name+"."))
	}
	return opened
}

// travel goes back or forward in the history.
func (r *router) travel(steps int) ui.Request {
	if r.at+steps < 0 || r.at+steps >= len(r.history) {
		where := "back"
		if steps > 0 {
			where = "forward"
		}
		return ui.Toast{Text: "There is nothing to go " + where + " to."}
	}
	leave := r.leave()
	r.at += steps
	r.load(r.here())
	return ui.InOrder(leave, r.Enter())
}

// back returns to the previous place, if there is one.
func (r *router) back() ui.Request {
	if r.at == 0 {
		return nil
	}
	return r.travel(-1)
}

func (r *router) leave() []ui.Request {
	r.isEnlarged = false
	return r.call(r.here(), func(s contract.Screen) []ui.Request {
		if v, ok := s.(contract.Visited); ok {
			return v.Leave()
		}
		return nil
	})
}

// Enter implements [feed.Screens].
func (r *router) Enter() (requests []ui.Request) {
	if r.feed.IsStep() { // only the Overview can show a step
		requests = r.Resume()
	}
	requests = append(requests, r.ShowData()...)
	if v, ok := r.screen().(contract.Visited); ok {
		requests = append(requests, r.call(r.here(), func(contract.Screen) []ui.Request { return v.Enter() })...)
	}
	r.watch()
	r.layouts.Note(r.screen())
	return requests
}

// watch reports to the observer what the open screen needs.
func (r *router) watch() {
	interest := interests.Interest{}
	if s, ok := r.screen().(contract.Interested); ok {
		r.call(r.here(), func(contract.Screen) []ui.Request {
			interest = s.Interest()
			return nil
		})
	}
	r.backend.SetInterest(r.feed.Watch(interest))
}

// ShowData sends the shown data to the open screen.
func (r *router) ShowData() []ui.Request { return r.send(r.here(), *r.feed.Shown()) }

func (r *router) send(p screens.Place, msg any) []ui.Request {
	return r.call(p, func(s contract.Screen) []ui.Request { return s.Update(msg) })
}

// refresh sends new data to the open screen, unless the display is on hold.
func (r *router) refresh() []ui.Request {
	if r.feed.IsHeld() {
		return nil
	}
	r.feed.FollowFault()
	return r.ShowData()
}

// broadcast sends an answer to all screens, because the user may have left the one that asked.
func (r *router) broadcast(msg any) (requests []ui.Request) {
	for _, p := range r.order {
		requests = append(requests, r.send(p, msg)...)
	}
	return requests
}

// showZnodes sends znodes to the screens. While the display is on hold, they wait.
func (r *router) showZnodes(znodes contract.Znodes) []ui.Request {
	if r.feed.HoldsBack(znodes) {
		return nil
	}
	return r.broadcast(znodes)
}

// Resume ends a hold of any kind, so that the screens show the present again.
func (r *router) Resume() []ui.Request {
	wasRecorded := r.feed.IsRecorded()
	if wasRecorded {
		r.Renew()
	}
	znodes := r.feed.Release()
	requests := r.refresh()
	if znodes != nil {
		requests = append(requests, r.broadcast(*znodes)...)
	}
	if wasRecorded {
		requests = append(requests, r.Enter()...)
	}
	return requests
}

// Renew replaces the screens with answers that belong to another time.
func (r *router) Renew() {
	for p := range r.kept {
		if p.Row().KeepsAnswers {
			r.kept[p] = r.newScreen(p)
		}
	}
}

// Unrecorded returns why the open screen cannot show the past, empty if it can or need not.
func (r *router) Unrecorded() string {
	if !r.feed.IsRecorded() {
		return ""
	}
	return r.here().Row().Unrecorded
}
