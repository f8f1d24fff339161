package drill

import (
	"slices"
	"testing"

	"kdrill/admin/contexts"
	"kdrill/cluster/targets"
	"kdrill/cmd/cli"
)

// The clean-up after a drill deletes topics, so it must use the drill's cluster.
func TestDrillCleansUpItsOwnCluster(t *testing.T) {
	for _, c := range []struct {
		name  string
		app   cli.App
		flags []string
	}{
		{"local", cli.App{Connection: cli.Connection{Cluster: "mine"}}, []string{"--cluster", "mine"}},
		{"address", cli.App{Connection: cli.Connection{Cluster: "default", Bootstrap: []string{"kafka:9092"}}}, nil},
		{"targets", cli.App{Connection: cli.Connection{
			Cluster: "default", TargetsPath: "staging.yaml", Targets: &targets.File{},
		}}, []string{"--targets", "staging.yaml"}},
		{"context with targets", cli.App{Connection: cli.Connection{
			Cluster: "default", Context: "theirs", Named: &contexts.Context{}, TargetsPath: "staging.yaml", Targets: &targets.File{},
		}}, []string{"--context", "theirs"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if flags := sameCluster(&c.app.Connection); !slices.Equal(flags, c.flags) {
				t.Errorf("%q, want %q", flags, c.flags)
			}
		})
	}
}
