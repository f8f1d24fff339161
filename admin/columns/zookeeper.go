package columns

import (
	"strconv"
	"strings"
	"time"

	"kdrill/admin/values/zkstate"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// The columns of ZooKeeper's sessions.
var (
	SessionID = tabular.RoleField(tabular.Value.Titled("session"), themes.Dim,
		func(s *zkstate.Session) string { return s.ID.String() })
	SessionOwner   = tabular.RoleField(tabular.Name.Titled("owner"), themes.Strong, func(s *zkstate.Session) string { return s.Owner })
	SessionClient  = tabular.RoleField(tabular.Value.Titled("client"), themes.Dim, func(s *zkstate.Session) string { return s.Client })
	SessionServer  = tabular.RoleField(tabular.Value.Titled("at"), themes.Dim, func(s *zkstate.Session) string { return s.Server })
	SessionTimeout = tabular.NewField(tabular.Column{Title: "timeout", Kind: tabular.Figure, Unit: tabular.Seconds},
		func(s *zkstate.Session) tabular.Cell {
			if s.Timeout <= 0 {
				return unknown
			}
			return tabular.Cell{Text: human.ExactSeconds(s.Timeout), Order: s.Timeout.Seconds()}
		})
	Ephemerals = tabular.NewField(tabular.Text.Titled("ephemerals"), func(s *zkstate.Session) tabular.Cell {
		return tabular.Cell{Text: strings.Join(s.Ephemerals, " "), Order: float64(len(s.Ephemerals))}
	})
)

// The columns of znodes.
var (
	ZnodePath = tabular.RoleField(tabular.Name.Titled("znode"), themes.Text, func(e *znodes.Entry) string { return e.Path })
	ZnodeData = tabular.RoleField(tabular.Value.Titled("data"), themes.Dim,
		func(e *znodes.Entry) string { return znodes.Preview(e.Data, 60) })
	Children     = figure(tabular.Figure.Titled("children"), themes.Text, func(e *znodes.Entry) int64 { return int64(e.Total) })
	ZnodeOwner   = tabular.RoleField(tabular.Value.Titled("owner"), themes.Faint, func(e *znodes.Entry) string { return OwnerOf(e.Stat) })
	ZnodeVersion = tabular.NewField(tabular.Figure.Titled("version"), func(e *znodes.Entry) tabular.Cell {
		return tabular.Cell{Text: strconv.Itoa(int(e.Stat.Version)), Role: themes.Dim, Order: float64(e.Stat.Version)}
	})
	Modified = tabular.NewField(tabular.Value.Titled("modified"), func(e *znodes.Entry) tabular.Cell {
		cell := tabular.Cell{Role: themes.Dim, Order: float64(e.Stat.Mzxid)}
		if e.Stat.Modified.UnixMilli() > 0 { // the root was never set
			cell.Text = e.Stat.Modified.Format(time.DateTime)
		}
		return cell
	})
)

// OwnerOf returns the session of an ephemeral znode, or the kind of another one that ZooKeeper deletes by itself, or "".
func OwnerOf(s znodes.Stat) string {
	switch {
	case s.Owner == 0:
		return ""
	case s.Container():
		return "container"
	case s.TTL():
		return "ttl"
	}
	return znodes.Session(s.Owner)
}
