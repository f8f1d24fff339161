package tui

import (
	"errors"
	"fmt"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs/clusters"
	"kdrill/tui/shared/ask"
	"kdrill/tui/widgets/ui"
)

var errNoLauncher = errors.New("a replay, or a console with --read-only, starts no processes")

func (b *backend) addNode(a contract.AddNode) (string, error) {
	if b.launcher == nil {
		return "", errNoLauncher
	}
	n, err := b.launcher.AddNode(b.ctx, a.Role, func(s fault.Step) { b.send(launchMsg(s.Text)) })
	text := fmt.Sprintf("%s serves on %s.", n.Name, n.Address)
	if a.Role == cluster.Broker {
		text += ui.Keyed(" To fill it, press {b} on Nodes or Overview.")
	}
	return text, err
}

func (b *backend) startCluster(s contract.StartCluster) (string, error) {
	if b.launcher == nil {
		return "", errNoLauncher
	}
	result := "Cluster " + s.Name + ui.Keyed(" is up: {C} switches to it.")
	if s.Like != "" {
		return result, b.copier.Copy(b.ctx, s.Name, s.Flags, func(step string) { b.send(launchMsg(s.Name + ": " + step)) })
	}
	return result, b.launcher.StartCluster(b.ctx, s.Name, s.Flags)
}

func (b *backend) checkConnection(a *clusters.Attempt) tea.Cmd {
	return func() tea.Msg {
		ctx, cancel := security.WithTimeout(b.ctx, actionTimeout)
		defer cancel()
		return clusters.Result{Attempt: a, Err: b.connector.Check(ctx, *a)}
	}
}

func (b *backend) keepConnection(a *clusters.Attempt) tea.Cmd {
	return func() tea.Msg {
		name, err := b.connector.Keep(*a)
		return clusters.Result{Attempt: a, Kept: name, Err: err}
	}
}

func (c *switcher) askNew(r contract.AskCluster) ui.Request {
	if c.backend.launcher == nil {
		return ui.Refusal(errNoLauncher.Error())
	}
	return ui.Ask{Overlay: ask.NewCluster(r, c.names())}
}

// isIdle reports whether the console can open again without ending a dialog or a task of the user.
func (c *changes) isIdle() bool {
	return c.dialogs.top() == nil && !c.feed.playing() && c.tasks.title() == ""
}
