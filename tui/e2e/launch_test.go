package e2e

import (
	"context"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/tui"
)

type fakeLauncher struct{ *fake }

func (f fakeLauncher) AddNode(_ context.Context, role cluster.Role, _ func(fault.Step)) (cluster.NodeStatus, error) {
	f.actions = append(f.actions, "add "+string(role))
	return cluster.NodeStatus{Name: string(role) + "-4", Address: "127.0.0.1:9095"}, f.fail
}

func (f fakeLauncher) StartCluster(_ context.Context, name string, flags []string) error {
	f.actions = append(f.actions, "up "+name+" "+strings.Join(flags, " "))
	return f.fail
}

func (f fakeLauncher) StopCluster(_ context.Context, name string) error {
	f.actions = append(f.actions, "down "+name)
	return f.fail
}

func (f fakeLauncher) RemoveCluster(_ context.Context, e tui.Choice) error {
	f.actions = append(f.actions, "remove "+e.Name)
	return f.fail
}
