package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/cluster/drill/history"
	"kdrill/cluster/recording"
	"kdrill/cluster/recovery"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/tui"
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

func newReplay(a *app) *cobra.Command {
	var f consoleFlags
	c := &cobra.Command{
		Use:   "replay FILE",
		Short: `Open a recording in the console, without a cluster`,
		Long: `Open a recording in the console. It needs no cluster, so it also works on another machine. "kdrill record --export FILE" writes such a file.

"<" and ">" show earlier and later moments, and ":at 12:04" the state at that time.`,
		Args: oneArg("file with a recording"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := applySettings(c.Flags()); err != nil {
				return err
			}
			return a.replay(c.Context(), args[0], f)
		},
	}
	f.refresh = time.Second
	addLook(c.Flags(), &f)
	return c
}

func (a *app) replay(ctx context.Context, path string, f consoleFlags) error {
	if err := f.check(); err != nil {
		return err
	}
	r, latest, err := openRecording(path)
	if err != nil {
		return usagef("%s: %w", path, err)
	}
	if err := a.needsTerminal(); err != nil {
		return err
	}
	_, err = a.runOnTerminal(ctx, tui.Config{
		Cluster: recordedName(latest, path), Past: r, Replay: true, ReadOnly: true, Why: "this is a recording",
		Theme: f.theme, Mouse: f.mouse, Interval: f.refresh,
	})
	return err
}

// damagedRecording is the error that accompanies the faults from the readable part of a file.
type damagedRecording struct{ error }

// recordedFaults returns the faults in a file with a recording.
func recordedFaults(path string) ([]history.Fault, error) {
	r, latest, err := openRecording(path)
	if err != nil {
		return nil, usagef("--recording %s: %w", path, err)
	}
	events, err := r.Events()
	source := history.Source{Cluster: recordedName(latest, path), Events: events, Now: latest.To}
	if n := len(events); n > 0 && events[n-1].At.After(source.Now) { // the events of each hour are stored before its moments
		source.Now = events[n-1].At.In(source.Now.Location())
	}
	if latest.Damage == "" {
		source.Clocks = recovery.Clocks(latest.Status)
		return history.Of(source), err
	}
	problem := fmt.Sprintf("the recording is damaged (%s), so everything after %s is unknown", latest.Damage, source.Now.Format(time.DateTime))
	all := history.Of(source)
	for i := range all {
		if all[i].Run.Problem = problem; all[i].State == history.Open {
			all[i].State = history.Unknown
		}
	}
	return all, damagedRecording{fmt.Errorf("%s: %s", path, problem)}
}

// openRecording opens a file with a recording, and reads its last moment.
func openRecording(path string) (*recording.Recording, recording.Past, error) {
	r, err := recording.Open(path)
	if err != nil {
		return nil, recording.Past{}, err
	}
	latest, err := r.Look(time.Unix(1<<40, 0), 0)
	return r, latest, err
}

// recordedName returns the name of a recorded cluster.
func recordedName(p recording.Past, path string) string {
	name := ""
	if s := p.Status; s != nil {
		if name = s.Name; s.Attached != nil {
			name = s.Attached.Name
		}
	}
	return cmp.Or(name, filepath.Base(path))
}
