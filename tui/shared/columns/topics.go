// Package columns declares the columns of the lists that both the console and the shell have.
//
// A column has its title, kind and unit, and a function from a row to its cell. A screen or a command lists the columns that it shows,
// and reads the facts that they need. Filters and saved lists then work without further code.
package columns

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Topic is a row of the list of topics. Equal values have equal cells.
type Topic struct {
	*admin.Topic
	Failure failover.Count // the worst condition of its partitions, and how many have it
	Use     Use
	Cleanup Cleanup
	IsHot   bool
}

// A narrow terminal first leaves out the use of a topic. Long names then give way, before the size does.
const usePriority, sizePriority = 8, 6

var nameColumn = ui.Column{Title: "topic", Kind: tabular.Name, Min: 18, Fill: true, Yields: sizePriority}

// The columns of topics.
var (
	TopicName = ui.NewField(nameColumn, func(t *Topic) ui.Cell {
		if t.Internal {
			return ui.Cell{Text: t.Name, Role: themes.Dim}
		}
		return ui.Cell{Text: t.Name}
	})
	Partitions = count("partitions", 3, func(t *Topic) int { return len(t.Partitions) })
	RF         = count("RF", 5, func(t *Topic) int { return t.Totals().Replicas })
	MinISR     = count("min ISR", 7, func(t *Topic) int { return cmp.Or(t.MinISR, -1) })

	UnderReplicated = count("under-replicated", 0, func(t *Topic) int { return t.Totals().UnderReplicated })
	Offline         = count("offline", 0, func(t *Topic) int { return t.Totals().Offline + t.Totals().New })

	TopicState = ui.NewField(ui.Column{Title: "state", Kind: tabular.Verdict, Ranked: true, Min: 12, Watch: true},
		func(t *Topic) ui.Cell { return StateOf(t.Totals(), t.Failure) })
	Records = ui.NewField(ui.Column{Title: "records", Kind: tabular.Figure, Priority: 4, Min: 9},
		func(t *Topic) ui.Cell { return Number(t.Totals().Records) })
	Size = ui.NewField(ui.Column{Title: "replica size", Kind: tabular.Figure, Unit: tabular.Bytes, Priority: sizePriority, Min: 7},
		func(t *Topic) ui.Cell {
			return ui.Cell{Text: human.Bytes(t.Size()), Role: themes.Dim, Order: float64(t.Size())}
		})
	WriteRate = ui.NewField(ui.Column{Title: "rate", Kind: tabular.Figure, Priority: 2, Min: 7},
		func(t *Topic) ui.Cell { return wording.Rate(t.PerSecond, t.IsHot) })
	LastWrite = ui.NewField(ui.Column{Title: "last write", Kind: tabular.Figure, Unit: tabular.Seconds, Priority: usePriority},
		func(t *Topic) ui.Cell { return t.Use.WriteCell() })
	ReadBy = ui.NewField(ui.Column{Title: "read by", Kind: tabular.Figure, Unit: tabular.Rank, Min: 8, Priority: usePriority},
		func(t *Topic) ui.Cell { return t.Use.ReadersCell() })
	TopicLag = ui.NewField(ui.Column{Title: "lag", Kind: tabular.Figure, Min: 5, Priority: 2},
		func(t *Topic) ui.Cell { return t.Use.LagCell() })
	Retention = ui.NewField(ui.Column{Title: "retention", Kind: tabular.Figure, Unit: tabular.Seconds, Priority: 1},
		func(t *Topic) ui.Cell { return t.Cleanup.Retention })
	Policy = ui.NewField(ui.Column{Title: "cleanup", Priority: 1}, func(t *Topic) ui.Cell { return t.Cleanup.Policy })

	Overrides = ui.NewField(ui.Column{Title: "overrides", Kind: tabular.Text}, func(t *Topic) ui.Cell {
		if t.Configs == nil {
			return unknown
		}
		var all []string
		for _, name := range slices.Sorted(maps.Keys(t.Configs)) {
			all = append(all, name+"="+t.Configs[name])
		}
		return ui.Cell{Text: cmp.Or(strings.Join(all, " "), "-")}
	})
)

