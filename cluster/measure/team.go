package measure

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/internal/human"
	"kdrill/internal/secret"
	"kdrill/internal/shell"
	"kdrill/internal/sleep"
	"kdrill/node/client"
)

// Team starts and stops the clients of a cluster. Only one team can run at a time.
type Team struct {
	Cluster *control.Client
	By      string        // console, command line or the name of a drill
	Timeout time.Duration // for starting or stopping all clients
	// Outputs is the folder that keeps the output of the user's programs after their end, empty for none.
	Outputs string
	// Had are the groups of earlier clients. A deleted group may exist again if its coordinator changed.
	Had []string
	// Course has the faults of a drill, for the verdict.
	Course Course
	// Warn receives a sentence about each client whose settings name another cluster than the copy, before it starts. It may be nil.
	Warn func(string)

	demo bool // its clients are the services of the demo
}

// Running is one process of a client, which may have exited.
type Running struct {
	cluster.NodeStatus
	Settings map[string]string `json:"settings"`

	partitions int // of its topic; only known to the command that has started it
}

// MarshalJSON hides the secrets in the client's settings.
func (r Running) MarshalJSON() ([]byte, error) {
	type plain Running
	r.Settings = maps.Clone(r.Settings)
	for name, value := range r.Settings {
		r.Settings[name] = secret.HideInCommand(value)
	}
	return json.Marshal(plain(r))
}

// topics returns the topics that the client writes to.
func (r Running) topics() []string { return split(r.Settings["produce"] + "," + r.Settings["to"]) }

// twins returns the topics that were created for the clients. Only one of the clients has them in its settings.
func (r Running) twins() []string { return split(r.Settings[cluster.TwinsSetting]) }

// group returns the consumer group, empty for a writer.
func (r Running) group() string { return r.Settings["group.id"] }

// ownsGroup reports whether the client has a group that is deleted with it.
func (r Running) ownsGroup() bool {
	return r.group() != "" && r.Settings[cluster.KeepGroupSetting] != "true"
}

// restarts reports whether this is a program that is started again after it has exited.
func (r Running) restarts() bool {
	return cmp.Or(r.Settings[cluster.RestartSetting], string(cluster.RestartNo)) != string(cluster.RestartNo)
}

// turn returns when to stop the client: writers first, so that the others can read everything.
func (r Running) turn() int {
	switch {
	case r.Settings["produce"] != "":
		return 0
	case r.Settings["consume"] == "" || r.Settings["to"] != "":
		return 1
	}
	return 2
}

func split(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
}

// Does describes what the client does, without a full stop.
func (r Running) Does() string {
	source := nameTopics(split(r.Settings["consume"]))
	switch {
	case r.Settings["run"] != "":
		return fmt.Sprintf("%s runs %s", r.Name, secret.HideInCommand(r.Settings["run"]))
	case r.Settings["to"] != "":
		return fmt.Sprintf("%s copies %s to %s as group %s", r.Name, source, r.Settings["to"], r.group())
	case source != "":
		return fmt.Sprintf("%s reads %s as group %s", r.Name, source, r.group()) + r.describeLimits()
	}
	topics := nameTopics(r.topics())
	writes := fmt.Sprintf("%s writes %s records a second to %s with acks=%s", r.Name, r.Settings["rate"], topics, r.Settings["acks"])
	if r.Settings["probe"] == "true" {
		writes += " (and " + probeRate + " a second to each partition" + r.describeWholeRate() + ")"
	}
	return writes + r.describeLimits()
}

func (r Running) describeWholeRate() string {
	rate, err := strconv.Atoi(r.Settings["rate"])
	if err != nil || r.partitions == 0 {
		return ""
	}
	return ": " + human.Count(int64(WholeRate(rate, r.partitions))) + " records a second in all"
}

// describeLimits continues a sentence about the client. It is empty for most.
func (r Running) describeLimits() (text string) {
	if rate := r.Settings[cluster.MaxRateSetting]; rate != "" {
		text += ", at most " + rate + " records a second"
	}
	if count, err := strconv.ParseInt(r.Settings[cluster.CountSetting], 10, 64); err == nil {
		text += ", and stops after " + client.CountRecords(count)
	}
	return text
}

