// Package cli has what all commands share: the streams, the connection to a cluster, tables and JSON, and the steps of a change.
//
// [NewRoot] stores the global flags in an [App]. The constructor of a command takes the smallest part of it that the command needs:
// [Streams] to print and ask, [Lister] to print a list, [Changer] to carry out an operation, or the whole App.
//
// The first use of the [Connection] chooses the cluster, and changes its fields. After that, goroutines may read it. The console copies
// the App before it turns to another cluster.
package cli

import (
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/operate"
)

// App has the values of the global flags and the streams of the program.
type App struct {
	Connection
	Streams
	ReadOnly bool // --read-only: the command changes no cluster, and starts no nodes

	isCompleting    bool      // a shell asks for completions
	isClusterNamed  bool      // see [NameCluster]
	unattendedSince time.Time // see [noteUnattended]
	needsConfigs    bool
	confirmTimeout  time.Duration // see [AddConfirmTimeout]
}

// Lister is the part of [App] for a command that only prints a list.
type Lister interface {
	List(c *cobra.Command, page inspect.Page) error
	Describe(c *cobra.Command, page inspect.Page) error
}

// Changer is the part of [App] for a command that only turns its arguments into an operation.
type Changer interface {
	Change(c *cobra.Command, f ChangeFlags, o operate.Operation) error
	RefuseEarly() error
	ReadInput(path string, f ChangeFlags) ([]byte, error)
}
