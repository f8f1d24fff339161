// Package remote reads the state of processes that kdrill did not start, and causes faults in them. It reaches systemd units on other hosts with the
// user's ssh, and containers with docker or kubectl.
//
// Each call runs a script on the other side: unit.sh on a host, container.sh in a container. The scripts print [Facts]. Their size is limited, and
// their values are checked before use, because the other machine may be compromised.
//
// [Unit.Watch] and [Container.Watch] report the state of a process every second. [Unit.Prepare] and [Container.Prepare] prepare a fault, and
// [PreparedFault.Do] causes it. [Unit.Examine] and [Container.Identify] change nothing.
//
// All functions are safe for concurrent use. A connection ends with the context of its call.
package remote

import (
	"context"
	_ "embed"
	"fmt"
	"strings"

	"kdrill/internal/lazy"
	"kdrill/internal/openssh"
	"kdrill/internal/tether"
)

// Unit is a systemd unit on a host.
type Unit struct {
	SSH  string // destination of ssh: USER@HOST or a name from the user's ssh configuration
	Name string
}

var (
	destination = lazy.Regexp(`^[A-Za-z0-9_][A-Za-z0-9_.@:%\[\]-]*$`)
	unitName    = lazy.Regexp(`^[A-Za-z0-9_][A-Za-z0-9_.@:-]*$`)
)

// Valid returns an error for a wrong name. Valid names cannot be read as options or patterns.
func (u Unit) Valid() error {
	switch {
	case !destination().MatchString(u.SSH):
		return fmt.Errorf("ssh: %q is not a destination: write USER@HOST, or a name from your ssh configuration", u.SSH)
	case !unitName().MatchString(u.Name):
		return fmt.Errorf("unit: %q is not a systemd unit: write a name such as kafka, without wildcards", u.Name)
	}
	return nil
}

// service returns the full name of the unit, because sudo compares commands character by character.
func (u Unit) service() string {
	if strings.HasSuffix(u.Name, ".service") {
		return u.Name
	}
	return u.Name + ".service"
}

func (u Unit) String() string { return u.service() + " on " + u.SSH }

func (u Unit) way() string { return "ssh " + u.SSH }

func (u Unit) prologue() string { return "" }

var (
	//go:embed common.sh
	commonScript string
	//go:embed unit.sh
	unitScript string
)

// command returns an ssh command that runs the script on the host. It uses the user's ssh configuration, and never asks for a password.
func (u Unit) command(ctx context.Context, what string, args ...string) *tether.Cmd {
	words := append([]string{"exec", "sh", "-c", commonScript + unitScript, "kdrill", what, u.service()}, args...)
	for i, w := range words[3:] {
		words[i+3] = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
	}
	options := []string{"-o", "ConnectTimeout=5", "-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=2"}
	options = append(options, openssh.Options(ctx, u.SSH, "BatchMode=yes")...)
	return Command(ctx, "ssh", append(options, "--", u.SSH, strings.Join(words, " "))...)
}
