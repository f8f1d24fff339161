// Package columns declares the columns of the lists that both the console and the shell have.
//
// A column has its title, kind and unit, and a function from a row to its cell. A screen or a command lists the columns that it shows,
// and reads the facts that they need. Filters and saved lists then work without further code. Rows are values, and the package has
// no state.
package columns

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/kclient"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Topic is a row of the list of topics. Equal values have equal cells.
type Topic struct {
	*admin.Topic
	Failure health.Count // the worst condition of its partitions, and how many have it
	Use     Use
	Cleanup Cleanup
	IsHot   bool
}

// A narrow terminal first leaves out the use of a topic. Long names then give way, before the size does.
const usePriority, sizePriority = 8, 6

var nameColumn = tabular.Column{Title: "topic", Aliases: "name", Kind: tabular.Name, Min: 18, Fill: true, Yields: sizePriority}

// The columns of topics.
var (
	TopicName = tabular.NewField(nameColumn, func(t *Topic) tabular.Cell {
		if t.Internal {
			return tabular.Cell{Text: t.Name, Role: themes.Dim}
		}
		return tabular.Cell{Text: t.Name}
	})
	Partitions = count("partitions", "", 3, func(t *Topic) int { return len(t.Partitions) })
	RF         = count("RF", "replicas replication-factor", 5, func(t *Topic) int { return t.Totals().Replicas })
	MinISR     = count("min ISR", "min min.insync.replicas", 7, func(t *Topic) int { return cmp.Or(t.MinISR, -1) })

	UnderReplicated = count("under-replicated", "under", 0, func(t *Topic) int { return t.Totals().UnderReplicated })
	Offline         = count("offline", "", 0, func(t *Topic) int { return t.Totals().Offline + t.Totals().New })

	Records = tabular.NewField(tabular.Column{Title: "records", Kind: tabular.Figure, Priority: 4, Min: 9},
		func(t *Topic) tabular.Cell {
			n := t.Totals().Records
			cell := Number(n)
			cell.Text, cell.IsUpperLimit = human.AtMostIf(n, t.IsCompacted()), t.IsCompacted() && n > 0
			return cell
		})
	Size = tabular.NewField(
		tabular.Column{Title: "replica size", Aliases: "size", Kind: tabular.Figure, Unit: tabular.Bytes, Priority: sizePriority, Min: 7},
		func(t *Topic) tabular.Cell {
			return tabular.Cell{Text: human.Bytes(t.Size()), Role: themes.Dim, Order: float64(t.Size())}
		})
	LastWrite = tabular.NewField(
		tabular.Column{Title: "last write", Aliases: "write last", Kind: tabular.Figure, Unit: tabular.Seconds, Priority: usePriority},
		func(t *Topic) tabular.Cell { return t.Use.WriteCell() })
	ReadBy = tabular.NewField(
		tabular.Column{
			Title: "read by", Aliases: "read by groups", Kind: tabular.Figure, Unit: tabular.Rank, Min: 8,
			Priority: usePriority,
		},
		func(t *Topic) tabular.Cell { return t.Use.ReadersCell() })
	TopicLag = tabular.NewField(tabular.Column{Title: "lag", Kind: tabular.Figure, Min: 5, Priority: 2},
		func(t *Topic) tabular.Cell { return t.Use.LagCell() })
	Retention = tabular.NewField(tabular.Column{Title: "retention", Kind: tabular.Figure, Unit: tabular.Seconds, Priority: 1},
		func(t *Topic) tabular.Cell { return t.Cleanup.Retention })
	Policy = tabular.NewField(
		tabular.Column{Title: "cleanup", Aliases: "cleanup.policy", Values: "delete compact compact,delete none", Priority: 1},
		func(t *Topic) tabular.Cell { return t.Cleanup.Policy })

	Overrides = tabular.NewField(tabular.Column{Title: "overrides", Kind: tabular.Text}, func(t *Topic) tabular.Cell {
		if t.Configs == nil {
			return unknown
		}
		var all []string
		for _, name := range slices.Sorted(maps.Keys(t.Configs)) {
			all = append(all, name+"="+t.Configs[name])
		}
		return tabular.Cell{Text: cmp.Or(strings.Join(all, " "), "-")}
	})
)

var unknown = tabular.Cell{Text: human.Unknown, Role: themes.Faint, Order: -1}

func count(title, aliases string, priority int, of func(*Topic) int) *tabular.Field[Topic] {
	column := tabular.Figure.Titled(title).Aliased(aliases).Optional(priority)
	return tabular.NewField(column, func(t *Topic) tabular.Cell { return Number(int64(of(t))) })
}

// Number returns the cell of a count, which is negative if it is unknown.
func Number(n int64) tabular.Cell {
	if n < 0 {
		return unknown
	}
	return tabular.Cell{Text: human.Count(n), Order: float64(n)}
}

// Size returns the bytes of one replica, or -1.
func (t *Topic) Size() int64 {
	sum := t.Totals()
	if sum.Size == 0 && sum.Records > 0 { // sizes are read less often than offsets
		return -1
	}
	return sum.Size
}

// Cleanup has the cells for the retention and the cleanup policy of a topic. The zero value is empty.
type Cleanup struct{ Retention, Policy tabular.Cell }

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
	policies := strings.Split(strings.ReplaceAll(t.Value(policyConfig), " ", ""), ",")
	policy := strings.Join(slices.Compact(slices.Sorted(slices.Values(policies))), ",") // a filter finds delete,compact, too
	c := Cleanup{Policy: tabular.Cell{Text: policy}}
	if policy == "" {
		c.Policy.Text = "none"
	}

	limit, err := strconv.ParseFloat(t.Value(retentionTimeConfig), 64)
	switch {
	case !slices.Contains(policies, "delete"): // retention has no effect
		c.Retention = tabular.Cell{Text: "-", Role: themes.Dim, Order: math.MaxFloat64}
		return c
	case err != nil:
		c.Retention = unknown
		return c
	}

	c.Retention = tabular.Cell{Text: phrases.ConfigWords(retentionTimeConfig, t.Value(retentionTimeConfig)), Order: limit / 1000}
	if limit < 0 {
		c.Retention.Order = math.MaxFloat64
	}
	if bytes, err := strconv.ParseInt(t.Value(retentionBytesConfig), 10, 64); err == nil && bytes >= 0 {
		size := phrases.ConfigWords(retentionBytesConfig, t.Value(retentionBytesConfig))
		c.Retention.Text += ", " + size
		if limit < 0 {
			c.Retention = tabular.Cell{Text: size, Order: math.MaxInt64}
		}
	}
	return c
}
