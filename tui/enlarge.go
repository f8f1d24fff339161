package tui

import (
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

func (r *router) enlargeKey() ui.Key {
	key := ui.Key{Keys: "_", Does: "enlarge the focused pane, or show all panes", Act: func() []ui.Request {
		r.isEnlarged = !r.isEnlarged
		return nil
	}}
	if _, isPaned := r.screen().(contract.Paned); !isPaned {
		key.Not = "this screen has only one pane"
	}
	return key
}

// drawPanes draws the open screen, or only its focused pane.
func (r *router) drawPanes(f contract.Frame) string {
	if !r.isEnlarged {
		return r.screen().View(f)
	}
	f.Focus = &ui.Focus{}
	all := r.screen().View(f)
	if f.Focus.Draw == nil {
		return all
	}
	return f.Focus.Draw(f.Area())
}
