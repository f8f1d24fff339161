package tui

import (
	"time"

	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// noticeTime is how long a notice is visible. A warning or an error is visible twice as long.
const noticeTime = 4 * time.Second

// notice is the sentence at the bottom of the screen.
type notice struct {
	ui.Toast
	until time.Time
	held  bool // until the next key

	isOfPresent bool // an earlier moment hides it, because it would seem to describe that moment
}

func (n *notice) show(t ui.Toast, now time.Time) {
	if t.Text == "" {
		return
	}
	visible := noticeTime
	if t.Role == themes.Bad || t.Role == themes.Warn {
		visible *= 2
	}
	*n = notice{Toast: t, until: now.Add(visible)}
}

// greet shows what happened before the start. The user may look at the console much later.
func (n *notice) greet(t ui.Toast, now time.Time) {
	n.show(t, now)
	n.held = t.Text != ""
}

func greeting(cfg *Config) ui.Toast {
	if cfg.Notice == "" && cfg.WasStopped {
		return ui.Toast{Text: "Started cluster " + cfg.Cluster + " again, with its topics and records."}
	}
	return ui.Warning(cfg.Notice)
}

// acknowledge takes a key. It lets the time of a greeting begin, and ends the refusal of an earlier key, whose screen may be gone.
func (n *notice) acknowledge(now time.Time) {
	switch {
	case n.held:
		n.show(n.Toast, now)
	case n.Refusal != "":
		*n = notice{}
	}
}

func (n *notice) expire(now time.Time) {
	switch {
	case n.Text == "" || n.held || !n.until.Before(now):
	case !n.until.IsZero() && now.Sub(n.until) > 24*time.Hour: // it is older than the first tick, which sets the time
		n.until = now.Add(noticeTime)
	default:
		*n = notice{}
	}
}
