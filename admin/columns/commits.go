package columns

import (
	"math"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Commit is a row of the list of a group's partitions.
type Commit struct {
	*admin.GroupLag
	Group *admin.Group
	Now   time.Time
}

// The columns of a group's partitions.
var (
	Committed    = tabular.NewField(tabular.Figure.Titled("committed"), (*Commit).committedCell)
	CommitEnd    = figure(tabular.Figure.Titled("end"), themes.Dim, func(c *Commit) int64 { return c.End })
	CommitLag    = tabular.NewField(tabular.Figure.Titled("lag"), (*Commit).lagCell)
	CommitBehind = tabular.NewField(tabular.Column{Title: "behind", Kind: tabular.Figure, Unit: tabular.Seconds},
		func(c *Commit) tabular.Cell { return Delay(c.Delay()) })
	RetentionLeft = tabular.NewField(tabular.Column{Title: "retention left", Aliases: "left", Kind: tabular.Figure, Unit: tabular.Seconds},
		(*Commit).retentionCell)
	CommitMember = tabular.RoleField(tabular.Value.Titled("member"), themes.Dim, (*Commit).describeReaders)
	InFlight     = figure(tabular.Figure.Titled("in flight").Aliased("flight"), themes.Text, (*Commit).inFlight)
)

func (c *Commit) inFlight() int64 { return c.Unacknowledged() }

func (c *Commit) committedCell() tabular.Cell {
	if c.Committed < 0 {
		return tabular.Cell{Text: "none", Role: themes.Faint, Order: -1}
	}
	return Count(c.Committed, themes.Text)
}

// lagCell has the records that are known to be unread as its value, also without a commit.
func (c *Commit) lagCell() tabular.Cell {
	cell := tabular.Cell{Text: phrases.PartitionBehind(*c.GroupLag), Order: float64(c.Lag), IsLowerLimit: c.MaybeUnread > 0}
	if c.Uncommitted+c.MaybeUnread > 0 {
		cell.Order = float64(c.Uncommitted)
	}
	return cell
}

// retentionCell warns if the oldest unread record has less time left than it has already waited.
func (c *Commit) retentionCell() tabular.Cell {
	cell := tabular.Cell{Text: c.RetentionLeft(c.Now), Role: themes.Dim, Order: math.MaxFloat64}
	if c.DeletedAt.IsZero() {
		return cell
	}
	left := c.DeletedAt.Sub(c.Now)
	cell.Order = left.Seconds()
	if left < c.Delay() {
		cell.Role = themes.Warn
	}
	return cell
}

func (c *Commit) describeReaders() string {
	switch readers := c.Group.ReadersOf(c.Topic, c.Partition); len(readers) {
	case 0:
		return "-"
	case 1:
		return readers[0].ClientID + " " + readers[0].Host
	default:
		return human.Plural(len(readers), "member")
	}
}
