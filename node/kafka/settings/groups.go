package settings

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// GroupValues are the configurations of one group.
type GroupValues struct {
	own    map[string]string
	broker Values
}

// Group returns the configurations of a group, of which own lists those that it sets itself.
func (v Values) Group(own map[string]string) GroupValues { return GroupValues{own, v} }

// Text returns a configuration without a broker's property for all groups.
func (g GroupValues) Text(name string) string {
	if value, ok := g.own[name]; ok {
		return value
	}
	d, _ := g.broker.groups.Find(name)
	return *d.Default
}

// Int returns a number: the group's own one, or else that of the broker for all groups. If the broker's limits have
// changed since the group got its number, the nearest allowed one applies.
func (g GroupValues) Int(name string) int64 {
	d, _ := g.broker.groups.Find(name)
	usual := g.broker.Int(d.Broker)
	n, err := strconv.ParseInt(g.own[name], 10, 64)
	if err != nil {
		return usual
	}
	least, most := g.broker.limits(d)
	return min(max(n, min(least, usual)), max(most, usual))
}

// Millis is Int for a time in milliseconds.
func (g GroupValues) Millis(name string) time.Duration {
	return time.Duration(g.Int(name)) * time.Millisecond
}

// limits returns what groups may set a number to: group.share.session.timeout.ms has the limits
// group.share.min.session.timeout.ms and group.share.max.session.timeout.ms.
func (v Values) limits(d Definition) (least, most int64) {
	least, most = 0, math.MaxInt32
	protocol, name, _ := strings.Cut(d.Name, ".")
	for _, limit := range []struct {
		kind string
		to   *int64
	}{{".min.", &least}, {".max.", &most}} {
		if key := "group." + protocol + limit.kind + name; v.knows(key) {
			*limit.to = v.Int(key)
		}
	}
	return least, most
}

func (v Values) knows(key string) bool { _, ok := v.table.Find(key); return ok }

// clientMetrics returns the configurations of a subscription of client metrics.
func clientMetrics() Table {
	return parse("interval.ms\tint\t300000\t100..3600000\nmatch\tlist\t\nmetrics\tlist\t\n")
}

// CheckGroup returns an error if a group cannot have these configurations. Their names and types were checked before.
func (v Values) CheckGroup(own map[string]string) error {
	for _, d := range v.groups {
		value, ok := own[d.Name]
		if !ok || d.Type != kmsg.ConfigTypeInt {
			continue
		}
		n, _ := strconv.ParseInt(strings.TrimSpace(value), 10, 64)
		if least, most := v.limits(d); n < least || n > most {
			return fmt.Errorf("%s must be from %d to %d, the broker's limits for all groups", d.Name, least, most)
		}
	}
	for _, protocol := range []string{"consumer", "share", "streams"} {
		session, heartbeat := protocol+".session.timeout.ms", protocol+".heartbeat.interval.ms"
		if g := v.Group(own); (own[session] != "" || own[heartbeat] != "") && g.Int(session) <= g.Int(heartbeat) {
			return fmt.Errorf("%s must be more than %s", session, heartbeat)
		}
	}
	return nil
}
