// Package status has the commands status and doctor, which report what is wrong with a cluster. It also prints the findings for other
// commands.
package status

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/phrases"
	"kdrill/admin/values/zkstate"
	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/cluster/recording/examine"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/shell"
)

func NewStatus(a *cli.App) *cobra.Command {
	var f statusFlags
	c := &cobra.Command{
		Use:        "status",
		SuggestFor: []string{"health", "info", "describe"},
		Short:      "Say whether the cluster is healthy, and what needs attention",
		Long: `List the problems of the cluster, the worst first, with a line for each affected topic, group or node. Evidence and
advice follow the list. On a terminal, kdrill prints them only for the first line, unless you add --details. The output ends with what
could not be checked.

An URGENT problem needs action now, for example because records are lost or work has stopped. Every other problem is called a risk.

Some problems only show over time. To find them, status uses the cluster's recording (kdrill record), the data that its previous run
saved, and --observe. For a group with unread records, it also reads the last 15 minutes of Kafka's logs, unless you set
KDRILL_WITHOUT_PAST=1.

The cluster's health describes only its brokers and partitions. "degraded" means that clients can read and write, but something is
missing, such as a broker. "broken" means that some clients cannot read or write, or that no failover is possible. "unknown" means
that no problem is visible, but the brokers do not report the replicas of some partitions.

The exit status is 1 if the cluster is degraded, broken or unreachable, or has an urgent problem that is not muted. With --strict, a
risk also causes status 1. If there is no such problem, but a part of the cluster could not be read, the exit status is 4. To ignore
an unreadable part, use --mute unchecked:SUBJECT. If kdrill cannot save its history, --strict and --strict=urgent also fail for a
problem that is only suspected.

--topic and --group judge only these topics and groups, the topics that the groups read, the brokers that they need, and the
controllers' quorum. Problems and gaps elsewhere do not count. A name or pattern without a match is an error.

Without --zookeeper, kdrill takes ZooKeeper's address from the brokers, and tries to connect to it.
` + kclient.WithoutZooKeeperVariable + `=1 turns that off.

-o prometheus prints health, lag and problems for the textfile collector of Prometheus' node exporter.`,
		Example: "  kdrill status --details\n  kdrill status --strict\n" +
			"  kdrill status --observe 2m\n  kdrill status --mute 'unread:test-*'\n  kdrill status --topic 'shop-*' --group 'shop-*'",
		Args: cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return status(c.Context(), a, f) },

		Annotations: map[string]string{cli.ScopeKey: string(cli.Brokers), cli.ExtraOutput: prometheusOutput},
	}
	c.Flags().Var(&f.strict, "strict", "exit with status 1 for any problem that is not muted; with --strict=urgent, only for an urgent one")
	c.Flags().Lookup("strict").NoOptDefVal = string(strictAll)
	c.Flags().BoolVar(&f.showsDetails, "details", false,
		"show evidence and advice for all problems (the default without a terminal), and list all partitions in --report")
	ObserveFlag(c, &f.observe)
	c.Flags().StringSliceVar(&f.reports, "report", nil,
		"also write a report for a colleague to these files; the file extension selects the format: .txt, .md, .json or .html")
	c.Flags().StringArrayVar(&f.mute, "mute", nil,
		"mute problems of this cluster from now on, also in the console: KIND:SUBJECT, where * matches any text; may be repeated")
	c.Flags().StringArrayVar(&f.unmute, "unmute", nil, "remove a mute: KIND:SUBJECT, as it was given to --mute; may be repeated")
	f.muteFile.Define(c.Flags())
	f.scope.define(c.Flags())
	c.Flags().BoolVar(&f.isZooKeeperBack, "zookeeper-is-back", false,
		"resume reading topic configs after a ZooKeeper outage; not for scripts: if ZooKeeper is still down, each run blocks a thread "+
			"of a broker")
	return c
}

type statusFlags struct {
	strict       strictness
	observe      time.Duration
	mute, unmute []string
	muteFile     MuteFile
	reports      []string
	scope        scopeFlags

	isZooKeeperBack bool
	showsDetails    bool
}

func ObserveFlag(c *cobra.Command, d *time.Duration) {
	c.Flags().Var(human.NewDurationFlag(d, 0), "observe",
		"first watch the cluster for this long, such as 1m, to find problems that only show over time")
}

