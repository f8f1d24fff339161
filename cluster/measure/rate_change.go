package measure

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/sleep"
	"kdrill/node/client"
)

// NoLimit stands for the rate 0 on the command line.
const NoLimit = "none"

// RateChange gives a test client another rate. A consumer stays in its group.
type RateChange struct {
	Client string
	Rate   Rate // 0 removes the limit of a consumer
}

// Line returns the command for the change.
func (c RateChange) Line() shell.Line {
	rate := NoLimit
	if c.Rate > 0 {
		rate = fmt.Sprintf("%d/s", c.Rate)
	}
	return shell.Command("kdrill client rate", c.Client, rate)
}

// ChangeRate waits until a running client has the new rate, and describes the result.
func (t Team) ChangeRate(ctx context.Context, c RateChange) (string, error) {
	if err := t.Cluster.SetRate(ctx, c.Client, int(c.Rate), t.By); err != nil {
		return "", err
	}
	status, err := t.Cluster.Status(ctx)
	if err != nil {
		return "", err
	}

	n, _ := status.Node(c.Client)
	does := "writes " + human.Counted(int(c.Rate), "record") + " a second"
	if c.Rate == 0 {
		does = "reads without a limit"
	} else if n.Group != "" {
		does = "reads at most " + human.Counted(int(c.Rate), "record") + " a second"
	}
	if !n.State.Runs() || n.State == cluster.Paused {
		return fmt.Sprintf("%s. When it runs again, it %s.", n.State.Of(n.Name), does), nil
	}
	return n.Name + " " + does + ".", t.awaitRate(ctx, c)
}

// awaitRate waits until the client confirms the new rate in its folder.
func (t Team) awaitRate(ctx context.Context, c RateChange) error {
	const timeout = 10 * time.Second
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	path := filepath.Join(host.NodeFolder(t.Cluster.Directory(), c.Client), client.RateFile)
	for {
		if text, _ := os.ReadFile(path); string(text) == strconv.Itoa(int(c.Rate)) { // it is missing until the client has started
			return nil
		}
		if sleep.For(ctx, client.Pulse) != nil {
			return fmt.Errorf("%s has not confirmed the new rate: run kdrill restart %s", c.Client, c.Client)
		}
	}
}
