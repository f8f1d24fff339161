package status

import (
	"io"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/internal/plain"
)

const prometheusOutput = "prometheus"

// gauges collects the metrics of one cluster. An unknown value has no sample, because any number would be a claim.
type gauges struct {
	labels   []string // of all samples
	families []*dto.MetricFamily
}

// gauge sets a sample of one metric. labels are pairs of name and value.
type gauge func(value float64, labels ...string)

func (g *gauges) declare(name, help string) gauge {
	family := &dto.MetricFamily{Name: new("kdrill_" + name), Help: &help, Type: dto.MetricType_GAUGE.Enum()}
	g.families = append(g.families, family)
	return func(value float64, labels ...string) {
		sample := &dto.Metric{Gauge: &dto.Gauge{Value: &value}}
		for pair := range slices.Chunk(slices.Concat(g.labels, labels), 2) {
			sample.Label = append(sample.Label, &dto.LabelPair{Name: &pair[0], Value: new(labelValue(pair[1]))})
		}
		family.Metric = append(family.Metric, sample)
	}
}

// labelValue quotes a name that Prometheus would refuse, or that a terminal would obey. Different names stay different: one duplicate
// would make the collector refuse the whole file.
func labelValue(name string) string {
	harmful := !utf8.ValidString(name) || strings.ContainsFunc(name, func(r rune) bool { return r != '\n' && plain.Obeyed(r) })
	looksQuoted := strings.HasPrefix(name, `"`) && strings.Contains(name, `\`)
	if harmful || looksQuoted {
		return strconv.QuoteToASCII(name)
	}
	return name
}

// writeMetrics writes a status in Prometheus' text format. The zero status stands for a cluster that could not be read.
func writeMetrics(w io.Writer, cluster string, status clusterStatus, now time.Time) error {
	g := &gauges{labels: []string{"cluster", cluster}}
	if status.selection != "" { // one collector may read the files of several teams
		g.labels = append(g.labels, "scope", status.selection)
	}
	g.declare("up", "1 if the cluster could be read.")(oneIf(status.snapshot != nil))
	g.declare("status_timestamp_seconds", "When these values were read.")(float64(now.Unix()))
	if status.snapshot != nil {
		g.declare("history_stored", "1 if the next call can continue this reading.")(oneIf(status.HistoryError == ""))
		g.addHealth(status)
		g.addFindings(status)
		g.addGroups(status.snapshot)
	}
	for _, family := range g.families {
		if len(family.Metric) == 0 {
			continue
		}
		if _, err := expfmt.MetricFamilyToText(w, family); err != nil {
			return err
		}
	}
	return nil
}

func (g *gauges) addHealth(status clusterStatus) {
	setHealth := g.declare("health", "1 for the current health of brokers and partitions.")
	for _, level := range []health.Level{health.Healthy, health.Degraded, health.Broken, health.Unjudged} {
		setHealth(oneIf(level == status.Level), "level", string(level))
	}
	g.declare("brokers", "Brokers that answer.")(float64(status.Brokers))
	s := status.snapshot
	if s.Unread[admin.UnreadTopics] != "" {
		return
	}
	g.declare("partitions", "Partitions that this login may describe.")(float64(status.Partitions))
	g.declare("partitions_offline", "Partitions without a leader.")(float64(status.Offline))
	if slices.ContainsFunc(s.Topics, func(t *admin.Topic) bool { return t.Totals().Opaque > 0 }) {
		return
	}
	g.declare("partitions_under_replicated", "Partitions with a replica that is not in sync.")(float64(status.UnderReplicated))
	if s.KnowsMinISR() {
		g.declare("partitions_below_min_isr", "Partitions that refuse writes with acks=all.")(float64(status.BelowMinISR))
	}
}

func (g *gauges) addFindings(status clusterStatus) {
	count := g.declare("findings", "Findings that are not muted.")
	urgent, risks := countFindings(status.Findings)
	count(float64(urgent), "severity", "urgent")
	count(float64(risks), "severity", "risk")
	present := g.declare("finding", "1 for each finding.")
	since := g.declare("finding_since_timestamp_seconds", "When a finding began, or was first observed.")
	seen := map[string]bool{}
	for _, f := range status.Findings {
		if seen[f.Key()] {
			continue
		}
		seen[f.Key()] = true
		severity := "risk"
		if f.Urgent {
			severity = "urgent"
		}
		present(1, "kind", string(f.Kind), "subject", f.Subject, "severity", severity, "muted", strconv.FormatBool(f.Muted))
		since(float64(f.Since.Unix()), "kind", string(f.Kind), "subject", f.Subject)
	}
	g.declare("incomplete", "1 if a part of the cluster could not be read, and is not muted.")(oneIf(len(status.omissions) > 0))
	g.declare("not_judged", "Things that could not be checked; kdrill status lists them.")(float64(len(status.NotJudged)))
}

func (g *gauges) addGroups(s *admin.Snapshot) {
	members := g.declare("group_members", "Members of a group.")
	records := g.declare("group_lag_records", "Unread records of a group.")
	maybeUnread := g.declare("group_maybe_unread_records", "Further records in partitions in which a group has not committed.")
	seconds := g.declare("group_lag_seconds", "How long the oldest unread record of a group has waited.")
	for i := range s.Groups {
		group := &s.Groups[i]
		if group.Error != "" {
			continue
		}
		members(float64(group.MemberCount()), "group", group.ID)
		if group.Lag >= 0 {
			records(float64(group.Lag), "group", group.ID)
			maybeUnread(float64(group.MaybeUnread), "group", group.ID)
		}
		if delay := group.Delay(); delay >= 0 {
			seconds(delay.Seconds(), "group", group.ID)
		}
	}
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}
