package cmd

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

	"kdrill/cluster/recording"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

func newRecord(a *app) *cobra.Command {
	var export string
	c := &cobra.Command{
		Use:   "record",
		Short: "Record the last day of a cluster, to see it in the console as it was",
		Long: `Record the last day of a cluster in the background: its nodes, topics, partitions, groups, lags and events. The contents of records are never
recorded. In the console, "<" then shows earlier moments, and ":at 12:04" the state at that time.

Local clusters are always recorded while they run. For a cluster that kdrill did not start (--bootstrap-server), this command starts a background process.
"kdrill down" with the same flags ends it; the cluster keeps running.

  kdrill record --bootstrap-server kafka1:9092
  kdrill record --bootstrap-server kafka1:9092 --export monday.kdrill
  kdrill replay monday.kdrill    # also works on another machine`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if export != "" {
				return a.exportRecording(c.Context(), export)
			}
			return a.startRecording(c.Context())
		},
	}
	c.Flags().StringVar(&export, "export", "", `write what is recorded to this new file, for "kdrill replay"`)
	return c
}

func (a *app) startRecording(ctx context.Context) error {
	client, err := a.record(ctx)
	if err != nil {
		return err
	}
	if err := client.KeepRecording(ctx); err != nil {
		return a.advise(err)
	}
	if a.output == "json" {
		return a.printJSON(struct {
			Name   string `json:"name"`
			Folder string `json:"folder"`
		}{client.Name(), filepath.Join(client.Directory(), recording.Folder)})
	}
	with := func(command string) string { return strings.TrimSpace(command + " " + a.targetFlags()) }
	if !a.foreign() {
		_, err = fmt.Fprintf(a.out, "%s is recorded while it runs: press < in the console to see earlier moments\n", client.Name())
		return err
	}
	_, err = fmt.Fprintf(a.out, "kdrill records %s: press < in the console to see earlier moments\n%s ends the recording\n", client.Name(), with("kdrill down"))
	return err
}

// exportRecording writes the recording to a new file.
func (a *app) exportRecording(ctx context.Context, path string) error {
	client, err := a.record(ctx)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return usagef("--export %s: the file exists: choose another name, or remove it first", path)
	}
	if err != nil {
		return usagef("--export: %w", err)
	}
	r := recording.Of(client.Directory())
	defer r.Close()
	err = errors.Join(r.Export(file), file.Close())
	if err != nil {
		os.Remove(path)
	}
	if errors.Is(err, recording.ErrEmpty) {
		return fmt.Errorf("nothing of %s is recorded yet: %s starts a recording", client.Name(), strings.TrimSpace("kdrill record "+a.targetFlags()))
	}
	if err != nil {
		return fmt.Errorf("export the recording: %w", err)
	}
	if latest, err := r.Look(time.Now(), 0); err == nil && latest.Damage != "" {
		fmt.Fprintf(a.err, "kdrill: %s lacks the moments that could not be read from %s: %s\n", path, filepath.Join(client.Directory(), recording.Folder), latest.Damage)
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if a.output == "json" {
		return a.printJSON(struct {
			File  string `json:"file"`
			Bytes int64  `json:"bytes"`
		}{path, info.Size()})
	}
	_, err = fmt.Fprintf(a.out, "%s written to %s: %s shows the recording\n", human.Bytes(info.Size()), path, shell.Command("kdrill replay", path))
	return err
}