// nameTopics names a few topics, and counts many.
func nameTopics(topics []string) string {
	if len(topics) > 4 {
		return topics[0] + " and " + human.More(len(topics)-1, "topic")
	}
	return strings.Join(topics, " and ")
}

// Left names the topics and groups that were created for the clients.
func Left(all []Running) string {
	var names []string
	for _, r := range all {
		for _, topic := range r.twins() {
			names = append(names, "topic "+topic)
		}
		if group := "group " + r.group(); r.ownsGroup() && !slices.Contains(names, group) {
			names = append(names, group)
		}
	}
	return cmp.Or(strings.Join(names, " and "), "the topics and groups of the clients")
}

// Look returns the clients.
func (t Team) Look(ctx context.Context) (all []Running, err error) {
	_, all, err = t.look(ctx)
	return all, err
}

func (t Team) look(ctx context.Context) (status cluster.Status, all []Running, err error) {
	status, err = t.Cluster.Status(ctx)
	if err != nil || !slices.ContainsFunc(status.Nodes, func(n cluster.NodeStatus) bool { return n.Role == cluster.Measuring }) {
		return status, nil, err
	}
	spec, err := t.Cluster.Spec()
	if err != nil {
		return status, nil, err
	}
	for _, n := range status.Nodes {
		if n.Role == cluster.Measuring && n.Demo == t.demo {
			all = append(all, Running{NodeStatus: n, Settings: spec.Settings[n.Name]})
		}
	}
	return status, all, nil
}

// Start starts clients on existing topics and returns when they are ready. Programs are ready when they have written or
// read a record. After an error, [Team.Discard] removes all clients.
func (t Team) Start(ctx context.Context, clients ...Client) (Readiness, error) {
	if err := t.start(ctx, clients); err != nil {
		if all, wrong := t.Look(ctx); wrong == nil {
			if i := slices.IndexFunc(all, Running.failed); i >= 0 {
				return Readiness{Ended: all[i].Name}, nil
			}
		}
		return Readiness{}, err
	}
	return t.awaitRecords(ctx, clients)
}

func (t Team) start(ctx context.Context, clients []Client) error {
	if err := check(clients); err != nil {
		return err
	}
	s, err := prepareStart(ctx, t, clients)
	if err != nil {
		return err
	}
	defer s.close()
	return s.run(ctx)
}

func (t Team) alone(ctx context.Context) error {
	before, err := t.Look(ctx)
	if err == nil && len(before) > 0 {
		problem := fmt.Errorf("clients are already measuring, %s", before[0].Does())
		return shell.Suggest(problem, "stop them with", shell.Command("kdrill client stop"))
	}
	return err
}

// await waits until a client is ready.
func (t Team) await(ctx context.Context, name string) error {
	n, err := t.Cluster.Await(ctx, name, func(n cluster.NodeStatus) bool { return n.State == cluster.Serving || n.State == cluster.Exited })
	if err == nil && n.State == cluster.Exited && n.Exit != "status 0" { // a short program may already be done
		return fmt.Errorf("%s did not start: %s", name, n.Failure())
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return shell.Suggest(fmt.Errorf("%s is not ready yet", name), "see", shell.Command("kdrill logs", name))
	}
	return err
}

// StartTwin starts clients on twins of a topic. It creates all twins that the clients use.
func (t Team) StartTwin(ctx context.Context, topic string, clients ...Client) ([]Running, error) {
	if err := check(clients); err != nil {
		return nil, err
	}
	s, err := prepareStart(ctx, t, clients)
	if err != nil {
		return nil, err
	}
	defer s.close()
	if err := s.createTwins(ctx, topic); err != nil {
		return nil, errors.Join(err, s.undo(ctx))
	}
	err = s.run(ctx)
	switch {
	case ctx.Err() != nil:
		if err := s.undo(ctx); err != nil {
			return nil, fmt.Errorf("interrupted, and the cleanup failed: %w", err)
		}
		return nil, errors.New("interrupted: the clients were removed")
	case err == nil:
		all, err := t.Look(ctx)
		for i := range all {
			all[i].partitions = s.partitions
		}
		return all, err
	case s.allAdded(): // their logs explain the error
		return nil, shell.Suggest(err, "to clean up, use", shell.Command("kdrill client stop --discard"))
	}
	return nil, errors.Join(err, s.undo(ctx))
}

