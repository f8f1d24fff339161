package cmd

import (
	"slices"
	"testing"

	"kdrill/admin/contexts"
	"kdrill/cluster/targets"
)

// The clean-up after a drill deletes topics, so it must use the drill's cluster.
func TestDrillCleansUpItsOwnCluster(t *testing.T) {
	for _, c := range []struct {
		name  string
		app   app
		flags []string
	}{
		{"local", app{connection: connection{cluster: "mine"}}, []string{"--cluster", "mine"}},
		{"targets", app{connection: connection{cluster: "default", targetsPath: "staging.yaml", targets: &targets.File{}}}, []string{"--targets", "staging.yaml"}},
		{"context with targets", app{connection: connection{cluster: "default", context: "theirs", named: &contexts.Context{}, targetsPath: "staging.yaml", targets: &targets.File{}}}, []string{"--context", "theirs"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if flags := c.app.sameCluster(); !slices.Equal(flags, c.flags) {
				t.Errorf("%q, want %q", flags, c.flags)
			}
		})
	}
}
