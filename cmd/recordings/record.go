// Package recordings has the commands record and events, which keep and print the past of a cluster.
package recordings

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/security"
	"kdrill/cluster/recording"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

func NewRecord(a *cli.App) *cobra.Command {
	var export string
	c := &cobra.Command{
		Use:   "record",
		Short: "Record a cluster's state, so that the console can show any moment of the last day",
		Long: `Record a cluster in the background: its nodes, topics, partitions, groups, lags and events. The recording keeps the
last day. The contents of records are never recorded. In the console, "<" then shows earlier moments, and ":at 12:04" the state at
that time.

Local clusters are always recorded while they run. For a cluster that kdrill did not start (--bootstrap-server), this command starts a
background process. "kdrill down" with the same flags ends it; the cluster keeps running.

  kdrill record --bootstrap-server kafka1:9092
  kdrill record --bootstrap-server kafka1:9092 --export monday.kdrill
  kdrill replay monday.kdrill    # also works on another machine`,
		Args: cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if export != "" {
				return exportRecording(c.Context(), a, export)
			}
			return startRecording(c.Context(), a)
		},

		Annotations: cli.ActsOn(cli.Processes),
	}
	c.Flags().StringVar(&export, "export", "", `write what is recorded to this new file, for "kdrill replay"`)
	return c
}

func startRecording(ctx context.Context, a *cli.App) error {
	client, err := a.Supervisor(ctx)
	if err != nil {
		return err
	}
	if err := checkLogin(ctx, a); err != nil {
		return err
	}
	cli.NameCluster(a)
	if err := client.KeepRecording(ctx); err != nil {
		return a.Advise(err)
	}
	if a.Output == "json" {
		return a.PrintJSON(struct {
			Name   string `json:"name"`
			Folder string `json:"folder"`
		}{client.Name(), filepath.Join(client.Directory(), recording.Folder)})
	}
	with := func(command string) string { return strings.TrimSpace(command + " " + a.TargetFlags()) }
	if !a.Foreign() {
		_, err = fmt.Fprintf(a.Out, "%s is recorded while it runs: press < in the console to see earlier moments\n", client.Name())
		return err
	}
	_, err = fmt.Fprintf(a.Out, "kdrill records %s: press < in the console to see earlier moments\n%s ends the recording\n",
		client.Name(), with("kdrill down"))
	return err
}

// checkLogin returns an error if another cluster refuses the login, so that a recording would stay empty. A cluster that is down
// can be recorded.
func checkLogin(ctx context.Context, a *cli.App) error {
	if !a.Foreign() || a.Settings().Login == nil {
		return nil
	}
	cfg, err := a.AdminConfig(ctx)
	if err == nil {
		_, err = cli.ClusterID(ctx, cfg)
	}
	if login := security.Failure(err); login != nil && login.Refused {
		return err
	}
	return nil
}

// describeGaps returns a line for each of the latest gaps of a recording, and for its early end.
func describeGaps(p recording.Past) []string {
	const mostListed = 5
	var lines []string
	unlisted := max(0, len(p.Gaps)-mostListed)
	if unlisted > 0 {
		lines = append(lines, fmt.Sprintf("the recording has %d gaps; these are the last ones", len(p.Gaps)))
	}
	for _, gap := range p.Gaps[unlisted:] {
		lines = append(lines, "nothing was recorded between "+gap.From.Format(time.DateTime)+" and "+gap.To.Format(time.DateTime))
	}
	if p.Ended {
		lines = append(lines, "nothing was recorded after "+p.To.Format(time.DateTime))
	}
	return lines
}

// exportRecording writes the recording to a new file.
func exportRecording(ctx context.Context, a *cli.App, path string) error {
	client, err := a.ResumedSupervisor(ctx)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return cli.Usagef("--export %s: the file exists: choose another name, or remove it first", path)
	}
	if err != nil {
		return cli.Usagef("--export: %w", err)
	}
	r := recording.Of(client.Directory())
	defer r.Close()
	err = errors.Join(r.Export(file), file.Close())
	if err != nil {
		os.Remove(path)
	}
	if errors.Is(err, recording.ErrEmpty) {
		return cli.AdviseRecording(&a.Connection, fmt.Errorf("nothing of %s is recorded yet", client.Name()))
	}
	if err != nil {
		return fmt.Errorf("export the recording: %w", err)
	}
	latest, _ := r.Look(time.Now(), 0) // the export has reported what cannot be read
	if latest.Damage != "" {
		folder := filepath.Join(client.Directory(), recording.Folder)
		fmt.Fprintf(a.Err, "kdrill: %s lacks the moments that could not be read from %s: %s\n", path, folder, latest.Damage)
	}
	for _, line := range describeGaps(latest) {
		fmt.Fprintln(a.Err, "kdrill:", line)
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	a.Extent.Set(path + " was written nevertheless")
	if a.Output == "json" {
		return a.PrintJSON(struct {
			File  string          `json:"file"`
			Bytes int64           `json:"bytes"`
			From  time.Time       `json:"from"`
			To    time.Time       `json:"to"`
			Gaps  []recording.Gap `json:"gaps,omitempty"`
		}{path, info.Size(), latest.From, latest.To, latest.Gaps})
	}
	_, err = fmt.Fprintf(a.Out, "%s written to %s: %s shows the recording\n",
		human.Bytes(info.Size()), path, shell.Command("kdrill replay", path))
	return err
}