// JSON is the type of the output, for the manual.
type JSON = clusterStatus

// clusterStatus is the output of kdrill status.
type clusterStatus struct {
	health.Health
	Brokers    int      `json:"brokers"`              // the number of brokers that are in the cluster and answer
	Versions   []string `json:"versions"`             // the Kafka versions of the brokers, such as 4.1
	Controller string   `json:"controller,omitempty"` // the name of the active controller
	Topics     int      `json:"topics"`               // the number of topics, including internal ones
	Partitions int      `json:"partitions"`           // the number of partitions in all topics

	Scope *Scope `json:"scope,omitempty"` // what --topic and --group select; the other fields then count only these topics

	Findings  []Finding       `json:"findings"`   // the problems, the worst first
	Unjudged  []string        `json:"-"`          // a line for each reason, which names only the first subjects
	NotJudged []listing.Doubt `json:"not_judged"` // the problems that could not be ruled out, by subject

	Incomplete []string `json:"incomplete,omitempty"` // what was not checked; an entry that can be muted ends with its key for --mute

	// WriteSpeedUnchecked is a limit of every call, so it is no entry of NotJudged, whose length people alert on.
	WriteSpeedUnchecked bool `json:"write_speed_unchecked,omitempty"` // kdrill sent no test writes, so it may miss a slow broker

	HistoryError   string `json:"-"`                         // why the next call cannot continue this reading
	ConfigsSkipped bool   `json:"-"`                         // see [admin.Snapshot.ConfigsSkipped]
	FoundZooKeeper string `json:"found_zookeeper,omitempty"` // ZooKeeper's address, if kdrill got it from the brokers and read ZooKeeper

	CopyOf *cluster.Origin `json:"copy_of,omitempty"`

	repair     string // a line about the faults that kdrill has caused, or ""
	isEmbedded bool
	selection  string // the flags of the scope, or ""
	snapshot   *admin.Snapshot
	omissions  []listing.Omission // not muted
	undecided  []Finding          // see [admin.Judgement.Undecided]
}

func status(ctx context.Context, a *cli.App, f statusFlags) error {
	if err := cmp.Or(checkReports(f.reports), f.scope.check()); err != nil {
		return err
	}
	if f.scope.isSet() && len(f.reports) > 0 {
		return cli.Usagef("--report describes the whole cluster: leave out --topic and --group, or save the output of -o json")
	}
	status, err := connectAndReadStatus(ctx, a, f)
	status.selection = f.scope.String()
	if err != nil || status.Impaired() {
		warnOfFullDisk(a)
	}
	if err != nil {
		err = withRepair(ctx, a, err)
	}
	_, misused := errors.AsType[cli.UsageError](err)
	if a.Output == prometheusOutput && !misused && ctx.Err() == nil { // an empty file would look like a cluster without findings
		err = errors.Join(err, writeMetrics(a.Out, a.Name(), status, time.Now()))
	} else if err == nil {
		err = printStatus(a, status, f.showsDetails)
	}
	if err == nil {
		err = writeReports(a, status.snapshot, f.reports, f.showsDetails)
	}
	if err != nil {
		return err
	}
	if f.strict.isOn() && status.HistoryError != "" {
		a.PrintWarning(plain.Line("--strict may miss changes between two calls: " + status.HistoryError))
	}
	return status.result(f.strict)
}

// result returns the error for the exit status. Known trouble comes before a gap.
func (s clusterStatus) result(strict strictness) error {
	if s.Impaired() {
		return cli.CommandStatus(cli.ExitFailed)
	}
	if err := strict.check(s); err != nil {
		return err
	}
	if urgent, _ := countFindings(s.Findings); urgent > 0 {
		return cli.CommandStatus(cli.ExitFailed)
	}
	if s.Scope == nil && s.isOfTeam() {
		return cli.IncompleteUnless(s.omissions, "to judge only your own topics and groups, add --topic PATTERN --group PATTERN")
	}
	return cli.IncompleteFor(s.omissions)
}

