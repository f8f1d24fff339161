package columns

import (
	"math"
	"slices"
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Use is what is known about the writers and readers of a topic. The zero value has empty cells.
type Use struct {
	IsShown, IsWriteKnown bool
	IsWhole               bool          // all groups are known
	HasRecords, IsWritten bool          // IsWritten: records arrive now
	Idle                  time.Duration // since the last write
	IsOfService           bool          // by its name, it holds the state of a service, which reads it without a group
	admin.TopicLag
}

// KnowsAllGroups reports whether a topic without readers in a snapshot has none.
func KnowsAllGroups(s *admin.Snapshot) bool {
	return !s.GroupsAt.IsZero() && len(listing.OmittedGroups(s)) == 0 &&
		!slices.ContainsFunc(s.Groups, func(g admin.Group) bool { return g.Error != "" })
}

// NoteWrite sets the last write, whose time is zero in a topic without records.
func (u *Use) NoteWrite(at, now time.Time) {
	isStampedAhead := at.Sub(now) > time.Minute
	u.IsWriteKnown, u.HasRecords = !isStampedAhead, !at.IsZero()
	if u.HasRecords {
		u.Idle = min(max(now.Sub(at), 0), never)
	}
}

const day = 24 * time.Hour

// never is longer than any time since a write.
const never = 100 * 365 * day

// IdleUnit returns the unit in which the last write is shown.
func (u Use) IdleUnit() time.Duration {
	switch {
	case u.Idle >= day:
		return day
	case u.Idle >= time.Hour:
		return time.Hour
	}
	return time.Minute
}

// WriteCell returns the age of the last write.
func (u Use) WriteCell() tabular.Cell {
	switch {
	case !u.IsShown:
		return tabular.Cell{}
	case !u.IsWriteKnown:
		return unknown
	case !u.HasRecords: // it may have been created or emptied a moment ago, and Kafka reports neither time
		return tabular.Cell{Text: "none", Role: themes.Dim, Order: math.MaxFloat64, IsIncomparable: true}
	case u.IsWritten:
		return tabular.Cell{Text: "now", Order: u.Idle.Seconds()}
	case u.Idle < time.Minute:
		return tabular.Cell{Text: "<1 min ago", Role: themes.Dim, Order: max(1, u.Idle.Seconds())}
	}
	return tabular.Cell{Text: human.RoughAge(u.Idle) + " ago", Role: themes.Dim, Order: u.Idle.Seconds()}
}

// ReadersCell returns the groups. Topics with equal ones are in the order of their last write, and those with unknown ones come last.
func (u Use) ReadersCell() tabular.Cell {
	if u.IsWriteKnown && !u.HasRecords {
		u.Idle = never
	}
	order := float64(u.Running)*1e4 + float64(u.Groups) + (1-u.Idle.Seconds()/never.Seconds())/2
	read := tabular.Cell{Text: human.Plural(u.Groups, "group"), Order: order, Count: int32(u.Groups), IsLowerLimit: !u.IsWhole}
	switch {
	case !u.IsShown:
		return tabular.Cell{}
	case u.Groups == 0 && u.IsOfService:
		read.Text, read.Role, read.Order, read.Count = "a service", themes.Dim, order+1, 1
	case u.Groups == 0 && !u.IsWhole:
		read = tabular.Cell{Text: human.Unknown, Role: themes.Faint, Order: 1e12}
	case u.Groups == 0:
		read.Text, read.Role = "none", themes.Dim
	case u.Running == 0 && u.Unknown > 0:
		read.Role = themes.Dim
	case u.Running == 0:
		read.Text, read.Role = strconv.Itoa(u.Groups)+" stopped", themes.Dim
	}
	return read
}

// LagCell returns the lag of the slowest running reader. Without one, it marks the lag of the slowest group. It may be a lower limit.
func (u Use) LagCell() tabular.Cell {
	isExact := u.IsWhole && !u.IsPartial
	switch {
	case !u.IsShown:
		return tabular.Cell{}
	case u.Groups == 0 && isExact:
		return tabular.Cell{Text: "-", Role: themes.Faint, Order: -1}
	case u.Lag <= 0 && !isExact:
		return unknown
	}

	cell := tabular.Cell{Text: human.AtLeast(u.Lag, isExact), Order: float64(u.Lag), IsLowerLimit: !isExact}
	switch {
	case u.Running > 0, u.Lag == 0:
	case u.Unknown > 0:
		cell.Text, cell.Role = "idle? "+cell.Text, themes.Dim
	default:
		cell.Text, cell.Role = "idle "+cell.Text, themes.Dim
	}
	return cell
}
