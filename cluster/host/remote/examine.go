package remote

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Examination is the result of [Unit.Examine].
type Examination struct {
	Facts
	// Sudoers has the lines to add to a file in /etc/sudoers.d, none if sudo already allows everything.
	Sudoers []string
	// Wrong has one sentence for each problem that prevents faults, or prevents undoing them.
	Wrong []string
	// Silent is true if kdrill cannot read the unit's log.
	Silent bool
}

// leaveTime is how long the test process runs that [Unit.Examine] starts on the host, in seconds.
const leaveTime = "60"

// Examine checks, without causing a fault, whether a unit is the expected node, and whether sudo allows all faults. It also checks whether the host
// could undo a fault on its own. This requires that a process there survives the end of the connection.
func (u Unit) Examine(ctx context.Context, n Node) (Examination, error) {
	ctx, stop := context.WithTimeout(ctx, 2*ActTime)
	defer stop()
	f, err := once(ctx, u, "check", leaveTime)
	e := Examination{Facts: f, Silent: f.Get("silent") != ""}
	wrong := func(err error) { e.Wrong = append(e.Wrong, err.Error()) }
	switch {
	case f.Get("left") == "": // the script did not complete
		return e, err
	case err != nil:
		wrong(err)
	case f.Get("LoadState") != "loaded":
		wrong(fmt.Errorf("the host has no unit %s", u.service()))
	case f.PID() == 0:
		wrong(errors.New("it does not run, so kdrill cannot check which node it is: start it"))
	default:
		if err := n.Check(f); err != nil {
			wrong(err)
		}
	}
	if len(f["forbidden"]) > 0 {
		wrong(errors.New("sudo does not allow all commands that cause and heal faults"))
	}
	if len(f["forbidden"]) > 0 || len(e.Wrong) > 0 && len(f["hidden"]) > 0 {
		e.Sudoers = u.sudoers(f)
	}
	later, err := once(ctx, u, "lives", f.Get("left"))
	if err == nil && later.Get("lives") == "" {
		wrong(errors.New("the host ends all processes with the connection, so it could not heal a fault: " +
			"set KillUserProcesses=no in its logind.conf"))
	}
	return e, err
}

// escaped escapes characters with a special meaning in a sudoers file.
var escaped = strings.NewReplacer(`\`, `\\`, ",", `\,`, ":", `\:`, "=", `\=`)

// sudoers returns the rules that allow the required commands. sudo compares commands character by character.
func (u Unit) sudoers(f Facts) (lines []string) {
	allow := func(command string) {
		lines = append(lines, fmt.Sprintf("%s ALL=(root) NOPASSWD: %s", f.Get("user"), escaped.Replace(command)))
	}
	for _, need := range f["needs"] {
		allow(f.Get("systemctl") + " " + need)
	}
	for _, path := range slices.Compact(f["hidden"]) {
		allow("/usr/bin/cat " + path)
	}
	return lines
}
