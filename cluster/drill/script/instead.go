package script

import (
	"fmt"
	"slices"

	"kdrill/cluster/measure"
)

// Program is the name of the client that runs the user's command.
const Program = "program"

// Instead returns the drill with the user's command in place of all its clients. Only kdrill's clients can check some limits, since kdrill
// does not know what a program meant to write. A shipped drill reports these as unexamined. The user's own limits stay, and cannot hold.
func (d Drill) Instead(command string) (Drill, error) {
	if d.Subject != nil {
		other := *d.Subject
		other.Run, d.Subject = command, &other
		return d, nil
	}
	d.Cases = slices.Clone(d.Cases)
	for i := range d.Cases {
		c := &d.Cases[i]
		for _, s := range c.Steps {
			if j := slices.IndexFunc(s.Nodes, c.runs); j >= 0 {
				return d, fmt.Errorf("case %q affects %s, which your program replaces: choose other cases with --case", c.Name, s.Nodes[j])
			}
		}
		c.Clients = []measure.Client{{Name: Program, Run: command, Restart: c.Restart}}
		if d.File != "" {
			continue
		}
		c.Expect = slices.DeleteFunc(slices.Clone(c.Expect), func(l Limit) bool {
			if !l.What.NeedsWriter() {
				return false
			}
			c.Unexamined = append(c.Unexamined, l.What)
			return true
		})
	}
	return d, nil
}