func dialTeam(ctx context.Context, t Team) (*brokers, error) {
	status, err := t.Cluster.Status(ctx)
	if err != nil {
		return nil, err
	}
	return dial(status)
}

// Unread is the error if the records could not be read. They still exist.
type Unread struct{ error }

func (e Unread) Error() string {
	return fmt.Sprintf("inconclusive: %v: heal the cluster and stop the clients again", e.error)
}

// Stop stops the clients and returns the verdict. It removes the clients with their groups and twins. If something could not be removed, it returns
// a verdict and an error. After [Unread], nothing was removed.
func (t Team) Stop(ctx context.Context) (Verdict, error) {
	unfinished, err := t.removeUnfinishedStart(ctx)
	if unfinished || err != nil {
		return Verdict{}, cmp.Or(err, ErrUnfinishedStart)
	}
	reportProgress(ctx, "step 1 of 4: stopping the writers")
	status, all, err := t.finish(ctx, true)
	if err != nil {
		return Verdict{}, err
	}
	limited, cancel := context.WithTimeout(ctx, readingBack)
	defer cancel()
	reportProgress(ctx, "step 3 of 4: reading all records back")
	v, err := t.judge(limited, status, all)
	switch {
	case ctx.Err() != nil:
		return Verdict{}, ctx.Err()
	case err != nil:
		return Verdict{}, Unread{err}
	}
	reportProgress(ctx, "step 4 of 4: removing the clients")
	v.KeptGroups, err = t.remove(ctx, status, all)
	return v, err
}

// readingBack is how long it may take to read all records.
const readingBack = time.Minute

// Discard stops and removes the clients with their groups and twins, without a verdict. For keptGroups, see [Verdict.KeptGroups].
func (t Team) Discard(ctx context.Context) (keptGroups []string, err error) {
	if _, err := t.removeUnfinishedStart(ctx); err != nil {
		return nil, err
	}
	status, all, err := t.finish(ctx, false)
	if errors.Is(err, ErrNoClients) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return t.remove(ctx, status, all)
}

// ErrNoClients is the error of [Team.Stop] if there is nothing to stop.
var ErrNoClients = shell.Suggest(errors.New("there are no test clients"),
	"start some with", shell.Command("kdrill client start TOPIC"))

// finish stops the clients, turn by turn. If patient is true, groups get time to read the remaining records.
func (t Team) finish(ctx context.Context, patient bool) (cluster.Status, []Running, error) {
	status, all, err := t.look(ctx)
	if err != nil {
		return status, nil, err
	}
	if len(all) == 0 {
		return status, nil, ErrNoClients
	}
	for turn := range 3 {
		if turn > 0 && patient {
			reportProgress(ctx, "step 2 of 4: the readers take the last records")
			catchUp(ctx, all)
		}
		for _, r := range all {
			if r.turn() == turn && (r.State.Runs() || r.State == cluster.Waiting || r.State == cluster.BackOff) && r.State != cluster.Stopping {
				if err := t.Cluster.Do(ctx, r.Name, cluster.Order{Verb: cluster.Stop, By: t.By}); err != nil && !t.ended(ctx, r.Name) {
					return status, nil, err
				}
			}
		}
		for _, r := range all {
			if r.turn() != turn {
				continue
			}
			if _, err := t.Cluster.Await(ctx, r.Name, func(n cluster.NodeStatus) bool { return n.State == cluster.Stopped || n.State == cluster.Exited }); err != nil {
				return status, nil, err
			}
		}
	}
	return status, all, nil
}

// ended reports whether a client no longer runs: it may have exited just before it was stopped.
func (t Team) ended(ctx context.Context, name string) bool {
	status, err := t.Cluster.Status(ctx)
	n, known := status.Node(name)
	return err == nil && known && !n.State.Runs()
}