var unknown = ui.Cell{Text: human.Unknown, Role: themes.Faint, Order: -1}

func count(title string, priority int, of func(*Topic) int) *ui.Field[Topic] {
	column := tabular.Figure.Titled(title).Optional(priority)
	return ui.NewField(column, func(t *Topic) ui.Cell { return Number(int64(of(t))) })
}

// Number returns the cell of a count, which is negative if it is unknown.
func Number(n int64) ui.Cell {
	if n < 0 {
		return unknown
	}
	return ui.Cell{Text: human.Count(n), Order: float64(n)}
}

// Size returns the bytes of one replica, or -1.
func (t *Topic) Size() int64 {
	sum := t.Totals()
	if sum.Size == 0 && sum.Records > 0 { // sizes are read less often than offsets
		return -1
	}
	return sum.Size
}

// StateOf describes the problem of a topic. Worse problems have a lower order.
func StateOf(sum admin.Totals, f failover.Count) ui.Cell {
	if sum.New > 0 && f.Partitions == 0 {
		f = failover.Count{State: admin.Leaderless, Partitions: sum.New}
	}
	switch {
	case f.Partitions > 0:
		text := fmt.Sprintf("%d %s", f.Partitions, f.State.Predicate(f.Partitions))
		return ui.Cell{Text: text, Role: failover.ConditionRole(f.State), Order: float64(f.State.Rank() - len(admin.Conditions))}
	case sum.UnderReplicated > 0:
		return ui.Cell{Text: fmt.Sprintf("%d under-replicated", sum.UnderReplicated), Role: themes.Warn, Order: -1}
	case sum.Opaque > 0:
		return ui.Cell{Text: "replicas unknown", Role: themes.Dim}
	}
	return ui.Cell{Text: "in sync", Role: themes.Dim}
}

// Cleanup has the cells for the retention and the cleanup policy of a topic. The zero value is empty.
type Cleanup struct{ Retention, Policy ui.Cell }

// UnknownCleanup is for a topic whose configs were not read.
var UnknownCleanup = Cleanup{unknown, unknown}

const (
	policyConfig         = "cleanup.policy"
	retentionTimeConfig  = "retention.ms"
	retentionBytesConfig = "retention.bytes"
)

// CleanupConfigs are the configs that [CleanupOf] needs.
var CleanupConfigs = []string{policyConfig, retentionTimeConfig, retentionBytesConfig}

// CleanupOf orders by the time for which a topic keeps its records.
func CleanupOf(t kclient.TopicEntries) Cleanup {
	if !slices.ContainsFunc(t.Entries, func(e kclient.ConfigEntry) bool { return e.Name == policyConfig }) {
		return UnknownCleanup
	}
	policy := strings.ReplaceAll(t.Value(policyConfig), " ", "")
	c := Cleanup{Policy: ui.Cell{Text: policy}}
	if policy == "" {
		c.Policy.Text = "none"
	}

	limit, err := strconv.ParseFloat(t.Value(retentionTimeConfig), 64)
	switch {
	case !slices.Contains(strings.Split(policy, ","), "delete"): // retention has no effect
		c.Retention = ui.Cell{Text: "-", Role: themes.Dim, Order: math.MaxFloat64}
		return c
	case err != nil:
		c.Retention = unknown
		return c
	}

	c.Retention = ui.Cell{Text: phrases.ConfigWords(retentionTimeConfig, t.Value(retentionTimeConfig)), Order: limit / 1000}
	if limit < 0 {
		c.Retention.Order = math.MaxFloat64
	}
	if bytes, err := strconv.ParseInt(t.Value(retentionBytesConfig), 10, 64); err == nil && bytes >= 0 {
		size := phrases.ConfigWords(retentionBytesConfig, t.Value(retentionBytesConfig))
		c.Retention.Text += ", " + size
		if limit < 0 {
			c.Retention = ui.Cell{Text: size, Order: math.MaxInt64}
		}
	}
	return c
}
