package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/cluster"
	"kdrill/cluster/clone"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/recording"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/userfile"
)

// source reads the original of a copy.
type source func(context.Context) (reading, error)

// reading is the state of an original.
type reading struct {
	recording.Moment
	name      string
	addresses []string // with which the user reaches it and its services

	isRecorded, isFromText bool
	differences            []fidelity.Difference
}

// complete adds the source to the options of its copy. Only a text leaves the mode to the user.
func (r reading) complete(o *clone.Options, f UpFlags) error {
	o.Name, o.Addresses, o.Status = r.name, r.addresses, r.Status
	o.IsRecorded, o.IsFromText, o.Differences = r.isRecorded, r.isFromText, r.differences
	switch mode := admin.Mode(f.mode); {
	case !f.Given("mode"):
	case !r.isFromText:
		return cli.Usagef("--like takes the mode from the original: leave out --mode")
	case mode != admin.ModeKRaft && mode != admin.ModeZooKeeper:
		return cli.Usagef("--mode %s: must be %s or %s", f.mode, admin.ModeZooKeeper, admin.ModeKRaft)
	default:
		r.Snapshot.Mode = mode
	}
	return nil
}

// SourceOf returns the source for the key like of a drill. file is the one with that name beside the drill, or "".
func SourceOf(like, file string) string {
	if isName, _ := isKnownCluster(like); isName || file == "" {
		return like
	}
	return file
}

// CheckSource returns an error if a source is a file that cannot be copied. Any other word may name a cluster on the computer that plays
// the drill, unless it looks like a path.
func CheckSource(source string) error {
	if isName, _ := isKnownCluster(source); isName {
		return nil
	}
	_, err := os.Stat(source)
	isPath := strings.Contains(source, "/") || slices.Contains([]string{".kdrill", ".gz", ".txt"}, filepath.Ext(source))
	if err == nil || isPath {
		_, err = likeFlags{source: source}.readFile(context.Background())
		return err
	}
	return nil
}

// findSource interprets --like. The name of a cluster takes precedence over a file, and a file over an address.
func (l likeFlags) findSource(original cli.App) (source, error) {
	isName, err := isKnownCluster(l.source)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(l.source); err == nil && !isName {
		if brokers, err := cli.FileBrokers(&original.Connection); len(brokers) > 0 || err != nil {
			const text = "--command-config names a cluster, but the original is the file %s: leave out the flag"
			return nil, cmp.Or(err, cli.Usagef(text, l.source))
		}
		return l.readFile, nil
	}
	given := original.Given
	original.Given = func(flag string) bool { return flag != "cluster" && given(flag) }
	if isName {
		original.Context = l.source
	} else {
		original.Bootstrap = strings.Split(l.source, ",")
	}
	switch {
	case original.CheckBootstrap() != nil:
		return nil, cli.Usagef("--like %s: there is no such cluster or file: write a name from kdrill context list, host:port, "+
			"or the path of a recording or of the output of kafka-topics --describe", l.source)
	case l.at != "":
		return nil, cli.Usagef("--at needs a file with a recording, and %s is a cluster: kdrill record --export writes one", l.source)
	}
	return l.readRunning(&original), nil
}

// isKnownCluster reports whether a context or a local cluster has a name.
func isKnownCluster(name string) (bool, error) {
	file, err := cli.LoadContexts()
	return err == nil && cli.IsKnownCluster(file, name), err
}

func (l likeFlags) readRunning(original *cli.App) source {
	return func(ctx context.Context) (m reading, err error) {
		cfg, err := original.AdminConfig(ctx)
		if err == nil {
			cfg.Deadline = clone.ReadDeadline
			err = original.WithClientOf(ctx, cfg, func(c *kclient.Client) (err error) {
				m.Snapshot, err = clone.Read(ctx, c, original.Recorded(ctx))
				if err == nil && (l.traffic || len(m.Snapshot.Survey.Throttles) > 0) { // a throttle is compared with the traffic
					err = clone.MeasureRates(ctx, c, m.Snapshot)
				}
				return err
			})
		}
		if err != nil { // otherwise its advice would get the flags of the copy
			return m, cli.DescribedError{Text: cli.DescribeError(original, err)}
		}
		m.Status = knownNodes(ctx, original)
		m.name = original.Name()
		settings := original.Settings()
		services := []string{cfg.ZooKeeper, cfg.Registry, cfg.Connect, settings.Registry.URL, settings.Connect.URL}
		m.addresses = slices.Concat(cfg.Bootstrap, settings.Brokers, services)
		return m, nil
	}
}

