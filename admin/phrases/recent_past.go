package phrases

import (
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// PastRow is a line about the recent past.
type PastRow struct {
	Label, Text string
	IsChange    bool
}

func (r PastRow) String() string { return fmt.Sprintf("%-8s %s", r.Label, r.Text) }

// Zone converts a time to the reader's time zone, as [time.Time.Local] does.
type Zone func(time.Time) time.Time

func (z Zone) clock(at time.Time) string { return z(at).Format(time.TimeOnly) }

// row returns the row of a rate. The leading one has the time and the contrast.
func row(c *admin.Comparison, label string, r admin.Rates, isLeading bool, zone Zone) PastRow {
	row := PastRow{Label: label, Text: r.String(), IsChange: r.Direction != 0}
	if isLeading && row.IsChange {
		row.Text += " at about " + zone.clock(c.ChangedAt)
	}
	if isLeading && c.Contrast != "" {
		row.Text += ", " + c.Contrast
	} else if !isLeading && c.IsPartial && r.Now >= 0 {
		row.Text += ", in the affected partitions"
	}
	return row
}

func unknownRows(c *admin.Comparison) (rows []PastRow) {
	for _, line := range c.Unknown {
		rows = append(rows, PastRow{Label: "unknown", Text: line})
	}
	return rows
}

// TopicRows returns the writes of a topic, and how far back they are known. It returns nothing for a new or idle topic.
func TopicRows(p *admin.TopicPast, zone Zone) []PastRow {
	if p.Writes.Now <= 0 && p.Writes.Before <= 0 {
		return unknownRows(&p.Comparison)
	}
	reach := fmt.Sprintf("%s to %s, by the timestamps of the records", zone.clock(p.WritesFrom), zone.clock(p.At))
	return []PastRow{row(&p.Comparison, "writes", p.Writes, true, zone), {Label: "history", Text: reach}}
}

// RateRows returns the writes and the reads, or nothing if neither is known to have happened.
func RateRows(p *admin.GroupPast, zone Zone) []PastRow {
	if max(p.Writes.Before, p.Writes.Now, p.Reads.Before, p.Reads.Now) <= 0 {
		return nil
	}
	doReadsLead := p.Writes.Direction == 0 && p.Reads.Direction != 0
	return []PastRow{row(&p.Comparison, "writes", p.Writes, !doReadsLead, zone), row(&p.Comparison, "reads", p.Reads, doReadsLead, zone)}
}

// Rhythm returns how often the group commits, such as "every 5 s", or "" if that is unknown.
func Rhythm(p *admin.GroupPast) string {
	switch {
	case p.Period > 0:
		return "every " + human.Age(p.Period.Round(5*time.Second))
	case p.CommitEvery == 0:
		return ""
	case p.CommitEvery < time.Second/2:
		return "several times a second"
	}
	return "every " + human.Age(p.CommitEvery.Round(time.Second))
}

// GroupRows returns all that is known about the past of a group, and how far back. It returns nothing for a new or idle group.
func GroupRows(p *admin.GroupPast, zone Zone) []PastRow {
	rows := RateRows(p, zone)
	if rhythm := Rhythm(p); rhythm != "" {
		text := rhythm + ", the last at " + zone.clock(p.LastCommit)
		if p.At.Sub(p.LastCommit) > max(admin.TrendOver, 2*p.Period, 2*p.CommitEvery) {
			text = "the last at " + zone.clock(p.LastCommit) + "; until then " + rhythm
		}
		rows = append(rows, PastRow{Label: "commits", Text: text})
	}
	if len(rows) == 0 {
		return unknownRows(&p.Comparison)
	}
	if p.Rebalances > 0 {
		last := p.LastRebalance
		text := fmt.Sprintf("%s, the last at %s: %s", human.Plural(p.Rebalances, "rebalance"), zone.clock(last.At), last)
		rows = append(rows, PastRow{Label: "members", Text: text})
	}
	if p.Restarts > 0 {
		last := p.LastRestart
		text := fmt.Sprintf("%s, the last at %s: %s", human.Plural(p.Restarts, "restart"), zone.clock(last.At), last)
		rows = append(rows, PastRow{Label: "members", Text: text})
	}
	rows = append(rows, PastRow{Label: "history", Text: reach(p, zone)})
	return append(rows, unknownRows(&p.Comparison)...)
}

func reach(p *admin.GroupPast, zone Zone) string {
	var parts []string
	if !p.WritesFrom.IsZero() {
		parts = append(parts, "writes of "+human.SteadyAge(min(p.At.Sub(p.WritesFrom), p.At.Sub(p.FirstWrite))))
	}
	if !p.CommitsFrom.IsZero() {
		parts = append(parts, "commits of "+human.SteadyAge(p.CommitsReach()))
	}
	return human.And(parts) + " until " + zone.clock(p.At) + ", from Kafka's logs"
}
