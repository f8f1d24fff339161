package contract

import (
	"kdrill/admin/reassign"
	"kdrill/internal/shell"
	"kdrill/tui/widgets/ui"
)

// AskCluster opens the form for another local cluster, with these values.
type AskCluster struct {
	Name  string
	Links bool
}

// StartCluster starts a local cluster, and creates it if necessary.
type StartCluster struct {
	Name  string
	Like  string   // the name of the open cluster, for a copy of it
	Flags []string // of kdrill up

	Plan reassign.Work // to show on the copy, nil for none
}

// Line implements Action.
func (s StartCluster) Line() shell.Line {
	line := shell.Command("kdrill up").With("--cluster", s.Name)
	if s.Like != "" {
		line = line.With("--like", s.Like)
	}
	for _, word := range s.Flags {
		line = line.Add(shell.Quote(word))
	}
	return line
}

// Elsewhere is an action on a whole cluster, which need not be the open one.
type Elsewhere interface {
	Action
	NamesCluster()
}

// NamesCluster implements Elsewhere.
func (StartCluster) NamesCluster() {}

// ListClusters opens the list of clusters.
type ListClusters struct{}

// OpenClusters is the action of a key that opens that list.
func OpenClusters() []ui.Request { return []ui.Request{ListClusters{}} }