// knownNodes returns the nodes of a local cluster or of a targets file, or nil. It starts no supervisor.
func knownNodes(ctx context.Context, a *cli.App) *cluster.Status {
	if a.Targets != nil {
		spec := cluster.Spec{Attached: &a.Targets.Attached, Nodes: a.Targets.Nodes, Mode: modeOf(a.Targets.Nodes)}
		return new(cluster.Describe(&spec, "", nil))
	}
	if a.Foreign() {
		return nil
	}
	client, err := a.OpenLocal()
	if err != nil {
		return nil
	}
	status, err := client.Status(ctx)
	if err != nil {
		return nil
	}
	return &status
}

func modeOf(nodes []cluster.Node) cluster.Metadata {
	if slices.ContainsFunc(nodes, func(n cluster.Node) bool { return n.Role == cluster.Controller }) {
		return cluster.KRaft
	}
	return cluster.ZooKeeper
}

// readFile reads a recording, or else a text. A recording needs a regular file, and a text may come from a pipe.
func (l likeFlags) readFile(context.Context) (reading, error) {
	info, err := os.Stat(l.source)
	switch {
	case err != nil:
		return reading{}, cli.Usagef("--like: %w", err)
	case info.IsDir():
		return reading{}, cli.Usagef("--like %s: this is a folder: %s", l.source, fileAdvice)
	case !info.Mode().IsRegular() || info.Size() == 0:
		return l.readText(time.Now())
	}
	r, past, err := recording.OpenAtEnd(l.source)
	if errors.Is(err, recording.ErrNoRecording) {
		return l.readText(info.ModTime())
	}
	if err != nil {
		return reading{}, cli.Usagef("--like %s: %w", l.source, err)
	}
	defer r.Close()
	return l.readRecording(r, past)
}

const fileAdvice = "give a file from kdrill record --export, or one with the output of kafka-topics --describe"

func (l likeFlags) readText(at time.Time) (m reading, err error) {
	data, err := userfile.Read(l.source)
	if err != nil {
		return m, cli.Usagef("--like: %w", err)
	}
	m = reading{name: filepath.Base(l.source), isFromText: true}
	m.Snapshot, m.differences, err = clone.ReadDescribed(string(data), at)
	switch {
	case errors.Is(err, clone.ErrNoDescription):
		return m, cli.Usagef("--like %s: %s", l.source, adviseOn(string(data)))
	case err != nil:
		return m, cli.Usagef("--like %s: %w", l.source, err)
	case l.at != "":
		return m, cli.Usagef("--at needs a recording, and %s has only one moment: leave out --at", l.source)
	}
	return m, nil
}

// adviseOn guesses what the user has taken for a description of the cluster.
func adviseOn(text string) string {
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
	}
	switch {
	case strings.HasPrefix(text, "\x1f\x8b"), strings.HasPrefix(text, "PK\x03\x04"):
		return "this archive is no gzipped recording: unpack it first"
	case has(`"log_dirs"`) || has(`"partitions"`) && has(`"version"`) && has(`"replicas"`):
		return "this is a plan of kafka-reassign-partitions, without leaders and ISR: copy the cluster, and use the plan " +
			"with topic move --file"
	case has("bootstrap.servers=", "security.protocol="):
		return "these are the settings of a client: write --like HOST:PORT --command-config FILE"
	case has("\nnodes:"):
		return "this looks like a targets file: add it to a context with kdrill context add NAME --targets FILE, and write --like NAME"
	case has("services:", "apiVersion:", "log.dirs=", "zookeeper.connect=", "process.roles="):
		return "this describes a deployment, without its partitions: " + fileAdvice
	}
	return "this is no recording of kdrill, and has no partitions: " + fileAdvice
}

func (l likeFlags) readRecording(r *recording.Recording, past recording.Past) (m reading, err error) {
	m = reading{Moment: past.Moment, name: past.ClusterName(l.source), isRecorded: true}
	if past.Damage != "" {
		m.differences = []fidelity.Difference{{
			Kind: fidelity.DamagedRecording, Remedy: "Export or transfer it again, or choose a moment with --at.",
			Text: fmt.Sprintf("The recording is damaged (%s), so everything after %s is unknown.", past.Damage,
				past.To.Local().Format(time.DateTime)),
		}}
	}
	if l.at == "" {
		return m, nil
	}
	for i := range m.differences { // the chosen moment is intact
		m.differences[i].Kind, m.differences[i].Remedy = fidelity.Contents, ""
	}
	at, err := human.ParseTime(l.at, past.To.Local())
	if err != nil {
		return m, cli.Usagef("--at: %w", err)
	}
	if at.Before(past.From.Truncate(time.Second)) || at.After(past.To) {
		return m, cli.Usagef("--at %s: the recording begins at %s, and ends at %s",
			l.at, past.From.Local().Format(time.DateTime), past.To.Local().Format(time.DateTime))
	}
	past, err = r.Look(at, 0)
	m.Moment, m.name = past.Moment, past.ClusterName(l.source)
	return m, err
}