// isOfTeam reports whether the login may only see some of the groups.
func (s clusterStatus) isOfTeam() bool {
	isDenied := func(g admin.Group) bool { return g.IsDenied }
	return s.snapshot != nil && (s.snapshot.MayHide(admin.HiddenGroups) || slices.ContainsFunc(s.snapshot.Groups, isDenied))
}

// conclude corrects the health by the findings and the omissions that are not muted.
func (s *clusterStatus) conclude(mutes listing.Mutes, more ...listing.Omission) {
	omissions := listing.OmittedInCluster(s.snapshot)
	if s.Scope != nil {
		omissions = s.Scope.omissions(omissions)
	} else {
		omissions = append(omissions, more...)
	}
	if s.Level == health.Unjudged && !s.snapshot.HasSilentZooKeeper() { // that has its own omission
		omissions = append(omissions, listing.Omission{Subject: "replicas", Reason: s.Why})
	}
	s.omissions = mutes.Unmuted(omissions)

	for i := range s.Findings {
		if f := &s.Findings[i]; !f.Muted {
			s.Health = s.With(&f.Finding)
		}
	}
	hidesTopics := func(o listing.Omission) bool { return o.Subject == listing.HiddenTopics }
	if s.Level == health.Healthy && slices.ContainsFunc(s.omissions, hidesTopics) {
		s.Level, s.Why = health.Unjudged, "the visible topics work, but access rules may hide others"
		if s.seesNoTopic() {
			s.Why = "the brokers answer, but show no topic to this user"
		}
	}
}

// describeUnchecked returns a line for each thing that was not checked.
func (s clusterStatus) describeUnchecked() []string {
	lines := slices.Clone(s.Unjudged)
	for _, o := range s.omissions {
		if !o.IsInJudgement && !slices.Contains(lines, o.Reason) && !s.Impaired() { // the findings explain the gaps of an outage
			lines = append(lines, o.Reason)
		}
	}
	if s.Scope != nil && s.Scope.whole.MayHide(admin.HiddenGroups) {
		lines = append(lines, "the cluster's disks, quotas and throttles")
	}
	if s.WriteSpeedUnchecked {
		lines = append(lines, "the speed of writes: kdrill writes nothing, and may miss a slow broker")
	}
	return lines
}

// warnOfFullDisk names the likely cause of a local cluster's trouble. It needs no broker and no supervisor.
func warnOfFullDisk(a *cli.App) {
	if a.Foreign() {
		return
	}
	if c, err := a.OpenLocal(); err == nil {
		a.PrintWarning(host.FullDisk(c.Directory()))
	}
}

func connectAndReadStatus(ctx context.Context, a *cli.App, f statusFlags) (status clusterStatus, err error) {
	cfg, err := a.StatusConfig(ctx)
	if err != nil {
		return status, err
	}
	if a.Output != prometheusOutput {
		cfg.Announce = nil // the output names the ZooKeeper
	}
	err = a.WithClientOf(ctx, cfg, func(client *kclient.Client) (err error) {
		status, err = readStatus(ctx, a, client, f)
		return err
	})
	return status, err
}

// readStatus examines the cluster, and keeps the reading for the next call.
func readStatus(ctx context.Context, a *cli.App, client *kclient.Client, f statusFlags) (clusterStatus, error) {
	if err := cmp.Or(mute(a, f.mute, true), mute(a, f.unmute, false)); err != nil {
		return clusterStatus{}, err
	}
	mutes, err := AllMutes(a, &f.muteFile)
	if err != nil {
		return clusterStatus{}, err
	}
	if f.isZooKeeperBack {
		client.ZooKeeperIsBack()
	}
	interest := interests.Everything()
	interest.Versions = true
	interest.FailureDetails = len(f.reports) > 0
	e, err := ReadFindings(ctx, a, client, interest, f.observe)
	if err != nil {
		return clusterStatus{}, err
	}
	s := WithKnownPast(ctx, a, e.Snapshot)
	warnOfIdleMutes(a, f.mute, f.muteFile, s)
	var historyError string
	if e.Keep != nil {
		if err := e.Keep(s); err != nil { // the whole reading, which a call with another scope continues
			historyError = err.Error()
		}
	}
	var scope *Scope
	checkHealth := health.Check
	if f.scope.isSet() && s.Problem == "" {
		if scope, err = f.scope.resolve(s); err != nil {
			return clusterStatus{}, err
		}
		s, checkHealth = scope.narrow(), scope.health
	}
	status := newStatus(a, s, checkHealth(s), mutes, historyError)
	status.Scope, status.CopyOf = scope, originOf(a)
	var absent []listing.Omission
	for _, address := range client.AbsentFoundNodes(ctx) {
		reason := "the ZooKeeper node " + address + " does not serve, or is closed to kdrill; --zookeeper judges the nodes"
		absent = append(absent, listing.Omission{Subject: "zookeeper-nodes", Reason: reason})
	}
	status.conclude(mutes, absent...)
	if !a.Foreign() {
		status.addProcesses(ctx, a)
	}
	return status, nil
}

