package cmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/internal/route"
)

// mappedCommands lists the commands that apply --map. The others refuse it, because some would ignore it or fail to store it.
var mappedCommands = []string{"brokers", "doctor", "group", "groups", "produce", "status", "tail", "topic", "topics"}

// readMap checks --map for a command, and sets the route.
func (conn *connection) readMap(c *cobra.Command) (err error) {
	if len(conn.mapped) == 0 {
		return nil
	}
	if words := strings.Fields(c.CommandPath()); len(words) < 2 || !slices.Contains(mappedCommands, words[1]) {
		return usagef("--map does not apply to %s: it works with %s", c.CommandPath(), strings.Join(mappedCommands, ", "))
	}
	if len(conn.bootstrap) == 0 {
		return usagef("--map needs the address of a broker: add --bootstrap-server")
	}
	if conn.route, err = route.ParseMap(conn.mapped); err != nil {
		return usagef("--map %w", err)
	}
	return nil
}
