package cmd

import (
	"io"
	"testing"

	"kdrill/admin"
	"kdrill/cmd/cli"
	"kdrill/cmd/zookeeper"
)

func TestAListOfControllersWithoutTheirLeaderIsIncomplete(t *testing.T) {
	newComputer(t)
	for leader, want := range map[int32]int{101: cli.ExitOK, -1: cli.ExitInconclusive} {
		a := &cli.App{Streams: cli.Streams{Out: io.Discard, Err: io.Discard}}
		s := &admin.Snapshot{Mode: admin.ModeKRaft, Controller: leader, Coordinators: []admin.Coordinator{{ID: 101}}}
		if got := cli.ExitStatus(zookeeper.PrintControllers(a, s)); got != want {
			t.Errorf("with the leader %d: got status %d, want %d", leader, got, want)
		}
	}
}