// newStatus returns the findings and the figures of a reading.
func newStatus(a *cli.App, s *admin.Snapshot, h health.Health, mutes listing.Mutes, historyError string) clusterStatus {
	judgement := examine.WithSpentBudgets(s)
	if historyError != "" {
		why := "changes until the next call: this reading cannot be kept (" + historyError + "); XDG_STATE_HOME selects another folder"
		judgement.Unjudged = append(slices.Clip(judgement.Unjudged), why)
	}
	status := clusterStatus{
		Health: h, Topics: len(s.Topics), Partitions: s.PartitionCount(), Versions: s.Versions(), snapshot: s,
		Findings: SelectFindings(a, judgement, mutes, func(*admin.Finding) bool { return true }),
		Unjudged: append([]string{}, judgement.Unjudged...), NotJudged: listing.AllDoubts(&judgement), HistoryError: historyError,
		ConfigsSkipped: s.ConfigsSkipped,
		undecided:      SelectFindings(a, admin.Judgement{Findings: judgement.Undecided}, mutes, func(*admin.Finding) bool { return true }),
	}
	status.WriteSpeedUnchecked = mayMissSlowWrites(s)
	if s.FoundZooKeeper.State == zkstate.FoundServing {
		status.FoundZooKeeper = s.FoundZooKeeper.Address
	}
	for _, b := range s.Brokers {
		if b.Registered && b.Error == "" {
			status.Brokers++
		}
	}
	if s.Controller >= 0 {
		status.Controller = phrases.ControllerName(s)
	}
	return status
}

func printStatus(a *cli.App, status clusterStatus, showsDetails bool) error {
	unchecked := status.describeUnchecked()
	if a.Output == "json" {
		status.Incomplete = cli.Reasons(status.omissions)
		for _, line := range unchecked {
			if !slices.ContainsFunc(status.omissions, func(o listing.Omission) bool { return o.Reason == line }) {
				status.Incomplete = append(status.Incomplete, line)
			}
		}
		return a.PrintJSON(status)
	}
	s := status.snapshot
	p := page{
		verdict: status.summary(a.Name()), findings: status.Findings,
		notes:     describeHistory(s) + DescribeUnjudged(a, unchecked, s.Judgement.NeededHistory, s),
		unchecked: len(kclient.FoldDenials(unchecked)),
	}
	urgent, _ := countFindings(status.Findings)
	if a.Foreign() && status.Level == health.Healthy && urgent == 0 { // a failure that is over leaves no finding
		earlier := shell.Command("kdrill faults --since 24h").Add(strings.TrimSpace(a.TargetFlags()))
		p.notes += "earlier failures: " + earlier.String() + "\n"
	}
	_, err := fmt.Fprint(a.Out, layoutFor(a.Out, s.At, showsDetails).arrange(p))
	return err
}

// mayMissSlowWrites reports whether replicated topics have records, and no broker was found slow. A late follower only shows while a
// write waits for it, so rare writes may be slow unnoticed.
func mayMissSlowWrites(s *admin.Snapshot) bool {
	isReplicated := func(t *admin.Topic) bool { return !t.Internal && t.Totals().Replicas > 1 && t.End() > 0 }
	isSlow := func(f admin.Finding) bool { return f.Kind == admin.Slow }
	return slices.ContainsFunc(s.Topics, isReplicated) && !slices.ContainsFunc(s.Judgement.Findings, isSlow)
}

