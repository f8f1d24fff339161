package drill

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/drill/play"
	"kdrill/cmd/cli"
)

// newDrillTidy returns the command that runs next to a drill and cleans up if the drill is killed.
func newDrillTidy(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:    "tidy",
		Hidden: true,
		Short:  "Wait for the end of a drill, and clean up if its process is killed",
		Args:   cli.NoArgs,
		RunE:   func(c *cobra.Command, _ []string) error { return tidy(c.Context(), a) },
	}
}

// tidy reads the topics of a drill until its input ends. The first line may describe a cluster that kdrill did not start.
func tidy(ctx context.Context, a *cli.App) error {
	var topics []string
	var isBorrowed bool
	open := a.OpenLocal
	for lines := bufio.NewScanner(a.In); lines.Scan(); {
		switch line := lines.Text(); {
		case line == tidied:
			return nil
		case line == borrowed:
			isBorrowed = true
		case strings.HasPrefix(line, "{"):
			open = func() (*control.Client, error) { return attach(line) }
		default:
			topics = append(topics, line)
		}
	}
	client, err := open()
	if err != nil {
		return err
	}
	ctx = context.WithoutCancel(ctx)
	if err := play.Tidy(ctx, client, topics); err != nil || !isBorrowed {
		return err
	}
	return client.Release(ctx)
}

// attach returns the client for a [cluster.Attached] in JSON.
func attach(description string) (*control.Client, error) {
	var attached cluster.Attached
	if err := json.Unmarshal([]byte(description), &attached); err != nil {
		return nil, err
	}
	stateDir, err := cluster.StateDir()
	if err != nil {
		return nil, err
	}
	return control.Attach(stateDir, attached)
}

// tidied is the last line of input after a complete drill: there is nothing to clean up. No topic can have this name.
const tidied = "."

// borrowed is the line of input for a supervisor that runs only for the drill. No topic can have this name.
const borrowed = ".."

// TidyAfter starts a process that heals the cluster and deletes the topics of a drill if this process is killed. Call making before
// creating a topic, and end after the drill has cleaned up.
func TidyAfter(conn *cli.Connection, client *control.Client) (making func(topic string), end func() error, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, nil, err
	}
	beside := exec.Command(self, append([]string{"drill", "tidy"}, cli.SelectingFlags(conn)...)...)
	beside.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // ctrl+c in the terminal must not reach it
	life, err := beside.StdinPipe()
	if err == nil {
		err = beside.Start()
	}
	if err == nil && cli.IsKnownByAddress(conn) {
		err = json.NewEncoder(life).Encode(client.Attachment())
	}
	if err == nil && client.IsBorrowed() {
		_, err = fmt.Fprintln(life, borrowed)
	}
	if err != nil {
		return nil, nil, err
	}
	making = func(topic string) { _, _ = fmt.Fprintln(life, topic) } // fails only if the other process was killed
	return making, func() error {
		_, err := io.WriteString(life, tidied+"\n")
		return errors.Join(err, life.Close(), beside.Wait())
	}, nil
}