func (t Team) judge(ctx context.Context, status cluster.Status, all []Running) (Verdict, error) {
	j := newJudge()
	j.folder = t.Cluster.Directory()
	var journals []*journal
	since := int64(0)
	for _, r := range all {
		if to := r.Settings["to"]; to != "" {
			j.copiers[r.group()] = &copies{
				group: r.group(), from: r.Settings["consume"], to: to, transactional: r.Settings["transactional"] == "true",
				originals: map[string][]int64{}, seen: map[string][]uint8{}, committed: map[string]int64{},
			}
		}
		j.addSettings(r, all)
		if journal, err := openJournal(r.Name, filepath.Dir(r.Log)); err == nil {
			defer journal.file.Close()
			journals = append(journals, journal)
			j.Require(undisturbed(r.Name), true, "")
		} else if r.Settings["run"] == "" {
			j.Require(undisturbed(r.Name), false, "%s has no notes: %v", r.Name, err)
		}
		if like := r.Settings["like"]; like != "" && !slices.Contains(j.Like, like) {
			j.Like = append(j.Like, like)
		}
		j.strict[r.Name] = r.Settings["enable.idempotence"] == "true"
		j.careless[r.Name] = r.Settings["acks"] == "0"
		since, _ = strconv.ParseInt(r.Settings["since"], 10, 64)
	}
	var exits []admin.Event
	j.past = waits.Past(func(yield func(admin.Event) bool) {
		for e, err := range t.Cluster.Events(ctx, 0, false) {
			if err != nil {
				j.Require("the timeline was read", false, "the timeline could not be read: %v", err)
				return
			}
			if e.Kind() == admin.KindPaused || e.Kind() == admin.KindExit {
				j.hurt[e.Subject] = append(j.hurt[e.Subject], e.At)
			}
			if e.Kind() == admin.KindExit && e.At.UnixMilli() >= since {
				exits = append(exits, e)
			}
			if !yield(e) {
				return
			}
		}
	})
	t.observe(ctx, j, status, all, time.UnixMilli(since))
	for _, r := range all {
		j.ended(r, exits)
	}
	t.keepOutputs(ctx, &j.Verdict, all)
	for journal, n := range merged(journals) {
		j.note(journal.client, n)
	}
	starts, err := j.compare(ctx, status, j.topics, time.UnixMilli(since))
	return j.verdict(starts), err
}

// answering is how long to wait for a broker that answers.
const answering = 5 * time.Second

func answers(ctx context.Context, connection *brokers) bool {
	ctx, cancel := context.WithTimeout(ctx, answering)
	defer cancel()
	for connection.Ping(ctx) != nil {
		if sleep.For(ctx, 100*time.Millisecond) != nil {
			return false
		}
	}
	return true
}

// remove deletes the clients with their topics and groups. It returns the groups that stay, because others use them.
func (t Team) remove(ctx context.Context, status cluster.Status, all []Running) (keptGroups []string, err error) {
	limited, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()
	connection, err := dial(status)
	if err != nil {
		return nil, err
	}
	defer connection.Close()
	if !answers(limited, connection) && ctx.Err() == nil {
		next := "restart the brokers with kdrill heal, then repeat " + t.discardCommand()
		if status.Attached != nil {
			next = "repeat kdrill client stop --discard, or leave it there with kdrill down --purge"
		}
		return nil, fmt.Errorf("the clients have stopped, but no broker answers, so %s could not be deleted: %s", Left(all), next)
	}
	for _, r := range all {
		err = cmp.Or(err, removeTopics(limited, connection, r.twins()))
	}
	keptGroups, groupsErr := removeGroups(limited, t, connection, all)
	if err := cmp.Or(err, groupsErr); err != nil {
		return keptGroups, fmt.Errorf("%w: repeat %s", err, t.discardCommand())
	}
	if err := t.dismiss(limited, all); err != nil {
		return keptGroups, err
	}
	for _, r := range all {
		if err := t.Cluster.RemoveClient(ctx, r.Name, t.By); err != nil {
			return keptGroups, err
		}
	}
	return keptGroups, nil
}

const probeRate = "up to 20 probes"

// WholeRate returns how many records a writer with probes sends in a second, at most.
func WholeRate(rate, partitions int) int { return rate + client.ProbeRate(partitions) }

// DescribeDefaultRate returns how much the first writer of a topic writes, unless its rate is set. partitions is 0 if it is unknown.
func DescribeDefaultRate(partitions int) string {
	if partitions == 0 {
		return fmt.Sprintf("%d records/s, and %s/s per partition", client.DefaultRate, probeRate)
	}
	probes := client.ProbeRate(partitions)
	return fmt.Sprintf("%d/s: %d records and up to %d probes", client.DefaultRate+probes, client.DefaultRate, probes)
}