// originOf returns the original of a local copy, and nil for other clusters.
func originOf(a *cli.App) *cluster.Origin {
	if a.Foreign() {
		return nil
	}
	c, err := a.OpenLocal()
	if err != nil {
		return nil
	}
	spec, _ := c.Spec() // a damaged spec does not affect the health
	return spec.CopyOf
}

// addProcesses corrects the health of a local cluster by its processes. A broker that has ended is in no response of
// the others if it had no partitions.
func (s *clusterStatus) addProcesses(ctx context.Context, a *cli.App) {
	c, err := a.OpenLocal()
	if err != nil {
		return
	}
	nodes, err := c.Status(ctx)
	s.isEmbedded = err == nil && nodes.IsEmbedded()
	missing := nodes.NotServing()
	s.repair = a.Advice(s.describeRepair(&nodes))
	if err != nil || len(missing) == 0 || s.Scope != nil {
		return
	}
	switch {
	case nodes.IsStarting(s.snapshot.At):
		s.Level, s.Why = health.Degraded, "the cluster is starting: "+strings.Join(missing, ", ")
		s.Findings = []Finding{}
	case !s.Impaired():
		s.Level, s.Why = health.Degraded, strings.Join(missing, ", ")
	}
}

// seesNoTopic reports whether the user's rights may hide all topics. A user who may describe the cluster usually sees them.
func (s clusterStatus) seesNoTopic() bool {
	return s.snapshot != nil && len(s.snapshot.Topics) == 0 && slices.Contains(s.snapshot.Hidden, admin.HiddenGroups)
}

// describeInternal names the internal ones among the offline partitions, because the findings count them apart.
func (s clusterStatus) describeInternal() string {
	if s.snapshot == nil || s.snapshot.Problem != "" {
		return ""
	}

	internal := s.Offline - health.WithoutInternal(s.snapshot).Counted().Offline
	if internal == 0 {
		return ""
	}
	return "; the offline partitions include " + human.Count(int64(internal)) + " internal"
}

// summary returns the lines above the findings. A cluster with an urgent finding is never called healthy.
func (s clusterStatus) summary(name string) string {
	urgent, risks := countFindings(s.Findings)
	var lines []string
	if urgent > 0 {
		lines = append(lines, plain.Line(name)+": "+admin.CountSeverities(urgent, risks))
	}
	switch stopped := describeStoppedWork(s.snapshot, s.Findings); {
	case s.Level != health.Healthy:
		lines = append(lines, string(s.Level)+": "+s.Why+s.describeInternal())
	case urgent == 0 && stopped != "":
		lines = append(lines, "the brokers answer, but "+stopped+" may have stopped")
	case urgent == 0 && s.snapshot != nil && len(s.snapshot.Judgement.Bugs) > 0:
		lines = append(lines, "the brokers answer, but a bug in kdrill stopped some checks")
	case urgent == 0 && s.seesNoTopic():
		lines = append(lines, "the brokers answer, but show no topic to this user")
	case urgent == 0 && s.ConfigsSkipped:
		lines = append(lines, "the brokers answer, but the configs of topics were not read")
	case urgent == 0 && len(s.omissions) > 0:
		lines = append(lines, "the brokers answer, but some checks were not possible")
	case urgent == 0: // scripts compare this line, so other risks do not change it
		lines = append(lines, "healthy")
	}
	size := human.Plural(s.Brokers, "broker") + ", " + human.Plural(s.Topics, "topic") + " with " + human.Plural(s.Partitions, "partition")
	switch {
	case len(s.Versions) == 0:
	case s.isEmbedded:
		size = "kdrill's own engine (protocol of Kafka " + human.And(s.Versions) + ") on " + size
	default:
		size = "Kafka " + human.And(s.Versions) + " on " + size
	}
	if s.Controller != "" {
		size += ", controller " + s.Controller
	}
	lines = append(lines, size)
	if s.Scope != nil {
		lines = append(lines, s.Scope.String())
	}
	if s.repair != "" {
		lines = append(lines, plain.Line(s.repair))
	}
	if s.CopyOf != nil {
		lines = append(lines, s.CopyOf.String())
	}
	if s.FoundZooKeeper != "" {
		lines = append(lines, plain.Line(kclient.DescribeFound(s.FoundZooKeeper)))
	}
	return strings.Join(lines, "\n") + "\n"
}
