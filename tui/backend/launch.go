package backend

import (
	"errors"
	"fmt"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs/clusters"
	"kdrill/tui/widgets/ui"
)

// ErrNoLauncher is why a console without a [Launcher] cannot start nodes or clusters.
var ErrNoLauncher = errors.New("a replay, or a console with --read-only, starts no processes")

func (b *Backend) addNode(a contract.AddNode) (string, error) {
	if b.with.Launcher == nil {
		return "", ErrNoLauncher
	}
	n, err := b.with.Launcher.AddNode(b.ctx, a.Role, func(s fault.Step) { b.send(LaunchMsg(s.Text)) })
	text := fmt.Sprintf("%s serves on %s.", n.Name, n.Address)
	if a.Role == cluster.Broker {
		text += ui.Keyed(" To fill it, press {b} on Nodes or Overview.")
	}
	return text, err
}

func (b *Backend) startCluster(s contract.StartCluster) (string, error) {
	if b.with.Launcher == nil {
		return "", ErrNoLauncher
	}
	result := "Cluster " + s.Name + ui.Keyed(" is up: {C} switches to it.")
	if s.Like != "" {
		return result, b.with.Copier.Copy(b.ctx, s.Name, s.Flags, func(step string) { b.send(LaunchMsg(s.Name + ": " + step)) })
	}
	return result, b.with.Launcher.StartCluster(b.ctx, s.Name, s.Flags)
}

func (b *Backend) checkConnection(a *clusters.Attempt) tea.Cmd {
	return func() tea.Msg {
		ctx, cancel := security.WithTimeout(b.ctx, ActionTimeout)
		defer cancel()
		return clusters.Result{Attempt: a, Err: b.with.Connector.Check(ctx, *a)}
	}
}

func (b *Backend) keepConnection(a *clusters.Attempt) tea.Cmd {
	return func() tea.Msg {
		name, err := b.with.Connector.Keep(*a)
		return clusters.Result{Attempt: a, Kept: name, Err: err}
	}
}
