package tui

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/screens/nodes"
	"kdrill/tui/widgets/ui"
)

// keptScreens is how many screens keep their cursor and filter when the user leaves them.
const keptScreens = 40

// router has the open screen and the history. It sends data to the screens, and returns their requests.
type router struct {
	feed    *feed
	layouts *layouts
	backend *backend

	history []place
	at      int // the open place in history
	kept    map[place]contract.Screen
	order   []place // of kept, the most recently opened last

	isEnlarged bool // the focused pane fills the open screen
}

func (r *router) here() place { return r.history[r.at] }

func (r *router) screen() contract.Screen { return r.kept[r.here()] }

func (r *router) newScreen(p place) contract.Screen { return p.row().create(p.arg, r.feed.actions) }

// load creates the screen of a place if it was not kept, or is broken.
func (r *router) load(p place) {
	if _, isKept := r.kept[p]; !isKept || r.isBroken(p) {
		delete(r.kept, p)
		r.call(p, func(contract.Screen) []ui.Request {
			r.kept[p] = r.newScreen(p)
			r.layouts.restore(p, r.kept[p])
			return nil
		})
	}
	r.order = append(slices.DeleteFunc(r.order, func(q place) bool { return q == p }), p)
	if len(r.order) > keptScreens {
		delete(r.kept, r.order[0])
		r.order = r.order[1:]
	}
}

// open opens a place. It removes the places after the current one from the history.
func (r *router) open(p place) ui.Request {
	if p.row() == nil {
		return ui.Toast{Text: "There is no screen " + string(p.screen) + "."}
	}
	var leave ui.Request
	if len(r.history) > 0 {
		if p == r.here() {
			return nil
		}
		leave = r.leave()
		r.history = r.history[:r.at+1]
	}
	r.load(p)
	r.history = append(r.history, p)
	r.at = len(r.history) - 1
	return ui.InOrder(leave, r.enter())
}

// withSelectedTopic gives the tab Records the topic that the user has looked at last, if it still exists.
func (r *router) withSelectedTopic(p place) place {
	snapshot := r.feed.data.Snapshot
	if p != (place{screen: contract.RecordsScreen}) || snapshot == nil {
		return p
	}
	for _, visited := range slices.Backward(r.order) {
		subject := visited.arg
		if list, ok := r.kept[visited].(contract.Selector); ok && visited.screen == contract.TopicsScreen {
			subject = list.Selection()
		} else if visited.screen != contract.TopicScreen && visited.screen != contract.RecordsScreen {
			continue
		}
		topic, _, _ := strings.Cut(subject, "/")
		if _, exists := snapshot.Topic(topic); exists {
			return place{contract.RecordsScreen, topic}
		}
	}
	return p
}

// redirect opens a place instead of the current one, so that going back does not return to that.
func (r *router) redirect(p place) ui.Request {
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
	opened := r.open(place{screen: contract.NodesScreen})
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
	return ui.InOrder(leave, r.enter())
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

func (r *router) enter() (requests []ui.Request) {
	if r.feed.study() != nil { // only the Overview can show a step
		requests = r.resume()
	}
	requests = append(requests, r.showData()...)
	if v, ok := r.screen().(contract.Visited); ok {
		requests = append(requests, r.call(r.here(), func(contract.Screen) []ui.Request { return v.Enter() })...)
	}
	r.watch()
	r.layouts.note(r.screen())
	return requests
}

// watch reports to the observer what the open screen needs.
func (r *router) watch() {
	interest := admin.Interest{}
	if s, ok := r.screen().(contract.Interested); ok {
		r.call(r.here(), func(contract.Screen) []ui.Request {
			interest = s.Interest()
			return nil
		})
	}
	r.feed.openedGroup = cmp.Or(interest.Group, r.feed.openedGroup)
	r.backend.setInterest(r.feed.chartInterest(interest))
}

// showData sends the shown data to the open screen.
func (r *router) showData() []ui.Request { return r.send(r.here(), r.feed.data) }

func (r *router) send(p place, msg any) []ui.Request {
	return r.call(p, func(s contract.Screen) []ui.Request { return s.Update(msg) })
}

// refresh sends new data to the open screen, unless the display is on hold.
func (r *router) refresh() []ui.Request {
	if r.feed.hold != nil {
		return nil
	}
	r.feed.followFault()
	return r.showData()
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
	if r.feed.hold == nil {
		return r.broadcast(znodes)
	}
	r.feed.hold.znodes = &znodes
	return nil
}

// resume ends a hold of any kind, so that the screens show the present again.
func (r *router) resume() []ui.Request {
	wasRecorded := r.feed.recorded() != nil
	if wasRecorded {
		r.renewScreens()
	}
	znodes := r.feed.release()
	requests := r.refresh()
	if znodes != nil {
		requests = append(requests, r.broadcast(*znodes)...)
	}
	if wasRecorded {
		requests = append(requests, r.enter()...)
	}
	return requests
}

// renewScreens replaces the screens with answers that belong to another time.
func (r *router) renewScreens() {
	for p := range r.kept {
		if p.row().keepsAnswers {
			r.kept[p] = r.newScreen(p)
		}
	}
}

// unrecorded returns why the open screen cannot show the past, empty if it can or need not.
func (r *router) unrecorded() string {
	if r.feed.recorded() == nil {
		return ""
	}
	return r.here().row().unrecorded
}
